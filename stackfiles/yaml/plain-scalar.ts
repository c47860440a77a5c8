/**
 * Parses unquoted YAML scalars. Docker reads stack files with go-yaml, whose rules are between YAML 1.1 and 1.2: `yes`
 * is text, `017` is octal, `1_000` is a number. Here, dates stay text as their author wrote them.
 */
const NULLS = new Set(['', '~', 'null', 'Null', 'NULL']);
const BOOLEANS = new Map([
  ['true', true],
  ['True', true],
  ['TRUE', true],
  ['false', false],
  ['False', false],
  ['FALSE', false],
]);
const INTEGER = /^[-+]?(0[xX][0-9a-fA-F]+|0[bB][01]+|0[oO]?[0-7]+|0|[1-9][0-9]*)$/;
const FLOAT = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/;
const INFINITY = /^([-+]?)\.(inf|Inf|INF)$/;

export type ScalarValue = string | number | bigint | boolean | null;

export function parsePlainScalar(source: string): ScalarValue {
  if (NULLS.has(source)) return null;
  const boolean = BOOLEANS.get(source);
  if (boolean !== undefined) return boolean;
  if (/^[-+.0-9]/.test(source)) return parsePlainNumber(source.replaceAll('_', '')) ?? source;
  return source;
}

function parsePlainNumber(text: string): number | bigint | undefined {
  if (INTEGER.test(text)) {
    const negative = text.startsWith('-');
    const digits = text.replace(/^[-+]/, '').replace(/^0([0-7])/, '0o$1');
    const value = negative ? -BigInt(digits) : BigInt(digits);
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
  if (FLOAT.test(text)) return Number(text);
  const sign = INFINITY.exec(text)?.[1];
  return sign === undefined ? undefined : sign === '-' ? -Infinity : Infinity;
}

/** Formats a number like Go does, because Docker converts `VERSION: 1.50` to text that way ("1.5"). */
export function formatNumberLikeGo(value: number | bigint): string {
  if (typeof value === 'bigint') return String(value);
  if (value === Infinity) return '+Inf';
  if (value === -Infinity) return '-Inf';
  const magnitude = Math.abs(value);
  if (value === 0 || (magnitude >= 1e-4 && magnitude < 1e21)) return String(value);
  return value.toExponential().replace(/e([-+])(\d)$/, 'e$10$2');
}
