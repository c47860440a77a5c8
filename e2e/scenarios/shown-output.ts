/** Compares the output that a guide shows with that of a run, in which ids, times, sizes and placements differ. */

const UNIT = '(?:second|minute|hour|day|week)s?';
const DURATION = `(?:[Ll]ess than a|(?:[Aa]bout|[Uu]nder) an?|\\d+) ${UNIT}|(?:\\d+(?:\\.\\d+)? ?(?:ms|[smhd]))+\\b`;
const SIZE = '\\d+(?:\\.\\d+)? ?(?:[kKMGT]i?)?B\\b';
const WEEKDAY = '(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day';
const DATE = '\\d{4}-\\d\\d-\\d\\d(?:T[\\d:.]+Z)?';
const TIME = '\\d\\d:\\d\\d(?::\\d\\d)?';
const PERCENTAGE = '\\d+(?:\\.\\d+)?%';
/** An address, or a version of a program. */
const DOTTED_NUMBER = '\\d+(?:\\.\\d+){2,}[\\w+.-]*';
const HOST = '\\b(?:h|host-)\\d\\b';
/** In the guide, an id has a digit and a letter. In a run, it may happen to lack either. */
const SHOWN_ID = '\\b(?=[a-z]*\\d)(?=\\d*[a-z])[a-z\\d]{7,}\\b';
const ID = '[a-z\\d]{7,}';

/** What the guide shows, and what a run may have in its place. */
const VARIABLE_PARTS: readonly (readonly [shown: string, real: string])[] = [
  ...[DATE, TIME, WEEKDAY, DOTTED_NUMBER, PERCENTAGE, SIZE, DURATION, HOST].map((part) => [part, part] as const),
  [SHOWN_ID, ID],
  ['\\.\\.\\.', '.*'],
];
const VARIABLE_PART = new RegExp(VARIABLE_PARTS.map(([shown]) => `(?<![a-z\\d](?=\\d))(${shown})`).join('|'), 'g');

const collapseSpaces = (text: string): string => text.trim().replace(/\s+/g, ' ');

function compileLine(line: string): RegExp {
  let source = '';
  let end = 0;
  for (const match of line.matchAll(VARIABLE_PART)) {
    const real = VARIABLE_PARTS.find((_, index) => match[index + 1] !== undefined)?.[1];
    source += `${RegExp.escape(line.slice(end, match.index))}(?:${real})`;
    end = match.index + match[0].length;
  }
  return new RegExp(source + RegExp.escape(line.slice(end)));
}

/**
 * Returns the lines of `shown` that `output` lacks. The guide may leave out lines, break long ones, and put "..." for a
 * part of a line. The order of lines is not compared, since it often depends on ids.
 */
export function listUnmatchedLines(shown: string, output: string): string[] {
  const real = collapseSpaces(output);
  return shown.split('\n').filter((line) => !compileLine(collapseSpaces(line)).test(real));
}
