/**
 * Handles the leader's request to back up a volume on this node. Stores the data as a snapshot of restic, and runs the
 * user's `before` and `after` hooks. The data (`source`) is the volume's files, the output of a command, or bytes from
 * the leader. restic runs in a container that the calls of one backup reuse (their `pool`). The snapshot counts as a
 * backup only after the leader has confirmed it, and until then has UNCONFIRMED_HOST as its host name.
 *
 * If the request has `onCue`, the node prepares the backup and then waits at a barrier until the leader releases it, so
 * that tasks are paused only briefly. `context.download` sends bytes to the leader, and `context.upload` receives bytes
 * from it.
 */
import { basename } from 'node:path';
import type { MountSettings } from 'dockerode';
import { must } from '../../lib/assert.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { runWithTimeout, raceWithAbort } from '../../lib/timeout.js';
import type { BackupSource } from '../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { isSameCopy } from '../../model/volume/marks.js';
import { formatRepositoryFolder } from '../../model/volume/repository.js';
import type { NodeCallContext } from '../server/calls.js';
import { createInUseError } from '../volumes/engine.js';
import { readMark } from '../volumes/marks.js';
import { isBackupContainer, type BackupDeps } from './deps.js';
import type { ByteSource } from '../exec/exec.js';
import { resolveExistingFolder } from '../host-folders/resolve.js';
import { listFolderWriters } from '../host-folders/writable-binds.js';
import { isBelowAny } from '../shared-folders/links.js';
import { pruneRepository } from './maintenance.js';
import { chooseMemoryWait } from './memory.js';
import type { ResticLine } from './output.js';
import type { PoolDeps } from './pool.js';
import { ignoreMissingRepository, Restic, type ResticRunOptions } from './restic.js';
import { writeSeedFile, SEED_PATH, readSeedJson } from './seed-file.js';
import {
  toStoredBackups,
  SNAPSHOT_PATHS,
  toSetTagOptions,
  toTagOptions,
  UNCONFIRMED_HOST,
  type ResticSnapshot,
} from './snapshots.js';
import { createRepository, probeRepository } from './target.js';
import { assertTaskContainer, streamCommandOutput, runHook } from './task-commands.js';
import { withLockRecovery } from './unlock.js';

type BackupRequest = NodeCallRequest<'backup-store'>;
type FilesSource = Extract<BackupSource, { kind: 'files' }>;
type BackupResult = NodeCallResult<'backup-store'>;

/**
 * Label of a volume that the engine created by accident for restic's mount, because somebody had just removed the real
 * volume.
 */
const ACCIDENTAL_VOLUME_LABEL = 'com.docker.swarm.created-by-backup';

export async function storeBackup(
  deps: PoolDeps,
  request: BackupRequest,
  context: NodeCallContext,
): Promise<BackupResult> {
  const { source, before, after } = request;
  assertTaskContainer(deps, 'before', before);
  assertTaskContainer(deps, 'after', after);
  if ('command' in source) assertTaskContainer(deps, source.kind, source);
  const [stored] = await Promise.allSettled([createSnapshot(deps, request, context)]);
  const [afterHook] = await Promise.allSettled([after && runHook(deps, 'after', after)]);
  const warnings = afterHook.status === 'rejected' ? [getErrorMessage(afterHook.reason)] : [];
  // Also log the warning, since the manager may be gone, or may get a different error instead.
  for (const reason of warnings)
    deps.log.warn({ volume: request.repository.volumeId, reason }, 'a command of a backup failed');
  if (stored.status === 'rejected') throw stored.reason;
  return { ...stored.value, warnings: [...stored.value.warnings, ...warnings] };
}

