/** Helpers that write HAProxy's configuration language. Pure. */

export const formatSection = (header: string, lines: readonly string[]): string =>
  `${header}\n${lines.map((line) => `  ${line}\n`).join('')}`;

/**
 * Formats a section that names `defaults common` as its defaults. HAProxy warns if some sections name their defaults
 * while others inherit them implicitly, by their position in the file.
 */
export const formatCommonSection = (header: string, lines: readonly string[]): string =>
  formatSection(`${header} from common`, lines);

/** Wraps lines in a condition, so that older versions of HAProxy skip them. */
export const guardByVersion = (version: string, lines: readonly string[]): string[] => [
  `.if version_atleast(${version})`,
  ...lines,
  '.endif',
];

export const guardSectionsByVersion = (version: string, sections: readonly string[]): string =>
  `${guardByVersion(version, sections).join('\n')}\n`;

/** Returns the action that responds with one line of plain text. */
export function formatTextResponse(status: number, line: string): string {
  return `return status ${status} content-type text/plain string "${line}\\n"`;
}
