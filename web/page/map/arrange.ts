/** The layout of the cluster map: which nodes and tasks it shows, how they are grouped, and in how much detail. */
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';

export interface Place {
  node: NodeSummary;
  tasks: TaskSummary[];
}

export interface Arrangement {
  places: Place[];
  /** Tasks that have no node yet, or whose node was removed. */
  placeless: TaskSummary[];
}

export interface Sieve {
  node(node: NodeSummary): boolean;
  task(task: TaskSummary, node: NodeSummary | undefined): boolean;
}

export const byNodeName = (a: NodeSummary, b: NodeSummary): number =>
  naturalOrder(a.name, b.name) || naturalOrder(a.id, b.id);

/**
 * A node that matches the filter keeps all its tasks. Any other node is shown only if some of its tasks match, and then
 * only with those tasks.
 */
export function arrange(nodes: readonly NodeSummary[], tasks: readonly TaskSummary[], sieve?: Sieve): Arrangement {
  const byNode = groupBy(tasks, ({ nodeId }) => nodeId);
  const places = nodes.toSorted(byNodeName).flatMap((node): Place[] => {
    const all = byNode.get(node.id) ?? [];
    byNode.delete(node.id);
    if (!sieve || sieve.node(node)) return [{ node, tasks: all }];
    const some = all.filter((task) => sieve.task(task, node));
    return some.length > 0 ? [{ node, tasks: some }] : [];
  });
  return { places, placeless: [...byNode.values()].flat().filter((task) => sieve?.task(task, undefined) ?? true) };
}

const BY_ROLE = 'role';
const BY_LABEL = 'label:';

/** Returns the options for grouping these nodes. Each is a value for the URL, and its label. */
export function groupingsOf(nodes: readonly NodeSummary[]): [grouping: string, text: string][] {
  const keys = [...new Set(nodes.flatMap(({ labels }) => Object.keys(labels)))].sort(naturalOrder);
  return [[BY_ROLE, 'role'], ...keys.map((key): [string, string] => [BY_LABEL + key, `label ${key}`])];
}

export const labelText = (key: string, value: string): string => (value === '' ? key : `${key}=${value}`);

/** Returns the groups with their titles. An unknown grouping gives a single group with the title "". */
export function grouped(places: readonly Place[], grouping: string): [title: string, places: Place[]][] {
  const key = grouping.slice(BY_LABEL.length);
  const without = `Without the label ${key}`;
  const titleOf = ({ node: { role, labels } }: Place): string => {
    if (grouping === BY_ROLE) return role === 'worker' ? 'Workers' : 'Managers';
    if (!grouping.startsWith(BY_LABEL)) return '';
    return Object.hasOwn(labels, key) ? labelText(key, labels[key] ?? '') : without;
  };
  return [...groupBy(places, titleOf)].sort(
    ([a], [b]) => Number(a === without) - Number(b === without) || naturalOrder(a, b),
  );
}

/** How tasks are drawn. `chips`: with their names. `cells`: as small squares. `dense`: as squares, on smaller cards. */
export type Scale = 'chips' | 'cells' | 'dense';

const ROOMY_NODES_MAX = 12;
const CHIPS_MAX = 12;
/**
 * The limit for staying at `chips` is higher, so that an update that starts new tasks first does not make the scale
 * flap.
 */
const CHIPS_KEPT_MAX = 18;

export function scaleOf(places: readonly Place[], before?: Scale): Scale {
  if (places.length > ROOMY_NODES_MAX) return 'dense';
  const most = before === 'chips' ? CHIPS_KEPT_MAX : CHIPS_MAX;
  return places.every(({ tasks }) => tasks.length <= most) ? 'chips' : 'cells';
}
