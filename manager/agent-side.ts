/** The parts of a manager that agents talk to: their sessions, their task logs, and tunnels to their nodes. */
import { BUILD } from '../lib/version.js';
import type { TaskContainers } from '../model/cluster-api.js';
import { Dispatcher as DispatcherService, Relay, Tunnels as TunnelsService } from '../proto/load.js';
import { parseAddr } from '../proto/rpc/address.js';
import { TICK_MS } from '../raft/ticker.js';
import { NodeClocks } from './access/ca/node-clocks.js';
import { Tunnels } from './access/tunnels/tunnels.js';
import { agentLinks } from './agent-links.js';
import type { Dispatcher } from './cluster/dispatcher/dispatcher.js';
import { dialLeader, relayHandlers } from './cluster/dispatcher/relay-service.js';
import { managerAddr, managerAddrs } from './cluster/members/addresses.js';
import { sessionHandler } from './cluster/sessions/service.js';
import type { NodeQuestions } from './control/through-leader.js';
import type { Foundation } from './foundation.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import { PublishedLines } from './monitoring/logs/published-lines.js';
import { publishLogsHandler } from './monitoring/logs/service.js';
import { EngineLines, type TaskLines } from './monitoring/logs/task-lines.js';
import { AuditEvents } from './monitoring/timeline/audit-events.js';
import { RecentUse } from './monitoring/usage/recent-use.js';
import type { ManagerOptions } from './options.js';
import type { Store } from './store/types.js';

export interface AgentSide {
  dispatcher: Dispatcher;
  /** The resource usage that nodes have reported in the last minutes. */
  recentUse: RecentUse;
  /** Network diagnostics that the leader runs on all nodes. */
  questions: NodeQuestions;
  /** Opens a tunnel to a node. */
  dial: TaskContainers['dial'];
  /** Reads the logs of tasks. */
  lines: TaskLines;
  /** Audit events for access to containers, such as `swarm exec`. */
  visits: AuditEvents;
  /** Must be called before this manager can become the leader. */
  start: () => void;
  close: () => void;
}

/** Creates the components, and adds their gRPC services to the server. */
export function serveAgents(options: ManagerOptions, foundation: Foundation, asLeader: LoopOptions): AgentSide {
  const { transport: dialer, advertiseAddr, clock, random, log } = options;
  const { raft, store, server, usage, leaderAddr, barrier } = foundation;
  const { identity } = dialer;
  const recentUse = new RecentUse({ view: store.view, clock, clocks: new NodeClocks(identity.current.nodeId, clock) });
  recentUse.onMinute((minute) => void usage.record(minute));
  const agents = agentLinks({
    ...asLeader,
    self: { nodeId: identity.current.nodeId, addr: advertiseAddr },
    source: `${raft.group} ${BUILD}`,
    managers: () => managerAddrs(store.view, raft.status().leader),
    leaderAddr,
    dialLeader: (addr) => dialLeader(dialer, addr),
    delay: () => raft.delay,
    silenceOf: (id) => (raft.status().peers?.get(id)?.silentTicks ?? 0) * TICK_MS,
    probeHost: (addr) => dialer.probeHost(addr),
    barrier: () => raft.readBarrier(),
    onSample: (nodeId, sample) => recentUse.take(nodeId, sample),
  });
  const { sessions, dispatcher } = agents;
  const tunnels = new Tunnels({ store, dialer, clock, random, barrier, advertiseAddr, leaderAddr, agents });
  const visits = new AuditEvents({ store, dialer, advertiseAddr, log });
  const dial: TaskContainers['dial'] = (nodeId, signal) => tunnels.dial(nodeId, signal);
  const published = new PublishedLines({ store, random, agents });
  // For a manager, use the host that it advertises. The source address of its agent's connections varies: loopback to
  // the manager on the same host, and perhaps another interface to other managers.
  const hostOf = (nodeId: string): string | undefined => {
    const addr = nodeId === identity.current.nodeId ? advertiseAddr : managerAddr(store.view, nodeId);
    return addr === undefined ? undefined : parseAddr(addr).host;
  };
  server.addService(DispatcherService.service, {
    Session: sessionHandler(sessions, hostOf),
    PublishLogs: publishLogsHandler(published),
  });
  server.addService(Relay.service, relayHandlers(dispatcher));
  server.addService(TunnelsService.service, { ...tunnels.handlers, ...visits.handlers });
  server.onTunnel = (nodeId, id, stream) => tunnels.opened(nodeId, id, stream);
  return {
    dispatcher,
    recentUse,
    questions: {
      verifyNetworks: async () => dispatcher.checks.verifyAll(),
      testPaths: async (request) => dispatcher.checks.paths.test(request),
      findListeners: async (request) => dispatcher.checks.findListeners(request),
    },
    dial,
    lines: linesOf(store, new EngineLines(store, dial), published),
    visits,
    start: () => {
      sessions.start();
      raft.onLeader(() => sessions.leaderChanged());
    },
    close: () => {
      sessions.stop();
      tunnels.close();
      visits.close();
    },
  };
}

/**
 * Reads each task's logs in the way that its node's version supports: through a tunnel, or published by an older agent.
 */
const linesOf = (store: Store, today: TaskLines, earlier: TaskLines): TaskLines => ({
  read: (task, ...rest) =>
    (store.view.nodes.get(task.node_id)?.description?.tunnels ? today : earlier).read(task, ...rest),
});
