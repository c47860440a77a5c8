/**
 * A manager with a real raft member, store, dispatcher and all deciding loops. Its disk and its network are in memory.
 */
import type { Cancel } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { Autoscaler } from '../../manager/autoscale/autoscaler.js';
import type { Processors } from '../../manager/autoscale/cpu-use.js';
import { ServiceApi } from '../../manager/control/services.js';
import { StackApi } from '../../manager/control/stacks.js';
import { decidingLoops } from '../../manager/deciding-loops.js';
import { agentLinks } from '../../manager/agent-links.js';
import type { Sessions } from '../../manager/sessions/sessions.js';
import type { LoopOptions } from '../../manager/keyed-loop.js';
import { Leadership, LeaderTerm } from '../../manager/leadership.js';
import { patientProposer } from '../../manager/proposer.js';
import { MemoryStore } from '../../manager/store/memory-store.js';
import type { ApplyResult, Commit, LeaderLoop, StoreView } from '../../manager/store/types.js';
import type { Task } from '../../proto/types.js';
import { RaftNode } from '../../raft/node.js';
import { MemoryStorage } from '../../raft/storage-memory.js';
import type { MemoryNetwork } from '../../raft/transport-memory.js';
import type { Surroundings } from './surroundings.js';

export const addrOf = (id: string): string => `${id}:2377`;

/** The parts that exist between a start and a crash. */
export interface Running {
  readonly store: MemoryStore;
  readonly raft: RaftNode<ApplyResult>;
  readonly sessions: Sessions;
  readonly services: ServiceApi;
  readonly stacks: StackApi;
  /** Functions that end the agents' sessions when the process ends. */
  readonly ends: Set<Cancel>;
}

/** What a manager gets from the world: the loops that work on simulated disks, and the checks of each commit. */
export interface Hooks {
  loops(options: LoopOptions): LeaderLoop[];
  noteCommit(commit: Commit, view: StoreView): void;
}

export class SimManager {
  readonly id: string;
  readonly #around: Surroundings;
  readonly #network: MemoryNetwork;
  readonly #group: readonly string[];
  readonly #hooks: Hooks;
  readonly #storage = new MemoryStorage();
  #isNew = true;
  #running: (Running & { leadership: Leadership }) | undefined;
  /** Runs the starts and crashes one after the other. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(id: string, group: readonly string[], network: MemoryNetwork, hooks: Hooks, around: Surroundings) {
    this.#hooks = hooks;
    this.id = id;
    this.#group = group;
    this.#network = network;
    this.#around = around;
  }

  /** Undefined while the manager is down or reads its log. */
  get running(): Running | undefined {
    return this.#running;
  }
  get leads(): boolean {
    return this.#running?.raft.status().role === 'leader';
  }

  /** Returns at once, since the start takes virtual time. */
  start(): void {
    this.#turn = this.#turn.then(() => this.#open()).catch((error: unknown) => this.#around.onFatal(this.id, error));
  }
  /** Ends the manager like `kill -9`. Its disk remains. */
  crash(): void {
    this.#turn = this.#turn.then(() => this.#close()).catch((error: unknown) => this.#around.onFatal(this.id, error));
  }

  async #open(): Promise<void> {
    if (this.#running) return;
    const { clock, dice, log } = this.#around;
    const random = new SeededRandom(dice.int(2 ** 31));
    let isOver = false;
    const onFatal = (error: unknown): void => {
      if (!isOver) this.#around.onFatal(this.id, error);
    };
    const store = new MemoryStore({ clock });
    store.watch((commit) => this.#hooks.noteCommit(commit, store.view));
    const raft = await RaftNode.open<ApplyResult>({
      id: this.id,
      storage: this.#storage,
      stateMachine: store,
      transport: this.#network.transport(this.id),
      clock,
      random,
      log,
      onFatal,
      snapshotEntries: 50,
      ...(this.#isNew && { bootstrap: this.#group, group: 'g' }),
    });
    this.#isNew = false;
    store.attach(patientProposer(raft, clock));
    const term = new LeaderTerm();
    const asLeader = { store: store.asLeader(() => term.assertCurrent()), clock, random, log, onFatal };
    const leaderAddr = (): string | undefined => {
      const { leader } = raft.status();
      return leader === undefined || leader === this.id ? undefined : addrOf(leader);
    };
    const { sessions, dispatcher } = agentLinks({
      self: { nodeId: this.id, addr: addrOf(this.id) },
      source: 'g',
      ...asLeader,
      managers: () => [this.id, ...this.#group.filter((id) => id !== this.id)].map(addrOf),
      leaderAddr,
      dialLeader: () => () => ({ send: () => {}, close: () => {} }), // so followers send agents to the leader
      delay: () => raft.delay,
      onSample: () => {},
      barrier: () => raft.readBarrier(),
    });
    const autoscaler = new Autoscaler({ ...asLeader, cpuUse: (tasks) => Promise.resolve(cpuUse(tasks)) });
    const loops = [...decidingLoops(asLeader), ...this.#hooks.loops(asLeader), autoscaler, dispatcher];
    const leadership = new Leadership(loops, term, onFatal);
    const services = new ServiceApi({ store, random, clock });
    const stacks = new StackApi({ store, random, clock });
    const ends = new Set<Cancel>([() => (isOver = true)]);
    sessions.start();
    raft.onLeader(() => sessions.leaderChanged());
    ends.add(() => sessions.stop());
    this.#running = { store, raft, sessions, services, stacks, leadership, ends };
    raft.onLeadership((leads) => {
      if (leads) this.#around.trace(`${this.id} leads`);
      leadership.set(leads);
    });
  }
  async #close(): Promise<void> {
    const running = this.#running;
    if (!running) return;
    this.#running = undefined;
    for (const end of running.ends) end();
    await running.raft.close();
    await running.leadership.stop();
  }
}

/**
 * Returns a constant load: tasks of some services are always busy, those of others never. So each service reaches a
 * stable scale.
 */
function cpuUse(tasks: readonly Task[]): Processors {
  const share = ({ service_id }: Task): number => (service_id.charCodeAt(0) % 2 === 0 ? 0.9 : 0.1);
  return new Map(tasks.map((task) => [task.id, share(task)]));
}
