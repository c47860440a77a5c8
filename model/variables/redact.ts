/**
 * Redacts secrets in a text such as an error message or a line of a log. The cluster stores variables for a stack, which are plain or
 * "sealed". The values of sealed variables are replaced with their placeholders, `${stored:NAME}`. This only guards
 * against accidents: a program can always print a value in a form that cannot be recognized. Pure.
 */
import { limits } from '../../lib/limits.js';
import { fillPlaceholders, formatPlaceholder } from './placeholders.js';
import { collapseWhitespace, listDecodings } from './unquote.js';

/** Returns a text that everybody may read. */
export type TextRedactor = (text: string) => string;

/** The redactor for a container without sealed values. */
export const keepText: TextRedactor = (text) => text;

/** Marks where the caller has truncated a text, so that a partial value next to the mark is recognized. */
export const CUT_MARK = '…';

/**
 * A string to search for. `name` is the variable whose value it contains. `before` and `after` are the numbers of
 * characters at its ends that are only context, and are not redacted.
 */
interface Needle {
  name: string;
  text: string;
  before: number;
  after: number;
}
interface MatchSpan {
  name: string;
  start: number;
  end: number;
}

/**
 * Matches the places where an engine, a program or our own masking has omitted text. A truncation may split a character
 * or an escape.
 */
const TRUNCATION_PATTERN = /[\\\uFFFD]*(?:\.{3}|…|\*{8})\uFFFD*/g;
const URL_PASSWORD = /:\/\/[^\s:/]*:([^\s/]+)@/g;
/** How many surrounding characters of its command or variable identify a short value. */
const CONTEXT_LENGTH = 8;

const normalize = (value: string): string => collapseWhitespace(value).trim();
const isSearchable = ({ text }: Needle): boolean => text.length >= limits.sealed_value_length_min;

/** Returns the value, and the parts that programs print separately: its lines, and the passwords in its URLs. */
function listValueNeedles(name: string, value: string): Needle[] {
  const passwords = Array.from(value.matchAll(URL_PASSWORD), ([, password = '']) => password);
  const texts = new Set([value, ...value.split('\n'), ...passwords].map(normalize));
  return Array.from(texts, (text) => ({ name, text, before: 0, after: 0 })).filter(isSearchable);
}

/**
 * A short value such as "1" also occurs in unrelated text, and a placeholder there would reveal it. So it is only
 * searched for with the characters that surround it in `template`.
 */
function listContextNeedles(name: string, template: string, values: ReadonlyMap<string, string>): Needle[] {
  const value = normalize(values.get(name) ?? '');
  const segments = template.split(formatPlaceholder(name));
  const fill = (parts: string[]): string =>
    collapseWhitespace(fillPlaceholders(parts.join(formatPlaceholder(name)), (other) => values.get(other)));
  return segments.slice(1).flatMap((_, at) => {
    const before = fill(segments.slice(0, at + 1)).slice(-CONTEXT_LENGTH);
    const afters = ['', fill(segments.slice(at + 1)).slice(0, CONTEXT_LENGTH)];
    const needles = afters.map((after) => ({
      name,
      text: before + value + after,
      before: before.length,
      after: after.length,
    }));
    return needles.find(isSearchable) ?? [];
  });
}

function findWholeMatches(text: string, needles: readonly Needle[]): MatchSpan[] {
  const spans: MatchSpan[] = [];
  for (const { name, text: needle, before, after } of needles)
    for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 1))
      spans.push({ name, start: at + before, end: at + needle.length - after });
  return spans;
}

/** Finds long fragments of values, wherever the values were truncated or wrapped. */
function* findPartialMatches(text: string, needles: readonly Needle[]): Iterable<MatchSpan> {
  const length = limits.sealed_part_length_min;
  const starts = new Map<string, number[]>();
  for (let at = 0; at + length <= text.length; at++) {
    const part = text.slice(at, at + length);
    starts.getOrInsert(part, []).push(at);
  }
  for (const { name, text: value } of needles)
    for (let at = 0; at + length <= value.length; at++) {
      const part = value.slice(at, at + length);
      for (const start of starts.get(part) ?? []) yield { name, start, end: start + length };
      starts.delete(part); // a repetitive value would match each place many times
    }
}

