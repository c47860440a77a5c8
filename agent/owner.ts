/**
 * The callbacks from an agent to its "owner", the part of swarmd that runs the agent and manages the node's role and
 * certificate. The agent passes on the managers' updates about the node, and asks the owner for details of the node
 * description that it sends to the managers. A session is the agent's connection to one manager.
 */
import type { Millis } from '../lib/clock.js';
import type { NodeFault } from '../proto/gen/swarm/v1/NodeFault.js';
import type { TlsInfoInput } from '../proto/gen/swarm/v1/TlsInfo.js';
import type { NodeRole } from '../proto/types.js';

export interface AgentSessionInfo {
  /** Address of the manager that this agent is connected to. */
  addr: string;
  /** Whether this node may read the cluster's state, even as a worker. */
  mayRead: boolean;
}

/** A manager's update about this node. Any field may be unchanged. */
export interface NodeUpdate extends AgentSessionInfo {
  /** Addresses of all managers. A manager always knows at least itself, so an empty list carries no information. */
  managers: readonly string[];
  /** The role that this node should have. */
  role: NodeRole;
  /** A message for the administrator of this node, or "". */
  notice: string;
  /** The root certificates (PEM) that this node must trust. The node's certificate must be signed by the first root. */
  roots: string;
  /**
   * For a rotation of the root CA: if the node's certificate is not signed by the first of `roots`, the node requests a
   * new certificate within this time.
   */
  rootsWithin: Millis;
}

export interface AgentOwner {
  /**
   * Returns information about this node's certificate, a notice for administrators or "", and the owner's faults
   * (problems that only this node can detect). Called for each node description.
   */
  describe(): { tlsInfo: TlsInfoInput; notice: string; faults?: readonly NodeFault[] | undefined };
  /** Called at the beginning of each session, and on each change. */
  onUpdate(update: NodeUpdate): void;
  /** Called when a session or a connection attempt ends. */
  onSessionEnded(): void;
  /**
   * Called when a manager reports that this machine is a clone of a node that runs on another machine. The tasks here
   * stop. Repeated with each connection attempt, until `onUpdate` is called.
   */
  onCopied(reason: Error): void;
}
