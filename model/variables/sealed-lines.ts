/** Removes the lines of sealed variables from the stored copy of an env file. Pure. */
import { decodeText, encodeTextLike } from '../../lib/decode-text.js';
import { decodeStoredText } from '../stored-text.js';

const NOTE = 'is sealed, so its line is not shown';
/** A value in quotes may span lines. */
const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([^\s=:#]+)[ \t]*[=:][ \t]*(?:(?:"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*')[ \t]*(?:#.*)?$|.*)/gm;

/** The stored value takes precedence over the line, so the file means the same without it. */
export function redactEnvFile(data: Buffer, sealedKeys: readonly string[]): Buffer {
  const decoded = sealedKeys.length > 0 ? decodeStoredText(data) : undefined;
  if (!decoded || 'error' in decoded) return data;
  const text = decoded.text.replace(ASSIGNMENT, (line, key: string) =>
    sealedKeys.includes(key) ? `# ${key} ${NOTE}` : line,
  );
  if (text === decoded.text) return data;
  return 'text' in decodeText(data) ? Buffer.from(encodeTextLike(data, text)) : Buffer.from(text);
}

export const hasRedactedLines = (text: string): boolean => text.includes(NOTE);
