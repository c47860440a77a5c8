/**
 * Builds the errors of tasks that wait for a local volume, with the commands that end the wait. The "true copy" is the
 * volume's authoritative copy, and a "hold" stops its tasks for a move, backup or restore. Pure.
 */
import { capital } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { TaskError } from '../../../model/reasons.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { copyOn } from '../../../model/volume/copies.js';
import { doubtsOf, waysWithout } from '../../../model/volume/doubts.js';
import { operationOf } from '../../../model/volume/operation-words.js';
import type { Node, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { refOf, shownNode } from './find.js';
import { findProtectedMembership } from './lone-restore.js';

export const stoppedForHold = (volume: Volume): TaskError => ({
  err: `stopped for ${operationOf(volume)} of volume ${volume.name}`,
  reason_code: 'volume_held',
});

export const awaitsRelease = (volume: Volume): TaskError => ({
  err: `waiting for ${operationOf(volume)} of volume ${volume.name}`,
  reason_code: 'volume_held',
});

export const awaitsRun = ({ name }: Volume): TaskError => ({
  err: `waiting for the end of a "swarm run" that writes to volume ${name}`,
  reason_code: 'volume_held',
});

export const leftCopy = ({ name }: Pick<Volume, 'name'>): TaskError => ({
  err: `its copy of volume ${name} is not the true one any more`,
  reason_code: 'volume_replaced',
});

/** Returns for example "volume db is on node host-1". */
export const whereIs = (view: StoreView, { name, node_id }: Volume): string =>
  `volume ${name} is on node ${shownNode(view, node_id)}`;

/** Returns why `swarm volume move` would be refused now. `nodeId` is the destination, by default any node. */
export type MoveCheck = (volume: Volume, nodeId?: string) => string | undefined;

/** Creates the error for a task whose data is on a node that is not ready, or was removed. */
export function awaitsVolume(view: StoreView, volume: Volume): TaskError {
  const node = view.nodes.get(volume.node_id);
  const isClosed = node !== undefined && node.spec.availability !== 'active';
  const back = isClosed ? `bring the node back and ${describeActivation(view, volume)}` : 'bring the node back';
  // Remedies that lose no data come first.
  const ways = [...(node && !node.status.has_left ? [back] : []), ...waysWithout(volume, view)];
  return describeWait(view, volume, [], `${restoreNote(view, volume, node)}To end the wait, ${ways.join(', or ')}`);
}

/**
 * Creates the error for a task whose data is on a node that is ready, but cannot run the task. `rejections` say why, if
 * that node is active.
 */
export function awaitsVolumeNode(
  view: StoreView,
  volume: Volume,
  refusals: readonly string[],
  checkMove: MoveCheck,
): TaskError {
  const isActive = view.nodes.get(volume.node_id)?.spec.availability === 'active';
  const refusal = checkMove(volume);
  const move =
    refusal === undefined
      ? `, or move the data with "swarm volume move ${shellQuote(refOf(view, volume))}"`
      : volume.has_data
        ? `. ${capital(refusal)}`
        : '';
  const ways = `To end the wait, ${isActive ? 'remove that cause' : describeActivation(view, volume)}${move}`;
  return describeWait(view, volume, refusals, ways);
}

function describeWait(view: StoreView, volume: Volume, refusals: readonly string[], ways: string): TaskError {
  const trouble = troubleOf(view.nodes.get(volume.node_id), refusals);
  const outlook = isRelocating(volume) ? `Waiting for ${operationOf(volume)} of the volume` : ways;
  return { err: `${whereIs(view, volume)}, which ${trouble}. ${outlook}`, reason_code: 'awaits_volume' };
}

const describeActivation = (view: StoreView, { node_id }: Volume): string =>
  `use "swarm node update --availability active ${shellQuote(shownNode(view, node_id))}"`;

/** Describes what `x-on-loss: restore` will do, or why it does nothing. */
function restoreNote(view: StoreView, volume: Volume, node: Node | undefined): string {
  const {
    policy,
    backup_status: { restore_failure: failure },
  } = volume;
  if (policy.on_loss !== 'restore' || (node && node.status.state !== 'down')) return '';
  if (findProtectedMembership(view, volume)) return 'One member of a clustered store is not restored automatically. ';
  if (failure !== '') return `It was not restored automatically (${failure}). `;
  const what = node?.status.host_reachable ? 'an answer from its host' : 'the node';
  return `Its last backup is restored after ${limits.restore_after_loss_ms / 60_000} minutes without ${what}. `;
}

/** Describes why a node does not accept a task, as the end of a sentence such as "node a, which is down". */
export function troubleOf(node: Node | undefined, refusals: readonly string[]): string {
  if (!node) return 'was removed';
  if (node.status.has_left) return 'has left the swarm';
  if (node.status.state !== 'ready') return node.status.state === 'down' ? 'is down' : 'is not ready';
  if (node.spec.availability !== 'active') return node.spec.availability === 'drain' ? 'is drained' : 'is paused';
  return `cannot take the task (${refusals.join('; ')})`;
}

/** Returns the error that keeps the task off all nodes while the location of its data is uncertain. */
export function awaitsCertainty(view: StoreView, volume: Volume, isStrict: boolean): TaskError | undefined {
  const doubt = doubtsOf(volume, view).find(({ kind }) => kind === 'unanswered' || (kind === 'missing' && isStrict));
  if (!doubt || isRelocating(volume)) return undefined;
  return { err: `${doubt.text}. ${doubt.advice}`, reason_code: 'awaits_volume' };
}

/** Creates the error for a task that needs two volumes that are on different nodes. */
export function awaitsReunion(view: StoreView, one: Volume, other: Volume, checkMove: MoveCheck): TaskError {
  const refusal = checkMove(other, one.node_id);
  const [moved, kept] = refusal === undefined ? [other, one] : [one, other];
  const move = `swarm volume move ${shellQuote(refOf(view, moved))} ${shellQuote(shownNode(view, kept.node_id))}`;
  const way =
    refusal === undefined || checkMove(one, other.node_id) === undefined
      ? `To end the wait, bring them together with "${move}"`
      : `They must be on one node. ${capital(refusal)}`;
  return { err: `${whereIs(view, one)}, but ${whereIs(view, other)}. ${way}`, reason_code: 'awaits_volume' };
}

/**
 * Creates the error for a task that only fits on nodes with a copy that it must not use. `nodeId` is one of those
 * nodes.
 */
export function awaitsFreeNode(view: StoreView, volume: Volume, nodeId: string): TaskError {
  const node = shownNode(view, nodeId);
  const use = `swarm volume use ${shellQuote(refOf(view, volume))} ${shellQuote(node)}`;
  const force = copyOn(volume, nodeId)?.state === 'stale' && volume.has_data ? '' : '--force ';
  const remove = `swarm volume rm ${force}${shellQuote(`${node}:${volume.name}`)}`;
  return {
    err:
      `node ${node} could take the task, but its copy of volume ${volume.name} is not the true one. ` +
      `To end the wait, choose that copy with "${use}", or remove it with "${remove}"`,
    reason_code: 'awaits_volume',
  };
}
