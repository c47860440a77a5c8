/**
 * The leader's failure detector. It tracks each silent node (one whose heartbeats have stopped) until the next
 * heartbeat, and probes the node's host over TCP. A silent node first becomes suspect: it keeps its tasks, but gets no
 * new ones. It has failed when its host does not answer, or when its daemon stays silent although the managers are not
 * overloaded (silence.ts). A failed node is evicted (marked down) once it has been silent for the time in its or
 * the swarm's `down_after`, and the rate limit allows it (eviction-limiter.ts).
 */
import { HOUR, parseTime, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { isNodeTooOld } from '../../../model/features/too-old.js';
import { indexAddressOwners, runsFormerContainers } from '../../../model/node/address-owner.js';
import { resolveDownAfter } from '../../../model/node/down-after.js';
import type { Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { computeSlowdown } from '../sessions/timing.js';
import { EvictionLimiter, type SilenceCounts } from './eviction-limiter.js';
import { HostEvidence, isHostUp, type HostProbeOptions, type HostState } from './host-evidence.js';
import {
  computeTimeouts,
  getSuspicionTime,
  hasFailed,
  isConclusive,
  type NodeSilence,
  type SilenceCause,
  type SilenceTimeouts,
} from './silence.js';

const TICK: Millis = 250;
/** Probes begin this long before a node is suspect, so that their results are there by then. */
const PROBE_LEAD_TIME: Millis = 2_000;
/**
 * An evicted node's tasks keep getting traffic as long as its host answers probes. They lose it once the host has not
 * answered for this long, so that a short network outage does not cut them off.
 */
const OUTAGE_MAX: Millis = 15_000;

/**
 * Why a node is suspect. `busy`: its daemon is silent, but its host counts as up. `unreachable`: its host is not known
 * to be up, or the node has failed and waits out `down_after`. `too_old`: it is refused until it is upgraded.
 */
export type SuspicionReason = 'busy' | 'unreachable' | 'too_old';

export interface FailureDetectorOptions extends HostProbeOptions {
  view: StoreView;
  clock: Clock;
  /** Returns how late the managers' timers currently are, beyond the usual delay. */
  delay: () => Millis;
  /** Returns the longest heartbeat period that an agent may have. */
  period: () => Millis;
  /** Counts the sessions that have missed heartbeats, and are not reported as silent yet. */
  countLateSessions: () => number;
  /** Called when a node becomes suspect, and again if the reason changes. */
  onSuspect: (nodeId: string, reason: SuspicionReason) => void;
  /** Called when a node has failed. Nothing should wait for the node any more, even if it keeps its tasks. */
  onFailed: (nodeId: string) => void;
  onEvict: (nodeId: string, evidence: { isHostUp: boolean }) => void;
  /** Called when the host of an evicted node stops answering. */
  onHostGone: (nodeId: string) => void;
  /** Called when a node leaves `reconnecting`. */
  onReconnectEnd: (nodeId: string) => void;
}

export interface SilenceReport {
  /**
   * `reconnecting`: the node has lost its manager. `restarting`, `stopped`: the node has announced that its daemon
   * restarts, or that it can run no tasks. Otherwise `unexplained`.
   */
  cause: SilenceCause;
  /** Default: unknown. */
  host?: HostState;
  /** How long the silence has lasted already. */
  duration?: Millis;
  /** A manager has a connection to the node, and reports if its host stops answering. */
  isConnected?: boolean;
}

/**
 * Has two durations of the silence: `duration`, and `weightedDuration`, which grows more slowly while the managers are
 * overloaded.
 */
interface SilentNode extends Omit<NodeSilence, 'host'> {
  /** What probes and managers have found out about whether the node's host is up. */
  evidence: HostEvidence;
  isConnected: boolean;
  /** The time up to which the durations have been counted. */
  countedAt: Millis;
  suspicion?: SuspicionReason;
  failedAt?: Millis;
  isEvicted?: boolean;
  /** For an evicted node: the time since which its host has not answered. */
  hostLostAt?: Millis | undefined;
}

export class FailureDetector {
  readonly #options: FailureDetectorOptions;
  readonly #limiter = new EvictionLimiter(TICK);
  /** The silent nodes by id, the longest silent first. */
  readonly #nodes = new Map<string, SilentNode>();
  readonly #reconnecting = new Set<string>();
  #lastReconnectAt = -Infinity;
  #cancelTick: Cancel | undefined;

  constructor(options: FailureDetectorOptions) {
    this.#options = options;
  }

  /**
   * The nodes that have lost their manager, and are looking for another. They may still run tasks, with the network
   * configuration that they last received.
   */
  get reconnecting(): ReadonlySet<string> {
    return this.#reconnecting;
  }

  /** Starts to track a silent node. A further report about the same silence only adds evidence. */
  reportSilence(nodeId: string, { cause, host, duration = 0, isConnected = false }: SilenceReport): void {
    const existing = this.#nodes.get(nodeId);
    if (existing) {
      existing.isConnected = isConnected;
      if (host) existing.evidence.state = host;
    } else {
      const evidence = new HostEvidence(this.#options, host ?? 'unknown');
      const durations = { duration, weightedDuration: duration, countedAt: this.#now };
      this.#nodes.set(nodeId, { cause, evidence, isConnected, ...durations });
      if (cause === 'reconnecting') this.#reconnecting.add(nodeId);
    }
    this.#scheduleTick(0);
  }
  /** Returns whether the node was suspect. */
  reportHeartbeat(nodeId: string): boolean {
    const wasSuspect = this.#nodes.get(nodeId)?.suspicion !== undefined;
    if (this.#reconnecting.has(nodeId)) this.#lastReconnectAt = this.#now;
    this.forget(nodeId);
    return wasSuspect;
  }
  /** Watches the host of a node that an earlier leader has evicted. */
  watchEvicted(nodeId: string): void {
    this.reportSilence(nodeId, { cause: 'unexplained', host: 'up' });
    const silent = this.#nodes.get(nodeId);
    if (silent) silent.isEvicted = true;
  }
  forget(nodeId: string): void {
    this.#nodes.delete(nodeId);
    this.#endReconnect(nodeId);
  }
  stop(): void {
    this.#cancelTick?.();
    this.#nodes.clear();
  }

  get #now(): Millis {
    return this.#options.clock.monotonic();
  }
  #scheduleTick(after: Millis): void {
    this.#cancelTick?.();
    this.#cancelTick = this.#options.clock.after(after, () => {
      this.#cancelTick = undefined;
      if (this.#nodes.size === 0) return;
      this.#scheduleTick(TICK);
      this.#tick();
    });
  }
  #tick(): void {
    const { view, period, delay } = this.#options;
    const now = this.#now;
    /**
     * `grace`: how long heartbeats may normally be missing. `detection`: how long an agent may take to notice that it
     * has lost its manager.
     */
    const timeouts = computeTimeouts(view, period(), delay());
    const slowdown = computeSlowdown(delay());
    const probeInterval = period() * slowdown;
    const findNewOwner = indexAddressOwners(view.nodes.values());
    const failed: [Node, SilentNode][] = [];
    for (const [id, silent] of this.#nodes) {
      const node = view.nodes.get(id);
      if (!node) continue;
      // If the leader itself has stalled, that time is not added to the silence: the node's messages may be waiting to
      // be read.
      const elapsed = now - silent.countedAt;
      silent.countedAt = now;
      silent.duration += Math.min(elapsed, TICK + delay());
      silent.weightedDuration += Math.min(elapsed / slowdown, TICK);
      // Another node at this address would answer the probes in the place of this one. That is right only while the
      // old containers run there, since they may still write.
      const newOwner = silent.isConnected ? undefined : findNewOwner(node);
      const isReplaced = newOwner !== undefined && !runsFormerContainers(newOwner);
      if (isReplaced) silent.evidence.state = 'gone';
      else if (needsProbe(node, silent, timeouts)) silent.evidence.probe(node, now, probeInterval);
      if (silent.isEvicted) this.#checkHost(id, silent, isReplaced ? 0 : OUTAGE_MAX);
      else if (this.#checkFailure(id, silent, timeouts, slowdown)) failed.push([node, silent]);
      else if (isNodeTooOld(node)) this.#suspect(id, silent, 'too_old');
      else if (silent.duration >= getSuspicionTime(toSilence(silent), timeouts)) this.#suspect(id, silent);
    }
    if (failed.length > 0) this.#evictAll(failed);
  }

  /** Returns whether the node has failed. */
  #checkFailure(nodeId: string, silent: SilentNode, timeouts: SilenceTimeouts, slowdown: number): boolean {
    if (silent.failedAt !== undefined) return true;
    const silence = toSilence(silent);
    if (!hasFailed(silence, timeouts)) return false;
    // While other nodes are still reconnecting, this node may be queued behind them.
    const areOthersArriving = this.#now - this.#lastReconnectAt < timeouts.grace * slowdown;
    if (silent.cause === 'reconnecting' && areOthersArriving && !isConclusive(silence)) return false;
    silent.failedAt = this.#now;
    this.#endReconnect(nodeId);
    this.#options.onFailed(nodeId);
    return true;
  }
  #evictAll(failed: readonly [Node, SilentNode][]): void {
    const counts = this.#countSilent();
    for (const [node, silent] of failed) {
      if (this.#awaitsUpgrade(node, silent)) {
        this.#suspect(node.id, silent, 'too_old');
        continue;
      }
      const isUp = isHostUp(silent.evidence.state);
      const isWithinDownAfter =
        node.status.state === 'ready' && silent.duration < resolveDownAfter(node, this.#options.view.cluster());
      if (silent.cause !== 'stopped' && (isWithinDownAfter || !this.#passesRateLimit(node, silent, counts))) {
        this.#suspect(node.id, silent, isWithinDownAfter ? 'unreachable' : undefined);
        continue;
      }
      silent.isEvicted = true;
      if (!isUp) this.#nodes.delete(node.id);
      this.#options.onEvict(node.id, { isHostUp: isUp });
    }
  }
  /**
   * A node that is too old is silent because it is refused, so it keeps its tasks until its host is gone, or a user
   * drains it. A host that has never answered may be behind a firewall. But after a restore, it is more likely lost.
   */
  #awaitsUpgrade(node: Node, { evidence: { state } }: SilentNode): boolean {
    if (!isNodeTooOld(node) || node.spec.availability === 'drain' || state === 'gone') return false;
    const { view, clock } = this.#options;
    const recoveredAt = view.cluster()?.recovered_at;
    return isHostUp(state) || !recoveredAt || clock.now() - parseTime(recoveredAt) > HOUR;
  }
  /**
   * Whether the rate limit allows the eviction. A drained node is exempt: a drain is the user's decision that the
   * node's tasks run elsewhere.
   */
  #passesRateLimit({ spec, manager_status }: Node, silent: SilentNode, counts: SilenceCounts): boolean {
    if (spec.availability === 'drain') return true;
    const isUp = isHostUp(silent.evidence.state);
    // If this node's host is certainly down, the rate limit ignores the nodes that are only reconnecting when it counts
    // the silent nodes.
    const isCertain = !isUp && (silent.cause !== 'reconnecting' || manager_status !== null);
    const reconnectingCount = isCertain ? this.#reconnecting.size : 0;
    const overdue = this.#now - (silent.failedAt ?? this.#now);
    return this.#limiter.tryEvict(
      { ...counts, silent: counts.silent - reconnectingCount, isHostUp: isUp, overdue },
      this.#now,
    );
  }
  #countSilent(): SilenceCounts {
    const counts = { nodes: 0, silent: this.#options.countLateSessions() };
    for (const { id, status } of this.#options.view.nodes.values()) {
      const silent = this.#nodes.get(id);
      if (status.state === 'down' || silent?.isEvicted) continue;
      counts.nodes++;
      if (silent && silent.cause !== 'stopped') counts.silent++;
    }
    return counts;
  }

  #suspect(nodeId: string, silent: SilentNode, reason = getSuspicionReason(silent)): void {
    if (silent.suspicion === reason) return;
    silent.suspicion = reason;
    this.#options.onSuspect(nodeId, reason);
  }
  #checkHost(nodeId: string, silent: SilentNode, outageMax: Millis): void {
    silent.hostLostAt = isHostUp(silent.evidence.state) ? undefined : (silent.hostLostAt ?? this.#now);
    if (this.#now - (silent.hostLostAt ?? Infinity) < outageMax) return;
    this.#nodes.delete(nodeId);
    this.#options.onHostGone(nodeId);
  }
  #endReconnect(nodeId: string): void {
    if (this.#reconnecting.delete(nodeId)) this.#options.onReconnectEnd(nodeId);
  }
}

const toSilence = (silent: SilentNode): NodeSilence => ({ ...silent, host: silent.evidence.state });

const getSuspicionReason = ({ evidence }: SilentNode): SuspicionReason =>
  isHostUp(evidence.state) ? 'busy' : 'unreachable';

/**
 * Whether to probe the node's host now. Normally probes begin at once: if a host has answered once, a later lack of
 * answers means that it has died, and not that a firewall drops the probes. Workers that have lost their manager are
 * probed later, since they are many, and most of them reconnect before that.
 */
function needsProbe(node: Node, silent: SilentNode, timeouts: SilenceTimeouts): boolean {
  if (silent.isConnected) return false;
  if (silent.cause !== 'reconnecting' || node.manager_status) return true;
  return silent.duration >= timeouts.detection - PROBE_LEAD_TIME;
}
