/**
 * Stores a backup as a restic snapshot, and runs the user's `before` and `after` hooks. The snapshot counts as a backup
 * only after the leader has confirmed it.
 *
 * With `onCue`, the node prepares the backup and then waits at a barrier until the leader releases it. That keeps short
 * the time for which tasks are paused.
 */
import type { MountSettings } from 'dockerode';
import { must } from '../../lib/assert.js';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { inTime, unlessAborted } from '../../lib/within.js';
import type { BackupSource } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { isSameCopy } from '../../model/volume/marks.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallContext } from '../server/calls.js';
import { inUse } from '../volumes/engine.js';
import { readMark } from '../volumes/marks.js';
import { isOfBackup, type BackupDeps } from './deps.js';
import type { Source } from '../exec/exec.js';
import type { ResticLine } from './output.js';
import type { PoolDeps } from './pool.js';
import { Restic, type RunOptions } from './restic.js';
import { putSeedFile, SEED_PATH, seedTextOf } from './seed-file.js';
import { backupsIn, PATHS, setTagOptions, tagOptions, UNCONFIRMED, type Snapshot } from './snapshots.js';
import { createRepository, diskWarnings, probeRepository } from './target.js';
import { checkIsTasks, outputOf, runHook } from './task-commands.js';
import { pastLocks } from './unlock.js';

type Request = RequestOf<'backup-store'>;
type Stored = ResultOf<'backup-store'>;

/**
 * Label of a volume that the engine created by accident for restic's mount, because somebody had just removed the real
 * volume.
 */
const UNWANTED_LABEL = 'com.docker.swarm.created-by-backup';

export async function storeBackup(deps: PoolDeps, request: Request, context: CallContext): Promise<Stored> {
  const { source, before, after } = request;
  checkIsTasks(deps, 'before', before);
  checkIsTasks(deps, 'after', after);
  if ('command' in source) checkIsTasks(deps, source.kind, source);
  const [stored] = await Promise.allSettled([store(deps, request, context)]);
  const [ended] = await Promise.allSettled([after && runHook(deps, 'after', after)]);
  const warnings = ended.status === 'rejected' ? [messageOf(ended.reason)] : [];
  // Also log the warning, since the manager may be gone, or may get a different error instead.
  for (const reason of warnings)
    deps.log.warn({ volume: request.repository.volumeId, reason }, 'a command of a backup failed');
  if (stored.status === 'rejected') throw stored.reason;
  return { ...stored.value, warnings: [...stored.value.warnings, ...warnings] };
}

async function store(deps: PoolDeps, request: Request, context: CallContext): Promise<Stored> {
  const { repository, pool, source, before, onCue } = request;
  const { signal } = context;
  const checkEarly = (): Promise<void> =>
    checkVolume(deps, onCue && source.kind === 'files' ? { ...source, atRest: false } : source);
  await checkEarly();
  const mounts = source.kind === 'files' ? [mountOf(source.volume)] : [];
  const options = { pool, target: repository.target, signal, mounts, onCreated: checkEarly };
  try {
    return await deps.pools.use(options, async (container) => {
      const restic = new Restic(container, repositoryFolder(repository));
      const snapshots = await prepare(restic, request);
      if (before) await runHook(deps, 'before', before, signal);
      const early = await seedTextOf(deps, source);
      await putSeedFile(restic, early);
      if (onCue) {
        await context.download(CUE);
        await awaitCue(deps, context);
        await checkVolume(deps, source);
      }
      // Tasks are paused once the barrier is released, so rewrite the seed file only if a merge of project files has
      // changed it.
      const seed = onCue && early !== '' ? await seedTextOf(deps, source) : early;
      if (seed !== early) await putSeedFile(restic, seed);
      const seedBytes = Buffer.byteLength(seed);
      const summary = await backUp(restic, { ...request, seedBytes }, context);
      await checkVolume(deps, source);
      if (onCue) await context.download(CUE);
      return {
        snapshot: must(summary.snapshot_id, 'the id of the snapshot that restic has stored'),
        bytes: (summary.total_bytes_processed ?? seedBytes) - seedBytes,
        addedBytes: summary.data_added_packed ?? 0,
        warnings: await diskWarnings(container),
        ...(snapshots && { backups: backupsIn(snapshots) }),
      };
    });
  } catch (error) {
    if (source.kind === 'files' && hasCode(error, 'BACKUP_VOLUME_MISSING')) await removeUnwanted(deps, source.volume);
    throw error;
  }
}

