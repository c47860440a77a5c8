/** The steps of a restore, and of its test. */
import { must } from '../../lib/assert.js';
import { MINUTE, parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { formatSpan } from '../../lib/format.js';
import { bytesSize } from '../../lib/human.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { inTime } from '../../lib/within.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import { stagingName } from '../../model/volume/calls/staging.js';
import { copyOn, split, stale, withCopy, withFilledCopy } from '../../model/volume/copies.js';
import { lastingName } from '../../model/volume/names.js';
import { shortSnapshot } from '../../model/volume/suspect.js';
import { makeBackupChoice } from '../../proto/blank.js';
import type { BackupChoice, Volume, VolumeCopy } from '../../proto/types.js';
import { resolveNode } from '../resolve.js';
import type { StoreView } from '../store/types.js';
import { refOf, shownNode } from '../volumes/find.js';
import type { CallNode } from '../volumes/node-calls.js';
import { markOf } from '../volumes/operation.js';
import type { Outcome, Procedure, Run } from '../volumes/run.js';
import type { Adopted } from '../volumes/transfer.js';
import { progressOf, withStatus } from './backup.js';
import { chooseBackup, repositoryOf, toSecond, type Chosen } from './choice.js';
import { loaderOf } from './loader.js';
import { needsRestore } from './loss.js';
import { companionsOf, futureNodeOf, isGone, whyUnfit } from './nodes.js';
import { timeLimit } from './repository.js';

interface Options {
  callNode: CallNode;
  random: Random;
}

const ADOPTING = 'putting the data in place';

export const restoreProcedure = (options: Options): Procedure => ({
  run: (run) => restore(run, options),
  failed: afterFailure,
  cleanUp: (run, signal) => discard(run, options, signal),
  keepsHold: true,
});

export const testProcedure = (options: Options): Procedure => ({
  run: (run) => test(run, options),
  cleanUp: (run, signal) => discard(run, options, signal),
});

async function test(run: Run, options: Options): Promise<Outcome> {
  const { backup } = await stage(run, options);
  const now = run.clock.now();
  const node = shownNode(run.view, run.operation.node_id);
  return {
    message: `${described(backup, now)} can be restored: it was tried on ${node}, and the volume is unchanged`,
    change: (volume) => (backup.suspect ? volume : withStatus(volume, { tested_at: rfc3339(now) })),
  };
}

async function restore(run: Run, options: Options): Promise<Outcome> {
  const { volume, operation, view, clock, signal } = run;
  const { node_id: nodeId } = operation;
  // A stack that is deployed meanwhile must not start on an empty volume.
  if (!volume.has_data) await run.hold(limits.restore_timeout_ms);
  if (operation.attempts > 1) await discard(run, options, signal);
  const { backup, passedOver, choice, staging } = await stage(run, options);
  checkNeeded(view, volume);
  checkFit(view, volume, nodeId);
  run.report({ step: 'stopping the tasks' });
  await run.hold(limits.restore_pause_ms);
  run.report({ step: ADOPTING });
  const { setAside, mark } = await adopt(run, staging, options);
  const done = `restored on ${shownNode(view, nodeId)} from ${described(backup, clock.now())}`;
  const earlier = volume.hold && setAside !== '' ? [`An earlier attempt was cut off: ${mayHaveReplaced(run)}`] : [];
  const skipped = passedOver
    ? [
        `That is the last good one: the later backup ${shortSnapshot(passedOver.snapshot)} is suspect, with only ${bytesSize(passedOver.bytes)}`,
      ]
    : [];
  const at = operation.backup?.at ?? '';
  const notes = [
    ...(at === '' ? [] : [`That is the last one before ${toSecond(at)}`]),
    ...skipped,
    ...oldData(view, volume, nodeId, setAside),
    ...earlier,
    ...stillMissing(view, volume, nodeId),
  ];
  return {
    message: [done, ...notes].join('. '),
    change: (stored, view) => {
      checkNeeded(view, stored);
      const now = rfc3339(clock.now());
      // A lost node has what was written since the backup, and its task may still be writing. If it has returned
      // meanwhile, nobody has agreed to give that up.
      const leaves = operation.replace && !isGone(view, stored.node_id) ? stale(now) : split('lost');
      const filled = withFilledCopy(withNewerCopiesSplit(view, stored, backup), {
        nodeId,
        mark,
        setAside,
        leaves,
        now,
      });
      return withStatus(filled, { restored: choice, restore_failure: '' });
    },
  };
}

/** A copy is stale because the true one has its writes. If that one is lost, a backup from before may lack them. */
function withNewerCopiesSplit(view: StoreView, volume: Volume, { time }: StoredBackup): Volume {
  if (volume.missing === 'present' && !isGone(view, volume.node_id)) return volume;
  const isNewer = ({ state, settled_at, since }: VolumeCopy): boolean =>
    state !== 'split' && parseTime(settled_at || since) > parseTime(time);
  return { ...volume, copies: volume.copies.map((copy) => (isNewer(copy) ? { ...copy, ...split('lost') } : copy)) };
}

/** Fills a staging volume on the operation's node. The volume and its tasks notice nothing. */
function stage(run: Run, { callNode, random }: Options): Promise<Chosen & { choice: BackupChoice; staging: string }> {
  const { volume, operation, view, clock } = run;
  const { node_id: nodeId } = operation;
  const wish = operation.backup ?? makeBackupChoice();
  const repository = repositoryOf(view, volume, wish);
  return inTime(run.clock, timeLimit('restore', limits.restore_timeout_ms, run.signal), async (signal) => {
    run.report({ step: 'looking for the backup' });
    const { backups } = await callNode(nodeId, 'backup-list', { repository, withSuspect: true }, { signal });
    const chosen = chooseBackup(view, volume, { ...operation, backup: wish }, backups);
    const { backup } = chosen;
    const context = { view, now: clock.now(), newId: () => newId(random) };
    const loader = backup.kind === 'dump' && { loader: loaderOf(context, volume, nodeId) };
    const staging = stagingName(volume.name, operation);
    run.report({ step: loader ? 'loading the dump' : 'restoring the files' });
    const request = { repository, backup, volume: volume.name, staging, ...loader };
    await callNode(nodeId, 'backup-restore', request, { signal, onProgress: progressOf(run) });
    const { target, clusterId: cluster_id, volumeId: volume_id } = repository;
    return {
      ...chosen,
      staging,
      choice: { target: target.name, cluster_id, volume_id, snapshot: backup.snapshot, at: '' },
    };
  });
}

async function adopt(run: Run, staging: string, { callNode }: Options): Promise<Adopted> {
  const { volume, operation, view, signal } = run;
  // If the commit fails, the record must still know the true copy's node by its mark.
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

const mayHaveReplaced = ({ volume: { name } }: Run): string =>
  `if it has replaced the data, "swarm volume ls" shows the old data in a volume whose name begins with ${name}.old-`;

async function discard({ volume, operation }: Run, { callNode }: Options, signal: AbortSignal): Promise<void> {
  await callNode(operation.node_id, 'staging-discard', { volume: volume.name }, { signal });
}

/** A restore may take hours, in which somebody may have drained the node or changed a constraint. */
function checkFit(view: StoreView, volume: Volume, nodeId: string): void {
  const why = whyUnfit(view, volume, resolveNode(view, nodeId));
  if (why !== undefined) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why });
}