async function createSnapshot(deps: PoolDeps, request: BackupRequest, context: NodeCallContext): Promise<BackupResult> {
  const { repository, pool, source, before, onCue: usesBarrier } = request;
  const { signal } = context;
  /**
   * Checks the volume before the barrier. Its tasks may still be running then, so the check that no container uses it
   * (`atRest`) is off.
   */
  const checkEarly = (): Promise<void> =>
    checkVolume(deps, usesBarrier && source.kind === 'files' ? { ...source, atRest: false } : source);
  await checkEarly();
  const mount = source.kind === 'files' ? await createDataMount(deps, source) : undefined;
  await using pin = mount && (await pinSharedSource(deps, mount));
  const mounts = mount ? [{ ...mount, ...(pin && { Source: pin.path }) }] : [];
  // The engine cannot write into a container whose pin is gone, so that one is not kept for later calls.
  const options = { ...repository, ...(!pin && { pool }), signal, mounts, onCreated: checkEarly };
  try {
    return await deps.pools.use(options, async (container) => {
      const restic = new Restic(container, formatRepositoryFolder(repository), chooseMemoryWait(request));
      const snapshots = await prepareRepository(restic, request);
      if (before) await runHook(deps, 'before', before, signal);
      /**
       * The "seed" lists the files that a deploy has copied into the volume, or is "" if there is none. It is stored in
       * the snapshot, beside the data.
       */
      const initialSeed = await readSeedJson(deps, source);
      await writeSeedFile(restic, initialSeed);
      if (usesBarrier) {
        await context.download(BARRIER_SIGNAL);
        await waitAtBarrier(deps, context);
        await checkVolume(deps, source);
      }
      // Tasks are paused once the barrier is released, so rewrite the seed file only if a deploy has changed the seed
      // meanwhile.
      const seed = usesBarrier && initialSeed !== '' ? await readSeedJson(deps, source) : initialSeed;
      if (seed !== initialSeed) await writeSeedFile(restic, seed);
      const seedBytes = Buffer.byteLength(seed);
      const summary = await runResticBackup(restic, { ...request, seedBytes }, context);
      await checkVolume(deps, source);
      if (usesBarrier) await context.download(BARRIER_SIGNAL);
      const snapshot = must(summary.snapshot_id, 'the id of the snapshot that restic has stored');
      // No list shows an unconfirmed snapshot, so the next one needs no more of it.
      if (repository.held)
        deps.knownSnapshots.add(repository.held.id, { id: snapshot, time: '', hostname: UNCONFIRMED_HOST });
      return {
        snapshot,
        bytes: (summary.total_bytes_processed ?? seedBytes) - seedBytes,
        addedBytes: summary.data_added_packed ?? 0,
        warnings: [],
        ...(snapshots && { backups: toStoredBackups(snapshots) }),
      };
    });
  } catch (error) {
    if (source.kind === 'files' && hasCode(error, 'BACKUP_VOLUME_MISSING'))
      await removeAccidentalVolume(deps, source.volume);
    if (hasCode(error, 'HOLDER_FULL')) await removeFailedUpload(deps, request, signal);
    throw error;
  }
}

/** A container could put a link into the path before the engine mounts it. */
async function pinSharedSource(
  { sharedFolders, random }: BackupDeps,
  { Type, Source: path }: MountSettings,
): Promise<(AsyncDisposable & { path: string }) | undefined> {
  if (Type !== 'bind' || !sharedFolders || !isBelowAny(path, sharedFolders.folders)) return undefined;
  const [{ pins }, owner] = [sharedFolders, generateId(random)];
  const [pin] = await pins.pin(owner, [{ path, mode: 'read-only', creates: false }]);
  return { path: must(pin, 'a pin'), [Symbol.asyncDispose]: () => pins.release(owner) };
}

/** The part of the backup that did fit would take the room of other backups. */
async function removeFailedUpload(deps: PoolDeps, { repository }: BackupRequest, signal: AbortSignal): Promise<void> {
  try {
    await deps.pools.use({ ...repository, signal }, (container) =>
      ignoreMissingRepository(pruneRepository(new Restic(container, formatRepositoryFolder(repository)), [])),
    );
  } catch (error) {
    deps.log.warn({ volume: repository.volumeId, reason: getErrorMessage(error) }, 'cannot remove a failed upload');
  }
}

/** Returns the snapshots of the repository, if it had to be opened. */
async function prepareRepository(
  restic: Restic,
  { repository, source, create, before, isRepeatable }: BackupRequest,
): Promise<ResticSnapshot[] | undefined> {
  if (create) return createRepository(restic, repository);
  // Detect a lock or a wrong password before a user's command starts, and before an upload is read.
  return before || (source.kind !== 'files' && !isRepeatable) ? probeRepository(restic) : undefined;
}

/** The byte that the node sends when it reaches the barrier, and again when it has read the volume. */
const BARRIER_SIGNAL = Buffer.of(1);
const SHARED_LOCK = { exclusive: false };

/**
 * Waits until the leader releases the barrier by ending its upload, which carries only heartbeats. They are needed
 * because a leader that loses power does not close its connection.
 */
async function waitAtBarrier({ clock }: BackupDeps, { upload, signal }: NodeCallContext): Promise<void> {
  const heartbeats = upload.iterator({ destroyOnReturn: false });
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'the manager has gone' });
  const limit = { ms: limits.node_call_silence_ms, createTimeoutError, signal };
  while (!(await runWithTimeout(clock, limit, (signal) => raceWithAbort(heartbeats.next(), signal))).done);
}

/**
 * Runs `restic backup`, and returns its summary. The snapshot's tags record its origin. `generation` is a counter that
 * rises whenever the volume's data is replaced. `set` is the backup of a whole stack that the snapshot belongs to.
 * `project` is the size of the seed file, which lists the files that a deploy has copied into the volume.
 */
