/**
 * The gRPC services of the .proto files. Each export is a client constructor, whose `service` property is the
 * definition for servers.
 */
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
import { getCodec, formatMethodPath, getServiceMethods } from './messages.js';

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

/** The cluster API for clients. */
export const Control = loadService('Control');
/** The managers' API for agents. */
export const Dispatcher = loadService('Dispatcher');
/** Transfers the uploaded project files that tasks mount. */
export const Filesets = loadService('Filesets');
export const NodeCa = loadService('NodeCa');
export const LocalNode = loadService('LocalNode');
/** Adds a manager to the raft group. */
export const Membership = loadService('Membership');
/** Lets managers without a leader avoid sending the same alert twice. */
export const Outages = loadService('Outages');
export const Raft = loadService('Raft');
/** Connects each manager to the leader, on behalf of the agents whose sessions it serves. */
export const Relay = loadService('Relay');
/** Replicates the cluster's event history between managers. */
export const TimelineCopies = loadService('TimelineCopies');
/** Connections that a node opens on request, through which a manager reaches its containers, images and volumes. */
export const Tunnels = loadService('Tunnels');
/** Replicates the history of resource usage between managers. */
export const UsageCopies = loadService('UsageCopies');

function loadService<Name extends keyof Services>(name: Name): Services[Name] {
  const methods = Object.entries(getServiceMethods(name)).map(([method, definition]) => {
    const request = getCodec(definition.requestType);
    const response = getCodec(definition.responseType);
    const methodDefinition: MethodDefinition<object, object> = {
      path: formatMethodPath(name, method),
      requestStream: definition.requestStream ?? false,
      responseStream: definition.responseStream ?? false,
      requestSerialize: (message) => request.encode(message),
      requestDeserialize: (bytes) => request.decode(bytes),
      // A handler that needs the size of its response encodes the response itself, and passes a Buffer.
      responseSerialize: (message) => (Buffer.isBuffer(message) ? message : response.encode(message)),
      responseDeserialize: (bytes) => response.decode(bytes),
    };
    return [method, methodDefinition] as const;
  });
  return makeClientConstructor(Object.fromEntries(methods), name) as unknown as Services[Name];
}
