/** Joins the two halves of serving agents: this manager's sessions, and the dispatcher that runs while it leads. */
import type { ManagerMessageInput } from '../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher, type DispatcherOptions } from './cluster/dispatcher/dispatcher.js';
import { dialHere, type Dial } from './cluster/sessions/link.js';
import { Sessions, type SessionsOptions } from './cluster/sessions/sessions.js';
import type { LeaderRoute } from './cluster/sessions/uplink.js';

export type AgentLinksOptions = Omit<DispatcherOptions, 'projection' | 'period' | 'onStart'> &
  Pick<SessionsOptions, 'managers' | 'source'> & {
    /** Opens links to the leader at host:port. */
    dialLeader: (addr: string) => Dial;
  };

export interface AgentLinks {
  sessions: Sessions;
  dispatcher: Dispatcher;
  /** Sends a message to a node by the shortest way. Returns false if this manager knows none. */
  sendTo: (nodeId: string, message: ManagerMessageInput) => boolean;
}

export function agentLinks(options: AgentLinksOptions): AgentLinks {
  const { self, leaderAddr, dialLeader } = options;
  const here: LeaderRoute = {
    name: self.addr,
    isHere: true,
    dial: dialHere((link) => dispatcher.accept({ managerId: self.nodeId }, link)),
  };
  const leader = (): LeaderRoute | undefined => {
    const addr = leaderAddr();
    if (addr !== undefined) return { name: addr, isHere: false, dial: dialLeader(addr) };
    return dispatcher.isRunning ? here : undefined;
  };
  const sessions = new Sessions({ ...options, leader });
  const dispatcher: Dispatcher = new Dispatcher({
    ...options,
    projection: () => sessions.projection,
    period: () => sessions.longestPeriod,
    onStart: () => sessions.leaderChanged(),
  });
  return {
    sessions,
    dispatcher,
    sendTo: (nodeId, message) => sessions.sendTo(nodeId, message) || dispatcher.sendTo(nodeId, message),
  };
}