/** Returns the snapshots of the repository, if it had to be opened. */
async function prepare(
  restic: Restic,
  { repository, source, create, before }: Request,
): Promise<Snapshot[] | undefined> {
  if (create) return createRepository(restic, repository);
  // Detect a lock or a wrong password before a user's command starts, and before an upload is read.
  return before || source.kind !== 'files' ? probeRepository(restic) : undefined;
}

/** The byte that the node sends when it reaches the barrier, and again when it has read the volume. */
const CUE = Buffer.of(1);
const SHARED = { exclusive: false };

/**
 * Waits until the leader releases the barrier by ending its upload, which carries only heartbeats. They are needed
 * because a leader that loses power does not close its connection.
 */
async function awaitCue({ clock }: BackupDeps, { upload, signal }: CallContext): Promise<void> {
  const heartbeats = upload.iterator({ destroyOnReturn: false });
  const late = (): Error => swarmError('CANCELLED', { why: 'the manager has gone' });
  const limit = { ms: limits.node_call_silence_ms, late, signal };
  while (!(await inTime(clock, limit, (signal) => unlessAborted(heartbeats.next(), signal))).done);
}

async function backUp(
  restic: Restic,
  { source, node, generation, set, seedBytes }: Request & { seedBytes: number },
  context: CallContext,
): Promise<ResticLine> {
  const { kind } = source;
  const args = [
    'backup',
    '--json',
    '--cleanup-cache',
    '--host',
    UNCONFIRMED,
    ...tagOptions({
      kind,
      node,
      generation,
      ...('base' in source && source.base),
      ...(seedBytes > 0 && { project: seedBytes }),
    }),
    ...setTagOptions(set),
  ];
  const onProgress = context.progress;
  if (source.kind !== 'files') {
    const upload: Source = () => context.upload.iterator({ destroyOnReturn: false });
    const input = 'command' in source ? outputOf(restic.container.deps, source.kind, source) : upload;
    return (await restic.run([...args, '--stdin', '--stdin-filename', PATHS[kind]], { input, onProgress })).summary;
  }
  // A running program may remove a file after restic has listed it and before restic opens it.
  const accepts: RunOptions['accepts'] = (failure, { isAboutVanished }) =>
    !source.atRest && hasCode(failure, 'BACKUP_UNREADABLE') && isAboutVanished;
  // With `--group-by paths`, restic skips the files that are unchanged since the last snapshot of this path, confirmed
  // or not.
  const walk = [
    '--group-by',
    'paths',
    ...restic.container.layout.exclusion,
    PATHS.files,
    ...(seedBytes > 0 ? [SEED_PATH] : []),
  ];
  const run = () => restic.run([...args, ...walk], { onProgress, accepts });
  return (await pastLocks(restic, SHARED, run)).summary;
}

function mountOf(volume: string): MountSettings {
  const Labels: Record<string, string> = { [UNWANTED_LABEL]: '' };
  const VolumeOptions = { NoCopy: true, Labels };
  return { Type: 'volume', Source: volume, Target: PATHS.files, ReadOnly: true, VolumeOptions } as MountSettings;
}

/**
 * Checks that the volume exists and is the expected copy, and, if it must be at rest, that no container uses it. Throws
 * BACKUP_VOLUME_MISSING, VOLUME_MISSING or IN_USE. Also throws if an interrupted copy has left the volume incomplete.
 */
async function checkVolume({ work }: BackupDeps, source: BackupSource): Promise<void> {
  if (source.kind !== 'files') return;
  const { volume: name, atRest, mark } = source;
  await work.check(name);
  const volume = await work.engine.named(name);
  if (!volume || volume.Labels?.[UNWANTED_LABEL] !== undefined) throw swarmError('BACKUP_VOLUME_MISSING', { name });
  if (!isSameCopy(readMark(volume), mark)) throw swarmError('VOLUME_MISSING', { name });
  if (!atRest) return;
  const users = (await work.engine.containers({ volume: name })).filter((user) => !isOfBackup(user));
  if (users.length > 0) throw inUse(name, users);
}

async function removeUnwanted({ work: { engine } }: BackupDeps, name: string): Promise<void> {
  if ((await engine.named(name))?.Labels?.[UNWANTED_LABEL] !== undefined) await engine.removeUnused(name);
}
