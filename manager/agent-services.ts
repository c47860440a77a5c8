/** The parts of a manager that agents talk to: their sessions, their task logs, and tunnels. */
import { assert } from '../lib/assert.js';
import { BUILD } from '../lib/version.js';
import type { TaskContainerAccess } from '../model/cluster-api.js';
import { Dispatcher as DispatcherService, Relay, Tunnels as TunnelsService } from '../proto/load.js';
import { parseAddr } from '../proto/rpc/address.js';
import { unary } from '../proto/rpc/handlers.js';
import { TICK_MS } from '../raft/ticker.js';
import { NodeClockTracker } from './access/ca/node-clocks.js';
import { TunnelBroker } from './access/tunnels/tunnels.js';
import { createAgentLinks } from './agent-links.js';
import type { Dispatcher } from './cluster/dispatcher/dispatcher.js';
import { dialLeader, createRelayHandlers } from './cluster/dispatcher/relay-service.js';
import { findManagerAddr, listManagerAddrs } from './cluster/members/addresses.js';
import { createSessionRpcHandler } from './cluster/sessions/service.js';
import type { NetworkDiagnostics } from './control/leader-forwarding.js';
import type { ManagerFoundation } from './foundation.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import { createNotLeaderError } from './loops/not-leader.js';
import { EngineLogReader, type TaskLogReader } from './monitoring/logs/task-lines.js';
import { AuditEventBroadcaster } from './monitoring/timeline/audit-events.js';
import { RecentUsage } from './monitoring/usage/recent-usage.js';
import type { ManagerOptions } from './options.js';

export interface AgentServices {
  dispatcher: Dispatcher;
  /** The resource usage that nodes have reported in the last minutes. */
  recentUse: RecentUsage;
  /** Network diagnostics that the leader runs on all nodes. */
  networkDiagnostics: NetworkDiagnostics;
  /** Opens a tunnel to a node. */
  dial: TaskContainerAccess['dial'];
  tunnels: Pick<TunnelBroker, 'dial' | 'admit'>;
  /** Reads the logs of tasks. */
  logReader: TaskLogReader;
  /** Audit events for access to containers, such as `swarm exec`. */
  auditEvents: AuditEventBroadcaster;
  /** Must be called before this manager can become the leader. */
  start: () => void;
  close: () => void;
}

/**
 * Creates the components, and adds their gRPC services to the server. The store in `leaderLoopOptions` accepts writes
 * only while this manager is the leader.
 */
export function serveAgents(
  options: ManagerOptions,
  foundation: ManagerFoundation,
  leaderLoopOptions: LoopOptions,
): AgentServices {
  const { transport: dialer, advertiseAddr, clock, random, log } = options;
  const { raft, store, server, usage: usageHistory, leaderAddr, barrier } = foundation;
  const { identity } = dialer;
  const recentUse = new RecentUsage({
    view: store.view,
    clock,
    clocks: new NodeClockTracker(identity.current.nodeId, clock),
  });
  recentUse.onMinute((minute) => void usageHistory.record(minute));
  /**
   * Creates the agents' sessions, and the dispatcher that sends them their tasks.
   *
   * - `source` identifies the raft group and this build of swarm-ts. It tells a reconnecting agent whether it can
   *   resume its stream of network updates.
   * - `delay` is how late the managers' timers fire, and `getRaftSilence` is how long raft has not heard from a
   *   manager. The detection of failed nodes uses both.
   * - `barrier` waits until this manager's store has all committed changes.
   */
  const agentLinks = createAgentLinks({
    ...leaderLoopOptions,
    self: { nodeId: identity.current.nodeId, addr: advertiseAddr },
    source: `${raft.group} ${BUILD}`,
    getManagerAddrs: () => listManagerAddrs(store.view, raft.status().leader),
    leaderAddr,
    dialLeader: (addr) => dialLeader(dialer, addr),
    delay: () => raft.delay,
    getRaftSilence: (id) => (raft.status().peers?.get(id)?.silentTicks ?? 0) * TICK_MS,
    probeHost: (addr) => dialer.probeHost(addr),
    barrier: () => raft.readBarrier(),
    onSample: (nodeId, sample) => recentUse.addSample(nodeId, sample),
  });
  const { sessions, dispatcher } = agentLinks;
  const tunnels = new TunnelBroker({
    store,
    dialer,
    clock,
    random,
    barrier,
    advertiseAddr,
    leaderAddr,
    agents: agentLinks,
  });
  const auditEvents = new AuditEventBroadcaster({ store, dialer, advertiseAddr, log });
  const dial: TaskContainerAccess['dial'] = (nodeId, signal) => tunnels.dial(nodeId, signal);
  // Returns the host that a manager node advertises, or undefined for a worker. The source address of a manager's own
  // agent is not used, because it varies: it is loopback towards the manager on the same host, and perhaps another
  // interface towards other managers.
  const findManagerHost = (nodeId: string): string | undefined => {
    const addr = nodeId === identity.current.nodeId ? advertiseAddr : findManagerAddr(store.view, nodeId);
    return addr === undefined ? undefined : parseAddr(addr).host;
  };
  server.addService(DispatcherService.service, {
    Session: createSessionRpcHandler(sessions, findManagerHost),
    TestTunnels: unary(async (_, { caller }) => {
      assert(caller.kind === 'node', 'only nodes have tunnels'); // proto/rpc/policy.ts
      if (raft.status().leader !== identity.current.nodeId) throw createNotLeaderError(leaderAddr());
      await dispatcher.checks.paths.checkTunnels(caller.nodeId);
      return {};
    }),
  });
  server.addService(Relay.service, createRelayHandlers(dispatcher));
  server.addService(TunnelsService.service, { ...tunnels.handlers, ...auditEvents.handlers });
  server.onTunnel = (nodeId, id, stream) => tunnels.accept(nodeId, id, stream);
  return {
    dispatcher,
    recentUse,
    networkDiagnostics: {
      verifyNetworks: async () => dispatcher.checks.verifyAll(),
      testPaths: async (request) => dispatcher.checks.paths.test(request),
      findListeners: async (request) => dispatcher.checks.listeners.find(request),
    },
    dial,
    tunnels,
    logReader: new EngineLogReader(store, dial),
    auditEvents,
    start: () => {
      sessions.start();
      raft.onLeader(() => sessions.handleLeaderChange());
    },
    close: () => {
      sessions.stop();
      tunnels.close();
      auditEvents.close();
    },
  };
}
