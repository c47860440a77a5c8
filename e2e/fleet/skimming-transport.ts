/**
 * The agent's transport, made cheaper in ways that managers cannot see. It drops the records of networks before it
 * decodes a message: a thousand nodes get millions of these. And it reads the node's key once, not for each connection.
 */
import { makeClientConstructor } from '@grpc/grpc-js';
import protobuf from 'protobufjs/minimal.js';
import { GrpcLink, createGrpcTransport } from '../../agent/transport-grpc.js';
import type { AgentTransport } from '../../agent/transport.js';
import { Dispatcher } from '../../proto/load.js';
import { getMessageFields } from '../../proto/messages.js';
import { connect } from '../../proto/rpc/client.js';
import type { DaemonIncarnation } from '../../proto/rpc/incarnation.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';

/** The numbers of the fields that lead from a `ManagerMessage` to its `NetworkChanges`, and of the lists in there. */
const PATH = [getMessageFields('ManagerMessage')['assignments']?.id, getMessageFields('Assignments')['networks']?.id];
const LISTS = new Set(
  Object.values(getMessageFields('NetworkChanges')).flatMap(({ id, rule }) => (rule === 'repeated' ? [id] : [])),
);
const PACKED = getMessageFields('Assignments')['packed_records']?.id;

/** Returns an encoded `ManagerMessage` without its records of networks. */
function withoutRecords(message: Buffer, depth = 0): Buffer {
  const reader = protobuf.Reader.create(message);
  const kept: Uint8Array[] = [];
  while (reader.pos < reader.len) {
    const start = reader.pos;
    const tag = reader.uint32();
    if (tag >>> 3 === PATH[depth]) {
      const inner = withoutRecords(reader.bytes() as Buffer, depth + 1);
      kept.push(protobuf.Writer.create().uint32(tag).uint32(inner.length).finish(), inner);
      continue;
    }
    reader.skipType(tag & 7);
    const isRecords = depth === PATH.length ? LISTS.has(tag >>> 3) : depth === 1 && tag >>> 3 === PACKED;
    if (!isRecords) kept.push(message.subarray(start, reader.pos));
  }
  return Buffer.concat(kept);
}

const { Session } = Dispatcher.service;
const responseDeserialize = (bytes: Buffer): object => Session.responseDeserialize(withoutRecords(bytes));
const Skimming = makeClientConstructor(
  { ...Dispatcher.service, Session: { ...Session, responseDeserialize } },
  'Dispatcher',
) as unknown as typeof Dispatcher;

export function skimmingTransport(identity: LiveIdentity, start: () => DaemonIncarnation): AgentTransport {
  return {
    ...createGrpcTransport(identity, start),
    open: (addr) => new GrpcLink(addr, (options) => connect(Skimming, { addr, identity }, options), start()),
  };
}
