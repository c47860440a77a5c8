/**
 * Invisible characters, which messages show as escape codes, as in a quoted YAML string. Characters that join letters
 * and emoji are not included.
 */
const INVISIBLE =
  /(?![\t\n])[\p{Cc}\u00a0\u00ad\u1680\u2000-\u200b\u200e\u200f\u2028-\u202f\u205f-\u2064\u2066-\u206f\u3000\ufeff]/gu;

const SPACE_NAMES = new Map([
  ['\u00a0', 'a no-break space'],
  ['\u202f', 'a narrow no-break space'],
  ['\u200b', 'a zero-width space'],
  ['\ufeff', 'a byte-order mark'],
]);
const UNUSUAL_SPACE = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000\ufeff]/;

/** Replaces control characters and unusual spaces by "\xNN" or "\uNNNN". */
export function escapeInvisible(text: string): string {
  return text.replace(INVISIBLE, (char) => {
    const code = char.charCodeAt(0).toString(16);
    return code.length > 2 ? `\\u${code.padStart(4, '0')}` : `\\x${code.padStart(2, '0')}`;
  });
}

/** Finds the first character that looks like a space but is not one in YAML. */
export function findUnusualSpace(text: string): { index: number; name: string } | undefined {
  const found = UNUSUAL_SPACE.exec(text);
  if (!found) return undefined;
  const [char] = found;
  const code = `U+${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  return { index: found.index, name: `${SPACE_NAMES.get(char) ?? 'an unusual space'} (${code})` };
}
