/**
 * Escapes control characters in printed text. Much of that text comes from nodes, tasks and files, so terminal escape
 * sequences in it must be shown, not executed. Every string that a command prints passes through here. Data for
 * programs is printed as bytes, and stays unchanged.
 */

const toHexEscape = (control: string): string => `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** Escapes control characters, except for line breaks and tabs, which renderers add. */
export const escapeControls = (text: string): string => text.replace(/[^\P{Cc}\n\t]/gu, toHexEscape);
/** Escapes all control characters, for a cell of a table or a name in a line. */
export const escapeToOneLine = (text: string): string => text.replace(/\p{Cc}/gu, toHexEscape);
/** Joins lines. A line break within one of them is escaped, so that it cannot pose as the next line. */
export const joinLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.replaceAll('\n', toHexEscape)}\n`).join('');
/** Marks text as data for programs, such as JSON or the result of a template, which is printed unescaped. */
export const toRawOutput = (text: string): Uint8Array => Buffer.from(text);
/** Output with a `--format` is for programs, and is printed unescaped. */
export const toFormatOutput = (text: string, format: string | undefined): string | Uint8Array =>
  format ? toRawOutput(text) : text;

/** Wraps `out` and `err` so that they escape strings, and pass bytes through. */
export function withEscapedOutput<Io extends Record<'out' | 'err', (data: string | Uint8Array) => void>>(io: Io): Io {
  const escapeData = (data: string | Uint8Array): string | Uint8Array =>
    typeof data === 'string' ? escapeControls(data) : data;
  return { ...io, out: (data) => io.out(escapeData(data)), err: (data) => io.err(escapeData(data)) };
}
