/**
 * Creates a backup set, which is the backup of a whole stack as of one moment. The stored operation goes through the
 * phases `preparing`, `copying` (the volumes are backed up) and `storing` (the set's own snapshot is written). That
 * snapshot comes last, so an incomplete set is never listed.
 */
import { textFile, writeTar } from '../../../engine/archives/write-tar.js';
import { must } from '../../../lib/assert.js';
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { counted } from '../../../lib/format.js';
import { bytesSize } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { inTime } from '../../../lib/within.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { setsToKeep } from '../../../model/stack/backup.js';
import { admits } from '../../../model/volume/arbiter.js';
import { repositoryFolder } from '../../../model/volume/repository.js';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import type { SetManifest, Volume, VolumeOperation } from '../../../proto/types.js';
import { asPartOfSet, canBackUp, timeoutOf } from '../../data/backups/backup-plan.js';
import {
  checkRepository,
  clusterIdOf,
  isCheckDue,
  isNew,
  timeLimit,
  withGoodBackup,
  withRepository,
  withSuspectBackup,
} from '../../data/backups/repository.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { resolveBackupTarget } from '../../rules/objects/resolve.js';
import { shownNode } from '../../rules/volumes/find.js';
import { updated, withOperation } from '../../rules/volumes/operation.js';
import { servicesOf } from '../deploys/stack.js';
import { findImages, packArtifacts } from './artifacts.js';
import { repositoryOf, setsIn, tagsOf } from './catalog.js';
import { checkVolumes, collectObjects, memberOf, policyOf, volumesOf, whyCodeDiffers } from './contents.js';
import { recordFirstWrites } from './folders.js';
import { ImageProgress } from './image-progress.js';
import { sealManifest } from './seal.js';
import { chooseServices } from './serving.js';
import { MANIFEST_FILE } from './set-archive.js';
import type { StackRun } from './stack-run.js';

/** Returns the message for the user. */
export async function backUp(run: StackRun): Promise<string> {
  for (let attempt = 1; !run.isIn('storing'); attempt++) {
    if (run.isIn('preparing')) await requestVolumes(run);
    const results = await run.volumeResults();
    const doubts = await recordFirstWrites(run, servicesOf(run.view, run.stack));
    const why = whyInconsistent(run, results);
    if (why === undefined) await collectResults(run, results, doubts);
    else if (attempt < limits.set_attempts_max) await run.advance(() => ({ operation: { phase: 'preparing' } }));
    else throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack: run.stack, why });
  }
  const progress = new ImageProgress(run);
  await store(run, progress).finally(() => progress.end());
  await check(run);
  const { set, volumes } = run.operation;
  const doubt = set.suspect ? ', but it is suspect' : '';
  return `stored the backup set ${set.id} in ${set.target}, with ${bytesSize(set.bytes)} in ${counted(volumes.length, 'volume')}${doubt}`;
}

async function requestVolumes(run: StackRun): Promise<void> {
  const { view, stack, record } = run;
  const { id, automatic, accept } = run.operation;
  const policy = policyOf(view, stack);
  const set = makeBackupSet({
    id,
    stack,
    target: policy.target,
    cluster_id: clusterIdOf(view),
    ancestors: record.ancestors,
    fork_times: record.fork_times,
  });
  // List the sets in the target, since a store that was restored from a backup of the managers does not know the latest
  // sets.
  const kept = await setsIn(run.caller, repositoryOf(view, set)).catch((error: unknown) => {
    if (hasCode(error, 'REPOSITORY_MISSING') && isNew(record.status, repositoryOf(view, set))) return [];
    throw error;
  });
  const areAll = (test: (volume: Volume) => boolean) => () => volumesOf(view, stack).every(test);
  await run.until(() => !view.stackRevisions.byStack(stack).some(isUnderWay), limits.set_deploy_wait_ms);
  await recordFirstWrites(run, servicesOf(view, stack));
  await run.until(
    areAll((volume) => !admits(view, volume, 'urgent backup') || canBackUp(view, asPartOfSet(view, volume))),
    limits.archive_patience_ms,
  );
  for (const deadline = run.context.now + timeoutOf(policy); run.isIn('preparing');) {
    const areFree = areAll((volume) => admits(view, volume, 'urgent backup'));
    const isLate = !(await run.until(areFree, Math.max(0, deadline - run.context.now)));
    await run.advance(() => {
      if (!areFree() && !isLate) return {};
      const members = volumesOf(view, stack);
      checkVolumes(view, stack, members);
      const input = {
        id,
        stack,
        kind: 'backup' as const,
        automatic,
        accept,
        volumes: members.map((volume) => volume.id),
      };
      const volumes = members.map((volume) => memberOf(view, volume));
      // The result of an earlier attempt has the same id, and would end this attempt.
      const anew = (volume: Volume): Volume => ({
        ...volume,
        history: volume.history.filter((past) => past.id !== id),
      });
      return {
        operation: { phase: 'copying', set, volumes, kept_sets: kept.map((each) => each.id) },
        changes: members.map((volume) => updated(withOperation(run.context, anew(volume), 'urgent backup', input))),
      };
    });
  }
}

