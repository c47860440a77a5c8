/** Signs a request to a name server with a shared key, and checks the answers (TSIG, RFC 8945). Pure. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Millis } from '../../../lib/clock.js';
import { DnsFailure } from './provider.js';
import {
  RECORD_CLASSES,
  encodeName,
  DnsWireReader,
  encodeRecord,
  withLengthPrefix,
  RECORD_TYPES,
  encodeUint,
  type DnsWireMessage,
} from './wire.js';

/** By how many seconds the clocks may differ. */
const FUDGE = 300;
const ARCOUNT_OFFSET = 10;
const BADTIME = 18;
const CAUSES: Readonly<Record<number, string>> = {
  16: 'the name server has another secret for this key (BADSIG)',
  17: 'the name server does not know the key, or does not allow it this (BADKEY)',
  [BADTIME]: `the clocks of the name server and the manager differ by more than ${FUDGE / 60} minutes (BADTIME)`,
};

/** Signs one request, and verifies the messages of its response in their order. */
export class TsigSession {
  readonly #algorithm: string;
  readonly #name: string;
  readonly #secret: Buffer;
  /** What the next signature covers before its own message: the previous MAC, and the unsigned messages since. */
  #covered: Buffer[] = [];
  #isFirst = true;

  /** `key`: "algorithm:name:base64". */
  constructor(key: string) {
    const [algorithm = '', name = '', secret = ''] = key.split(':');
    this.#algorithm = algorithm;
    this.#name = name;
    this.#secret = Buffer.from(secret, 'base64');
  }

  /** Whether all messages so far are covered by a signature. */
  get isComplete(): boolean {
    return !this.#isFirst && this.#covered.length === 1;
  }

  /** `request` has no additional records. */
  sign(request: Buffer, now: Millis): Buffer {
    const times = Buffer.concat([encodeUint(6, Math.floor(now / 1000)), encodeUint(2, FUDGE)]);
    const noError = Buffer.alloc(4);
    const mac = this.#computeMac([request, this.#encodeVariables(times, noError)]);
    const data = Buffer.concat([
      encodeName(this.#algorithm),
      times,
      withLengthPrefix(2, mac),
      request.subarray(0, 2),
      noError,
    ]);
    const signed = Buffer.concat([request, encodeRecord(this.#name, RECORD_TYPES.TSIG, RECORD_CLASSES.ANY, 0, data)]);
    signed.writeUInt16BE(1, ARCOUNT_OFFSET);
    this.#covered = [withLengthPrefix(2, mac)];
    return signed;
  }

  /** Throws DnsFailure. An old response cannot be replayed, since its MAC covers the signature of its request. */
  verify({ bytes, signature }: DnsWireMessage): void {
    if (!signature) return void this.#covered.push(bytes);
    const reader = new DnsWireReader(bytes, signature.dataAt);
    const [, times, mac, id] = [
      reader.readName(),
      reader.readBytes(8),
      reader.readLengthPrefixed(2),
      reader.readBytes(2),
    ];
    const trailer = bytes.subarray(reader.offset);
    const error = reader.readUint(2);
    if (error !== 0)
      throw new DnsFailure(
        error === BADTIME ? 'unavailable' : 'denied',
        CAUSES[error] ?? `the name server has TSIG error ${error}`,
      );
    const unsigned = Buffer.concat([id, bytes.subarray(2, signature.at)]);
    unsigned.writeUInt16BE(unsigned.readUInt16BE(ARCOUNT_OFFSET) - 1, ARCOUNT_OFFSET);
    const expected = this.#computeMac([
      ...this.#covered,
      unsigned,
      this.#isFirst ? this.#encodeVariables(times, trailer) : times,
    ]);
    if (mac.length !== expected.length || !timingSafeEqual(mac, expected))
      throw new DnsFailure('unavailable', 'the answer of the name server has a wrong signature');
    this.#covered = [withLengthPrefix(2, mac)];
    this.#isFirst = false;
  }

  #encodeVariables(times: Buffer, trailer: Buffer): Buffer {
    const [name, algorithm] = [encodeName(this.#name), encodeName(this.#algorithm)];
    return Buffer.concat([name, encodeUint(2, RECORD_CLASSES.ANY), encodeUint(4, 0), algorithm, times, trailer]);
  }
  #computeMac(parts: readonly Buffer[]): Buffer {
    return createHmac(this.#algorithm.replace('hmac-', ''), this.#secret).update(Buffer.concat(parts)).digest();
  }
}
