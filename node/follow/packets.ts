/** The "pkt-line" framing of gitprotocol-common(5): each packet begins with its length in four hexadecimal digits. */

const LENGTH_BYTES = 4;
export const FLUSH_PACKET = '0000';
export const DELIMITER_PACKET = '0001';

export const encodePacket = (line: string): string =>
  `${(LENGTH_BYTES + Buffer.byteLength(line) + 1).toString(16).padStart(LENGTH_BYTES, '0')}${line}\n`;

/** Yields the lines without their line feeds. Throws the server's error, and unless a flush packet ends the stream. */
export async function* readPackets(chunks: AsyncIterable<Buffer>): AsyncGenerator<string, void> {
  let [rest, isComplete] = [Buffer.alloc(0), false];
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= LENGTH_BYTES) {
      const digits = rest.toString('latin1', 0, LENGTH_BYTES);
      if (!/^[\da-f]+$/i.test(digits)) throw new Error("the server's answer is not in git's protocol");
      const length = Math.max(parseInt(digits, 16), LENGTH_BYTES);
      if (rest.length < length) break;
      const line = rest.toString('utf8', LENGTH_BYTES, length).replace(/\n$/, '');
      [rest, isComplete] = [rest.subarray(length), digits === FLUSH_PACKET];
      if (line.startsWith('ERR ')) throw new Error(line.slice('ERR '.length));
      if (line !== '') yield line;
    }
  }
  if (!isComplete || rest.length > 0) throw new Error("the server's answer is cut off");
}
