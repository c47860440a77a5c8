/** Chooses the nodes that hold the repositories of a volume, or of a stack's sets. Pure. */
import { formatBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { isBuiltIn } from '../../../../model/volume/built-in.js';
import type { Node, Volume } from '../../../../proto/types.js';
import { createLabelReaders, type LabelReader } from '../../../rules/placement/spread-labels.js';
import type { StoreView } from '../../../store/types.js';
import { pickBestNode } from '../nodes.js';
import { listCurrentHolders, listCurrentRepositories } from './records.js';

/** What needs a holder. */
export interface HolderRequest {
  /** As `HeldRepository.volume_id`. */
  subject: string;
  stack: string;
  /** The nodes whose loss the repository is meant for. */
  dataNodes: readonly Node[];
  /** The nodes with any data of the stack. If one of them is lost, a restore of the stack needs all other copies. */
  stackNodeIds: readonly string[];
  /** The labels over which the stack spreads its tasks, and which therefore tell what fails together. */
  labelReaders: readonly LabelReader[];
  /** The room that a new repository needs at least. */
  minBytes: number;
  /** Whether the last backup did not fit. */
  isOutgrown: boolean;
  /** Whether a second holder must make up for one that has data of the stack. */
  needsSpare: boolean;
}

/** The bytes that backups may still add on each node that can be chosen, by its id. */
export type HolderRooms = ReadonlyMap<string, number>;

/**
 * Returns the requests of the volumes that can be backed up now, and with `withSets` that of the stack's sets. The
 * repository of a volume whose node is away stays where it is.
 */
export function listHolderRequests(
  view: StoreView,
  stack: string,
  volumes: readonly Volume[],
  withSets: boolean,
): HolderRequest[] {
  const stackNodes = [...new Set(volumes.flatMap(({ node_id }) => view.nodes.get(node_id) ?? []))];
  const common = {
    stack,
    stackNodeIds: stackNodes.map(({ id }) => id),
    labelReaders: [...view.services.byStack(stack)].flatMap(({ spec }) =>
      createLabelReaders(spec.task_template.placement),
    ),
  };
  const ofVolumes = volumes.flatMap(({ id, node_id, policy, backup_status: { last_bytes, skip } }) => {
    const node = view.nodes.get(node_id);
    if (!isBuiltIn(policy.backup) || node?.status.state !== 'ready') return [];
    // restic compresses.
    const size = { minBytes: Math.max(1, last_bytes / 2), isOutgrown: skip?.cause === 'no_room' };
    return { ...common, ...size, subject: id, dataNodes: [node], needsSpare: false };
  });
  const subject = formatBackupSetRepositoryId(stack);
  const hasFailed = Boolean(view.stackBackups.get(stack)?.status.failure) || ofVolumes.some((each) => each.isOutgrown);
  const isOutgrown = hasFailed && listCurrentRepositories(view, subject).some(({ is_full }) => is_full);
  const ofSets = { ...common, subject, dataNodes: stackNodes, minBytes: 1, isOutgrown, needsSpare: true };
  return withSets ? [...ofVolumes, ofSets] : ofVolumes;
}

/** Returns the ids of the holders, sorted. It is empty if `rooms` is. */
export function chooseHolders(view: StoreView, request: HolderRequest, rooms: HolderRooms): string[] {
  const nodes = [...rooms.keys()].flatMap((id) => view.nodes.get(id) ?? []);
  const first = chooseHolder(view, request, rooms, nodes);
  // A spare without room would fail every set.
  const spares = nodes.filter((node) => node !== first && rooms.get(node.id) !== 0);
  const others = first && request.needsSpare && hasData(request, first) ? spares : [];
  return [first, chooseHolder(view, request, rooms, others)].flatMap((node) => node?.id ?? []).sort();
}

/**
 * A new repository costs a full upload, and begins without history. So the present holder stays, unless another one
 * protects the data better, or it is full and another has far more room.
 */
function chooseHolder(
  view: StoreView,
  request: HolderRequest,
  rooms: HolderRooms,
  nodes: readonly Node[],
): Node | undefined {
  const current = listCurrentRepositories(view, request.subject);
  const findRecord = ({ id }: Node) => current.find(({ node_id }) => node_id === id);
  const getRoom = ({ id }: Node): number => rooms.get(id) ?? 0;
  const lacksRoom = (node: Node): boolean => {
    const record = findRecord(node);
    if (!record) return getRoom(node) < request.minBytes;
    // The data's own node takes over only when a backup has failed, since it protects less.
    const successors = request.isOutgrown
      ? nodes
      : getRoom(node) === 0
        ? nodes.filter((other) => !hasData(request, other))
        : [];
    return successors.some((other) => getRoom(other) > 2 * (record.bytes + getRoom(node)));
  };
  const hasEarlierCopy = ({ id }: Node): boolean =>
    view.heldRepositories.byVolume(request.subject).some(({ node_id, is_created }) => node_id === id && is_created);
  // A set needs all its repositories, so each further holder is one more node whose loss would cost it.
  const holdsStack = ({ id }: Node): boolean =>
    view.heldRepositories.byNode(id).some(({ stack, retired_at }) => stack === request.stack && retired_at === '');
  return pickBestNode(nodes, (node) => [
    Number(lacksRoom(node)),
    ...rankProtection(request, node),
    Number(!findRecord(node)),
    ...rankIndependence(request, node),
    Number(!hasEarlierCopy(node)),
    Number(!holdsStack(node)),
    -getRoom(node),
  ]);
}

const hasData = ({ dataNodes }: HolderRequest, { id }: Node): boolean => dataNodes.some((node) => node.id === id);

/** A drained node may soon be removed, but until then it is better than the data's own. */
const rankProtection = (request: HolderRequest, node: Node): number[] => [
  Number(hasData(request, node)),
  Number(node.spec.availability === 'drain'),
];

const rankIndependence = ({ dataNodes, labelReaders, stackNodeIds }: HolderRequest, node: Node): number[] => [
  labelReaders.filter((read) => dataNodes.some((other) => read(other) === read(node))).length,
  Number(stackNodeIds.includes(node.id)),
];

/** Returns the ready nodes that are most worth asking for their room. The data's own is the last resort. */
export function listHolderCandidates(view: StoreView, request: HolderRequest, count: number): string[] {
  const ready = [...view.nodes.values()].filter((node) => node.status.state === 'ready');
  const countBytes = ({ id }: Node): number =>
    view.heldRepositories.byNode(id).reduce((sum, { bytes }) => sum + bytes + 1, 0);
  const rank = (node: Node): number[] => [
    ...rankProtection(request, node),
    ...rankIndependence(request, node),
    countBytes(node),
  ];
  const remaining = new Set(ready);
  const best = Array.from({ length: count }, () => {
    const node = pickBestNode([...remaining], rank);
    return node && remaining.delete(node) ? [node] : [];
  });
  return [...best.flat(), ...[...remaining].filter((node) => hasData(request, node))].map(({ id }) => id);
}

/** Whether other holders would be chosen if all nodes had room, but those known to be full. A holder that is down may only be rebooting. */
export function isMisplaced(view: StoreView, request: HolderRequest): boolean {
  const current = listCurrentHolders(view, request.subject);
  const nodes = [...view.nodes.values()].filter((node) => node.status.state === 'ready' || current.includes(node.id));
  const isFull = (id: string): boolean => view.heldRepositories.byNode(id).some(({ is_full }) => is_full);
  const rooms = new Map(nodes.map(({ id }) => [id, isFull(id) ? 0 : Number.MAX_SAFE_INTEGER]));
  return chooseHolders(view, request, rooms).join() !== current.join();
}