/** Finds the short prefix of a value before a truncation mark, and its short suffix after one. */
function* findMatchesAtTruncations(text: string, needles: readonly Needle[]): Iterable<MatchSpan> {
  for (const { 0: mark, index: end } of text.matchAll(TRUNCATION_PATTERN)) {
    const start = end + mark.length;
    for (let length = limits.sealed_stub_length_min; length < limits.sealed_part_length_min; length++)
      for (const { name, text: value } of needles) {
        if (value.length <= length) continue;
        if (text.endsWith(value.slice(0, length), end)) yield { name, start: end - length, end };
        if (text.startsWith(value.slice(-length), start)) yield { name, start, end: start + length };
      }
  }
}

/** Overlapping spans are replaced together, with no original character left between their placeholders. */
function replaceSpans(text: string, spans: MatchSpan[], format: (name: string) => string): string {
  let [result, from, lastName] = ['', 0, ''];
  for (const { name, start, end } of spans.sort((a, b) => a.start - b.start || b.end - a.end)) {
    if (end <= from) continue;
    if (start >= from || name !== lastName) result += text.slice(from, start) + format(name);
    [from, lastName] = [end, name];
  }
  return result + text.slice(from);
}

export interface SealedValues {
  /** All stored values of a container, by their names. */
  values: ReadonlyMap<string, string>;
  /** The names of the variables that are plain, which anybody may read. */
  plainNames: ReadonlySet<string>;
  /** The container's command lines and environment variables, with their placeholders. */
  templates: readonly string[];
}

/** `needles` are the values and their parts, and `contextNeedles` the short values with the text around them. */
function listNeedles({ values, plainNames, templates }: SealedValues): Record<'needles' | 'contextNeedles', Needle[]> {
  const sealed = [...values].filter(([name, value]) => !plainNames.has(name) && normalize(value) !== '');
  // Sort short values first: if two values share a fragment, it more likely comes from the shorter one.
  sealed.sort(([, a], [, b]) => a.length - b.length);
  const needles = sealed.flatMap(([name, value]) => listValueNeedles(name, value));
  const contextNeedles = sealed
    .filter(([, value]) => normalize(value).length < limits.sealed_value_length_min)
    .flatMap(([name]) => templates.flatMap((template) => listContextNeedles(name, template, values)));
  return { needles, contextNeedles };
}

/** Searches each possible decoding of the text (without escapes or quoting), and maps the matches back to it. */
function redactMatches(
  text: string,
  findMatches: (decoded: string) => MatchSpan[],
  format = formatPlaceholder,
): string {
  const spans = listDecodings(text).flatMap(({ text: decoded, toOriginal }) =>
    findMatches(decoded).map(({ name, start, end }) => ({ name, start: toOriginal(start), end: toOriginal(end) })),
  );
  return replaceSpans(text, spans, format);
}

/** Returns a message with the sealed values redacted, and also their fragments. */
export function redactValues(text: string, sealed: SealedValues): string {
  const { needles, contextNeedles } = listNeedles(sealed);
  return redactMatches(text, (decoded) => [
    ...findWholeMatches(decoded, [...needles, ...contextNeedles]),
    ...findPartialMatches(decoded, needles),
    ...findMatchesAtTruncations(decoded, needles),
  ]);
}

/**
 * Returns the redactor for the lines of a log, or undefined if there is nothing to search for. It leaves fragments
 * alone: visitors write into logs, as by the path of a request. If a fragment were replaced, a reader who knows how a
 * value begins could guess the rest, one character at a time. `format` returns what replaces a value.
 */
export function createLogRedactor(sealed: SealedValues, format = formatPlaceholder): TextRedactor | undefined {
  const needles = Object.values(listNeedles(sealed)).flat();
  if (needles.length === 0) return undefined;
  return (text) => redactMatches(text, (decoded) => findWholeMatches(decoded, needles), format);
}

/** Like `createLogRedactor`, for a log that belongs to no container. A name may have several values. */
export function createValueRedactor(values: readonly (readonly [name: string, value: string])[]): TextRedactor {
  const needles = values.flatMap(([name, value]) => listValueNeedles(name, value));
  return (text) => redactMatches(text, (decoded) => findWholeMatches(decoded, needles));
}
