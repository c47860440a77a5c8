/**
 * Every acknowledged write is in the copy that the task uses, or `status` reports a problem, or a user has given it
 * up. Running containers write, and each write is acknowledged, also on a host that is cut off.
 *
 * Knows: disks, containers, the services and nodes that users have asked for, their commands, and `status`.
 * Never: reads a record of a volume, or a task.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { Commit } from '../../../manager/store/types.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { buildHealthReport } from '../../../model/health/report.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { rule, Violation } from '../../context.js';
import type { Cluster } from '../cluster.js';
import type { Copy, Writes } from '../host/disk.js';
import { volumesOf } from '../host/engine.js';
import type { Host } from '../host/host.js';
import type { Machine } from '../host/machine.js';
import type { DiskObserver } from '../host/handlers.js';
import type { Surroundings } from '../surroundings.js';
import type { Answer } from '../users/ask.js';
import { GRACE, hasOwnCopies, LOOSE, PER_SLOT } from '../users/specs.js';
import { Account } from './account.js';

/** For how long `status` may be silent, while the leader can reach the task's host and one with the missing writes. */
const SILENCE: Millis = 45_000;
/** By then, the managers have heard of a task that runs. */
const CALM: Millis = 3_000;
/** `volume rm` looks at the true copy, and then removes the stale one. Nothing can guard the time between. */
const REMOVAL: Millis = 3_000;