/** Returns why the volumes' backups do not form a consistent set, or undefined if they do. */
function whyInconsistent(run: StackRun, [result]: readonly VolumeOperation[]): string | undefined {
  const { view, stack } = run;
  const { volumes } = run.operation;
  const added = volumesOf(view, stack).find((volume) => !volumes.some(({ id }) => id === volume.id));
  if (added) return `the volume ${added.name} has got its first data meanwhile`;
  // A dump contains the data from the time when it started.
  const hasDump = volumes.some(({ policy }) => policy.backup?.method === 'dump');
  return result && whyCodeDiffers(view, stack, hasDump ? result.requested_at : result.moment);
}

async function collectResults(
  run: StackRun,
  results: readonly VolumeOperation[],
  ofNodes: readonly string[],
): Promise<void> {
  const volumes = run.operation.volumes.map((volume, at) => {
    const { backup, bytes } = must(results[at], 'the result of a volume');
    return { ...volume, bytes, backup: must(backup, 'the backup of a volume') };
  });
  const doubts = volumes
    .filter((_, at) => results[at]?.suspect)
    .map(({ name }) => `the data in the volume ${name} has shrunk or was replaced`);
  const { moment: time = rfc3339(run.context.now), warnings: ofVolumes = [] } = results[0] ?? {};
  const suspect = doubts.length > 0;
  const set = {
    ...run.operation.set,
    time,
    suspect,
    bytes: volumes.reduce((sum, { bytes }) => sum + bytes, 0),
  };
  const warnings = [...doubts, ...ofVolumes, ...ofNodes];
  await run.advance(() => ({ operation: { phase: 'storing', set, volumes, suspect, warnings } }));
}

async function store(run: StackRun, progress: ImageProgress): Promise<void> {
  const { view, stack } = run;
  const { callNode, clock, nodeId } = run.options;
  const { volumes } = run.operation;
  const policy = policyOf(view, stack);
  const why = whyCodeDiffers(view, stack, run.operation.set.time);
  if (why !== undefined) throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why });
  const serving = chooseServices(view, stack, volumes);
  const set = { ...run.operation.set, revision: serving.revision?.number ?? 0, release: serving.revision?.name ?? '' };
  const objects = collectObjects(view, stack, serving.services);
  const { images, warnings } = await findImages(run, objects.services, progress);
  const manifest = { ...objects, set, volumes, images, feature_level: clusterLevel(view) };
  const [key] = resolveBackupTarget(view, set.target).recovery_keys;
  const sealed = await sealManifest(manifest, must(key, 'the recovery key of a target with sets'));
  const repository = repositoryOf(view, set);
  async function* archive(): AsyncGenerator<Buffer> {
    yield* writeTar(async (add) => {
      await add({ name: MANIFEST_FILE, size: sealed.length, content: [sealed] });
      await add(textFile('volumes.tsv', listOfVolumes(manifest)));
      await packArtifacts(run, manifest, add, progress);
    }) as AsyncIterable<Buffer>;
  }
  const confirmed = await inTime(clock, timeLimit('backup', timeoutOf(policy), run.signal), async (signal) => {
    const tags = { node: shownNode(view, nodeId), generation: 0, set: tagsOf(set) };
    const request = {
      ...tags,
      repository,
      create: isNew(run.record.status, repository),
      source: { kind: 'set' } as const,
    };
    const { snapshot } = await callNode(nodeId, 'backup-store', request, { signal, upload: archive() });
    // This write fails if another manager has become the leader, so a former leader never confirms a snapshot.
    await run.advance(() => ({ record: { status: withRepository(run.record.status, repository) } }));
    return callNode(
      nodeId,
      'backup-confirm',
      { repository, snapshot, keep: setsToKeep(policy), suspect: set.suspect },
      { signal },
    );
  });
  progress.end();
  const withResult = set.suspect ? withSuspectBackup : withGoodBackup;
  await run.advance(() => ({
    record: { status: withResult(run.record.status, { snapshot: set.id, bytes: set.bytes }, parseTime(set.time)) },
    operation: {
      set,
      progress: null,
      warnings: [...new Set([...run.operation.warnings, ...serving.warnings, ...warnings, ...confirmed.warnings])],
    },
  }));
}

/** The list is for users who restore with restic alone. */
const listOfVolumes = ({ volumes }: SetManifest): string =>
  volumes
    .map(
      ({ name, backup: { cluster_id: clusterId, volume_id: volumeId, snapshot, at } }) =>
        `${name}\t${repositoryFolder({ clusterId, volumeId })}\t${snapshot}\t${at}\n`,
    )
    .join('');

async function check(run: StackRun): Promise<void> {
  const { status } = run.record;
  if (!isCheckDue(status, run.context.now)) return;
  const { found, warnings } = await checkRepository(run.caller, repositoryOf(run.view, run.operation.set), status);
  await run.advance(() => ({
    record: { status: { ...run.record.status, ...found } },
    operation: { warnings: [...run.operation.warnings, ...warnings] },
  }));
}
