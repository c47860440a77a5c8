const SAFE_WORD_PATTERN = /^[\w./:,@%+-][\w./:,@%+=-]*$/;

/**
 * Returns the text as one word of a command that users paste into a shell. Control characters are written as escapes
 * (`$'…'`), because we never print raw control characters.
 */
export function shellQuote(text: string): string {
  if (SAFE_WORD_PATTERN.test(text)) return text;
  if (!/\p{Cc}/u.test(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${text.replace(/[\p{Cc}'\\!]/gu, escapeBytes)}'`;
}

/** Returns `\xNN` for each byte of the text in UTF-8. */
export const escapeBytes = (text: string): string => Buffer.from(text).toString('hex').replace(/../g, '\\x$&');
