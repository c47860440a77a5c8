/** Passes the events of the agent's session with a manager to the components of the agent that they concern. */
import type { LogKeeper } from './kept-logs/kept-logs.js';
import type { NetworkSessionHandler } from './network-session.js';
import type { AgentOwner } from './owner.js';
import type { SessionHandlers } from './session-receiver.js';
import type { SharedFolderGuard } from './shared-folders/guard.js';
import type { ShortcomingMonitor } from './shortcomings.js';
import type { AgentTunnels } from './tunnels.js';
import type { SampleOutbox } from './usage/outbox.js';
import type { TaskWithdrawer } from './withdrawal.js';
import type { TaskWorker } from './worker.js';

export interface SessionConsumers {
  worker: TaskWorker;
  networkSession: NetworkSessionHandler;
  /** Takes this node's tasks out of all nodes' load balancing before the host stops. */
  withdrawal: TaskWithdrawer;
  /** Sends samples of resource usage. */
  samples: SampleOutbox;
  /** Watches for requirements that this host does not meet. */
  shortcomingMonitor: ShortcomingMonitor | undefined;
  sharedFolders: SharedFolderGuard | undefined;
  /** Copies the tasks' logs to this node's disk. */
  logKeeper: LogKeeper | undefined;
  /** Opens the connections through which a manager reaches this node's containers and volumes. */
  tunnels: AgentTunnels | undefined;
  /** The part of the daemon that runs the agent. */
  owner: AgentOwner;
}

/** Takes a function, since some consumers also send through the session, and are therefore created after it. */
export function createSessionHandlers(getConsumers: () => SessionConsumers): SessionHandlers {
  return {
    onSessionStarted() {
      const { networkSession, withdrawal, samples, shortcomingMonitor, tunnels } = getConsumers();
      networkSession.handleSessionStart();
      withdrawal.handleSessionStarted();
      samples.handleSessionStarted();
      shortcomingMonitor?.handleSessionStarted();
      tunnels?.removalCleaner?.handleSessionStarted();
    },
    onSessionEnded() {
      const { withdrawal, samples, owner } = getConsumers();
      withdrawal.handleSessionEnded();
      samples.handleSessionEnded();
      owner.onSessionEnded();
    },
    onAssignments(assignments, reply) {
      const { networkSession, tunnels, worker } = getConsumers();
      networkSession.handleAssignments(assignments, reply);
      // Merges changed versions of the stacks' uploaded files into the volumes of running tasks.
      void tunnels?.projectMounts?.desiredFiles.assign(assignments);
      worker.assign(assignments);
    },
    onNetworkCheck: (check, sequence, reply) => getConsumers().networkSession.handleCheck(check, sequence, reply),
    onWithdrawalAck: () => getConsumers().withdrawal.handleAck(),
    /** A manager reports that this machine is a clone of a node that is already connected. */
    onCopied(reason) {
      const { worker, owner } = getConsumers();
      worker.shutDownAll();
      owner.onCopied(reason);
    },
    onRemoved: () => void getConsumers().tunnels?.removalCleaner?.handleRefusal(),
    onManagers({ addrs, role, notice, roots, roots_within, may_read, shared_folders }, addr) {
      const { sharedFolders, owner } = getConsumers();
      void sharedFolders?.setFolders(shared_folders);
      owner.onUpdate({
        addr,
        mayRead: may_read,
        managers: addrs,
        role,
        notice,
        roots: roots.toString('utf8'),
        rootsWithin: roots_within,
      });
    },
    onLogRules: (rules) => getConsumers().logKeeper?.applyRules(rules),
    onTunnelRequest: (request) => getConsumers().tunnels?.open(request),
  };
}
