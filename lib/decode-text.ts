/** Turns the bytes of a text file into text, and an edited text back. */

export type TextOrError = { text: string } | { error: string };

/** Returns the text without its byte-order mark, and with line endings normalized to LF. No encoding is guessed. */
export function decodeText(bytes: Uint8Array, encoding = 'utf-8'): TextOrError {
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return { error: explainUndecodable(bytes) };
  }
  return text.includes('\0') ? { error: explainUndecodable(bytes) } : { text: text.replace(/\r\n?/g, '\n') };
}

function explainUndecodable(bytes: Uint8Array): string {
  if (bytes.includes(0)) return `it is binary, or UTF-16 as PowerShell's ">" writes it: save the file as UTF-8`;
  const [validStart = ''] = new TextDecoder().decode(bytes).split('\uFFFD', 1);
  const line = validStart.split(/\r\n?|\n/).length;
  return `line ${line} is not valid UTF-8, but perhaps Latin-1 or Windows-1252: save the file as UTF-8`;
}

/**
 * The inverse of `decodeText` for an edited file: encodes `text` with the byte-order mark and the line endings of
 * `original`, so that a patch has only the edited lines. New lines get the most frequent ending.
 */
export function encodeTextLike(original: Uint8Array, text: string): Uint8Array {
  const raw = new TextDecoder('utf-8', { ignoreBOM: true }).decode(original);
  const mark = raw.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '';
  return new TextEncoder().encode(mark + (raw.includes('\r') ? withLineEndings(raw.slice(mark.length), text) : text));
}

const BYTE_ORDER_MARK = '\uFEFF';

function withLineEndings(original: string, text: string): string {
  const parts = original.split(/(\r\n|\r|\n)/);
  const [endingsByLine, counts] = [new Map<string, string[]>(), new Map<string, number>()];
  // Backwards, so that `pop` returns the endings of equal lines in their order.
  for (let index = parts.length - 3; index >= 0; index -= 2) {
    const [line = '', ending = ''] = parts.slice(index, index + 2);
    const endings = endingsByLine.get(line) ?? [];
    endings.push(ending);
    endingsByLine.set(line, endings);
    counts.set(ending, (counts.get(ending) ?? 0) + 1);
  }
  const [usual = '\n'] = [...counts].sort(([, a], [, b]) => b - a)[0] ?? [];
  const lines = text.split('\n');
  const last = lines.pop() ?? '';
  return lines.map((line) => line + (endingsByLine.get(line)?.pop() ?? usual)).join('') + last;
}
