/**
 * A whole cluster in virtual time: managers, agents and engines, with users that change things and hosts that fail. The
 * seed determines everything.
 *
 * 1. Users work while all kinds of faults occur.
 * 2. The faults end. The stack must heal by itself, and services that cannot work are repaired.
 * 3. After some time without changes, everything must run as requested.
 */
import type { ImageBehaviour } from '../../agent/testing/fake-engine.js';
import { assert, must } from '../../lib/assert.js';
import { SimClock, type Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { StoreView } from '../../manager/store/types.js';
import { makeCluster, makeNode } from '../../proto/objects.js';
import { MemoryNetwork } from '../../raft/transport-memory.js';
import { Violation } from '../context.js';
import { Dice } from '../dice.js';
import { Disks } from './disks.js';
import { Machine } from './machine.js';
import { addrOf, SimManager, type Hooks } from './manager.js';
import { checkAtRest } from './referee.js';
import { ReleaseRules } from './release-rules.js';
import { ReleaseTeam } from './release-team.js';
import type { Surroundings } from './surroundings.js';
import { VolumeWork } from './volume-work.js';
import { wire } from './wire.js';
import { IMAGES, Workload } from './workload.js';

export interface Outcome {
  readonly seed: number;
  /** Number of started containers. */
  readonly starts: number;
  /** What has happened to volumes. */
  readonly volumes: Disks['counts'];
  /** What has happened to the stack. */
  readonly releases: ReleaseRules['counts'];
  /** The broken rule with details, or undefined. */
  readonly failure: { readonly rule: string; readonly message: string; readonly at: Millis } | undefined;
  readonly trace: readonly string[];
}

const MANAGERS = ['a', 'b', 'c'];
const MACHINES = ['n1', 'n2', 'n3', 'n4'];
/**
 * Time for the cluster to come to rest. Crash loops are slowed down to one start a minute, and updates monitor their
 * tasks. A deploy that makes no progress fails after ten minutes.
 */
const PATIENCE: Millis = 15 * 60_000;
const BURST_MAX = 2_000;
const LOOK: Millis = 15_000;

class World {
  readonly clock = new SimClock();
  readonly trace: string[] = [];
  readonly disks: Disks;
  readonly releases: ReleaseRules;
  readonly #around: Surroundings;
  readonly #dice: Dice;
  readonly #network = new MemoryNetwork();
  readonly #managers: SimManager[];
  readonly #machines: Machine[];
  readonly #workload: Workload;
  /** Two of three worlds have a stack. */
  readonly #team: ReleaseTeam | undefined;
  /** Cut connections between an agent and a manager, for example "n1 a". */
  readonly #cuts = new Set<string>();
  #burst = { at: 0, commits: 0 };
  #fatal: Error | undefined;

  constructor(seed: number) {
    const dice = new Dice(seed);
    const begin = this.clock.monotonic();
    this.#dice = dice;
    this.#around = {
      clock: this.clock,
      dice,
      log: silentLog,
      trace: (line) => this.trace.push(`${(this.clock.monotonic() - begin).toFixed(0).padStart(7)} ${line}`),
      onFatal: (where, error) => {
        this.#fatal ??= new Violation(
          'no surprises',
          `${where}: ${error instanceof Error ? String(error.stack) : String(error)}`,
        );
      },
    };
    this.releases = new ReleaseRules(this.#around.trace);
    const group = MANAGERS.slice(0, dice.pick([1, 3, 3]));
    const hooks: Hooks = {
      loops: (options) => work.loops(options),
      noteCommit: (commit, view) =>
        this.#judge(() => {
          this.#countCommit();
          this.disks.noteCommit(commit, view);
          this.releases.noteCommit(commit, view);
        }),
    };
    this.#managers = group.map((id) => new SimManager(id, group, this.#network, hooks, this.#around));
    this.#machines = MACHINES.slice(0, dice.between(1, MACHINES.length)).map((id, i) => {
      const node = { id, addr: `192.0.2.${String(i + 1)}` };
      const ends = { node, managers: this.#managers, isCut: (...way: string[]) => this.#cuts.has(way.join(' ')) };
      const images: Record<string, ImageBehaviour> = { ...IMAGES };
      const options = { ...node, images, managers: group.map(addrOf), transport: wire(ends, this.#around) };
      return new Machine(options, this.#around);
    });
    this.disks = new Disks(this.#machines);
    const answers = (id: string): boolean =>
      this.#machines.some((machine) => machine.id === id && machine.isUp) && !this.#cuts.has(`${id} a`);
    const work = new VolumeWork(this.disks, answers, this.#around);
    this.#workload = new Workload(this.#managers, this.#machines.length, this.#around);
    this.#team = dice.chance(667) ? new ReleaseTeam(this.#managers, this.releases, this.#around) : undefined;
  }

  async run(seconds: number): Promise<void> {
    await this.#begin();
    if (this.#team && this.#dice.chance(800)) {
      this.#team.shipGood();
      await this.#pass(20_000);
    }
    const end = this.clock.monotonic() + seconds * 1000;
    while (this.clock.monotonic() < end) {
      await this.#pass(this.#dice.pick([1, 20, 100, 500, 2_000, 8_000]));
      if (this.#team && this.#dice.chance(450)) this.#team.act();
      else if (this.#dice.chance(this.#team ? 300 : 600)) this.#workload.act();
      else this.#fail();
    }
    this.#around.trace('no more faults');
    this.#cuts.clear();
    for (const { id } of this.#managers) this.#network.heal(id);
    for (const one of [...this.#managers, ...this.#machines]) one.start();
    for (const { engine } of this.#machines) engine.connect();
    await this.#pass(20_000);
    for (const { id } of this.#machines) await this.#setAvailability(id, 'active');
    if (this.#team) await this.#endReleases(this.#team);
    await this.#until(
      2,
      () => checkAtRest(this.#managers, this.#machines),
      () => this.#team?.promote(),
    );
    const index = this.#leader()?.store.view.index ?? 0;
    this.#around.trace(`all is well: ${this.starts} containers were started, and ${index} entries applied`);
  }

  get starts(): number {
    return this.#machines.flatMap(({ engine }) => engine.calls.filter((call) => call === 'start')).length;
  }

  /** The stack must serve without help, and its deploy must end. Only then does it get a release that can work. */
  async #endReleases(team: ReleaseTeam): Promise<void> {
    const view = (): StoreView => must(this.#leader(), 'a leader').store.view;
    await this.#until(1, () => this.releases.checkHealed(view()));
    await this.#until(
      1,
      () => this.releases.checkEnded(view()),
      () => team.promote(),
    );
    team.shipGood();
  }

  /**
   * Waits until the rules hold at so many looks in a row. Throws the last Violation if that takes longer than
   * `PATIENCE`. `help` runs before each look.
   */
  async #until(looks: number, check: () => void, help?: () => void): Promise<void> {
    const since = this.clock.monotonic();
    for (let good = 0; good < looks;) {
      this.#workload.repair(); // also updates that have paused since then because of a broken version
      help?.();
      await this.#pass(LOOK);
      try {
        check();
        good++;
      } catch (error) {
        good = 0;
        if (this.clock.monotonic() - since > PATIENCE) throw error;
      }
    }
  }

  async #begin(): Promise<void> {
    for (const manager of this.#managers) manager.start();
    await this.#pass(3_000);
    const leader = this.#leader();
    assert(leader, 'a group without faults has a leader');
    const cluster = makeCluster({
      id: 'cluster',
      feature_level: FEATURE_LEVEL,
      spec: { task_history_retention_limit: this.#dice.pick([0, 1, 5]), on_loss: 'wait' },
    });
    const nodes = this.#machines.map(({ id }) => makeNode({ id, spec: { availability: 'active' } }));
    void leader.store.update(() => [
      { action: 'create', kind: 'cluster', object: cluster },
      ...nodes.map((object) => ({ action: 'create', kind: 'node', object }) as const),
    ]);
    await this.#pass(100);
    for (const machine of this.#machines) machine.start();
    await this.#pass(1_000);
  }
  #leader() {
    return this.#managers.find(({ leads }) => leads)?.running;
  }
  async #pass(ms: Millis): Promise<void> {
    await this.clock.advance(ms);
    if (this.#fatal) throw this.#fatal;
    this.disks.write();
  }
  /** A loop that writes without end would keep the virtual time from passing. Only a crash of the managers ends it. */
  #countCommit(): void {
    const at = this.clock.monotonic();
    this.#burst = { at, commits: at === this.#burst.at ? this.#burst.commits + 1 : 1 };
    if (this.#burst.commits !== BURST_MAX) return;
    for (const manager of this.#managers) manager.crash();
    throw new Violation('no endless writes', `${BURST_MAX} commits at one moment`);
  }
  /** Runs a check inside the product, which must not see its failure. */
  #judge(check: () => void): void {
    try {
      check();
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      if (!this.#fatal) this.#around.trace(`broken: ${error.rule}`);
      this.#fatal ??= error;
    }
  }

  /** Starts a random fault. Most faults end after a while. */
  #fail(): void {
    const dice = this.#dice;
    const { trace } = this.#around;
    const machine = dice.pick(this.#machines);
    const manager = dice.pick(this.#managers);
    const ms = dice.pick([100, 2_000, 20_000]);
    const later = (undo: () => void): void => void this.clock.after(ms, undo);
    const told = (what: string): void => trace(`fault: ${what} for ${String(ms)} ms`);
    switch (dice.int(10)) {
      case 0:
        told(`${manager.id} is killed`);
        manager.crash();
        return later(() => manager.start());
      case 1:
        told(`${manager.id} is cut off from the managers`);
        this.#network.cut(manager.id);
        return later(() => this.#network.heal(manager.id));
      case 2:
        told(`${machine.id} is cut off from all managers`);
        for (const { id } of this.#managers) this.#cuts.add(`${machine.id} ${id}`);
        return later(() => {
          for (const { id } of this.#managers) this.#cuts.delete(`${machine.id} ${id}`);
        });
      case 3:
        told(`swarmd stops on ${machine.id}`);
        machine.stop();
        return later(() => machine.start());
      case 4:
        told(`${machine.id} is off`);
        return machine.powerOff(ms);
      case 5:
        told(`the engine of ${machine.id} does not answer`);
        machine.engine.disconnect();
        return later(() => machine.engine.connect());
      case 6: {
        const running = machine.engine.containers.filter(({ state }) => state === 'running');
        if (running.length === 0) return;
        const { id, config } = dice.pick(running);
        trace(`fault: a container of ${config.Image} on ${machine.id} dies`);
        return machine.engine.exit(id, 137);
      }
      case 7: {
        const { containers } = machine.engine;
        if (containers.length === 0) return;
        const { id, config } = dice.pick(containers);
        trace(`fault: somebody removes a container of ${config.Image} from ${machine.id}`);
        return machine.engine.destroy(id);
      }
      case 8: {
        const call = dice.pick(['create', 'start', 'stop', 'inspect', 'remove', 'list'] as const);
        const before = machine.engine.latency[call] ?? 0;
        machine.engine.latency[call] = dice.pick([1, 900, 4_000]);
        told(`"${call}" takes ${machine.engine.latency[call]} ms on ${machine.id}`);
        return later(() => (machine.engine.latency[call] = Math.min(before, 50)));
      }
      default: {
        const availability = dice.pick(['active', 'active', 'pause', 'drain'] as const);
        trace(`user: ${machine.id} is to be ${availability}`);
        void this.#setAvailability(machine.id, availability);
      }
    }
  }

  async #setAvailability(id: string, availability: 'active' | 'pause' | 'drain'): Promise<void> {
    const leader = this.#leader();
    const asked = leader?.store.update((view) => {
      const node = view.nodes.get(id);
      if (!node || node.spec.availability === availability) return [];
      return [{ action: 'update', kind: 'node', object: { ...node, spec: { ...node.spec, availability } } }];
    });
    asked?.catch((error: unknown) => this.#around.trace(`refused: ${messageOf(error)}`));
    await Promise.resolve();
  }
}

/** Simulates one seed. The outcome depends only on the seed, the seconds and the sources. */
export async function simulateCluster(seed: number, { seconds }: { seconds: number }): Promise<Outcome> {
  const world = new World(seed);
  const facts = () => ({
    seed,
    starts: world.starts,
    volumes: world.disks.counts,
    releases: world.releases.counts,
    trace: world.trace,
  });
  try {
    await world.run(seconds);
    return { ...facts(), failure: undefined };
  } catch (error) {
    const rule = error instanceof Violation ? error.rule : 'error';
    const message = error instanceof Violation || !(error instanceof Error) ? messageOf(error) : String(error.stack);
    return { ...facts(), failure: { rule, message, at: world.clock.monotonic() } };
  }
}
