/** Client constructors and service definitions of the .proto files. */
import { makeClientConstructor, type MethodDefinition } from '@grpc/grpc-js';
import type { ProtoGrpcType as CaTypes } from './gen/ca.js';
import type { ProtoGrpcType as ChannelTypes } from './gen/channel.js';
import type { ProtoGrpcType as ControlTypes } from './gen/control.js';
import type { ProtoGrpcType as DispatcherTypes } from './gen/dispatcher.js';
import type { ProtoGrpcType as FilesetTypes } from './gen/fileset.js';
import type { ProtoGrpcType as NodeTypes } from './gen/node.js';
import type { ProtoGrpcType as RaftTypes } from './gen/raft.js';
import type { ProtoGrpcType as RelayTypes } from './gen/relay.js';
import type { ProtoGrpcType as TimelineTypes } from './gen/timeline.js';
import type { ProtoGrpcType as TunnelTypes } from './gen/tunnel.js';
import type { ProtoGrpcType as UsageTypes } from './gen/usage.js';
import { codec, methodPath, methodsOf } from './messages.js';

type Services = CaTypes['swarm']['v1'] &
  ChannelTypes['swarm']['v1'] &
  ControlTypes['swarm']['v1'] &
  DispatcherTypes['swarm']['v1'] &
  FilesetTypes['swarm']['v1'] &
  NodeTypes['swarm']['v1'] &
  RaftTypes['swarm']['v1'] &
  RelayTypes['swarm']['v1'] &
  TimelineTypes['swarm']['v1'] &
  TunnelTypes['swarm']['v1'] &
  UsageTypes['swarm']['v1'];

export const Control = load('Control');
export const Dispatcher = load('Dispatcher');
export const Filesets = load('Filesets');
export const NodeCa = load('NodeCa');
export const LocalNode = load('LocalNode');
export const Membership = load('Membership');
export const Outages = load('Outages');
export const Raft = load('Raft');
export const Relay = load('Relay');
export const TimelineCopies = load('TimelineCopies');
export const Tunnels = load('Tunnels');
export const UsageCopies = load('UsageCopies');

function load<Name extends keyof Services>(name: Name): Services[Name] {
  const methods = Object.entries(methodsOf(name)).map(([method, definition]) => {
    const request = codec(definition.requestType);
    const response = codec(definition.responseType);
    const made: MethodDefinition<object, object> = {
      path: methodPath(name, method),
      requestStream: definition.requestStream ?? false,
      responseStream: definition.responseStream ?? false,
      requestSerialize: (message) => request.encode(message),
      requestDeserialize: (bytes) => request.decode(bytes),
      // A handler that needs the size of its response encodes the response itself, and passes a Buffer.
      responseSerialize: (message) => (Buffer.isBuffer(message) ? message : response.encode(message)),
      responseDeserialize: (bytes) => response.decode(bytes),
    };
    return [method, made] as const;
  });
  return makeClientConstructor(Object.fromEntries(methods), name) as unknown as Services[Name];
}
