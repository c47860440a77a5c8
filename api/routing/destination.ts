/** Types for routing a Docker API request: which node handles it, and which object it accesses. */
import type { IncomingMessage } from 'node:http';
import type { RequestTarget } from '../../engine/http/target.js';
import type { ClusterCall, TaskContainer } from '../../model/cluster-api.js';
import type { Node } from '../../proto/types.js';
import type { ContainerCall } from '../container-calls.js';

export interface ApiRequest {
  request: IncomingMessage;
  target: RequestTarget;
  call: ClusterCall;
}

export interface NamedNode {
  id: string;
  name: string;
}

/**
 * The object that a request accesses, for the kinds of access that are authorized or audited. `call` is the operation
 * on a container, and `isStart` says that the request starts an exec instance.
 */
export type AccessedObject =
  | { kind: 'container'; container: TaskContainer; call: ContainerCall }
  | { kind: 'exec'; id: string; isStart: boolean }
  | { kind: 'volume'; name: string; node: NamedNode };

export interface RequestDestination {
  /**
   * The request's path and query. A task's container is named by its full id, so that the engine acts on the container
   * that was authorized.
   */
  target: RequestTarget;
  /** The node to which the request is forwarded, through a tunnel. Undefined if this host handles the request. */
  tunnel?: NamedNode | undefined;
  /** Set if this host handles the request, but the response describes another node, as for `/info` of that node. */
  onBehalfOf?: Node;
  subject?: AccessedObject;
}

export const toNamedNode = ({ id, spec, description }: Node): NamedNode => ({
  id,
  name: spec.name || (description?.hostname ?? id),
});

export const getContainerNode = ({ nodeId, node }: TaskContainer): NamedNode => ({ id: nodeId, name: node });
