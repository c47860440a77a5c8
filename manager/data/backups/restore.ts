/**
 * The procedure that restores one volume. It fills a staging volume while the tasks run. Then it stops them with a
 * "hold", and the node "adopts" the staging volume by renaming it into place. That becomes the true (authoritative)
 * copy, and the old copy becomes stale (replaced) or split (it may have data that the true copy lacks).
 */
import { must } from '../../../lib/assert.js';
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { futureNodeOf } from '../../../model/volume/activity.js';
import { copyOn, split, stale, withCopy, withFilledCopy } from '../../../model/volume/copies.js';
import { lastingName } from '../../../model/volume/names.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import { sameMessage } from '../../../proto/objects.js';
import type { BackupChoice, Volume, VolumeCopy } from '../../../proto/types.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { withChainEnded } from '../../rules/volumes/archive-status.js';
import { boundServices, refOf, shownNode } from '../../rules/volumes/find.js';
import { markOf } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import type { Outcome, Procedure, Run, VolumeChange, VolumeRun } from '../volumes/run.js';
import type { Adopted } from '../volumes/transfer.js';
import { flushArchive } from './archive/flush.js';
import { whyNoRestore } from './loss.js';
import { companionsOf, isGone, isUp, whyUnfit } from './nodes.js';
import { withStatus } from './repository.js';
import { described, discard, reservations, stage, type Staged, type StageOptions } from './stage.js';

export const ADOPTING = 'putting the data in place';

export const restoreProcedure = (options: StageOptions): Procedure => ({
  run: (run) => restore(run, options),
  failed: afterFailure,
  cleanUp: (run, signal) => discard(run, options, signal),
  keepsHold: true,
});

async function restore(run: Run, options: StageOptions): Promise<Outcome> {
  const { volume, operation, view, clock, signal } = run;
  const { node_id: nodeId } = operation;
  // A stack that is deployed meanwhile must not start on an empty volume.
  if (!volume.has_data) await run.hold(limits.restore_timeout_ms);
  if (operation.attempts > 1) await discard(run, options, signal);
  const staged = await stage(run, options);
  await keepLastCommits(run, options);
  checkNeeded(view, view.volumes.get(volume.id) ?? volume);
  checkFit(view, volume, nodeId);
  run.report({ step: 'stopping the tasks' });
  await run.hold(limits.restore_pause_ms);
  await run.enter('adopting', ADOPTING);
  const { setAside, mark } = await adopt(run, staged.staging, options);
  const done = `restored on ${shownNode(view, nodeId)} from ${described(staged, clock.now())}`;
  const earlier = volume.hold && setAside !== '' ? [`An earlier attempt was cut off: ${mayHaveReplaced(run)}`] : [];
  const { restored } = volume.backup_status;
  const isRepeated = restored !== null && sameMessage(restored, staged.choice);
  const notes = [
    ...(isRepeated ? ['That repeats the last restore, since no backup has followed it'] : []),
    ...reservations(staged, operation.backup?.at ?? ''),
    ...oldData(view, volume, nodeId, setAside),
    ...earlier,
    ...stillMissing(view, volume, nodeId),
  ];
  return {
    message: [done, ...notes].join('. '),
    change: (stored, view) => {
      checkNeeded(view, stored);
      return withRestoredData(run, staged, { setAside, mark })(stored, view);
    },
  };
}

export type StagedData = Pick<Staged, 'staging' | 'moment'> & { choice: BackupChoice | null };

export const withRestoredData =
  ({ operation, clock }: VolumeRun, staged: StagedData, { setAside, mark }: Adopted): VolumeChange =>
  (stored, view) => {
    const now = rfc3339(clock.now());
    // A lost node has what was written since the backup, and its task may still be writing. Even if it has returned
    // meanwhile, nobody has agreed to give that up, so its copy is split.
    const leaves = operation.replace && !isGone(view, stored.node_id) ? stale(now) : split('lost');
    const filled = withFilledCopy(withNewerCopiesSplit(view, stored, staged.moment), {
      nodeId: operation.node_id,
      mark,
      setAside,
      leaves,
      clones: stored.missing === 'present' ? leaves : split('lost'),
      now,
    });
    return withStatus(withChainEnded(filled, 'it was restored'), { restored: staged.choice, restore_failure: '' });
  };

/**
 * Archives the WAL of the data that is about to be replaced, so that its last commits can be restored too. Failures are
 * ignored.
 */
export async function keepLastCommits(
  { volume, view, clock, signal }: VolumeRun,
  { callNode }: StageOptions,
): Promise<void> {
  const stored = view.volumes.get(volume.id);
  if (stored?.backup_status.archive && isUp(view, stored.node_id))
    await Promise.allSettled([flushArchive({ view, callNode, clock, signal }, stored)]);
}

/**
 * Marks copies that are newer than the backup as split. A copy is only stale because the true copy has its writes. If
 * the true copy is lost, an older backup may lack them.
 */
