/**
 * Builds the errors of tasks that wait for a local volume, with the commands that end the wait. A "hold" stops a
 * volume's tasks during a move, backup or restore. Pure.
 */
import { formatSpan } from '../../../lib/format.js';
import { capitalize } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { TaskError } from '../../../model/reasons.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { describeAnonymousVolume, formatCacheAdvice } from '../../../model/volume/anonymous.js';
import { getRestoreWait } from '../../../model/volume/auto-restore.js';
import { findCopyOnNode, hasDivergedCopyOnNode } from '../../../model/volume/copies.js';
import { listVolumeDoubts, listRecoveryOptions } from '../../../model/volume/doubts.js';
import { listNodesWithNewerCopy } from '../../../model/volume/fallbacks.js';
import { awaitsFolderOfVolumeNode } from '../../../model/volume/lost-folders.js';
import { findMembership } from '../../../model/volume/membership.js';
import { describeCurrentOperation } from '../../../model/volume/operation-text.js';
import type { Node, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatStoredVolumeRef, formatNodeName } from './find.js';
import { adviseOnSplitCopy } from './split-advice.js';

const formatSubject = ({ name, host_folder, anonymous }: Volume): string =>
  anonymous ? describeAnonymousVolume(anonymous.target) : (host_folder?.path ?? `volume ${name}`);

export const createHoldStopError = (volume: Volume): TaskError => ({
  err: `stopped for ${describeCurrentOperation(volume)} of ${formatSubject(volume)}`,
  reason_code: 'volume_held',
});

export const createHoldWaitError = (volume: Volume): TaskError => ({
  err:
    volume.upgrade_pause && !volume.hold
      ? 'waiting for the new version, since the backup before the upgrade would lack its writes'
      : `waiting for ${describeCurrentOperation(volume)} of ${formatSubject(volume)}`,
  reason_code: 'volume_held',
});

/** Creates the error for a task that waits while a one-off command (`swarm run`) writes to its volume. */
export const createRunWaitError = ({ name }: Volume): TaskError => ({
  err: `waiting for the end of a "swarm run" that writes to volume ${name}`,
  reason_code: 'volume_held',
});

export const createReplacedCopyError = ({ name }: Pick<Volume, 'name'>): TaskError => ({
  err: `its copy of volume ${name} is not the true one any more`,
  reason_code: 'volume_replaced',
});

/** Returns for example "volume db is on node host-1". */
export const describeVolumeLocation = (view: StoreView, volume: Volume): string =>
  `${formatSubject(volume)} is on node ${formatNodeName(view, volume.node_id)}`;

/** Returns why `swarm volume move` would be refused now. `nodeId` is the destination, by default any node. */
export type MoveRefusalCheck = (volume: Volume, nodeId?: string) => string | undefined;

/** Creates the error for a task whose data is on a node that is not ready, or was removed. */
export function createNodeDownError(view: StoreView, volume: Volume): TaskError {
  const node = view.nodes.get(volume.node_id);
  const isInactive = node !== undefined && node.spec.availability !== 'active';
  const bringBack = isInactive ? `bring the node back and ${describeActivation(view, volume)}` : 'bring the node back';
  const options = awaitsFolderOfVolumeNode(volume, view)
    ? ['remove the node, which also has a folder of the task, as "swarm status" advises']
    : listRecoveryOptions(volume, view);
  // Remedies that lose no data come first.
  const remedies = [...(node && !node.status.has_left ? [bringBack] : []), ...options];
  return createWaitError(
    view,
    volume,
    [],
    `${describeAutoRestore(view, volume, node)}To end the wait, ${remedies.join(', or ')}`,
  );
}

/**
 * Creates the error for a task whose data is on a node that is ready, but cannot run the task. `rejections` say why, if
 * that node is active.
 */
export function createNodeUnsuitableError(
  view: StoreView,
  volume: Volume,
  rejections: readonly string[],
  checkMove: MoveRefusalCheck,
): TaskError {
  const isActive = view.nodes.get(volume.node_id)?.spec.availability === 'active';
  const refusal = checkMove(volume);
  const move =
    refusal === undefined
      ? `, or move the data with "swarm volume move ${shellQuote(formatStoredVolumeRef(view, volume))}"`
      : volume.has_data
        ? `. ${capitalize(refusal)}`
        : '';
  const remedies = `To end the wait, ${isActive ? 'remove that cause' : describeActivation(view, volume)}${move}`;
  return createWaitError(view, volume, rejections, remedies);
}

function createWaitError(view: StoreView, volume: Volume, rejections: readonly string[], remedies: string): TaskError {
  const nodeProblem = describeNodeProblem(view.nodes.get(volume.node_id), rejections);
  const cacheAdvice = volume.anonymous ? `. ${formatCacheAdvice([volume.anonymous.target])}` : '';
  const advice = isRelocating(volume)
    ? `Waiting for ${describeCurrentOperation(volume)} of the volume`
    : remedies + cacheAdvice;
  return {
    err: `${describeVolumeLocation(view, volume)}, which ${nodeProblem}. ${advice}`,
    reason_code: 'awaits_volume',
  };
}

const describeActivation = (view: StoreView, { node_id }: Volume): string =>
  `use "swarm node update --availability active ${shellQuote(formatNodeName(view, node_id))}"`;

