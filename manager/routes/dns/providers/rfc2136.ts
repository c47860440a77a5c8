/**
 * The DNS provider for a name server that accepts dynamic updates (RFC 2136) and transfers its zone (RFC 5936), both
 * over TCP with TSIG.
 */
import { connect as dial } from 'node:net';
import type { Clock } from '../../../../lib/clock.js';
import { formatAddress, parseAddress } from '../../../../lib/ip.js';
import { limits } from '../../../../lib/limits.js';
import { hostOf } from '../../../monitoring/channels/addresses.js';
import { DnsFailure, normalRecord, stringsOf, type DnsProvider, type DnsRecord, type Zone } from '../provider.js';
import { attempt, tooLarge } from '../request.js';
import { Signatures } from '../tsig.js';
import { CLASSES, malformed, nameBytes, Reader, readMessage, recordBytes, sized, TYPES, uint } from '../wire.js';
import type { Message, WireRecord } from '../wire.js';

const [QUERY, UPDATE] = [0, 5 << 11];
const SERVFAIL = 2;
const RCODES = 'NOERROR FORMERR SERVFAIL NXDOMAIN NOTIMP REFUSED YXDOMAIN YXRRSET NXRRSET NOTAUTH NOTZONE'.split(' ');

export function connect(zone: Zone, clock: Clock): DnsProvider {
  /** Each request has its own connection, so all may have the same id. */
  const requestOf = (flags: number, type: number, updates: readonly Buffer[] = []): Buffer => {
    const header = [1, flags, 1, 0, updates.length, 0].map((value) => uint(2, value));
    return Buffer.concat([...header, nameBytes(zone.name), uint(2, type), uint(2, CLASSES.IN), ...updates]);
  };
  return {
    async list(signal) {
      const records: DnsRecord[] = [];
      let [count, ends] = [0, 0];
      await converse(zone, clock, requestOf(QUERY, TYPES.AXFR), signal, ({ bytes, rcode, answers }) => {
        if (rcode !== 0) throw refusal(rcode, 'denied', 'does not have the zone, or does not let this key transfer it');
        if ((count += answers.length) > limits.dns_zone_records_max) throw tooLarge();
        records.push(...answers.flatMap((answer) => recordOf(answer, bytes)));
        // A transfer begins and ends with the zone's SOA record.
        return (ends += answers.filter(({ type }) => type === TYPES.SOA).length) >= 2;
      });
      return records;
    },
    async change({ remove, add }, signal) {
      const updates = [...remove.map((one) => updateOf(one, 'NONE', 0)), ...add.map((one) => updateOf(one, 'IN'))];
      try {
        await converse(zone, clock, requestOf(UPDATE, TYPES.SOA, updates), signal, ({ rcode }) => {
          if (rcode !== 0) throw refusal(rcode, 'refused', 'does not let this key make the update');
          return true;
        });
      } catch (error) {
        // If a key may not change one name, Knot responds that it does not know the key.
        throw error instanceof DnsFailure && error.kind === 'denied' ? new DnsFailure('refused', error.message) : error;
      }
    },
  };
}

const refusal = (rcode: number, kind: DnsFailure['kind'], what: string): DnsFailure =>
  rcode === SERVFAIL
    ? new DnsFailure('unavailable', 'the name server has failed (SERVFAIL). Its log says why')
    : new DnsFailure(kind, `the name server ${what} (${RCODES[rcode] ?? rcode})`);

/**
 * Sends a request, and passes each message of the response to `isLast`. The messages are not authenticated until the
 * promise resolves.
 */
function converse(zone: Zone, clock: Clock, request: Buffer, stop: AbortSignal, isLast: (one: Message) => boolean) {
  const url = new URL(`dns://${zone.access.server}`);
  return attempt(clock, url, stop, async (connection) => {
    const signatures = new Signatures(zone.access.secret);
    const socket = dial({ host: hostOf(url), port: Number(url.port), ...connection });
    socket.write(sized(2, signatures.sign(request, clock.now())));
    for await (const bytes of framesOf(socket)) {
      const message = readMessage(bytes);
      signatures.check(message);
      if (!isLast(message)) continue;
      if (signatures.isComplete) return;
      throw new DnsFailure('unavailable', 'the answer of the name server has no signature');
    }
    throw new DnsFailure('unavailable', 'the name server has closed the connection before the end of its answer');
  });
}

async function* framesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [rest, size] = [Buffer.alloc(0), 0];
  for await (const chunk of chunks) {
    if ((size += chunk.length) > limits.dns_answer_bytes_max) throw tooLarge();
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 2 && rest.length >= 2 + rest.readUInt16BE()) {
      const end = 2 + rest.readUInt16BE();
      yield rest.subarray(2, end);
      rest = rest.subarray(end);
    }
  }
}

/** Returns none if its type does not matter. */
export function recordOf({ name, type, ttl, data, dataAt }: WireRecord, message: Buffer): DnsRecord[] {
  const as = (kind: string, value: string) => normalRecord({ name, type: kind, value, ttl, proxied: false });
  if (type === TYPES.CNAME || type === TYPES.NS)
    return as(type === TYPES.NS ? 'NS' : 'CNAME', new Reader(message, dataAt).name());
  if (type === TYPES.A || type === TYPES.AAAA) {
    const family = type === TYPES.A ? 4 : 6;
    if (data.length !== (family === 4 ? 4 : 16)) throw malformed();
    return as(family === 4 ? 'A' : 'AAAA', formatAddress({ family, value: BigInt(`0x${data.toString('hex')}`) }));
  }
  if (type !== TYPES.TXT) return [];
  const strings: Buffer[] = [];
  for (const reader = new Reader(data); reader.at < data.length;) strings.push(reader.sized(1));
  return as('TXT', Buffer.concat(strings).toString());
}

function updateOf(record: DnsRecord, kind: 'IN' | 'NONE', ttl = record.ttl): Buffer {
  const { name, type, value } = record;
  const as = (code: number, data: Buffer): Buffer => recordBytes(name, code, CLASSES[kind], ttl, data);
  if (type === 'TXT') return as(TYPES.TXT, Buffer.concat(stringsOf(value).map((text) => sized(1, Buffer.from(text)))));
  if (type === 'CNAME' || type === 'NS') return as(TYPES[type], nameBytes(value));
  const digits = (parseAddress(value)?.value ?? 0n).toString(16).padStart(type === 'A' ? 8 : 32, '0');
  return as(type === 'A' ? TYPES.A : TYPES.AAAA, Buffer.from(digits, 'hex'));
}
