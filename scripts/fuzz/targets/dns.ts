/** DNS messages, and their frames over TCP. The oracle is dns-packet. */
import assert from 'node:assert/strict';
import { decode, encode, type Answer, type RecordType } from 'dns-packet';
import { encodeFrame, DnsFrameDecoder } from '../../../agent/network/dns/frames.js';
import {
  buildTruncatedReply,
  readMessageId,
  rcodes,
  parseQuery,
  isReplyTo,
  buildReply,
} from '../../../agent/network/dns/message.js';
import type { DnsQuery, ResourceRecord } from '../../../agent/network/dns/message.js';
import { parseReverseName } from '../../../agent/network/dns/names.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { splitRandomly, pick, some, type Target } from '../inputs.js';

const LABELS = ['web', 'Tasks', '1', '10', '255', 'f', 'ä', 'x'.repeat(63)];
const ENDINGS = ['web', 'in-addr.arpa', '0.10.in-addr.arpa', `${'0.'.repeat(30)}ip6.arpa`];
const TYPES = ['A', 'AAAA', 'PTR', 'ANY', 'AXFR', 'UNKNOWN_65'] as RecordType[];
const RECORDS: readonly ResourceRecord[] = [
  { type: 'A', data: '10.0.0.1' },
  { type: 'AAAA', data: 'fd00::1' },
  { type: 'PTR', data: 'web.1.front' },
];
const OPT = { type: 'OPT', name: '.', extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false } as const;
const ADDITIONALS: readonly Answer[] = [
  { ...OPT, udpPayloadSize: 4096, options: [{ code: 8, ip: '10.0.0.0', sourcePrefixLength: 8 }] },
  { ...OPT, udpPayloadSize: 0, ednsVersion: 1, options: [] },
  { type: 'TXT', name: 'web', data: ['a', 'b'] },
  { type: 'NSEC', name: 'web', data: { nextDomain: 'x', rrtypes: ['A', 'MX'] } },
  { type: 'SRV', name: 'web', data: { target: 'web', port: 80 } },
];

function checkReplies(query: DnsQuery, random: Random): void {
  const { bytes, udpBytes } = query;
  const records = some(random, pick(random, [2, 2, 100]), () => pick(random, RECORDS));
  const overTcp = random.int(2) === 0;
  const reply = buildReply(query, rcodes.NOERROR, records, { overTcp });
  const { answers = [], questions, flag_tc: isCut } = decode(reply);
  assert.ok(overTcp || reply.length <= udpBytes);
  assert.deepEqual(questions, decode(bytes).questions);
  assert.deepEqual(
    answers.map((one) => 'data' in one && one.data),
    records.slice(0, isCut ? answers.length : undefined).map(({ data }) => data),
  );
  assert.ok(decode(buildTruncatedReply(query, reply)).flag_tc);
  assert.ok(isReplyTo(query, readMessageId(bytes), reply));
  assert.equal(parseQuery(reply), undefined, 'a reply to a reply could start a loop');

  const forged = buildReply(query, rcodes.NOERROR);
  const at = random.int(forged.length);
  forged.writeUInt8(forged.readUInt8(at) ^ (1 << random.int(8)), at);
  isReplyTo(query, readMessageId(bytes), forged.subarray(0, at));
  const isInQuestion = at >= 12 && at < forged.length - (query.edns ? 11 : 0);
  if (!isReplyTo(query, readMessageId(bytes), forged) || !isInQuestion) return;
  const asked = (message: Buffer): string => JSON.stringify(decode(message).questions).toLowerCase();
  assert.equal(asked(forged), asked(reply), 'a reply to another question was accepted');
}

function checkMessage(bytes: Buffer, random: Random): void {
  const read = parseQuery(bytes);
  if (!read) return;
  if ('reply' in read) {
    assert.equal(decode(read.reply).id, readMessageId(bytes));
    assert.ok(read.reply.length <= bytes.length, 'a refusal does not amplify traffic');
    return;
  }
  parseReverseName(read.name);
  checkReplies(read, random);
}

/** Returns undefined if the stream is refused. */
function readMessages(chunks: readonly Buffer[]): Buffer[] | undefined {
  const frames = new DnsFrameDecoder(limits.name_query_bytes_max);
  const messages: Buffer[][] = [];
  for (const chunk of chunks) {
    const complete = frames.push(chunk);
    if (!complete) return undefined;
    messages.push(complete);
  }
  return messages.flat();
}

export const dns: Target = {
  words: ['00', 'ff', 'ffff', '0001', 'c00c', 'c00e', '0161', '012e', '3f', '40', '0029', 'c00c00010001'].map((hex) =>
    Buffer.from(hex, 'hex'),
  ),
  longBytes: 60_000,
  sample(random) {
    const name = [...some(random, 4, () => pick(random, LABELS)), pick(random, ENDINGS)].join('.');
    return encode({
      id: random.int(2 ** 16),
      flags: pick(random, [0, 0x100, 0x110, random.int(2 ** 15)]),
      questions: [{ name, type: pick(random, TYPES) }],
      additionals: some(random, 2, () => pick(random, ADDITIONALS)),
    });
  },
  check(input, random) {
    checkMessage(input, random);
    assert.deepEqual(readMessages(splitRandomly(input, random)), readMessages([input]));
    const sent = [input.subarray(0, limits.name_query_bytes_max), input.subarray(0, random.int(20))];
    assert.deepEqual(readMessages(splitRandomly(Buffer.concat(sent.map(encodeFrame)), random)), sent);
  },
};
