/**
 * Connects the two components that serve agents: the sessions of the agents that are connected to this manager, and the
 * dispatcher, which runs only while this manager is the leader. The dispatcher tracks the nodes' heartbeats and task
 * statuses. Sessions relay their agents' messages to the leader's dispatcher over a link, which is in-process if this
 * manager leads.
 */
import type { ManagerMessageInput } from '../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher, type DispatcherOptions } from './cluster/dispatcher/dispatcher.js';
import { createInProcessDialer, type RelayLinkDialer } from './cluster/sessions/link.js';
import { SessionServer, type SessionServerOptions } from './cluster/sessions/sessions.js';
import type { LeaderRoute } from './cluster/sessions/uplink.js';

/**
 * `source` names the raft group and this manager's version. Agents get their network configuration as a stream of
 * changes, and an agent that reconnects can resume that stream only at a manager with the same `source`.
 */
export type AgentLinksOptions = Omit<DispatcherOptions, 'projection' | 'period' | 'onStart'> &
  Pick<SessionServerOptions, 'getManagerAddrs' | 'source'> & {
    /** Opens links to the leader at host:port. */
    dialLeader: (addr: string) => RelayLinkDialer;
  };

export interface AgentLinks {
  sessions: SessionServer;
  dispatcher: Dispatcher;
  /**
   * Sends a message to a node: over its session if this manager has it, or else through the dispatcher. Returns false
   * if there is no route to the node.
   */
  sendTo: (nodeId: string, message: ManagerMessageInput) => boolean;
}

export function createAgentLinks(options: AgentLinksOptions): AgentLinks {
  const { self, leaderAddr, dialLeader } = options;
  const localRoute: LeaderRoute = {
    name: self.addr,
    isSelf: true,
    dial: createInProcessDialer((link) => dispatcher.accept({ managerId: self.nodeId }, link)),
  };
  /**
   * Returns how to reach the leader, or undefined if none is known. `leaderAddr` returns an address only if another
   * manager leads.
   */
  const findLeaderRoute = (): LeaderRoute | undefined => {
    const addr = leaderAddr();
    if (addr !== undefined) return { name: addr, isSelf: false, dial: dialLeader(addr) };
    return dispatcher.isRunning ? localRoute : undefined;
  };
  const sessions = new SessionServer({ ...options, leader: findLeaderRoute });
  /**
   * The dispatcher gets two values from this manager's sessions: `projection`, the network configuration that is sent
   * to the nodes, and `period`, the longest heartbeat period that an agent may have.
   */
  const dispatcher: Dispatcher = new Dispatcher({
    ...options,
    projection: () => sessions.projection,
    period: () => sessions.longestPeriod,
    onStart: () => sessions.handleLeaderChange(),
  });
  return {
    sessions,
    dispatcher,
    sendTo: (nodeId, message) => sessions.sendTo(nodeId, message) || dispatcher.sendTo(nodeId, message),
  };
}
