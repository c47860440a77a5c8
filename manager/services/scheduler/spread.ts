/**
 * Ranks nodes so that a service's tasks are spread evenly: first over the values of each spread preference's label, and
 * then over the nodes.
 */
import { must } from '../../../lib/assert.js';
import { groupBy } from '../../../lib/group-by.js';
import type { Node, Placement } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { Standing as Known } from '../../rules/placement/tally.js';
import { Heap } from './heap.js';

export type LabelReader = (node: Node) => string;

/**
 * Returns readers for the labels of the spread preferences, in order. Preferences of another form have no effect, as in
 * swarmkit.
 */
export function labelReaders(placement: Placement | null): LabelReader[] {
  return (placement?.preferences ?? []).flatMap(({ spread }) => {
    const descriptor = spread?.spread_descriptor ?? '';
    const [, of = '', name = ''] = /^(node|engine)\.labels\.(.+)$/i.exec(descriptor) ?? [];
    if (name === '') return [];
    if (of.toLowerCase() === 'node') return [(node: Node) => node.spec.labels[name] ?? ''];
    return [(node: Node) => node.description?.engine.labels[name] ?? ''];
  });
}

/**
 * The nodes as a tree, with one level for each spread preference. Below the last level, the nodes are ranked by load,
 * lowest first. In a scheduling pass, one tree serves all groups of tasks with the same node requirements and spread
 * preferences, one group after another.
 */
export type Tree = { readonly branches: ReadonlyMap<string, Tree> } | { readonly ranked: Ranked };

export function treeOf(nodes: readonly NodeInfo[], [reader, ...deeper]: readonly LabelReader[]): Tree {
  if (!reader) return { ranked: new Ranked(nodes) };
  const byValue = groupBy(nodes, (info) => reader(info.node));
  return { branches: new Map([...byValue].map(([value, below]) => [value, treeOf(below, deeper)])) };
}

interface Spot {
  readonly info: NodeInfo;
  /**
   * The node's number of active tasks at the last check. It may have grown since, but never shrunk, since a pass only
   * adds tasks.
   */
  load: number;
}

const isBefore = (a: Spot, b: Spot): boolean => a.load < b.load || (a.load === b.load && a.info.id < b.info.id);

/** Nodes, ordered by their number of tasks, lowest first. The id breaks ties, so that the order is deterministic. */
export class Ranked {
  readonly size: number;
  readonly #members: Set<NodeInfo>;
  readonly #heap: Heap<Spot>;

  constructor(nodes: readonly NodeInfo[]) {
    this.size = nodes.length;
    this.#members = new Set(nodes);
    this.#heap = new Heap(
      nodes.map((info) => ({ info, load: info.activeTasks })),
      isBefore,
    );
  }
  has(info: NodeInfo): boolean {
    return this.#members.has(info);
  }
  /** Removes and returns the first node. */
  take(): NodeInfo | undefined {
    for (let spot = this.#heap.top; spot; spot = this.#heap.top) {
      if (spot.load === spot.info.activeTasks) {
        this.#heap.pop();
        return spot.info;
      }
      spot.load = spot.info.activeTasks;
      this.#heap.topGrew();
    }
    return undefined;
  }
  /** Puts nodes that `take` has removed back into the ranking. */
  give(nodes: readonly NodeInfo[]): void {
    for (const info of nodes) this.#heap.push({ info, load: info.activeTasks });
  }
}

/** For each node, how many tasks of the service it has (`counts`), and its penalty for recent failures. */
type Standing = Known<NodeInfo>;

/**
 * The possible nodes for one group of tasks that need the same placement. After `close`, the next group may use the
 * tree.
 */
export interface Candidates {
  /** The number of active tasks of the group's service on these nodes, including nodes that take no more tasks. */
  readonly tasks: number;
  /**
   * Chooses the best node that passes `hasRoom`, calls `place` with it, and returns it. Returns undefined if no node is
   * left. A node that does not pass is never checked again.
   */
  next(hasRoom: (node: NodeInfo) => boolean, place: (node: NodeInfo) => void): NodeInfo | undefined;
  close(): void;
}

/**
 * `readers` must be those that the tree was built with. The cost grows with the tree's branches and the service's
 * nodes.
 */
export function candidates(tree: Tree, readers: readonly LabelReader[], standing: Standing): Candidates {
  if ('ranked' in tree) return new Leaf(tree.ranked, standing);
  const [reader, ...deeper] = readers;
  const split = splitBy(must(reader, 'the label of a level'), standing);
  const branches = [...tree.branches].map(([value, below]) => ({
    value,
    candidates: candidates(below, deeper, split.get(value) ?? NOWHERE),
  }));
  return new Branches(branches);
}

const NOWHERE: Standing = { counts: new Map(), penalties: new Map() };