function withNewerCopiesSplit(view: StoreView, volume: Volume, time: string): Volume {
  if (volume.missing === 'present' && !isGone(view, volume.node_id)) return volume;
  const isNewer = ({ state, settled_at, since }: VolumeCopy): boolean =>
    state !== 'split' && parseTime(settled_at || since) > parseTime(time);
  return { ...volume, copies: volume.copies.map((copy) => (isNewer(copy) ? { ...copy, ...split('lost') } : copy)) };
}

export async function adopt(run: VolumeRun, staging: string, { callNode }: StageOptions): Promise<Adopted> {
  const { volume, operation, view, signal } = run;
  // On the same node, keep the mark (the id that identifies the true copy), so that the record still recognizes the
  // copy if the commit fails.
  const mark = (operation.node_id === volume.node_id && volume.mark) || run.mark;
  const request = { volume: volume.name, staging, labels: labelsOf(view, volume), mark };
  try {
    const result = await callNode(operation.node_id, 'staging-adopt', request, { signal });
    return { setAside: result.setAside, mark: result.mark === mark ? mark : '' };
  } catch (error) {
    if (!hasCode(error, 'NODE_CALL_BROKEN') || operation.node_id !== volume.node_id) throw error;
    throw swarmError('RESTORE_UNCLEAR', { why: messageOf(error), left: mayHaveReplaced(run) }, { cause: error });
  }
}

const mayHaveReplaced = ({ volume: { name } }: VolumeRun): string =>
  `if it has replaced the data, "swarm volume ls" shows the old data in a volume whose name begins with ${name}.old-`;

/** A restore may take hours, in which somebody may have drained the node or changed a constraint. */
function checkFit(view: StoreView, volume: Volume, nodeId: string): void {
  const why = whyUnfit(view, volume, resolveNode(view, nodeId));
  if (why !== undefined) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why });
}

/** Cancels an automatic restore if the node or a standby has returned with newer data than the backup's. */
function checkNeeded(view: StoreView, volume: Volume): void {
  const why = volume.operation?.automatic ? whyNoRestore(view, volume) : undefined;
  if (why !== undefined) throw swarmError('CANCELLED', { why });
}

/**
 * Returns the record after a failed restore. If the adoption has begun, the node may have the restored data under the
 * volume's name. That copy is recorded as stale, so that no task starts on it.
 */
export function afterFailure(volume: Volume, message: string): Volume {
  const operation = must(volume.operation, 'the operation that fails');
  const { automatic, node_id, progress, requested_at: since } = operation;
  const mayHaveCopy = progress?.phase === 'adopting' && node_id !== volume.node_id && !copyOn(volume, node_id);
  const next = mayHaveCopy
    ? withCopy(volume, { node_id, state: 'stale', since, mark: markOf(operation), undated: true })
    : volume;
  return withStatus(next, automatic ? { restore_failure: message } : {});
}

/** Returns the labels with which a task would create the volume, and the label of the stack that it belongs to. */
function labelsOf(view: StoreView, volume: Volume): Record<string, string> {
  const { name, creator } = volume;
  const future = boundServices(view, volume).map(({ spec }) => firstTaskOf(spec));
  const mounts = [...future, ...view.tasks.byVolume(name)].flatMap((task) =>
    task.spec.container_spec.mounts.filter(
      ({ type, source }) => type === 'volume' && lastingName(source, task) === name,
    ),
  );
  return { ...mounts.at(-1)?.volume_options?.labels, ...(creator !== '' && { [STACK_LABEL]: creator }) };
}

/** Returns the locations (NODE:VOLUME) of the data that the restore has replaced. */
export function oldPlaces(
  view: StoreView,
  { name, node_id: old, has_data, missing }: Volume,
  nodeId: string,
  setAside: string,
): string[] {
  const places = setAside === '' ? [] : [`${shownNode(view, nodeId)}:${setAside}`];
  if (has_data && missing !== 'gone' && old !== nodeId && view.nodes.get(old))
    places.unshift(`${shownNode(view, old)}:${name}`);
  return places;
}

function oldData(view: StoreView, volume: Volume, nodeId: string, setAside: string): string[] {
  const { node_id: old, has_data } = volume;
  const places = oldPlaces(view, volume, nodeId, setAside);
  if (places.length === 0) return [];
  const isAway = has_data && old !== nodeId && view.nodes.get(old)?.status.state === 'down';
  return [
    `The old data stays in ${places.join(' and ')} until you remove it`,
    ...(isAway ? [`A task may still write to it on ${shownNode(view, old)}, so the volume is split`] : []),
  ];
}

/** Describes the other volumes that the tasks still lack on the node. */
function stillMissing(view: StoreView, volume: Volume, nodeId: string): string[] {
  return companionsOf(view, volume)
    .filter((other) => other.has_data && futureNodeOf(other) !== nodeId)
    .map((other) => {
      const [ref, node] = [refOf(view, other), shownNode(view, nodeId)].map(shellQuote);
      const command = isGone(view, other.node_id) ? `restore ${ref} --node ${node}` : `move ${ref} ${node}`;
      return `Its tasks also need ${other.name} there: use "swarm volume ${command}"`;
    });
}
