/** The output of builds and git servers, which whoever can push writes, and which others read in terminals and pages. */
import { stripVTControlCharacters } from 'node:util';

/** Removes colour codes, and characters that move the cursor or reverse the text. Tabs and the ends of lines stay. */
export const stripControlCharacters = (text: string): string =>
  stripVTControlCharacters(text).replace(/(?![\t\r\n])[\p{Cc}\p{Bidi_Control}]/gu, '');