function splitBy(reader: LabelReader, { counts, penalties }: Standing): Map<string, Standing> {
  const split = new Map<string, { counts: Map<NodeInfo, number>; penalties: Map<NodeInfo, number> }>();
  const partOf = (info: NodeInfo) => {
    const value = reader(info.node);
    const part = split.get(value) ?? { counts: new Map(), penalties: new Map() };
    split.set(value, part);
    return part;
  };
  for (const [info, count] of counts) partOf(info).counts.set(info, count);
  for (const [info, penalty] of penalties) partOf(info).penalties.set(info, penalty);
  return split;
}

interface Branch {
  readonly value: string;
  readonly candidates: Candidates;
}

class Branches implements Candidates {
  tasks: number;
  readonly #branches: readonly Branch[];
  readonly #heap: Heap<Branch>;

  constructor(branches: readonly Branch[]) {
    this.tasks = branches.reduce((sum, branch) => sum + branch.candidates.tasks, 0);
    this.#branches = branches;
    this.#heap = new Heap([...branches], (a, b) => {
      if (a.candidates.tasks !== b.candidates.tasks) return a.candidates.tasks < b.candidates.tasks;
      return a.value < b.value;
    });
  }
  next(hasRoom: (node: NodeInfo) => boolean, place: (node: NodeInfo) => void): NodeInfo | undefined {
    for (let branch = this.#heap.top; branch; branch = this.#heap.top) {
      const chosen = branch.candidates.next(hasRoom, place);
      if (chosen) {
        this.tasks++;
        this.#heap.topGrew();
        return chosen;
      }
      this.#heap.pop();
    }
    return undefined;
  }
  close(): void {
    for (const branch of this.#branches) branch.candidates.close();
  }
}

/** A node that has tasks of the group's service, or where such tasks failed. */
interface Own {
  readonly info: NodeInfo;
  readonly penalty: number;
  count: number;
}

/**
 * The order of preference: fewest failures, fewest tasks of the service, fewest tasks in total, and the id, so that the
 * order is deterministic.
 */
function isBetter(a: Own, b: Own): boolean {
  if (a.penalty !== b.penalty) return a.penalty < b.penalty;
  if (a.count !== b.count) return a.count < b.count;
  if (a.info.activeTasks !== b.info.activeTasks) return a.info.activeTasks < b.info.activeTasks;
  return a.info.id < b.info.id;
}

/**
 * Nodes without tasks or repeated failures of the group's service come first, in the order of their ranking. The other
 * nodes follow, from a heap.
 */
class Leaf implements Candidates {
  tasks: number;
  readonly #ranked: Ranked;
  readonly #known: Standing;
  readonly #own: Heap<Own>;
  readonly #taken: NodeInfo[] = [];

  constructor(ranked: Ranked, known: Standing) {
    const { counts, penalties } = known;
    this.#ranked = ranked;
    this.#known = known;
    this.tasks = 0;
    for (const count of counts.values()) this.tasks += count;
    const own = [...new Set([...counts.keys(), ...penalties.keys()])].filter((info) => ranked.has(info));
    this.#own = new Heap(
      own.map((info) => ({ info, penalty: penalties.get(info) ?? 0, count: counts.get(info) ?? 0 })),
      isBetter,
    );
  }
  next(hasRoom: (node: NodeInfo) => boolean, place: (node: NodeInfo) => void): NodeInfo | undefined {
    for (let info = this.#ranked.take(); info; info = this.#ranked.take()) {
      this.#taken.push(info);
      if (this.#known.counts.has(info) || this.#known.penalties.has(info) || !hasRoom(info)) continue;
      place(info);
      this.tasks++;
      this.#own.push({ info, penalty: 0, count: 1 });
      return info;
    }
    for (let best = this.#own.top; best; best = this.#own.top) {
      if (hasRoom(best.info)) {
        place(best.info);
        this.tasks++;
        best.count++;
        this.#own.topGrew();
        return best.info;
      }
      this.#own.pop();
    }
    return undefined;
  }
  close(): void {
    this.#ranked.give(this.#taken);
  }
}

/**
 * Chooses a node in `avoided` only when no other node is left, whatever the spread. `openAll` returns fresh candidates
 * that include all nodes.
 */
export function avoiding(avoided: ReadonlySet<string>, open: () => Candidates): Omit<Candidates, 'tasks'> {
  let choice = open();
  let isAvoiding = avoided.size > 0;
  return {
    next(hasRoom, place) {
      if (!isAvoiding) return choice.next(hasRoom, place);
      const chosen = choice.next((info) => !avoided.has(info.id) && hasRoom(info), place);
      if (chosen) return chosen;
      isAvoiding = false;
      choice.close();
      choice = open();
      return choice.next(hasRoom, place);
    },
    close: () => choice.close(),
  };
}
