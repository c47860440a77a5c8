/**
 * DNS messages (RFC 1035, RFC 6891): parses queries and builds our replies. A reply repeats the question byte for byte,
 * because clients compare it, including upper and lower case. Pure.
 */
import { type Answer, decode, DNSSEC_OK, encode, type OptAnswer } from 'dns-packet';
import { limits } from '../../../lib/limits.js';

/** RFC 1035, section 4.1.1. */
export const rcodes = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;
export type Rcode = (typeof rcodes)[keyof typeof rcodes];

/**
 * In seconds. A task may exit at any moment, and clients that cache its address for longer would connect to a task that
 * is gone. Not 0, so that several processes behind one cache need only one query.
 */
const TTL = 1;
const HEADER_BYTES = 12;
const UDP_BYTES = 512; // RFC 1035, section 4.2.1
const LABEL_BYTES = 63;
const NAME_BYTES = 255;
const TYPE_AND_CLASS_BYTES = 4;
/** Pointer to the name in the question, which follows the header. */
const QUESTION_NAME_POINTER = Buffer.from([0xc0, HEADER_BYTES]);
const flag = { response: 0x8000, authoritative: 0x0400, truncated: 0x0200, recursionAvailable: 0x0080 };
/** Opcode, RD and CD. A reply repeats them. */
const ECHOED_FLAGS = 0x7910;
const OPCODE = 0x7800;

export interface DnsQuery {
  /** The message as received. */
  bytes: Buffer;
  /** In lower case, without a dot at the end. "" is the root. */
  name: string;
  /** Such as "A". A type without a name is "UNKNOWN_65". */
  type: string;
  /** Maximum size of an answer over UDP, in bytes. */
  udpBytes: number;
  edns: OptAnswer | undefined;
}

export interface ResourceRecord {
  type: 'A' | 'AAAA' | 'PTR';
  data: string;
}

/**
 * Parses a query. Returns an error reply if we cannot process it, and undefined if the message must be ignored, because
 * it is a reply or shorter than a header.
 */
export function parseQuery(bytes: Buffer): DnsQuery | { reply: Buffer } | undefined {
  if (bytes.length < HEADER_BYTES || (bytes.readUInt16BE(2) & flag.response) !== 0) return undefined;
  if ((bytes.readUInt16BE(2) & OPCODE) !== 0) return { reply: buildHeaderOnlyReply(bytes, rcodes.NOTIMP) };
  const end = findQuestionEnd(bytes);
  if (bytes.readUInt16BE(4) !== 1 || end === undefined) return { reply: buildHeaderOnlyReply(bytes, rcodes.FORMERR) };
  const packet = tryDecode(bytes);
  const question = packet?.questions?.[0];
  const opts = (packet?.additionals ?? []).filter((record): record is OptAnswer => record.type === 'OPT');
  if (!question || opts.length > 1) return { reply: buildHeaderOnlyReply(bytes, rcodes.FORMERR) };
  const edns = opts[0];
  const udpBytes = Math.min(Math.max(edns?.udpPayloadSize ?? 0, UDP_BYTES), limits.name_udp_bytes_max);
  const name = question.name === '.' ? '' : question.name.toLowerCase();
  const query: DnsQuery = { bytes, name, type: question.type, udpBytes, edns };
  if (edns && edns.ednsVersion !== 0) return { reply: buildReply(query, rcodes.NOERROR, [], { badVersion: true }) };
  const isUnsupported = question.class !== 'IN' || question.type === 'AXFR' || question.type === 'IXFR';
  return isUnsupported ? { reply: buildReply(query, rcodes.REFUSED) } : query;
}

/** Builds our reply. Over UDP it contains as many records as fit, because some clients never ask again over TCP. */
export function buildReply(
  query: DnsQuery,
  rcode: Rcode,
  records: readonly ResourceRecord[] = [],
  { overTcp = false, badVersion = false } = {},
): Buffer {
  const { bytes, edns } = query;
  const opt = edns ? [buildOptRecord(edns, badVersion)] : [];
  const bytesMax = overTcp ? 0xffff : query.udpBytes;
  const question = bytes.subarray(HEADER_BYTES, findQuestionEnd(bytes));
  let length = HEADER_BYTES + question.length + opt.reduce((sum, record) => sum + record.length, 0);
  const answers: Buffer[] = [];
  for (const { type, data } of records) {
    const record = encodeRecord({ type, data, name: '.', ttl: TTL });
    const answer = Buffer.concat([QUESTION_NAME_POINTER, record.subarray(1)]); // replaces the root's name, which is one byte
    length += answer.length;
    if (length > bytesMax) break;
    answers.push(answer);
  }
  const authoritative = rcode === rcodes.NOERROR || rcode === rcodes.NXDOMAIN ? flag.authoritative : 0;
  const flags = authoritative | (answers.length < records.length ? flag.truncated : 0);
  const header = buildHeader(bytes, { rcode, flags, questions: 1, answers: answers.length, additionals: opt.length });
  return Buffer.concat([header, question, ...answers, ...opt]);
}

