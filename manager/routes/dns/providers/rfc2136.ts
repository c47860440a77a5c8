/**
 * The DNS provider for a name server that accepts dynamic updates (RFC 2136) and transfers its zone (RFC 5936), both
 * over TCP with TSIG.
 */
import { connect as connectTcp } from 'node:net';
import type { Clock } from '../../../../lib/clock.js';
import { formatIpAddress, parseIpAddress } from '../../../../lib/ip.js';
import { limits } from '../../../../lib/limits.js';
import { getUrlHost } from '../../../monitoring/channels/addresses.js';
import {
  DnsFailure,
  normalizeRecord,
  splitTxtValue,
  type DnsProvider,
  type DnsRecord,
  type ProviderZone,
} from '../provider.js';
import { runGuardedRequest, createZoneTooLargeFailure } from '../request.js';
import { TsigSession } from '../tsig.js';
import {
  RECORD_CLASSES,
  createMalformedFailure,
  encodeName,
  DnsWireReader,
  readMessage,
  encodeRecord,
  withLengthPrefix,
  RECORD_TYPES,
  encodeUint,
} from '../wire.js';
import type { DnsWireMessage, WireRecord } from '../wire.js';

const [QUERY, UPDATE] = [0, 5 << 11];
const SERVFAIL = 2;
const RCODES = 'NOERROR FORMERR SERVFAIL NXDOMAIN NOTIMP REFUSED YXDOMAIN YXRRSET NXRRSET NOTAUTH NOTZONE'.split(' ');

export function connect(zone: ProviderZone, clock: Clock): DnsProvider {
  /**
   * The header's fields are the id, the flags, and the record counts of the four sections. Each request has its own
   * connection, so all may have the id 1.
   */
  const buildRequest = (flags: number, type: number, updates: readonly Buffer[] = []): Buffer => {
    const header = [1, flags, 1, 0, updates.length, 0].map((value) => encodeUint(2, value));
    return Buffer.concat([
      ...header,
      encodeName(zone.name),
      encodeUint(2, type),
      encodeUint(2, RECORD_CLASSES.IN),
      ...updates,
    ]);
  };
  return {
    async list(signal) {
      const records: DnsRecord[] = [];
      let [count, soaCount] = [0, 0];
      await exchangeMessages(
        zone,
        clock,
        buildRequest(QUERY, RECORD_TYPES.AXFR),
        signal,
        ({ bytes, rcode, answers }) => {
          if (rcode !== 0)
            throw toRcodeFailure(rcode, 'denied', 'does not have the zone, or does not let this key transfer it');
          if ((count += answers.length) > limits.dns_zone_records_max) throw createZoneTooLargeFailure();
          records.push(...answers.flatMap((answer) => toDnsRecord(answer, bytes)));
          // A transfer begins and ends with the zone's SOA record.
          return (soaCount += answers.filter(({ type }) => type === RECORD_TYPES.SOA).length) >= 2;
        },
      );
      return records;
    },
    async change({ remove, add }, signal) {
      const updates = [
        ...remove.map((record) => encodeUpdate(record, 'NONE', 0)),
        ...add.map((record) => encodeUpdate(record, 'IN')),
      ];
      try {
        await exchangeMessages(zone, clock, buildRequest(UPDATE, RECORD_TYPES.SOA, updates), signal, ({ rcode }) => {
          if (rcode !== 0) throw toRcodeFailure(rcode, 'refused', 'does not let this key make the update');
          return true;
        });
      } catch (error) {
        // 'denied' means that the server rejects the key itself, and 'refused' that it rejects this change. If a key
        // merely may not change one DNS name, the name server Knot claims not to know the key. So during a change,
        // 'denied' is reported as 'refused'.
        throw error instanceof DnsFailure && error.kind === 'denied' ? new DnsFailure('refused', error.message) : error;
      }
    },
  };
}

const toRcodeFailure = (rcode: number, kind: DnsFailure['kind'], what: string): DnsFailure =>
  rcode === SERVFAIL
    ? new DnsFailure('unavailable', 'the name server has failed (SERVFAIL). Its log says why')
    : new DnsFailure(kind, `the name server ${what} (${RCODES[rcode] ?? rcode})`);

