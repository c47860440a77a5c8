/**
 * Encodes and parses DNS messages, as far as dynamic updates and zone transfers need them (RFC 1035). Unlike the
 * package `dns-packet`, it tells where a record begins, which is needed to verify a TSIG signature. It also leaves a
 * record's data undecoded, since a zone may contain many record types. Pure.
 */
import { DnsFailure } from './provider.js';

export const RECORD_TYPES = { A: 1, NS: 2, CNAME: 5, SOA: 6, TXT: 16, AAAA: 28, TSIG: 250, AXFR: 252 } as const;
export const RECORD_CLASSES = { IN: 1, NONE: 254, ANY: 255 } as const;
const NAME_BYTES_MAX = 255;
/** A length byte with these two high bits begins a compression pointer (RFC 1035, 4.1.4). */
const POINTER = 0xc0;

export interface WireRecord {
  name: string;
  type: number;
  ttl: number;
  data: Buffer;
  /** Where the record and its data begin in the message. */
  at: number;
  dataAt: number;
}

export interface DnsWireMessage {
  bytes: Buffer;
  rcode: number;
  answers: WireRecord[];
  /** The last additional record, if it is a TSIG signature. */
  signature: WireRecord | undefined;
}

export const createMalformedFailure = (): DnsFailure =>
  new DnsFailure('unavailable', 'the answer is not that of a name server');

/** Encodes a number in `bytes` bytes, big-endian. */
export function encodeUint(bytes: number, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

/** Prefixes the data with its length, in `bytes` bytes. */
export const withLengthPrefix = (bytes: number, data: Buffer): Buffer =>
  Buffer.concat([encodeUint(bytes, data.length), data]);

export const encodeName = (name: string): Buffer =>
  Buffer.concat([...name.split('.'), ''].map((label) => withLengthPrefix(1, Buffer.from(label, 'latin1'))));

export const encodeRecord = (name: string, type: number, recordClass: number, ttl: number, data: Buffer): Buffer =>
  Buffer.concat([
    encodeName(name),
    encodeUint(2, type),
    encodeUint(2, recordClass),
    encodeUint(4, ttl),
    withLengthPrefix(2, data),
  ]);

/** Reads from a position on. Throws DnsFailure at the end of the bytes. */
export class DnsWireReader {
  readonly #bytes: Buffer;
  offset: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.offset = at;
  }
  readBytes(length: number): Buffer {
    if (this.offset + length > this.#bytes.length) throw createMalformedFailure();
    return this.#bytes.subarray(this.offset, (this.offset += length));
  }
  readUint(bytes: number): number {
    return this.readBytes(bytes).readUIntBE(0, bytes);
  }
  readLengthPrefixed(bytes: number): Buffer {
    return this.readBytes(this.readUint(bytes));
  }
  readName(): string {
    const labels: string[] = [];
    let end: number | undefined;
    // The limit on steps ends a loop of compression pointers.
    for (let steps = 0; steps < NAME_BYTES_MAX; steps++) {
      const length = this.readUint(1);
      if (length === 0) {
        this.offset = end ?? this.offset;
        return labels.join('.');
      }
      if (length < POINTER) {
        labels.push(this.readBytes(length).toString('latin1'));
        continue;
      }
      const target = (length - POINTER) * 256 + this.readUint(1);
      end ??= this.offset;
      this.offset = target;
    }
    throw createMalformedFailure();
  }
}

/**
 * Parses a response. After the 2-byte id, the header has five 16-bit fields: the flags, and the record count of each
 * section.
 */
export function readMessage(bytes: Buffer): DnsWireMessage {
  const reader = new DnsWireReader(bytes, 2);
  const [flags = 0, questions = 0, answers = 0, authorities = 0, additionals = 0] = [2, 2, 2, 2, 2].map((n) =>
    reader.readUint(n),
  );
  for (let count = 0; count < questions; count++) {
    reader.readName();
    reader.readBytes(4);
  }
  const records = Array.from({ length: answers + authorities + additionals }, (): WireRecord => {
    const [at, name, type, , ttl] = [
      reader.offset,
      reader.readName(),
      reader.readUint(2),
      reader.readUint(2),
      reader.readUint(4),
    ];
    return { at, name, type, ttl, dataAt: reader.offset + 2, data: reader.readLengthPrefixed(2) };
  });
  const signature = additionals > 0 && records.at(-1)?.type === RECORD_TYPES.TSIG ? records.at(-1) : undefined;
  return { bytes, rcode: flags & 0xf, answers: records.slice(0, answers), signature };
}
