/** The copies of a volume: how the true one changes, and what becomes of the others. */
import { makeStandbyStatus, makeVolumeCopy } from '../../proto/blank.js';
import type { VolumeCopyInput } from '../../proto/gen/swarm/v1/VolumeCopy.js';
import type { Volume, VolumeCopy } from '../../proto/types.js';
import { clonesOf, cloneVolume, filledClones } from './standby.js';

/** Returns the other copy that has the volume's own name on the node. A task there would use it. */
export const copyOn = ({ copies }: Volume, nodeId: string): VolumeCopy | undefined =>
  copies.find(({ node_id, name }) => node_id === nodeId && name === '');

/** Whether another copy may have data that the true one lacks. */
export const isSplit = ({ copies }: Volume): boolean => copies.some(({ state }) => state === 'split');

/** The same without former primaries, which can only have more by writes that no client was promised. */
export const mayLackData = ({ copies }: Volume): boolean =>
  copies.some(({ state, cause }) => state === 'split' && cause !== 'failed_over');

/** Whether tasks of some service go to the true copy, or will when it has only one again. */
export const isFollowed = ({ services, spread_services }: Volume): boolean =>
  services.length + spread_services.length > 0;

/** Whether it is the copy of one node, which tasks without a binding use. */
export const isOfReplica = (volume: Volume): boolean => volume.in_use && !isFollowed(volume);

/** Whether the service goes to the true copy, or will when it has one task again. */
export const isUsedBy = ({ services, spread_services }: Volume, service: string): boolean =>
  services.includes(service) || spread_services.includes(service);

/** Whether a task that uses the copy may continue there. Only `empty` makes such a copy. */
export const isFork = (copy: VolumeCopy | undefined): boolean => copy?.state === 'split' && copy.cause === 'forked';

/** Whether the node has a copy on which no task may run. */
export function isReplacedOn(volume: Volume, nodeId: string): boolean {
  const copy = copyOn(volume, nodeId);
  return copy !== undefined && copy.state !== 'copied' && !isFork(copy);
}

/** Whether it is the true copy under another node's id, as after its host has left and joined again. */
export const isReturned = (volume: Volume, { mark }: VolumeCopy): boolean => mark !== '' && mark === volume.mark;

/** What becomes of a copy that is not the true one. */
export type Fate = { state: 'stale'; settled_at: string } | { state: 'split'; cause: VolumeCopy['cause'] };

/** `until` (RFC 3339): its writes up to this time are in the true copy, or a user has given them up. */
export const stale = (until: string): Fate => ({ state: 'stale', settled_at: until });
export const split = (cause: VolumeCopy['cause']): Fate => ({ state: 'split', cause });

/** Returns the volume with this copy in the place of the one that its node had under that name. */
export function withCopy(volume: Volume, input: VolumeCopyInput): Volume {
  const copy = makeVolumeCopy(input);
  const others = volume.copies.filter(({ node_id, name }) => node_id !== copy.node_id || name !== copy.name);
  return { ...volume, copies: [...others, copy] };
}

/** Returns the volume with all copies of another record of its name. `leaves`: what becomes of that one's true copy. */
export function withCopiesOf(volume: Volume, other: Volume, leaves: Fate, now: string): Volume {
  const { id: former_id, node_id, mark, has_data } = other;
  const isKnown = (copy: VolumeCopy): boolean =>
    copy.name === '' && (copy.node_id === volume.node_id || copyOn(volume, copy.node_id) !== undefined);
  const copies = other.copies.filter((copy) => !isKnown(copy)).map(outdated);
  const merged = copies.reduce((each, copy) => withCopy(each, copy), volume);
  return has_data ? withCopy(merged, { node_id, mark, former_id, since: now, ...leaves }) : merged;
}

/** What becomes of the volumes of standbys. `redundant`: the true copy has all their data, so the leader deletes them. */
export type CloneFate = Fate | 'redundant';

/**
 * Every change of the true copy, or of the data in it, goes through here. The standby ends at once, since it has
 * followed other data. The new generation begins a new WAL chain, and fails the work that began before it.
 */
export function withNextGeneration(volume: Volume, clones: CloneFate, now: string): Volume {
  return { ...withoutStandby(volume, clones, now), generation: volume.generation + 1 };
}

