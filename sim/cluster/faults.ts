/** What goes wrong in a cluster. Most faults end after a while. */
import { sleep, type Cancel, type Millis } from '../../lib/clock.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host/host.js';
import type { Surroundings } from './surroundings.js';

const LONG_HANG: Millis = 40_000;
/** For how long a daemon or an engine hangs. The second ends just before a node may be given up. */
const HANGS: readonly Millis[] = [3_000, 9_800, 9_800, LONG_HANG];
/** The longest time between two slices of a starved manager. */
const GAPS: readonly Millis[] = [400, 1_000, 2_500];

export class Faults {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  /** The faults that last, as the functions that end them. */
  readonly #lasting = new Set<Cancel>();
  readonly #watchers: (() => void)[] = [];
  /** The faults that only slow something down, per thousand. Among many others, they could be blamed for nothing. */
  readonly #slowdownShare: number;
  /** No random fault begins before this time. */
  #quietUntil: Millis = 0;

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
    this.#slowdownShare = around.dice.pick([0, 250, 850]);
    for (const host of cluster.hosts) host.hasFirewall = around.dice.chance(300);
    const firewalled = cluster.hosts.filter(({ hasFirewall }) => hasFirewall);
    if (firewalled.length > 0) around.trace(`a firewall drops probes of workers on ${listIds(firewalled)}`);
  }

  /** Calls `watcher` when a fault has begun or ended. */
  watch(watcher: () => void): void {
    this.#watchers.push(watcher);
  }

  /** Starts a random fault. */
  strike(): void {
    const { clock, dice } = this.#around;
    const { members, leader } = this.#cluster;
    if (clock.monotonic() < this.#quietUntil) return;
    const host = leader && dice.chance(200) ? leader : dice.pick(members);
    if (!host.isOn) return;
    if (dice.chance(this.#slowdownShare)) this.#slowDown(host);
    else this.#break(host);
    this.#notify();
  }

  #slowDown(host: Host): void {
    const { clock, dice } = this.#around;
    const { members, leader } = this.#cluster;
    const rank = (each: Host): number => (each === leader ? 2 : each.manager ? 1 : 0);
    const ms = dice.pick(HANGS);
    switch (dice.int(8)) {
      case 0:
      case 1:
        return void this.stall([host], ms);
      case 2:
      case 3: {
        const hosts = dice.shuffled(members);
        // Only managers that keep their majority can evict anybody.
        if (dice.chance(750)) hosts.sort((a, b) => rank(a) - rank(b));
        const halfOrMost = Math.max(1, Math.floor(members.length / 2) + dice.int(2));
        const isLeftAlone = dice.chance(500);
        // Nearly any further fault would put the evictions off until the stall is over.
        if (isLeftAlone) this.#quietUntil = clock.monotonic() + LONG_HANG;
        return void this.stall(hosts.slice(0, halfOrMost), isLeftAlone ? LONG_HANG : ms);
      }
      case 4:
      case 5:
        return void this.hangEngine(host, ms);
      default: {
        const managers = members.filter(({ manager }) => manager);
        const starved = managers.includes(host) && dice.chance(500) ? [host] : managers;
        return void this.starve(starved, dice.pick(GAPS), dice.pick([5_000, 20_000, 40_000]));
      }
    }
  }
  #break(host: Host): void {
    const { clock, dice, trace } = this.#around;
    const { members } = this.#cluster;
    const { id, engine } = host;
    const managers = members.filter(({ recordedRole }) => recordedRole === 'manager');
    switch (dice.int(12)) {
      case 0:
        host.kill();
        return void this.#lasts(`swarmd is killed on ${id}`, () => host.start());
      case 1:
        host.stop();
        return void this.#lasts(`swarmd stops on ${id}`, () => host.start());
      case 2:
        return void this.turnOff(host);
      case 3:
        return void this.isolate(host);
      case 4:
        return void this.#lasts(`${id} is cut off from the managers`, this.#cut(host, managers));
      case 5:
      case 6: {
        const serving = members.find(({ addr }) => addr === host.daemon?.inbox.session?.addr);
        const other = serving && serving !== host && dice.chance(500) ? serving : dice.pick(managers);
        return void this.#lasts(`${id} is cut off from ${other.id}`, this.#cut(host, [other]));
      }
      case 7:
        engine.disconnect();
        return void this.#lasts(`the engine of ${id} refuses connections`, () => host.isOn && engine.connect());
      case 8: {
        const running = engine.containers.filter(({ state }) => state === 'running');
        if (running.length === 0) return;
        const container = dice.pick(running);
        trace(`fault: a container of ${container.config.Image} on ${id} dies`);
        return engine.exit(container.id, 137);
      }
      case 9: {
        if (engine.containers.length === 0) return;
        const container = dice.pick(engine.containers);
        trace(`fault: somebody removes a container of ${container.config.Image} from ${id}`);
        return engine.destroy(container.id);
      }
      case 10: {
        const { kernel } = host;
        const ms = dice.pick([1_000, 5_000]);
        const paused: Promise<void> = sleep(clock, ms).then(
          () => void (kernel.paused === paused && (kernel.paused = undefined)),
        );
        kernel.paused = paused;
        return trace(`fault: programs that change the networks of ${id} hang for ${ms} ms`);
      }
      default: {
        const call = dice.pick(['create', 'start', 'stop', 'inspect', 'remove', 'list'] as const);
        const usual = Math.min(engine.latency[call] ?? 0, 50);
        engine.latency[call] = dice.pick([1, 900, 4_000]);
        return void this.#lasts(
          `"${call}" takes ${engine.latency[call]} ms on ${id}`,
          () => (engine.latency[call] = usual),
        );
      }
    }
  }

  /** `ms`: for how long. Default: as any other fault. Returns a function that ends the fault sooner. */
  turnOff(host: Host, ms?: Millis): Cancel {
    if (!host.isOn) return () => undefined;
    const heal = this.#cut(host, this.#cluster.hosts);
    const undo = (): void => {
      heal();
      host.powerOn();
    };
    host.powerOff();
    return this.#lasts(`${host.id} is off`, undo, ms);
  }
  isolate(host: Host, ms?: Millis): Cancel {
    return this.#lasts(`${host.id} is cut off from all`, this.#cut(host, this.#cluster.hosts), ms);
  }
  stall(hosts: readonly Host[], ms: Millis): Cancel {
    const resumes = hosts.flatMap(({ daemon }) => daemon?.stall() ?? []);
    return this.#lasts(`swarmd is stalled on ${listIds(hosts)}`, () => resumes.forEach((resume) => resume()), ms);
  }
  /** `gap`: the longest time between two slices. */
  starve(hosts: readonly Host[], gap: Millis, ms: Millis): Cancel {
    const ends = hosts.flatMap(({ daemon }) => daemon?.starve(gap) ?? []);
    const what = `swarmd waits up to ${gap} ms for the processor on ${listIds(hosts)}`;
    return this.#lasts(what, () => ends.forEach((end) => end()), ms);
  }
  hangEngine({ id, engine }: Host, ms: Millis): Cancel {
    return this.#lasts(`the engine of ${id} hangs`, engine.hang(), ms);
  }

  end(): void {
    for (const end of [...this.#lasting]) end();
    for (const host of this.#cluster.members) host.start();
  }

  #cut({ ip }: Host, others: readonly Host[]): Cancel {
    return this.#cluster.network.cut(
      ip,
      others.map((other) => other.ip),
    );
  }
  #lasts(what: string, undo: () => unknown, ms: Millis = this.#around.dice.pick([100, 2_000, 20_000])): Cancel {
    const { clock, trace } = this.#around;
    const end = (): void => {
      if (!this.#lasting.delete(end)) return;
      undo();
      this.#notify();
    };
    trace(`fault: ${what} for ${ms} ms`);
    this.#lasting.add(end);
    clock.after(ms, end);
    this.#notify();
    return () => {
      trace(`no longer: ${what}`);
      end();
    };
  }
  #notify(): void {
    for (const watcher of this.#watchers) watcher();
  }
}

const listIds = (hosts: readonly Host[]): string => hosts.map(({ id }) => id).join(', ');
