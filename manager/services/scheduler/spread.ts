/**
 * Ranks nodes so that a service's tasks are spread evenly: first over the values of each spread preference's label, and
 * then over the nodes.
 */
import { must } from '../../../lib/assert.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { LabelReader } from '../../rules/placement/spread-labels.js';
import type { SpreadStats } from '../../rules/placement/task-counter.js';
import { Heap } from './heap.js';

/**
 * The nodes as a tree, with one level for each spread preference. Below the last level, the nodes are ranked by load,
 * lowest first. In a scheduling pass, one tree serves all groups of tasks with the same node requirements and spread
 * preferences, one group after another.
 */
export type SpreadTree = { readonly branches: ReadonlyMap<string, SpreadTree> } | { readonly ranked: NodeRanking };

export function buildSpreadTree(
  nodes: readonly NodeInfo[],
  [reader, ...deeperReaders]: readonly LabelReader[],
): SpreadTree {
  if (!reader) return { ranked: new NodeRanking(nodes) };
  const byValue = Map.groupBy(nodes, (info) => reader(info.node));
  return {
    branches: new Map([...byValue].map(([value, children]) => [value, buildSpreadTree(children, deeperReaders)])),
  };
}

interface RankedNode {
  readonly info: NodeInfo;
  /**
   * The node's number of active tasks at the last check. It may have grown since, but never shrunk, since a pass only
   * adds tasks.
   */
  load: number;
}

const isBefore = (a: RankedNode, b: RankedNode): boolean =>
  a.load < b.load || (a.load === b.load && a.info.id < b.info.id);

/** Nodes, ordered by their number of tasks, lowest first. The id breaks ties, so that the order is deterministic. */
export class NodeRanking {
  readonly size: number;
  readonly #members: Set<NodeInfo>;
  readonly #heap: Heap<RankedNode>;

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
    for (let entry = this.#heap.top; entry; entry = this.#heap.top) {
      if (entry.load === entry.info.activeTasks) {
        this.#heap.pop();
        return entry.info;
      }
      entry.load = entry.info.activeTasks;
      this.#heap.fixTop();
    }
    return undefined;
  }
  /** Puts nodes that `take` has removed back into the ranking. */
  putBack(nodes: readonly NodeInfo[]): void {
    for (const info of nodes) this.#heap.push({ info, load: info.activeTasks });
  }
}

/** For each node, how many tasks of the service it has (`counts`), and its penalty for recent failures. */
type ServiceSpread = SpreadStats<NodeInfo>;

/**
 * The possible nodes for one group of tasks that need the same placement. After `close`, the next group may use the
 * tree.
 */
export interface NodeCandidates {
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
export function openCandidates(
  tree: SpreadTree,
  readers: readonly LabelReader[],
  stats: ServiceSpread,
): NodeCandidates {
  if ('ranked' in tree) return new LeafCandidates(tree.ranked, stats);
  const [reader, ...deeperReaders] = readers;
  const split = splitByLabel(must(reader, 'the label of a level'), stats);
  const branches = [...tree.branches].map(([value, children]) => ({
    value,
    candidates: openCandidates(children, deeperReaders, split.get(value) ?? NO_TASKS),
  }));
  return new BranchCandidates(branches);
}

const NO_TASKS: ServiceSpread = { counts: new Map(), penalties: new Map() };

function splitByLabel(reader: LabelReader, { counts, penalties }: ServiceSpread): Map<string, ServiceSpread> {
  const split = new Map<string, { counts: Map<NodeInfo, number>; penalties: Map<NodeInfo, number> }>();
  const getPart = (info: NodeInfo) => {
    const value = reader(info.node);
    const part = split.get(value) ?? { counts: new Map(), penalties: new Map() };
    split.set(value, part);
    return part;
  };
  for (const [info, count] of counts) getPart(info).counts.set(info, count);
  for (const [info, penalty] of penalties) getPart(info).penalties.set(info, penalty);
  return split;
}

interface Branch {
  readonly value: string;
  readonly candidates: NodeCandidates;
}

class BranchCandidates implements NodeCandidates {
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
        this.#heap.fixTop();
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
interface UsedNode {
  readonly info: NodeInfo;
  readonly penalty: number;
  count: number;
}

/**
 * The order of preference: fewest failures, fewest tasks of the service, fewest tasks in total, and the id, so that the
 * order is deterministic.
 */
function isBetter(a: UsedNode, b: UsedNode): boolean {
  if (a.penalty !== b.penalty) return a.penalty < b.penalty;
  if (a.count !== b.count) return a.count < b.count;
  if (a.info.activeTasks !== b.info.activeTasks) return a.info.activeTasks < b.info.activeTasks;
  return a.info.id < b.info.id;
}

/**
 * Nodes without tasks or repeated failures of the group's service come first, in the order of their ranking. The other
 * nodes follow, from a heap.
 */
class LeafCandidates implements NodeCandidates {
  tasks: number;
  readonly #ranked: NodeRanking;
  readonly #stats: ServiceSpread;
  readonly #usedNodes: Heap<UsedNode>;
  readonly #taken: NodeInfo[] = [];

  constructor(ranked: NodeRanking, stats: ServiceSpread) {
    const { counts, penalties } = stats;
    this.#ranked = ranked;
    this.#stats = stats;
    this.tasks = 0;
    for (const count of counts.values()) this.tasks += count;
    const usedNodes = [...new Set([...counts.keys(), ...penalties.keys()])].filter((info) => ranked.has(info));
    this.#usedNodes = new Heap(
      usedNodes.map((info) => ({ info, penalty: penalties.get(info) ?? 0, count: counts.get(info) ?? 0 })),
      isBetter,
    );
  }
  next(hasRoom: (node: NodeInfo) => boolean, place: (node: NodeInfo) => void): NodeInfo | undefined {
    for (let info = this.#ranked.take(); info; info = this.#ranked.take()) {
      this.#taken.push(info);
      if (this.#stats.counts.has(info) || this.#stats.penalties.has(info) || !hasRoom(info)) continue;
      place(info);
      this.tasks++;
      this.#usedNodes.push({ info, penalty: 0, count: 1 });
      return info;
    }
    for (let best = this.#usedNodes.top; best; best = this.#usedNodes.top) {
      if (hasRoom(best.info)) {
        place(best.info);
        this.tasks++;
        best.count++;
        this.#usedNodes.fixTop();
        return best.info;
      }
      this.#usedNodes.pop();
    }
    return undefined;
  }
  close(): void {
    this.#ranked.putBack(this.#taken);
  }
}

/**
 * Chooses a node in `avoided` only when no other node is left, whatever the spread. `openAll` returns fresh candidates
 * that include all nodes.
 */
export function avoidNodes(avoided: ReadonlySet<string>, openAll: () => NodeCandidates): Omit<NodeCandidates, 'tasks'> {
  let choice = openAll();
  let isAvoiding = avoided.size > 0;
  return {
    next(hasRoom, place) {
      if (!isAvoiding) return choice.next(hasRoom, place);
      const chosen = choice.next((info) => !avoided.has(info.id) && hasRoom(info), place);
      if (chosen) return chosen;
      isAvoiding = false;
      choice.close();
      choice = openAll();
      return choice.next(hasRoom, place);
    },
    close: () => choice.close(),
  };
}
