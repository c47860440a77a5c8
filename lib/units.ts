/** Durations, sizes and numbers of CPUs in Docker's notation. The parsers return undefined for invalid text. */

const NANOS_BY_UNIT = new Map<string, bigint>([
  ['ns', 1n],
  ['us', 1_000n],
  ['µs', 1_000n],
  ['μs', 1_000n],
  ['ms', 1_000_000n],
  ['s', 1_000_000_000n],
  ['m', 60_000_000_000n],
  ['h', 3_600_000_000_000n],
]);
// The micro signs are written as escapes to save memory: with a single character beyond Latin-1, V8 stores the source
// of the whole bundled file with two bytes per character.
const DURATION_PART_PATTERN = /(\d+(?:\.\d*)?|\.\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)/y;

/** Parses "1m30s", "1.5h" or "300ms" (Go's time.ParseDuration). Returns nanoseconds. */
export function parseDuration(text: string): number | undefined {
  const negative = text.startsWith('-');
  const unsigned = text.replace(/^[-+]/, '');
  if (unsigned === '0') return 0;
  let total = 0n;
  let offset = 0;
  while (offset < unsigned.length) {
    DURATION_PART_PATTERN.lastIndex = offset;
    const [part, amount, unit] = DURATION_PART_PATTERN.exec(unsigned) ?? [];
    if (part === undefined || amount === undefined) return undefined;
    total += scaleDecimal(amount, NANOS_BY_UNIT.get(unit ?? '') ?? 0n);
    offset += part.length;
  }
  if (offset === 0 || total > BigInt(Number.MAX_SAFE_INTEGER)) return undefined;
  return Number(negative ? -total : total);
}

/** Formats nanoseconds as Go prints a time.Duration: "1m30s", "1.5s", "300ms". */
export function formatDuration(duration: number): string {
  if (duration === 0) return '0s';
  const sign = duration < 0 ? '-' : '';
  const total = Math.abs(duration);
  if (total < 1e3) return `${sign}${total}ns`;
  if (total < 1e6) return `${sign}${total / 1e3}µs`;
  if (total < 1e9) return `${sign}${total / 1e6}ms`;
  const hours = Math.floor(total / 3_600e9);
  const minutes = Math.floor((total % 3_600e9) / 60e9);
  // A plain number would print 100 nanoseconds as "1e-7".
  const seconds = ((total % 60e9) / 1e9).toFixed(9).replace(/\.?0+$/, '');
  if (hours > 0) return `${sign}${hours}h${minutes}m${seconds}s`;
  return minutes > 0 ? `${sign}${minutes}m${seconds}s` : `${sign}${seconds}s`;
}

export const formatMillis = (ms: number): string => formatDuration(ms * 1e6);

const SIZE_UNITS = ['b', 'k', 'm', 'g', 't', 'p'];

/**
 * Parses "64M", "1.5GiB", "512kb" or "1024". Returns bytes. Units are powers of 1024, and case-insensitive
 * (docker/go-units RAMInBytes).
 */
export function parseBytes(text: string): number | undefined {
  const [, amount, unit = 'b'] = /^(\d+(?:\.\d*)?|\.\d+) ?(b|[kmgtp](?:b|ib)?)?$/i.exec(text) ?? [];
  if (amount === undefined) return undefined;
  const bytes = Number(amount) * 1024 ** SIZE_UNITS.indexOf(unit.charAt(0).toLowerCase());
  return bytes <= Number.MAX_SAFE_INTEGER ? Math.trunc(bytes) : undefined;
}

/** Formats bytes without rounding, in the largest unit that allows it: "512M", "1536M", "1000". */
export function formatSize(bytes: number): string {
  const power = SIZE_UNITS.findLastIndex((_, index) => bytes !== 0 && bytes % 1024 ** index === 0);
  return power > 0 ? `${bytes / 1024 ** power}${SIZE_UNITS[power]?.toUpperCase()}` : String(bytes);
}

/** Whether a memory size is so small that the user has probably forgotten the unit, as in "512" for "512m". */
export const lacksUnit = (memory: number): boolean => memory > 0 && memory < 100_000;

/**
 * Parses a number of CPUs such as "0.5". Returns billionths of a CPU, or undefined if the value is more precise than
 * that.
 */
export function parseCpus(text: string): number | undefined {
  if (!/^(\d+(\.\d{0,9}0*)?|\.\d{1,9}0*)$/.test(text)) return undefined;
  const nano = scaleDecimal(text, 1_000_000_000n);
  return nano <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(nano) : undefined;
}

/** Multiplies a decimal by a unit without intermediate rounding, and truncates the result. */
function scaleDecimal(decimal: string, unit: bigint): bigint {
  const [whole = '', fraction = ''] = decimal.split('.');
  return (BigInt(whole + fraction) * unit) / 10n ** BigInt(fraction.length);
}