export function withoutStandby(volume: Volume, fate: CloneFate, now: string): Volume {
  const { standby } = volume;
  if (!standby) return volume;
  const { generation, epoch, service, failovers, switchovers, history, unproven } = standby;
  const rest = makeStandbyStatus({ generation, epoch, service, failovers, switchovers });
  // The next primary must show that history before they are deleted.
  if (fate === 'redundant')
    return { ...volume, standby: { ...rest, history, unproven, left: Object.fromEntries(clonesOf(volume)) } };
  const filled = filledClones(volume);
  const left = Object.fromEntries(clonesOf(volume).filter(([id]) => !filled.some(([other]) => other === id)));
  const kept = filled.map(([id, nodeId]) => cloneAsCopy(id, nodeId, fate, now));
  return { ...volume, standby: { ...rest, left }, copies: [...volume.copies, ...kept] };
}

/** Without `settled_at`, what its server writes while it stops does not split a stale copy. */
export const cloneAsCopy = (id: string, node_id: string, fate: Fate, now: string): VolumeCopy =>
  makeVolumeCopy({ node_id, name: cloneVolume(id, node_id), since: now, undated: true, ...fate, settled_at: '' });

export interface Succession {
  /** The node of the next true copy. "": the next task chooses one, and starts with an empty volume. */
  nodeId: string;
  /** Of the next true copy. Default: the one that it has. */
  mark?: string;
  /** What becomes of the present true copy, if it has data and is on another node. */
  leaves: Fate;
  /** Default: they are split. */
  clones?: CloneFate;
  /** The name under which the node has set aside what it had before. "": it had nothing, or that is the new copy. */
  setAside?: string;
  /** RFC 3339. */
  now: string;
}

/** Returns the volume after another copy has become the true one. No other function changes `node_id`. */
export function withTrueCopy(stored: Volume, succession: Succession): Volume {
  const { nodeId, mark, leaves, clones = split('lost'), setAside = '', now } = succession;
  const volume = withNextGeneration(stored, clones, now);
  const replaced = copyOn(volume, nodeId);
  const copies = volume.copies.filter((copy) => copy !== replaced).map(outdated);
  const isLeft = volume.has_data && volume.missing !== 'gone' && volume.node_id !== '' && volume.node_id !== nodeId;
  if (isLeft) copies.push(makeVolumeCopy({ node_id: volume.node_id, mark: volume.mark, since: now, ...leaves }));
  if (setAside !== '') {
    const before = replaced ? outdated(replaced) : nodeId === volume.node_id ? stale(now) : split('found');
    copies.push(makeVolumeCopy({ since: now, ...before, node_id: nodeId, name: setAside, mark: '' }));
  }
  return {
    ...volume,
    node_id: nodeId,
    // A task that goes to a node without a copy has yet to start there.
    has_data: replaced !== undefined,
    mark: mark ?? replaced?.mark ?? '',
    missing: 'present',
    copies,
  };
}

/** Returns the volume after data was put into its new true copy, by a move or a restore. */
export const withFilledCopy = (volume: Volume, succession: Succession): Volume =>
  decided({ ...withTrueCopy(volume, succession), has_data: true });

/** Returns the volume after its data was given up. The next task starts with an empty one. */
export function withoutTrueCopy(volume: Volume, now: string): Volume {
  // When none of its data is left, the name is free for any stack.
  const creator = volume.copies.length > 0 || volume.backup_status.last_good_at !== '' ? volume.creator : '';
  return withTrueCopy({ ...volume, has_data: false, creator }, { nodeId: '', leaves: stale(now), now });
}

/**
 * Returns the record of a replica's copy after that was removed. It stays on its node: otherwise the tracker would make
 * a new one, with data, for as long as a task of that node is in the history.
 */
export const emptied = (volume: Volume): Volume => ({ ...volume, has_data: false, mark: '', missing: 'present' });

/** Ends a survey that waits for nodes, so that it cannot overrule a user. What they have is split when they answer. */
export const decided = (volume: Volume): Volume =>
  volume.survey === 'after_recovery' || volume.awaited_nodes.length > 0
    ? { ...volume, survey: 'done', awaited_nodes: [] }
    : volume;

/** A user's copy is equal to the true one only until that is used or replaced. */
export const outdated = (copy: VolumeCopy): VolumeCopy =>
  copy.state === 'copied' ? { ...copy, state: 'stale' } : copy;
