/** Where a request is answered, and what it is about. */
import type { IncomingMessage } from 'node:http';
import type { Target } from '../../engine/http/target.js';
import type { Call, TaskContainer } from '../../model/cluster-api.js';
import type { Node } from '../../proto/types.js';
import type { ContainerCall } from '../container-calls.js';

export interface Asked {
  request: IncomingMessage;
  target: Target;
  call: Call;
}

export interface NamedNode {
  id: string;
  name: string;
}

/** What a request reaches, if access to it may be refused or is audited. */
export type Subject =
  | { kind: 'container'; container: TaskContainer; call: ContainerCall }
  | { kind: 'exec'; id: string; isStart: boolean }
  | { kind: 'volume'; name: string; node: NamedNode };

export interface Destination {
  /** The request. It names a task's container by its full id, so that the engine means the one that was checked. */
  target: Target;
  /** The node that gets the request through a tunnel. Undefined: this host answers. */
  tunnel?: NamedNode | undefined;
  /** The node about which this host answers, if it is another one. */
  onBehalfOf?: Node;
  subject?: Subject;
}

export const namedNode = ({ id, spec, description }: Node): NamedNode => ({
  id,
  name: spec.name || (description?.hostname ?? id),
});

export const nodeOf = ({ nodeId, node }: TaskContainer): NamedNode => ({ id: nodeId, name: node });