/** The data on a node that has returned is newer than any backup. */
function checkNeeded(view: StoreView, volume: Volume): void {
  if (volume.operation?.automatic && !needsRestore(view, volume))
    throw swarmError('CANCELLED', { why: `${shownNode(view, volume.node_id)} is back with the data` });
}

/** If the last step has begun, the node may have the restored data under the volume's name. No task may start on it. */
function afterFailure(volume: Volume, message: string): Volume {
  const operation = must(volume.operation, 'the operation that fails');
  const { automatic, node_id, progress, requested_at: since } = operation;
  const mayHaveCopy = progress?.step === ADOPTING && node_id !== volume.node_id && !copyOn(volume, node_id);
  const next = mayHaveCopy ? withCopy(volume, { node_id, state: 'stale', since, mark: markOf(operation) }) : volume;
  return withStatus(next, automatic ? { restore_failure: message } : {});
}

/** Returns the labels with which a task would create the volume, such as that of its stack. */
function labelsOf(view: StoreView, { name }: Volume): Record<string, string> {
  const mounts = [...view.tasks.byVolume(name)].flatMap((task) =>
    task.spec.container_spec.mounts.filter(
      ({ type, source }) => type === 'volume' && lastingName(source, task) === name,
    ),
  );
  return mounts.at(-1)?.volume_options?.labels ?? {};
}

const described = ({ snapshot, time, suspect }: StoredBackup, now: Millis): string =>
  `the ${suspect ? 'suspect ' : ''}backup ${shortSnapshot(snapshot)} of ${toSecond(time)} (${age(now - parseTime(time))} old)`;

const age = (ms: Millis): string => (ms < 2 * MINUTE ? 'about a minute' : formatSpan(ms));

/** Says where the data is that the restore has replaced. */
function oldData(
  view: StoreView,
  { name, node_id: old, has_data, missing }: Volume,
  nodeId: string,
  setAside: string,
): string[] {
  const places = setAside === '' ? [] : [`${shownNode(view, nodeId)}:${setAside}`];
  if (has_data && missing !== 'gone' && old !== nodeId && view.nodes.get(old))
    places.unshift(`${shownNode(view, old)}:${name}`);
  if (places.length === 0) return [];
  const isAway = has_data && old !== nodeId && view.nodes.get(old)?.status.state === 'down';
  return [
    `The old data stays in ${places.join(' and ')} until you remove it`,
    ...(isAway ? [`A task may still write to it on ${shownNode(view, old)}, so the volume is split`] : []),
  ];
}

/** Says which other volumes the tasks still lack on the node. */
function stillMissing(view: StoreView, volume: Volume, nodeId: string): string[] {
  return companionsOf(view, volume)
    .filter((other) => other.has_data && futureNodeOf(other) !== nodeId)
    .map((other) => {
      const [ref, node] = [refOf(view, other), shownNode(view, nodeId)].map(shellQuote);
      const command = isGone(view, other.node_id) ? `restore ${ref} --node ${node}` : `move ${ref} ${node}`;
      return `Its tasks also need ${other.name} there: use "swarm volume ${command}"`;
    });
}
