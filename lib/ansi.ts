/** The ANSI escape sequences that colour a log line. Viewers apply them, and searches skip them. */

export const ESCAPE = '\x1b';
export const ESCAPE_BYTE = 0x1b;

/**
 * Matches SGR (colour) sequences, and two others that programs print along with them: "erase in line" (grep), and the
 * reset of the character set (`tput sgr0`). The groups are the parameters and the final letter.
 */
export const COLOUR_CODE = new RegExp(String.raw`${ESCAPE}(?:\[([\d;:]{0,64})([mK])|\(B)`, 'g');

export const stripColours = (text: string): string => (text.includes(ESCAPE) ? text.replace(COLOUR_CODE, '') : text);