/**
 * Describes the automatic restore from a backup that a volume gets when its node is lost, if its stack file asks for
 * that (`x-on-loss: restore`). Or says why it gets none: for example, one member of a clustered data store such as etcd
 * is never restored alone.
 */
function describeAutoRestore(view: StoreView, volume: Volume, node: Node | undefined): string {
  const {
    policy,
    backup_status: { restore_failure: failure },
  } = volume;
  if (policy.on_loss !== 'restore' || (node && node.status.state !== 'down')) return '';
  if (findMembership(volume, view.services)) return 'One member of a clustered store is not restored automatically. ';
  if (failure !== '') return `It was not restored automatically (${failure}). `;
  const newer = listNodesWithNewerCopy(volume, view).find(({ status }) => status.state !== 'down');
  if (newer)
    return `Its last backup is not restored automatically, since ${formatNodeName(view, newer.id)} has a newer copy. `;
  const awaited = node?.status.host_reachable ? 'an answer from its host' : 'the node';
  return `Its last backup is restored after ${formatSpan(getRestoreWait(policy))} without ${awaited}, if another node can run the task. `;
}

/** Describes why a node does not accept a task, as the end of a sentence such as "node a, which is down". */
export function describeNodeProblem(node: Node | undefined, rejections: readonly string[]): string {
  if (!node) return 'was removed';
  if (node.status.has_left) return 'has left the swarm';
  if (node.status.state !== 'ready') return node.status.state === 'down' ? 'is down' : 'is not ready';
  if (node.spec.availability !== 'active') return node.spec.availability === 'drain' ? 'is drained' : 'is paused';
  return `cannot take the task (${rejections.join('; ')})`;
}

/**
 * Returns the error that keeps the task off all nodes while the location of its data is uncertain. Either some nodes
 * have not said yet whether they have the volume (`unanswered`), the volume's node no longer has it (`missing`), or its
 * latest copy is on no known node (`replaced`). The last two only count with `isStrict`, which means that the task must
 * not start without the data.
 */
export function findUncertainLocationError(view: StoreView, volume: Volume, isStrict: boolean): TaskError | undefined {
  const uncertainty = listVolumeDoubts(volume, view).find(
    ({ kind }) => kind === 'unanswered' || ((kind === 'missing' || kind === 'replaced') && isStrict),
  );
  if (!uncertainty || isRelocating(volume)) return undefined;
  return { err: `${uncertainty.text}. ${uncertainty.advice}`, reason_code: 'awaits_volume' };
}

/** Creates the error for a task that needs two volumes that are on different nodes. */
export function createVolumesApartError(
  view: StoreView,
  first: Volume,
  second: Volume,
  checkMove: MoveRefusalCheck,
): TaskError {
  const apart = `${describeVolumeLocation(view, first)}, but ${describeVolumeLocation(view, second)}`;
  // A move would set that copy aside, and leave the task with data of two moments.
  const choice = describeSplitCopy(view, first, second.node_id) ?? describeSplitCopy(view, second, first.node_id);
  if (choice) return { err: `${apart}. ${choice}`, reason_code: 'awaits_volume' };
  const refusal = checkMove(second, first.node_id);
  const [moved, kept] = refusal === undefined ? [second, first] : [first, second];
  const move = `swarm volume move ${shellQuote(formatStoredVolumeRef(view, moved))} ${shellQuote(formatNodeName(view, kept.node_id))}`;
  const remedy =
    refusal === undefined || checkMove(first, second.node_id) === undefined
      ? `To end the wait, bring them together with "${move}"`
      : `They must be on one node. ${capitalize(refusal)}`;
  return { err: `${apart}. ${remedy}`, reason_code: 'awaits_volume' };
}

function describeSplitCopy(view: StoreView, volume: Volume, nodeId: string): string | undefined {
  if (!hasDivergedCopyOnNode(volume, nodeId)) return undefined;
  return `The copy of ${volume.name} on ${formatNodeName(view, nodeId)} may have newer data. ${adviseOnSplitCopy(view, volume, nodeId)}`;
}

/**
 * Creates the error for a task that only fits on nodes with a copy that it must not use. `nodeId` is one of those
 * nodes.
 */
export function createOtherCopyError(view: StoreView, volume: Volume, nodeId: string): TaskError {
  const replaced = listVolumeDoubts(volume, view).find(({ kind }) => kind === 'replaced');
  if (replaced) return { err: `${replaced.text}. ${replaced.advice}`, reason_code: 'awaits_volume' };
  const node = formatNodeName(view, nodeId);
  const use = `swarm volume use ${shellQuote(formatStoredVolumeRef(view, volume))} ${shellQuote(node)}`;
  /** Removing a copy needs --force, unless it is known to be outdated (stale). */
  const force = findCopyOnNode(volume, nodeId)?.state === 'stale' && volume.has_data ? '' : '--force ';
  const remove = `swarm volume rm ${force}${shellQuote(`${node}:${volume.name}`)}`;
  return {
    err:
      `node ${node} could take the task, but its copy of volume ${volume.name} is not the true one. ` +
      `To end the wait, choose that copy with "${use}", or delete its data with "${remove}"`,
    reason_code: 'awaits_volume',
  };
}
