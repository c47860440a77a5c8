/** Helpers that write HAProxy's configuration language. Pure. */

export const section = (head: string, lines: readonly string[]): string =>
  `${head}\n${lines.map((line) => `  ${line}\n`).join('')}`;

/**
 * A section of the settings file that inherits `defaults common`. HAProxy warns if some sections name their defaults
 * while others only follow them.
 */
export const commonSection = (head: string, lines: readonly string[]): string => section(`${head} from common`, lines);

/** Wraps lines in a condition, so that older versions of HAProxy skip them. */
export const sinceVersion = (version: string, lines: readonly string[]): string[] => [
  `.if version_atleast(${version})`,
  ...lines,
  '.endif',
];

export const sectionsSince = (version: string, sections: readonly string[]): string =>
  `${sinceVersion(version, sections).join('\n')}\n`;

/** Returns the action that responds with one line of plain text. */
export function text(status: number, line: string): string {
  return `return status ${status} content-type text/plain string "${line}\\n"`;
}