/**
 * Sends a request, and passes each message of the response to `isLast`. The messages are not authenticated until the
 * promise resolves.
 */
function exchangeMessages(
  zone: ProviderZone,
  clock: Clock,
  request: Buffer,
  stop: AbortSignal,
  isLast: (message: DnsWireMessage) => boolean,
) {
  const url = new URL(`dns://${zone.access.server}`);
  return runGuardedRequest(clock, url, stop, async (connection) => {
    const tsig = new TsigSession(zone.access.secret);
    const socket = connectTcp({ host: getUrlHost(url), port: Number(url.port), ...connection });
    socket.write(withLengthPrefix(2, tsig.sign(request, clock.now())));
    for await (const bytes of readFrames(socket)) {
      const message = readMessage(bytes);
      tsig.verify(message);
      if (!isLast(message)) continue;
      if (tsig.isComplete) return;
      throw new DnsFailure('unavailable', 'the answer of the name server has no signature');
    }
    throw new DnsFailure('unavailable', 'the name server has closed the connection before the end of its answer');
  });
}

async function* readFrames(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [buffered, size] = [Buffer.alloc(0), 0];
  for await (const chunk of chunks) {
    if ((size += chunk.length) > limits.dns_answer_bytes_max) throw createZoneTooLargeFailure();
    buffered = Buffer.concat([buffered, chunk]);
    while (buffered.length >= 2 && buffered.length >= 2 + buffered.readUInt16BE()) {
      const end = 2 + buffered.readUInt16BE();
      yield buffered.subarray(2, end);
      buffered = buffered.subarray(end);
    }
  }
}

/** Converts a record from the wire format. Returns an empty list for types other than A, AAAA, CNAME, NS and TXT. */
export function toDnsRecord({ name, type, ttl, data, dataAt }: WireRecord, message: Buffer): DnsRecord[] {
  const toRecord = (kind: string, value: string) => normalizeRecord({ name, type: kind, value, ttl, proxied: false });
  if (type === RECORD_TYPES.CNAME || type === RECORD_TYPES.NS)
    return toRecord(type === RECORD_TYPES.NS ? 'NS' : 'CNAME', new DnsWireReader(message, dataAt).readName());
  if (type === RECORD_TYPES.A || type === RECORD_TYPES.AAAA) {
    const family = type === RECORD_TYPES.A ? 4 : 6;
    if (data.length !== (family === 4 ? 4 : 16)) throw createMalformedFailure();
    return toRecord(
      family === 4 ? 'A' : 'AAAA',
      formatIpAddress({ family, value: BigInt(`0x${data.toString('hex')}`) }),
    );
  }
  if (type !== RECORD_TYPES.TXT) return [];
  const strings: Buffer[] = [];
  for (const reader = new DnsWireReader(data); reader.offset < data.length;) strings.push(reader.readLengthPrefixed(1));
  return toRecord('TXT', Buffer.concat(strings).toString());
}

/** Encodes one record of an update. The class IN adds the record, and NONE deletes it (RFC 2136, section 2.5). */
function encodeUpdate(record: DnsRecord, recordClass: 'IN' | 'NONE', ttl = record.ttl): Buffer {
  const { name, type, value } = record;
  const encode = (code: number, data: Buffer): Buffer =>
    encodeRecord(name, code, RECORD_CLASSES[recordClass], ttl, data);
  if (type === 'TXT')
    return encode(
      RECORD_TYPES.TXT,
      Buffer.concat(splitTxtValue(value).map((text) => withLengthPrefix(1, Buffer.from(text)))),
    );
  if (type === 'CNAME' || type === 'NS') return encode(RECORD_TYPES[type], encodeName(value));
  const digits = (parseIpAddress(value)?.value ?? 0n).toString(16).padStart(type === 'A' ? 8 : 32, '0');
  return encode(type === 'A' ? RECORD_TYPES.A : RECORD_TYPES.AAAA, Buffer.from(digits, 'hex'));
}
