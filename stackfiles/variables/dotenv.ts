/**
 * Reads env files in the format of the Compose Specification (services, "Env_file format"). Values may be quoted, and a
 * comment may follow them. Unless they are in single quotes, they may contain variables from the environment and from
 * earlier lines.
 */
import { describeUndecodable, EXPANSION_EXCEEDED, ExpansionBudget } from '../../model/variables/values.js';
import type { EnvFile } from './env-file.js';
import { interpolate } from './interpolate.js';
import { variable, type Environment } from '../origin.js';

const statement = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t]*([=:]|(?=\r?\n|$|#))/uy;
const spaces = /[ \t]*/y;
const quoted = { "'": /'([^'\\]*(?:\\[^][^'\\]*)*)'/y, '"': /"([^"\\]*(?:\\[^][^"\\]*)*)"/y };
const blank = /(?:[ \t\r\n]+|#[^\n]*)*/y;

interface ReadLine {
  line: number;
  name: string;
  /** The names of the variables that the line's value refers to. */
  expanded: string[];
}

/**
 * Variables in values are looked up in `env` first, then in this file, then in `earlier` files. A NAME alone takes its
 * value from `env`. An invalid line is skipped, but parsing stops at a line that exceeds the expansion limit.
 */
export function parseDotenv(
  text: string,
  env: Environment,
  earlier: ReadonlyMap<string, string> = new Map(),
  onRead?: (line: ReadLine) => void,
): EnvFile {
  const file: EnvFile = { variables: new Map(), errors: [], warnings: [] };
  const source = new Source(text);
  const budget = new ExpansionBudget();

  for (source.take(blank); !source.ended; source.take(blank)) {
    const line = source.line;
    const [, name, sign] = source.take(statement) ?? [];
    if (name === undefined) {
      file.errors.push({ line, message: `"${source.takeLine()}" is not NAME=value` });
      continue;
    }
    let undecodable: string | undefined;
    const expanded: string[] = [];
    const lookup = (other: string): string | undefined => {
      expanded.push(other);
      const own = file.variables.get(other);
      const found = variable(env, other) ?? own ?? earlier.get(other);
      if (found !== own) undecodable ??= describeUndecodable(other, found);
      return found;
    };
    if (sign === '' && variable(env, name) === undefined) continue;
    const value = sign === '' ? { literal: lookup(name) ?? '' } : readValue(source);
    const result =
      'literal' in value
        ? { text: value.literal, unset: [] }
        : 'error' in value
          ? value
          : interpolate(value.template, lookup, budget);
    if (budget.isExceeded) {
      file.errors.push({ line, name, message: `${name}: ${EXPANSION_EXCEEDED}`, cause: 'limit' });
      break;
    }
    if (undecodable !== undefined) {
      file.errors.push({ line, name, message: undecodable, cause: 'encoding' });
      file.variables.delete(name);
      continue;
    }
    if ('error' in result) {
      file.errors.push({ line, name, message: `${name}: ${result.error}` });
      file.variables.delete(name);
      continue;
    }
    file.variables.set(name, result.text);
    onRead?.({ line, name, expanded });
    if (result.unset.length > 0) {
      const unset = result.unset.map((one) => `"${one}"`).join(', ');
      const message = `${name}: the value names ${unset}, not set: write $$ for a dollar sign`;
      file.warnings.push({ line, name, message, unset: result.unset });
    }
  }
  return file;
}

/** Returns, by name, the variables whose values depend on other variables, directly or through earlier lines. */
export function findDerivations(
  text: string,
  earlier: ReadonlyMap<string, string>,
): Map<string, { line: number; sources: string[] }> {
  const found = new Map<string, { line: number; sources: string[] }>();
  parseDotenv(text, {}, earlier, ({ line, name, expanded }) => {
    const sources = new Set([...new Set(expanded)].flatMap((one) => [one, ...(found.get(one)?.sources ?? [])]));
    sources.delete(name);
    if (sources.size > 0) found.set(name, { line, sources: [...sources].sort() });
    else found.delete(name);
  });
  return found;
}

type Value = { literal: string } | { template: string } | { error: string };

function readValue(source: Source): Value {
  const gap = source.take(spaces)?.[0] ?? '';
  const quote = source.next;
  if (quote !== "'" && quote !== '"') {
    // A comment must follow a space: "#alerts" directly after the "=" is a value.
    return { template: `${gap}${source.takeLine()}`.replace(/[ \t]#.*$/, '').trim() };
  }
  const inside = source.takeQuoted(quote);
  const behind = source.takeLine().trim();
  if (inside === undefined) return { error: `the closing ${quote} is missing` };
  if (behind !== '' && !behind.startsWith('#')) return { error: `"${behind}" follows the closing quote` };
  return quote === "'" ? { literal: inside.replaceAll("\\'", "'") } : { template: unescape(inside) };
}

/** A cursor over the text of a file. Each character is examined a few times at most. */
class Source {
  readonly #text: string;
  #at = 0;
  #line = 1;
  #lineKnownTo = 0;
  /**
   * Kinds of quotes that are not closed before the end of the file. A later quote of that kind is not closed either.
   */
  readonly #open = new Set<string>();

  constructor(text: string) {
    this.#text = text;
  }
  get ended(): boolean {
    return this.#at >= this.#text.length;
  }
  get next(): string {
    return this.#text.charAt(this.#at);
  }
  get line(): number {
    for (; this.#lineKnownTo < this.#at; this.#lineKnownTo++) {
      if (this.#text[this.#lineKnownTo] === '\n') this.#line++;
    }
    return this.#line;
  }

  take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match) this.#at = pattern.lastIndex;
    return match ?? undefined;
  }

  takeLine(): string {
    const end = this.#text.indexOf('\n', this.#at);
    const line = this.#text.slice(this.#at, end === -1 ? undefined : end);
    this.#at += line.length;
    return line.replace(/\r$/, '');
  }

  takeQuoted(quote: '"' | "'"): string | undefined {
    const inside = this.#open.has(quote) ? undefined : this.take(quoted[quote])?.[1];
    if (inside === undefined) this.#open.add(quote);
    return inside;
  }
}

const escapes = new Map([
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
  ['"', '"'],
  ['\\', '\\'],
  ['$', '$$'],
]);

function unescape(text: string): string {
  return text.replace(/\\([^])/g, (written, char: string) => escapes.get(char) ?? written);
}
