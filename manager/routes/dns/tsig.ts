/** Signs a request to a name server with a shared key, and checks the answers (TSIG, RFC 8945). Pure. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Millis } from '../../../lib/clock.js';
import { DnsFailure } from './provider.js';
import { CLASSES, nameBytes, Reader, recordBytes, sized, TYPES, uint, type Message } from './wire.js';

/** By how many seconds the clocks may differ. */
const FUDGE = 300;
const ADDITIONALS_AT = 10;
const BADTIME = 18;
const CAUSES: Readonly<Record<number, string>> = {
  16: 'the name server has another secret for this key (BADSIG)',
  17: 'the name server does not know the key, or does not allow it this (BADKEY)',
  [BADTIME]: `the clocks of the name server and the manager differ by more than ${FUDGE / 60} minutes (BADTIME)`,
};

/** Signs one request, and verifies the messages of its response in their order. */
export class Signatures {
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
    const times = Buffer.concat([uint(6, Math.floor(now / 1000)), uint(2, FUDGE)]);
    const noError = Buffer.alloc(4);
    const mac = this.#mac([request, this.#variables(times, noError)]);
    const data = Buffer.concat([nameBytes(this.#algorithm), times, sized(2, mac), request.subarray(0, 2), noError]);
    const signed = Buffer.concat([request, recordBytes(this.#name, TYPES.TSIG, CLASSES.ANY, 0, data)]);
    signed.writeUInt16BE(1, ADDITIONALS_AT);
    this.#covered = [sized(2, mac)];
    return signed;
  }

  /** Throws DnsFailure. An old response cannot be replayed, since its MAC covers the signature of its request. */
  check({ bytes, signature }: Message): void {
    if (!signature) return void this.#covered.push(bytes);
    const reader = new Reader(bytes, signature.dataAt);
    const [, times, mac, id] = [reader.name(), reader.take(8), reader.sized(2), reader.take(2)];
    const rest = bytes.subarray(reader.at);
    const error = reader.uint(2);
    if (error !== 0)
      throw new DnsFailure(
        error === BADTIME ? 'unavailable' : 'denied',
        CAUSES[error] ?? `the name server has TSIG error ${error}`,
      );
    const unsigned = Buffer.concat([id, bytes.subarray(2, signature.at)]);
    unsigned.writeUInt16BE(unsigned.readUInt16BE(ADDITIONALS_AT) - 1, ADDITIONALS_AT);
    const expected = this.#mac([...this.#covered, unsigned, this.#isFirst ? this.#variables(times, rest) : times]);
    if (mac.length !== expected.length || !timingSafeEqual(mac, expected))
      throw new DnsFailure('unavailable', 'the answer of the name server has a wrong signature');
    this.#covered = [sized(2, mac)];
    this.#isFirst = false;
  }

  #variables(times: Buffer, rest: Buffer): Buffer {
    const [name, algorithm] = [nameBytes(this.#name), nameBytes(this.#algorithm)];
    return Buffer.concat([name, uint(2, CLASSES.ANY), uint(4, 0), algorithm, times, rest]);
  }
  #mac(parts: readonly Buffer[]): Buffer {
    return createHmac(this.#algorithm.replace('hmac-', ''), this.#secret).update(Buffer.concat(parts)).digest();
  }
}
