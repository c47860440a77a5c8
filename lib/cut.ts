/** Shortens a text to at most `maxBytes` bytes, and marks the cut with "…". */
export function cut(text: string, most: number): string {
  if (Buffer.byteLength(text) <= most) return text;
  const beginning = Buffer.from(text)
    .subarray(0, most - Buffer.byteLength(MORE))
    .toString();
  return beginning.replace(/\uFFFD+$/, '') + MORE;
}
const MORE = '…';