/** Whether the bytes are a reply to this query, sent with this `id`. Other replies may be forged. */
export function isReplyTo(query: DnsQuery, id: number, bytes: Buffer): boolean {
  if (bytes.length < HEADER_BYTES || bytes.readUInt16BE(0) !== id) return false;
  if ((bytes.readUInt16BE(2) & flag.response) === 0) return false;
  if (bytes.readUInt16BE(4) === 0) return readRcode(bytes) !== rcodes.NOERROR; // an error may omit the question
  const question = getCaseFoldedQuestion(query.bytes);
  return question !== undefined && getCaseFoldedQuestion(bytes) === question;
}

/** Returns the question for comparisons. Only the ASCII letters of its name have a case (RFC 4343), not its type. */
function getCaseFoldedQuestion(bytes: Buffer): string | undefined {
  const end = findQuestionEnd(bytes);
  if (end === undefined) return undefined;
  const name = bytes.toString('latin1', HEADER_BYTES, end - TYPE_AND_CLASS_BYTES);
  return (
    name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) + bytes.toString('hex', end - TYPE_AND_CLASS_BYTES, end)
  );
}

export const readRcode = (bytes: Buffer): number => bytes.readUInt16BE(2) & 0x000f;
export const readMessageId = (bytes: Buffer): number => bytes.readUInt16BE(0);
export const isTruncated = (bytes: Buffer): boolean => (bytes.readUInt16BE(2) & flag.truncated) !== 0;

export function withId(bytes: Buffer, id: number): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeUInt16BE(id, 0);
  return copy;
}

/**
 * Replaces another server's reply that is too long for UDP with a truncated reply without records, so that the client
 * asks again over TCP.
 */
export function buildTruncatedReply(query: DnsQuery, reply: Buffer): Buffer {
  const truncated = buildReply(query, rcodes.NOERROR);
  const flags = (reply.readUInt16BE(2) & ~flag.authoritative) | flag.truncated;
  truncated.writeUInt16BE(flags, 2);
  return truncated;
}

/** Whether a message can contain the name. A container's name may be too long. */
export function fitsMessage(name: string): boolean {
  const labels = name.split('.').map((label) => Buffer.byteLength(label));
  const total = labels.reduce((sum, length) => sum + length + 1, 1);
  return total <= NAME_BYTES && labels.every((length) => length > 0 && length <= LABEL_BYTES);
}

function tryDecode(bytes: Buffer): ReturnType<typeof decode> | undefined {
  try {
    return decode(bytes);
  } catch {
    return undefined; // malformed: the caller answers with an error
  }
}

/** A reply without a question, for a message whose question cannot be read. */
const buildHeaderOnlyReply = (bytes: Buffer, rcode: Rcode): Buffer =>
  buildHeader(bytes, { rcode, flags: 0, questions: 0, answers: 0, additionals: 0 });

interface Header {
  rcode: Rcode;
  flags: number;
  questions: number;
  answers: number;
  additionals: number;
}

function buildHeader(query: Buffer, { rcode, flags, questions, answers, additionals }: Header): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(readMessageId(query), 0);
  const repeated = query.readUInt16BE(2) & ECHOED_FLAGS;
  header.writeUInt16BE(flag.response | flag.recursionAvailable | repeated | flags | rcode, 2);
  header.writeUInt16BE(questions, 4);
  header.writeUInt16BE(answers, 6);
  header.writeUInt16BE(additionals, 10);
  return header;
}

/**
 * Returns the end of the first question. Undefined if it is incomplete, or if its name is invalid. A compression
 * pointer is invalid too, because there is no earlier name to which it could point.
 */
function findQuestionEnd(bytes: Buffer): number | undefined {
  let offset = HEADER_BYTES;
  for (let length = bytes[offset]; length !== 0; length = bytes[offset]) {
    if (length === undefined || length > LABEL_BYTES) return undefined;
    offset += 1 + length;
    if (offset - HEADER_BYTES >= NAME_BYTES) return undefined;
  }
  const end = offset + 1 + TYPE_AND_CLASS_BYTES;
  return end <= bytes.length ? end : undefined;
}

function buildOptRecord(queryOpt: OptAnswer, badVersion: boolean): Buffer {
  return encodeRecord({
    type: 'OPT',
    name: '.',
    udpPayloadSize: limits.name_udp_bytes_max,
    // BADVERS is 16. These are the upper bits of the code, and the header has the lower four.
    extendedRcode: badVersion ? 1 : 0,
    ednsVersion: 0,
    flags: queryOpt.flag_do ? DNSSEC_OK : 0,
    flag_do: queryOpt.flag_do,
    options: [],
  });
}

const encodeRecord = (record: Answer): Buffer => encode({ answers: [record] }).subarray(HEADER_BYTES);
