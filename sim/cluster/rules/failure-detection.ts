/**
 * Which nodes the managers may give up, and which they must. What has happened to a node comes from its host, and only
 * the verdicts come from the store.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import type { Commit } from '../../../manager/store/types.js';
import { getNodeReason } from '../../../model/reasons.js';
import type { Node, Task } from '../../../proto/types.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import { WELL, type HostHistory } from './host-history.js';

/** By then, punctual managers know that a node is silent, even if they have lost sight of it first. */
const NOTICED: Millis = 7_000;
/** The same while they still allow for their own lateness. */
const NOTICED_LATE: Millis = 12_000;
/** Managers that were late allow for that for so long. */
const LATENESS_MEMORY: Millis = 25_000;
/** Until a host that is off is down: if it has the only fault, and otherwise. */
const DEAD_HOST = { alone: 4_000, amongOthers: 20_000 };
/** A host that was down already keeps its traffic through a shorter outage. */
const OUTAGE_MAX: Millis = 15_000;
const EVICTION_INTERVAL: Millis = 10_000;
/** From a verdict of a punctual leader to its commit. */
const COMMIT: Millis = 1_000;

export class FailureDetectionRules {
  /** How often each rule had something to check. */
  readonly counts = { 'hung daemons evicted': 0, 'dead hosts seen down': 0, 'assignments beside a suspect': 0 };
  readonly #cluster: Cluster;
  readonly #history: HostHistory;
  readonly #around: Surroundings;
  #lastEviction = { id: '', at: -Infinity };

  constructor(cluster: Cluster, history: HostHistory, around: Surroundings) {
    this.#cluster = cluster;
    this.#history = history;
    this.#around = around;
  }

  /** The history must be up to date. */
  noteCommit({ events }: Commit): void {
    for (const event of events) {
      if (event.action === 'remove') continue;
      const isUpdate = event.action === 'update';
      if (event.kind === 'node' && isUpdate && isDown(event.object) && !isDown(event.old))
        this.#checkDown(event.object);
      if (event.kind === 'task' && isAssigned(event.object) && !(isUpdate && isAssigned(event.old)))
        this.#checkAssignment(event.object);
    }
  }

  /** Call it at least once a second. */
  look(): void {
    const { members, view } = this.#cluster;
    for (const host of members) {
      const node = view.nodes.get(host.id);
      if (host.isOn || !node || node.reboot || !this.#isOverdue(host, nanosToMillis(node.spec.down_after ?? 0)))
        continue;
      const { state, host_reachable } = node.status;
      const offFor = Math.round(this.#history.get(host).off.trueFor);
      this.counts['dead hosts seen down']++;
      rule(state !== 'ready', 'a dead host is down', () => `${host.id} is ready, and has been off for ${offFor} ms`);
      const wasDownBefore = this.#around.clock.now() - parseTime(node.status.down_since) > offFor;
      if (wasDownBefore && !this.#isOverdue(host, OUTAGE_MAX)) continue;
      rule(!host_reachable, 'a dead host is down', () => `${host.id} counts as reachable, after ${offFor} ms off`);
    }
  }

  /** For how long one leader has led, with managers that are punctual. */
  get #punctualFor(): Millis {
    return Math.min(this.#history.leaderless.falseFor, this.#history.lateManagers.falseFor);
  }
  /** The same, with managers that no longer allow for lateness. */
  get #calmFor(): Millis {
    const { leaderless, lateManagers } = this.#history;
    return Math.min(leaderless.falseFor, lateManagers.falseFor - LATENESS_MEMORY);
  }

  #isOverdue(host: Host, downAfter: Millis): boolean {
    const { off, broken } = this.#history.get(host);
    const troubled = this.#cluster.members.filter((other) => {
      const { broken: isBroken, hanging } = this.#history.get(other);
      return other !== host && Math.min(isBroken.falseFor, hanging.falseFor) < off.trueFor + WELL;
    });
    const isAlone = troubled.length === 0 && this.#calmFor > off.trueFor + WELL && broken.trueFor === off.trueFor;
    // Evictions are spaced if most nodes are silent, and each of the others may be first in line.
    const limit = isAlone ? DEAD_HOST.alone : DEAD_HOST.amongOthers + troubled.length * EVICTION_INTERVAL;
    return Math.min(off.trueFor, this.#calmFor) > limit + downAfter;
  }

  #checkDown({ id, spec, status }: Node): void {
    const host = this.#cluster.members.find((each) => each.id === id);
    if (!host) return;
    const { broken, hangingLong, unobservable, cut, off } = this.#history.get(host);
    // A leader without a majority may commit its verdict much later.
    const verdictAge = this.#around.clock.now() - parseTime(status.down_since);
    rule(
      Math.min(broken.falseFor, hangingLong.falseFor, unobservable.falseFor) - verdictAge < WELL,
      'no live node is down',
      () => `${id} has had no fault but short hangs or slow managers: ${status.message}`,
    );
    const answers = !host.dropsProbes && Math.min(cut.falseFor, off.falseFor) >= WELL;
    // A node that says farewell is not evicted, and a drain is the user's decision.
    if (answers && getNodeReason(status) === 'no_heartbeat' && spec.availability !== 'drain') this.#checkEviction(host);
  }
  #checkEviction({ id }: Host): void {
    const { members, view } = this.#cluster;
    const [now, last] = [this.#around.clock.monotonic(), this.#lastEviction];
    this.counts['hung daemons evicted']++;
    this.#lastEviction = { id, at: now };
    // A new leader does not know of earlier evictions, and a late one may commit long after its verdict.
    const punctualFor = this.#punctualFor;
    const gap = now - last.at;
    rule(
      gap >= EVICTION_INTERVAL - COMMIT || punctualFor < gap + COMMIT,
      'evictions are spaced',
      () => `${id} is evicted ${Math.round(gap)} ms after ${last.id}, and both hosts answer`,
    );
    const counted = members.filter((host) => host.id === id || view.nodes.get(host.id)?.status.state === 'ready');
    const silent = counted.filter((host) => Math.min(this.#history.get(host).silent.trueFor, punctualFor) > NOTICED);
    rule(
      silent.length <= counted.length / 2,
      'no eviction while most are silent',
      () => `the host of ${id} answers, and ${silent.length} of ${counted.length} nodes are silent`,
    );
  }

  #checkAssignment({ id, node_id, service_name }: Task): void {
    const isNoticed = (host: Host): boolean => {
      const silentFor = this.#history.get(host).silent.trueFor;
      return Math.min(silentFor, this.#calmFor) > NOTICED || Math.min(silentFor, this.#punctualFor) > NOTICED_LATE;
    };
    // A daemon that was stopped in good order is expected back, whatever happens to its host then.
    const hadStopped = (host: Host): boolean => {
      const { broken, silent } = this.#history.get(host);
      return broken.trueFor > silent.trueFor;
    };
    const suspects = this.#cluster.members.filter((host) => isNoticed(host) && !hadStopped(host));
    if (suspects.length > 0) this.counts['assignments beside a suspect']++;
    rule(
      !suspects.some((host) => host.id === node_id),
      'no tasks for a suspect node',
      () => `task ${id.slice(0, 5)} of ${service_name} is assigned to ${node_id}, which is silent`,
    );
  }
}

const isDown = ({ status }: Node): boolean => status.state === 'down';
const isAssigned = ({ status }: Task): boolean => status.state === 'assigned';
