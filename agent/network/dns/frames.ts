/**
 * The framing of DNS messages over TCP: each message is preceded by its length in two bytes (RFC 1035, section 4.2.2).
 */
export function encodeFrame(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}

export class DnsFrameDecoder {
  readonly #messageBytesMax: number;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }
  /**
   * Returns the messages that are complete with this chunk. Returns undefined if a message is too long, in which case
   * the stream must be closed.
   */
  push(chunk: Buffer): Buffer[] | undefined {
    const messages: Buffer[] = [];
    let buffered = this.#buffered.length === 0 ? chunk : Buffer.concat([this.#buffered, chunk]);
    while (buffered.length >= 2) {
      const end = 2 + buffered.readUInt16BE(0);
      if (end - 2 > this.#messageBytesMax) return undefined;
      if (buffered.length < end) break;
      messages.push(buffered.subarray(2, end));
      buffered = buffered.subarray(end);
    }
    this.#buffered = buffered;
    return messages;
  }
}