async function runResticBackup(
  restic: Restic,
  { source, node, generation, set, seedBytes }: BackupRequest & { seedBytes: number },
  context: NodeCallContext,
): Promise<ResticLine> {
  const { kind } = source;
  const args = [
    'backup',
    '--json',
    '--cleanup-cache',
    '--host',
    UNCONFIRMED_HOST,
    ...toTagOptions({
      kind,
      node,
      generation,
      ...('base' in source && source.base),
      ...(seedBytes > 0 && { project: seedBytes }),
    }),
    ...toSetTagOptions(set),
  ];
  const onProgress = context.progress;
  if (source.kind !== 'files') {
    const upload: ByteSource = () => context.upload.iterator({ destroyOnReturn: false });
    const input = 'command' in source ? streamCommandOutput(restic.container.deps, source.kind, source) : upload;
    return (await restic.run([...args, '--stdin', '--stdin-filename', SNAPSHOT_PATHS[kind]], { input, onProgress }))
      .summary;
  }
  // A running program may remove a file after restic has listed it and before restic opens it.
  const isAcceptable: ResticRunOptions['isAcceptable'] = (failure, { hasOnlyVanishedFiles }) =>
    !source.atRest && !source.frozenCopy && hasCode(failure, 'BACKUP_UNREADABLE') && hasOnlyVanishedFiles;
  // With `--group-by paths`, restic skips the files that are unchanged since the last snapshot of this path, confirmed
  // or not.
  const pathArgs = [
    '--group-by',
    'paths',
    ...restic.container.layout.excludeOptions,
    SNAPSHOT_PATHS.files,
    ...(seedBytes > 0 ? [SEED_PATH] : []),
  ];
  const run = () => restic.run([...args, ...pathArgs], { onProgress, isAcceptable });
  return (await withLockRecovery(restic, SHARED_LOCK, run)).summary;
}

async function createDataMount(
  deps: BackupDeps,
  { volume, frozenCopy, folder: path }: FilesSource,
): Promise<MountSettings> {
  const { freezes, volumeGuard } = deps;
  if (frozenCopy) {
    const { folder } = freezes.getFrozenCopy(volume, frozenCopy);
    return { Type: 'bind', Source: folder, Target: SNAPSHOT_PATHS.files, ReadOnly: true };
  }
  if (path !== undefined) {
    const { realPath, stats } = await resolveExistingFolder(volumeGuard.engine, path);
    const Target = stats.isFile() ? `${SNAPSHOT_PATHS.files}/${basename(realPath)}` : SNAPSHOT_PATHS.files;
    return { Type: 'bind', Source: realPath, Target, ReadOnly: true };
  }
  const Labels: Record<string, string> = { [ACCIDENTAL_VOLUME_LABEL]: '' };
  const VolumeOptions = { NoCopy: true, Labels };
  return {
    Type: 'volume',
    Source: volume,
    Target: SNAPSHOT_PATHS.files,
    ReadOnly: true,
    VolumeOptions,
  } as MountSettings;
}

/**
 * Checks that the volume exists and has the expected `mark`. With `atRest`, also checks that no container uses it.
 * Throws BACKUP_VOLUME_MISSING, VOLUME_MISSING or IN_USE. Also throws if an interrupted copy has left the volume
 * incomplete, or if the frozen copy has changed.
 */
async function checkVolume({ volumeGuard, freezes }: BackupDeps, source: BackupSource): Promise<void> {
  if (source.kind !== 'files') return;
  const { volume: name, atRest, mark, frozenCopy, folder } = source;
  if (folder !== undefined) {
    if (frozenCopy) return void freezes.getFrozenCopy(name, frozenCopy);
    const { realPath } = await resolveExistingFolder(volumeGuard.engine, folder);
    const writers = atRest ? await listFolderWriters(volumeGuard.engine, [folder, realPath]) : [];
    if (writers.length > 0) throw createInUseError(folder, writers);
    return;
  }
  await volumeGuard.check(name);
  const volume = await volumeGuard.engine.findVolume(name);
  if (!volume || volume.Labels?.[ACCIDENTAL_VOLUME_LABEL] !== undefined)
    throw swarmError('BACKUP_VOLUME_MISSING', { name });
  if (!isSameCopy(readMark(volume), mark)) throw swarmError('VOLUME_MISSING', { name });
  if (frozenCopy) freezes.getFrozenCopy(name, frozenCopy);
  if (!atRest) return;
  const otherContainers = (await volumeGuard.engine.listContainers({ volume: name })).filter(
    (user) => !isBackupContainer(user),
  );
  if (otherContainers.length > 0) throw createInUseError(name, otherContainers);
}

async function removeAccidentalVolume({ volumeGuard: { engine } }: BackupDeps, name: string): Promise<void> {
  if ((await engine.findVolume(name))?.Labels?.[ACCIDENTAL_VOLUME_LABEL] !== undefined) await engine.removeUnused(name);
}
