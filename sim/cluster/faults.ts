/** What goes wrong in a cluster. Most faults end after a while. */
import { sleep, type Cancel, type Millis } from '../../lib/clock.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host/host.js';
import type { Surroundings } from './surroundings.js';

export class Faults {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  /** The faults that last, as the functions that end them. */
  readonly #lasting = new Set<Cancel>();

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }

  /** Starts a random fault. */
  strike(): void {
    const { clock, dice, trace } = this.#around;
    const { members, leader } = this.#cluster;
    const host = leader && dice.chance(200) ? leader : dice.pick(members);
    if (!host.isOn) return;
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
        return void this.#lasts(`the engine of ${id} does not answer`, () => host.isOn && engine.connect());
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
    const end = (): void => void (this.#lasting.delete(end) && undo());
    trace(`fault: ${what} for ${ms} ms`);
    this.#lasting.add(end);
    clock.after(ms, end);
    return () => {
      trace(`no longer: ${what}`);
      end();
    };
  }
}
