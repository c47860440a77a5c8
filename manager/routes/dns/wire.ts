/**
 * Encodes and parses DNS messages, as far as updates and transfers need them (RFC 1035). Unlike `dns-packet`, it tells
 * where a record begins, which a signature needs, and it leaves alone the data of the many types that a zone may
 * contain. Pure.
 */
import { DnsFailure } from './provider.js';

export const TYPES = { A: 1, NS: 2, CNAME: 5, SOA: 6, TXT: 16, AAAA: 28, TSIG: 250, AXFR: 252 } as const;
export const CLASSES = { IN: 1, NONE: 254, ANY: 255 } as const;
const NAME_BYTES = 255;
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

export interface Message {
  bytes: Buffer;
  rcode: number;
  answers: WireRecord[];
  /** The last additional record, if it is a TSIG signature. */
  signature: WireRecord | undefined;
}

export const malformed = (): DnsFailure => new DnsFailure('unavailable', 'the answer is not that of a name server');

/** Encodes a number in `bytes` bytes, big-endian. */
export function uint(bytes: number, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

/** Prefixes the data with its length, in `bytes` bytes. */
export const sized = (bytes: number, data: Buffer): Buffer => Buffer.concat([uint(bytes, data.length), data]);

export const nameBytes = (name: string): Buffer =>
  Buffer.concat([...name.split('.'), ''].map((label) => sized(1, Buffer.from(label, 'latin1'))));

export const recordBytes = (name: string, type: number, kind: number, ttl: number, data: Buffer): Buffer =>
  Buffer.concat([nameBytes(name), uint(2, type), uint(2, kind), uint(4, ttl), sized(2, data)]);

/** Reads from a position on. Throws DnsFailure at the end of the bytes. */
export class Reader {
  readonly #bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.at = at;
  }
  take(length: number): Buffer {
    if (this.at + length > this.#bytes.length) throw malformed();
    return this.#bytes.subarray(this.at, (this.at += length));
  }
  uint(bytes: number): number {
    return this.take(bytes).readUIntBE(0, bytes);
  }
  sized(bytes: number): Buffer {
    return this.take(this.uint(bytes));
  }
  name(): string {
    const labels: string[] = [];
    let end: number | undefined;
    // The limit on steps ends a loop of compression pointers.
    for (let steps = 0; steps < NAME_BYTES; steps++) {
      const length = this.uint(1);
      if (length === 0) {
        this.at = end ?? this.at;
        return labels.join('.');
      }
      if (length < POINTER) {
        labels.push(this.take(length).toString('latin1'));
        continue;
      }
      const target = (length - POINTER) * 256 + this.uint(1);
      end ??= this.at;
      this.at = target;
    }
    throw malformed();
  }
}

export function readMessage(bytes: Buffer): Message {
  const reader = new Reader(bytes, 2);
  const [flags = 0, questions = 0, answers = 0, authorities = 0, more = 0] = [2, 2, 2, 2, 2].map((n) => reader.uint(n));
  for (let count = 0; count < questions; count++) {
    reader.name();
    reader.take(4);
  }
  const records = Array.from({ length: answers + authorities + more }, (): WireRecord => {
    const [at, name, type, , ttl] = [reader.at, reader.name(), reader.uint(2), reader.uint(2), reader.uint(4)];
    return { at, name, type, ttl, dataAt: reader.at + 2, data: reader.sized(2) };
  });
  const signature = more > 0 && records.at(-1)?.type === TYPES.TSIG ? records.at(-1) : undefined;
  return { bytes, rcode: flags & 0xf, answers: records.slice(0, answers), signature };
}
