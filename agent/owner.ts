/** What an agent exchanges with the node that runs it: what managers say about the node, and what they should know. */
import type { Millis } from '../lib/clock.js';
import type { NodeFault } from '../proto/gen/swarm/v1/NodeFault.js';
import type { TlsInfoInput } from '../proto/gen/swarm/v1/TlsInfo.js';
import type { NodeRole } from '../proto/types.js';

export interface SessionFacts {
  /** Address of the manager that this agent is connected to. */
  addr: string;
  /** Whether this node may read the swarm, even as a worker. */
  mayRead: boolean;
}

/** What a manager says about this node. Any field may be the same as before. */
export interface NodeUpdate extends SessionFacts {
  /** Addresses of all managers. A manager always knows at least itself, so an empty list says nothing. */
  managers: readonly string[];
  /** The role that this node should have. */
  role: NodeRole;
  /** For the administrator of this node; "" for nothing. */
  notice: string;
  /** The root certificates (PEM) that this node must trust. The first must sign its certificate. */
  roots: string;
  /** The node requests that certificate at some moment within this time. */
  rootsWithin: Millis;
}

export interface AgentOwner {
  /** Facts about this node's certificate, and what administrators should know or "". Called for each description. */
  describe(): { tlsInfo: TlsInfoInput; notice: string; faults?: readonly NodeFault[] | undefined };
  /** Called at the beginning of each session, and on each change. */
  onUpdate(update: NodeUpdate): void;
  /** Called when a session or an attempt ends. */
  onSessionEnded(): void;
  /**
   * Called when a manager reports that this machine is a copy of a node that runs on another. The tasks here stop.
   * Repeated with each attempt, until `onUpdate`.
   */
  onCopied(reason: Error): void;
}
