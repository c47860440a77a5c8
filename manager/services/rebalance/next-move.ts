/**
 * Finds the next task move that spreads a service's tasks more evenly over the nodes. The nodes form a tree with one
 * level for each spread preference; a branch is the set of nodes that share a label value.
 */
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { LabelReader } from '../../rules/placement/spread-labels.js';

/** What the search for a better spread needs to know about a service. */
export interface SpreadInput {
  readonly serviceId: string;
  /** For each of the service's spread preferences, in order: a function that returns a node's value of that label. */
  readonly readers: readonly LabelReader[];
  /** Whether the node has a task that may move away. */
  gives(node: NodeInfo): boolean;
  /** Whether the node has room for one more task. */
  takes(node: NodeInfo): boolean;
}

interface Branch {
  name: string;
  nodes: readonly NodeInfo[];
  tasks: number;
}

/**
 * Returns the move that improves the spread most, in the scheduler's order of preference, or undefined if there is
 * none. It finds the first level on which two branches differ by two tasks or more, and moves a task from the fullest
 * branch to the emptiest. Each move reduces the sum of the squared counts on its level, and leaves the levels above
 * unchanged, so repeated calls terminate.
 */
export function findNextMove(
  nodes: readonly NodeInfo[],
  spread: SpreadInput,
  labelGetters = spread.readers,
): { from: NodeInfo; to: NodeInfo } | undefined {
  const branches = splitIntoBranches(nodes, spread, labelGetters);
  const deeperLabelGetters = labelGetters.slice(1);
  const sourceBranches = [...branches].sort(compareFullestFirst);
  const targetBranches = [...branches].sort(compareEmptiestFirst);
  const targets = new Map<Branch, NodeInfo | undefined>();
  for (const source of sourceBranches) {
    const from = source.tasks < 2 ? undefined : findSourceNode(source.nodes, spread, deeperLabelGetters);
    if (!from) continue;
    for (const target of targetBranches) {
      if (source.tasks - target.tasks < 2) break;
      if (!targets.has(target)) targets.set(target, findTargetNode(target.nodes, spread, deeperLabelGetters));
      const to = targets.get(target);
      if (to) return { from, to };
    }
  }
  if (labelGetters.length === 0) return undefined;
  for (const branch of sourceBranches) {
    const move = findNextMove(branch.nodes, spread, deeperLabelGetters);
    if (move) return move;
  }
  return undefined;
}

/** Below the last spread preference, each node is its own branch. */
function splitIntoBranches(
  nodes: readonly NodeInfo[],
  { serviceId }: SpreadInput,
  labelGetters: readonly LabelReader[],
): Branch[] {
  const [getLabel] = labelGetters;
  const byName = Map.groupBy(nodes, (info) => (getLabel ? getLabel(info.node) : info.id));
  return [...byName].map(([name, branchNodes]) => ({
    name,
    nodes: branchNodes,
    tasks: branchNodes.reduce((sum, info) => sum + info.countServiceTasks(serviceId), 0),
  }));
}

function findSourceNode(
  nodes: readonly NodeInfo[],
  spread: SpreadInput,
  labelGetters: readonly LabelReader[],
): NodeInfo | undefined {
  const [only, ...others] = nodes;
  if (only && others.length === 0) return spread.gives(only) ? only : undefined;
  const branches = splitIntoBranches(nodes, spread, labelGetters).sort(compareFullestFirst);
  return findInBranches(branches, (branchNodes) => findSourceNode(branchNodes, spread, labelGetters.slice(1)));
}

function findTargetNode(
  nodes: readonly NodeInfo[],
  spread: SpreadInput,
  labelGetters: readonly LabelReader[],
): NodeInfo | undefined {
  const [only, ...others] = nodes;
  if (only && others.length === 0) return spread.takes(only) ? only : undefined;
  const branches = splitIntoBranches(nodes, spread, labelGetters).sort(compareEmptiestFirst);
  return findInBranches(branches, (branchNodes) => findTargetNode(branchNodes, spread, labelGetters.slice(1)));
}

function findInBranches(branches: readonly Branch[], find: (nodes: readonly NodeInfo[]) => NodeInfo | undefined) {
  for (const branch of branches) {
    const found = find(branch.nodes);
    if (found) return found;
  }
  return undefined;
}

const compareFullestFirst = (a: Branch, b: Branch): number => b.tasks - a.tasks || compareNames(a, b);
/**
 * Among nodes with the same number of the service's tasks, the one with the fewest tasks in total comes first, as in
 * the scheduler.
 */
const compareEmptiestFirst = (a: Branch, b: Branch): number =>
  a.tasks - b.tasks || getNodeLoad(a) - getNodeLoad(b) || compareNames(a, b);
const getNodeLoad = ({ nodes: [first, ...others] }: Branch): number =>
  first && others.length === 0 ? first.activeTasks : 0;
const compareNames = (a: Branch, b: Branch): number => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
