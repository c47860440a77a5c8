/** What has happened to each host and to the managers, and when. It looks only at processes, engines and cables. */
import type { Clock, Millis } from '../../../lib/clock.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';

/** Hangs that follow each other this closely count as one, since the node may not have been heard in between. */
const HANG_GAP: Millis = 3_000;
/** No node may be down for a hang up to this length. */
const SHORT_HANG: Millis = 10_000;
/** A node that has been well for so long has found a manager, whatever has happened to the others. */
export const WELL: Millis = 15_000;

/** Something that is true at some times. */
export class Condition {
  readonly #clock: Clock;
  #since: Millis = Infinity;
  #endedAt: Millis = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }
  get isTrue(): boolean {
    return this.#since !== Infinity;
  }
  get trueFor(): Millis {
    return Math.max(0, this.#clock.monotonic() - this.#since);
  }
  get falseFor(): Millis {
    return this.isTrue ? 0 : this.#clock.monotonic() - this.#endedAt;
  }
  update(isTrue: boolean): void {
    const now = this.#clock.monotonic();
    if (this.isTrue && !isTrue) this.#endedAt = now;
    this.#since = isTrue ? Math.min(this.#since, now) : Infinity;
  }
}

const HOST_CONDITIONS = [
  'off',
  'cut', // from a host that is on
  'silent', // it is off, or its daemon is stalled
  'broken', // any fault but a hang or starvation
  'hanging', // its daemon or its engine
  'hangingLong',
  'unobservable', // it is stalled, drops probes, and no working manager has its connection: just like a dead host
  'detached', // nothing passes between its daemon and the manager of its session
] as const;
export type HostConditions = Readonly<Record<(typeof HOST_CONDITIONS)[number], Condition>>;

export class HostHistory {
  /** No manager leads with a majority, another one has taken over, or the leader is cut off from a host that is on. */
  readonly leaderless: Condition;
  /** A manager is starved, or has just continued after a stall. */
  readonly lateManagers: Condition;
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  readonly #hosts = new Map<Host, HostConditions>();
  readonly #hangStarts = new Map<Host, Millis>();
  #leadership = '';
  #restores = 0;

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.leaderless = new Condition(clock);
    this.lateManagers = new Condition(clock);
  }

  get(host: Host): HostConditions {
    const create = (): HostConditions =>
      Object.fromEntries(HOST_CONDITIONS.map((name) => [name, new Condition(this.#clock)])) as HostConditions;
    return this.#hosts.getOrInsertComputed(host, create);
  }

  /** Call it when a fault begins or ends, and at least once a second. */
  update(): void {
    const { hosts, leader, restores } = this.#cluster;
    for (const host of hosts) {
      // After a restore, all nodes must find their manager.
      if (restores !== this.#restores) this.get(host).broken.update(true);
      this.#updateHost(host);
    }
    this.#restores = restores;
    const leadership = `${restores} ${leader?.id} ${leader?.manager?.metricsSource.raft.status().term}`;
    if (leadership !== this.#leadership) this.leaderless.update(true);
    this.#leadership = leadership;
    this.leaderless.update(!leader?.manager?.raftStatus.quorum || this.get(leader).cut.isTrue);
    this.lateManagers.update(hosts.some(({ daemon }) => daemon?.manager && daemon.isStarved));
  }

  #updateHost(host: Host): void {
    const { hosts, network } = this.#cluster;
    const { daemon, engine, kernel } = host;
    const { off, cut, silent, broken, hanging, hangingLong, unobservable, detached } = this.get(host);
    const now = this.#clock.monotonic();
    const isHanging = host.isStalled || engine.isHanging;
    cut.update(hosts.some(({ ip, isOn }) => isOn && network.isCut(host.ip, ip)));
    if (silent.isTrue && !off.isTrue && host.manager && !host.isStalled) this.lateManagers.update(true);
    off.update(!host.isOn);
    silent.update(!host.isOn || host.isStalled);
    broken.update(
      !daemon || !engine.isUp || kernel.paused !== undefined || (engine.latency.list ?? 0) > 1 || cut.isTrue,
    );
    if (isHanging && hanging.falseFor > HANG_GAP) this.#hangStarts.set(host, now);
    if (hanging.isTrue && now - (this.#hangStarts.get(host) ?? now) > SHORT_HANG) hangingLong.update(true);
    if (!isHanging) hangingLong.update(false);
    hanging.update(isHanging);
    const serving = hosts.find(({ addr }) => addr === daemon?.inbox.session?.addr);
    const hasNoManager = !serving?.manager || serving.isStalled || network.isCut(host.ip, serving.ip);
    detached.update(hasNoManager || host.isStalled);
    unobservable.update(hasNoManager && host.isStalled && host.dropsProbes);
  }
}
