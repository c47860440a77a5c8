/** Shortens a text to at most `maxBytes` bytes, and marks the cut with "…". */
export function truncateToBytes(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const beginning = Buffer.from(text)
    .subarray(0, maxBytes - Buffer.byteLength(ELLIPSIS))
    .toString();
  return beginning.replace(/\uFFFD+$/, '') + ELLIPSIS;
}
const ELLIPSIS = '…';
