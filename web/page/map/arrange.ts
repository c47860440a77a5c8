/**
 * The layout of the cluster map, which shows each node as a card with its tasks. Decides which nodes and tasks it
 * shows, how they are grouped, and in how much detail.
 */
import { compareNaturally } from '../../../lib/human.js';
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';

export interface NodeWithTasks {
  node: NodeSummary;
  tasks: TaskSummary[];
}

export interface MapLayout {
  cards: NodeWithTasks[];
  /** Tasks that have no node yet, or whose node was removed. */
  unplacedTasks: TaskSummary[];
}

export interface MapFilter {
  node(node: NodeSummary): boolean;
  task(task: TaskSummary, node: NodeSummary | undefined): boolean;
}

export const compareNodesByName = (a: NodeSummary, b: NodeSummary): number =>
  compareNaturally(a.name, b.name) || compareNaturally(a.id, b.id);

/**
 * A node that matches the filter keeps all its tasks. Any other node is shown only if some of its tasks match, and then
 * only with those tasks.
 */
export function arrangeMap(
  nodes: readonly NodeSummary[],
  tasks: readonly TaskSummary[],
  filter?: MapFilter,
): MapLayout {
  const byNode = Map.groupBy(tasks, ({ nodeId }) => nodeId);
  const cards = nodes.toSorted(compareNodesByName).flatMap((node): NodeWithTasks[] => {
    const nodeTasks = byNode.get(node.id) ?? [];
    byNode.delete(node.id);
    if (!filter || filter.node(node)) return [{ node, tasks: nodeTasks }];
    const matching = nodeTasks.filter((task) => filter.task(task, node));
    return matching.length > 0 ? [{ node, tasks: matching }] : [];
  });
  return { cards, unplacedTasks: [...byNode.values()].flat().filter((task) => filter?.task(task, undefined) ?? true) };
}

const BY_ROLE = 'role';
const BY_LABEL = 'label:';

/** Returns the options for grouping these nodes. Each is a value for the URL, and its label. */
export function listGroupings(nodes: readonly NodeSummary[]): [grouping: string, text: string][] {
  const keys = [...new Set(nodes.flatMap(({ labels }) => Object.keys(labels)))].sort(compareNaturally);
  return [[BY_ROLE, 'role'], ...keys.map((key): [string, string] => [BY_LABEL + key, `label ${key}`])];
}

export const formatLabel = (key: string, value: string): string => (value === '' ? key : `${key}=${value}`);

/** Returns the groups with their titles. An unknown grouping gives a single group with the title "". */
export function groupCards(
  cards: readonly NodeWithTasks[],
  grouping: string,
): [title: string, places: NodeWithTasks[]][] {
  const key = grouping.slice(BY_LABEL.length);
  const unlabelledTitle = `Without the label ${key}`;
  const getGroupTitle = ({ node: { role, labels } }: NodeWithTasks): string => {
    if (grouping === BY_ROLE) return role === 'worker' ? 'Workers' : 'Managers';
    if (!grouping.startsWith(BY_LABEL)) return '';
    return Object.hasOwn(labels, key) ? formatLabel(key, labels[key] ?? '') : unlabelledTitle;
  };
  return [...Map.groupBy(cards, getGroupTitle)].sort(
    ([a], [b]) => Number(a === unlabelledTitle) - Number(b === unlabelledTitle) || compareNaturally(a, b),
  );
}

/** How tasks are drawn. `chips`: with their names. `cells`: as small squares. `dense`: as squares, on smaller cards. */
export type MapScale = 'chips' | 'cells' | 'dense';

/** With more nodes than this, the cards are small. */
const LARGE_CARDS_MAX = 12;
/** The most tasks on one node for which tasks are drawn with their names. */
const CHIPS_MAX = 12;
/**
 * The limit for staying at `chips` is higher, so that an update that starts new tasks first does not make the scale
 * flap.
 */
const CHIPS_KEPT_MAX = 18;

export function chooseScale(cards: readonly NodeWithTasks[], previous?: MapScale): MapScale {
  if (cards.length > LARGE_CARDS_MAX) return 'dense';
  const maxChips = previous === 'chips' ? CHIPS_KEPT_MAX : CHIPS_MAX;
  return cards.every(({ tasks }) => tasks.length <= maxChips) ? 'chips' : 'cells';
}
