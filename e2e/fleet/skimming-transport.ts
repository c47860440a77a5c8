/**
 * The agent's transport, except that it drops the records of networks before it decodes a message. A thousand nodes get
 * millions of these, and decoding them would take more processor time than the managers have.
 */
import { makeClientConstructor } from '@grpc/grpc-js';
import protobuf from 'protobufjs/minimal.js';
import { GrpcLink, grpcTransport } from '../../agent/transport-grpc.js';
import type { Transport } from '../../agent/transport.js';
import { Dispatcher } from '../../proto/load.js';
import { fieldsOf } from '../../proto/messages.js';
import { connect } from '../../proto/rpc/client.js';
import type { DaemonStart } from '../../proto/rpc/daemon-start.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';

/** The numbers of the fields that lead from a `ManagerMessage` to its `NetworkChanges`, and of the lists in there. */
const PATH = [fieldsOf('ManagerMessage')['assignments']?.id, fieldsOf('Assignments')['networks']?.id];
const LISTS = new Set(
  Object.values(fieldsOf('NetworkChanges')).flatMap(({ id, rule }) => (rule === 'repeated' ? [id] : [])),
);

/** Returns an encoded `ManagerMessage` without its records of networks. */
export function withoutRecords(message: Buffer, depth = 0): Buffer {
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
    if (depth < PATH.length || !LISTS.has(tag >>> 3)) kept.push(message.subarray(start, reader.pos));
  }
  return Buffer.concat(kept);
}

const { Session } = Dispatcher.service;
const responseDeserialize = (bytes: Buffer): object => Session.responseDeserialize(withoutRecords(bytes));
const Skimming = makeClientConstructor(
  { ...Dispatcher.service, Session: { ...Session, responseDeserialize } },
  'Dispatcher',
) as unknown as typeof Dispatcher;

export const skimmingTransport = (identity: LiveIdentity, start: () => DaemonStart): Transport => ({
  ...grpcTransport(identity),
  open: (addr) => new GrpcLink(addr, connect(Skimming, { addr, identity }, { keepalive: true }), start()),
});