export class Ledger implements DiskObserver {
  /** `reported`: looks at which a task lacked writes, and `status` said so. */
  readonly counts = { writes: 0, reported: 0, restored: 0, removed: 0 };
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #accounts = new Map<string, Account>();
  /** "host volume" of each `volume rm --force` that is under way. */
  readonly #forced = new Set<string>();
  /** By the volume's name: the host whose data a user has agreed to replace with a backup. */
  readonly #replaced = new Map<string, Host>();

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }
  get #now(): Millis {
    return this.#around.clock.monotonic();
  }

  // ---- what users do

  /**
   * `volume use` gives up all that the chosen copy lacks, and what tasks on other copies write while they are stopped.
   * Nobody can stop one on a node that is down. Without `chosen`: `--empty`.
   */
  async noteChoice(name: string, chosen: Host | undefined, answer: Promise<Answer>): Promise<void> {
    const account = this.#accountOf(name);
    const reachable = (): Host[] => this.#cluster.members.filter((host) => !this.#isDown(host));
    const before = reachable();
    account.unsettle();
    account.choices++;
    const outcome = await answer;
    account.choices--;
    if (outcome === 'refused') return;
    account.giveUp(~(chosen?.disk.volumes.get(name)?.writes ?? 0n));
    if (chosen && outcome === 'done') account.stopping.delete(chosen);
    for (const host of [...before, ...reachable()])
      if (host !== chosen) account.stopping.set(host, this.#now + GRACE + limits.volume_stop_ms);
  }
  /** `volume rm --force`. For the copy in use, it also gives up what was pruned there. `name`: in the engine. */
  async noteForce(host: Host, name: string, inUse: Host | undefined, answer: Promise<Answer>): Promise<void> {
    const account = this.#accountOf(name);
    this.#forced.add(`${host.hostname} ${name}`);
    if (host === inUse) account.unsettle();
    const outcome = await answer;
    this.#forced.delete(`${host.hostname} ${name}`);
    if (host === inUse && outcome !== 'refused') account.giveUp(account.pruned);
  }
  /** `volume restore --yes`, of the data on this host. It holds for the next restore of the name. */
  async noteReplacement(name: string, home: Host, answer: Promise<Answer>): Promise<void> {
    if ((await answer) !== 'refused') this.#replaced.set(name, home);
  }
  /** Somebody has removed the copy in the engine. `inUse`: the host that `volume ls` showed with the true one. */
  notePruned(host: Host, copy: Copy, inUse: Host | undefined): void {
    const account = this.#accountOf(copy.of);
    if (host !== inUse) return account.giveUp(copy.writes & ~(inUse?.disk.volumes.get(copy.of)?.writes ?? 0n));
    account.pruned |= copy.writes;
    account.prunedAt = this.#now;
    if (this.#servicesOf(copy.of).length === 0) account.giveUp(copy.writes);
  }
  /** Somebody puts files into the volume by hand. No task has acknowledged them. */
  fill(host: Host, name: string): void {
    this.#accountOf(name).write(host.disk.mount(name), this.#around.clock.now(), 'by hand');
  }

  /**
   * A replica that a user has asked for may start after the service has one again. A host that was removed by force may
   * join at the moment when a task starts without its data. In both cases `status` must report what the task lacks.
   */
  noteCommit({ events }: Commit): void {
    const joins = events.some(({ kind, action }) => kind === 'node' && action === 'create');
    // A host learns its new id only after this commit.
    const joined = joins ? this.#cluster.hosts.filter(({ hasLeft }) => hasLeft) : [];
    if (joined.length === 0 && !events.some(({ kind }) => kind === 'service')) return;
    for (const account of this.#accounts.values())
      if (writesOn(joined, account.name) !== 0n || this.#isSpread(account.name)) account.unsettle();
  }

  // ---- what happens on the hosts

  /** A restore gives up what no disk has any more. What a lost node has must be reported. */
  noteRestored(host: Host, name: string): void {
    const account = this.#accountOf(name);
    const replaced = this.#replaced.get(name)?.disk.writesOf(name) ?? 0n;
    this.#replaced.delete(name);
    this.counts.restored++;
    account.unsettle();
    account.giveUp((replaced | ~writesOn(this.#cluster.hosts, name)) & ~host.disk.mount(name).writes);
  }
  noteRemoved(host: Host, name: string, { of, writes }: Copy): void {
    const account = this.#accountOf(of);
    const others = writesOn(this.#cluster.hosts, of);
    this.counts.removed++;
    if (this.#forced.has(`${host.hostname} ${name}`)) return account.giveUp(writes);
    const lost = account.owed & writes & ~others & ~(this.#now - account.prunedAt < REMOVAL ? account.pruned : 0n);
    if (lost === 0n) return;
    const story = `${host.id}:${name} was removed without force, and had the only copy of ${account.told(lost)}`;
    this.#around.onFatal('a rule', new Violation('no last copy is removed', story));
  }
  /** No manager can withdraw a task from a host that was removed by force. Its writes count once it joins again. */
  noteStart(host: Machine, names: readonly string[]): void {
    const isRemoved = !this.#cluster.view.nodes.get(host.id);
    for (const name of names) {
      const account = this.#accountOf(name);
      this.#around.trace(`a container starts on ${host.id}:${name}`);
      if (this.#isSpread(name)) account.unsettle();
      const missing = this.#missingOn(host, account);
      const story = (): string => `a task starts on ${host.id} without ${account.told(missing)}`;
      rule(missing === 0n || !account.isCertain || isRemoved, 'no start without the data', story);
      this.#write(host, account);
    }
  }

  // ---- the verdict

  /** Lets each running container write, and judges the copies in use. Call it at least once a second. */
  look(): void {
    const running = this.#cluster.hosts.flatMap((host) =>
      host.engine.containers.flatMap((container) =>
        container.state === 'running' ? volumesOf(container).map((name) => ({ host, name })) : [],
      ),
    );
    for (const { host, name } of running) this.#write(host, this.#accountOf(name));
    for (const account of this.#accounts.values()) {
      const hosts = new Set(running.flatMap(({ host, name }) => (name === account.name ? host : [])));
      this.#judge(account, [...hosts]);
    }
  }
  /** In the end, no problem is left that could explain a missing write. */
  checkAtRest(): void {
    for (const account of this.#accounts.values()) {
      for (const host of this.#cluster.members.filter(({ engine }) => engine.runsOn(account.name))) {
        const missing = this.#missingOn(host, account);
        rule(missing === 0n, 'all data in the end', () => `the task on ${host.id} lacks ${account.told(missing)}`);
      }
    }
  }

  /** `hosts`: those on which a container with the volume runs. */
  #judge(account: Account, hosts: readonly Host[]): void {
    const { name, unreported: before } = account;
    account.unreported = new Map();
    // Whoever has pruned a volume, and then no longer uses it, wants a new beginning.
    if (account.pruned !== 0n && this.#servicesOf(name).length === 0) account.giveUp(account.pruned);
    if (account.choices > 0 || this.#isSpread(name)) return account.unsettle();
    const connected = hosts.filter((host) => this.#cluster.isConnected(host));
    const isCalm = hosts.length === 1 && connected.some((host) => (account.owed & ~writesIn(host, name)) === 0n);
    account.calmSince = isCalm ? Math.min(account.calmSince, this.#now) : Infinity;
    account.isCertain ||= this.#now - account.calmSince >= CALM;
    for (const host of connected) {
      const missing = this.#missingOn(host, account) & ~this.#outOfReach(name);
      if (missing === 0n) continue;
      if (this.#isReported(name)) {
        this.counts.reported++;
        continue;
      }
      const since = before.get(host) ?? this.#now;
      account.unreported.set(host, since);
      const story = (): string => `the task on ${host.id} lacks ${account.told(missing)}, and status does not say so`;
      rule(this.#now - since <= SILENCE, 'all data, or a problem', story);
    }
  }

  #write(host: Machine, account: Account): void {
    const { name, stopping } = account;
    const write = account.write(host.disk.mount(name), this.#around.clock.now(), `on ${host.id} at ${this.#now | 0}`);
    this.counts.writes++;
    if (name !== LOOSE && this.#now > (stopping.get(host) ?? -1)) account.owed |= write;
  }
  /** `node rm --force` gives up the writes of a host for as long as it is outside the swarm. */
  #missingOn(host: Machine, { name, owed }: Account): Writes {
    const missing = owed & ~writesIn(host, name);
    if (missing === 0n) return missing;
    const outside = this.#cluster.hosts.filter(({ id }) => !this.#cluster.view.nodes.get(id));
    return missing & ~writesOn(outside, name);
  }
  /** Returns the writes about which the leader can ask no node. `status` reports a node that stays away. */
  #outOfReach(name: string): Writes {
    const { hosts } = this.#cluster;
    const connected = hosts.filter((host) => this.#cluster.isConnected(host));
    return writesOn(hosts, name) & ~writesOn(connected, name);
  }

  /** Whether `status` has a problem with the data of this volume. */
  #isReported(name: string): boolean {
    const { view } = this.#cluster;
    const facts = {
      view,
      now: this.#around.clock.now(),
      times: computeAlertTimes(view.cluster()),
      samples: NO_SAMPLES,
    };
    const services = this.#servicesOf(name).map((spec) => spec.name);
    return runToCompletion(buildHealthReport(facts))
      .troubles.flatMap(({ problems }) => problems)
      .some(({ rule: code, labels: { volume = '', service = '' } }) =>
        code === 'awaits_data'
          ? services.includes(service)
          : code.startsWith('volume_') && volume.split('@', 1)[0] === name,
      );
  }
  #isDown({ id }: Host): boolean {
    return this.#cluster.view.nodes.get(id)?.status.state === 'down';
  }
  /** Whether a service has several tasks under the name, each with its own copy. */
  #isSpread(name: string): boolean {
    return [...this.#cluster.view.services.values()].some((each) => sourceOf(each.spec) === name && hasOwnCopies(each));
  }
  #servicesOf(name: string): ServiceSpec[] {
    const slots = (spec: ServiceSpec): number[] => Array.from({ length: replicasOf(spec) }, (_, at) => at + 1);
    const mounts = (spec: ServiceSpec): boolean =>
      sourceOf(spec) === PER_SLOT
        ? slots(spec).some((slot) => PER_SLOT.replace(/\{\{.*\}\}/, String(slot)) === name)
        : sourceOf(spec) === name;
    return [...this.#cluster.view.services.values()].map(({ spec }) => spec).filter(mounts);
  }
  #accountOf(name: string): Account {
    return this.#accounts.getOrInsertComputed(name, () => new Account(name));
  }
}

const sourceOf = ({ task_template }: ServiceSpec): string | undefined => task_template.container_spec.mounts[0]?.source;
const replicasOf = ({ mode }: ServiceSpec): number => mode.replicated?.replicas ?? 1;
/** Returns the writes that a task finds on the host. */
const writesIn = ({ disk }: Machine, name: string): Writes => disk.volumes.get(name)?.writes ?? 0n;
const writesOn = (hosts: readonly Machine[], name: string): Writes =>
  hosts.reduce((all, { disk }) => all | disk.writesOf(name), 0n);
