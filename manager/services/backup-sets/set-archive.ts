/**
 * Reads the tar file of a backup set from its backup target, through a call to a node. The encrypted (sealed) manifest,
 * which describes the stack, is the first entry. So planning a restore need not download the images.
 */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { readTarEntries, type TarEntry } from '../../../engine/archives/tar-entries.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { resolvesWithin } from '../../../lib/timeout.js';
import type { BackupSet, SetManifest } from '../../../proto/types.js';
import { resolveAnyTarget } from '../../data/backups/built-in/target.js';
import type { RepositoryCaller } from '../../data/backups/repository.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';
import { getBackupSetRepository } from './catalog.js';
import { migrateManifest } from './migrations/manifest.js';
import { openManifest } from './seal.js';

export const MANIFEST_FILE = 'manifest.sealed';
/** What is read beyond the needed part, in the hope of reaching the end. A new container would cost more. */
const SHORT_REST = { bytes: 2 ** 20, ms: 500 };

/**
 * Calls `consume` with the decrypted manifest and the remaining entries. The download ends when `consume` returns.
 * Throws SET_SEALED (the manifest cannot be decrypted), STACK_RESTORE_IMPOSSIBLE, and the errors of the backup target.
 */
export async function readBackupSet<Result>(
  view: StoreView,
  caller: RepositoryCaller,
  backupSet: BackupSet,
  consume: (manifest: SetManifest, rest: AsyncIterable<TarEntry>) => Promise<Result> | Result,
): Promise<Result> {
  const createRestoreError = (why: string): Error =>
    swarmError('STACK_RESTORE_IMPOSSIBLE', { stack: backupSet.stack, why });
  const entries = readTarEntries(download(view, caller, backupSet));
  try {
    const first = await entries.next();
    if (first.done || first.value.name !== MANIFEST_FILE || first.value.size > limits.set_manifest_bytes_max)
      throw createRestoreError(`the backup set ${backupSet.id} has no manifest`);
    const manifest = await openManifest(
      await buffer(first.value.content),
      backupSet,
      resolveAnyTarget(view, backupSet.target),
    );
    // The manifest's feature level says which options the version that wrote it knows. A cluster with a lower level
    // would silently drop some of them.
    if (manifest.feature_level > getClusterLevel(view))
      throw createRestoreError(
        `a newer version of swarm-ts has made the backup set ${backupSet.id}. Upgrade this cluster first`,
      );
    return await consume(withTargetNamed(migrateManifest(manifest, getClusterLevel(view)), backupSet.target), entries);
  } finally {
    await entries.return(undefined);
  }
}

async function* download(
  view: StoreView,
  { callNode, clock, nodeId, signal: callerSignal }: RepositoryCaller,
  backupSet: BackupSet,
): AsyncGenerator<Buffer> {
  const finished = new AbortController();
  const signal = AbortSignal.any([callerSignal, finished.signal]);
  const stream = new PassThrough();
  const writeChunk = async (chunk: Buffer): Promise<void> => {
    if (!stream.write(chunk)) await once(stream, 'drain', { signal });
  };
  callNode(
    nodeId,
    'backup-read',
    { repository: getBackupSetRepository(view, backupSet), snapshot: backupSet.snapshot },
    { signal, download: writeChunk },
  ).then(
    () => stream.end(),
    (error: Error) => stream.destroy(error),
  );
  try {
    yield* stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  } finally {
    // A call that is aborted costs the pool its container.
    await resolvesWithin(clock, SHORT_REST.ms, Promise.allSettled([discardShortRest(stream)]));
    finished.abort();
  }
}

async function discardShortRest(stream: AsyncIterable<Buffer>): Promise<void> {
  let bytes = 0;
  for await (const chunk of stream) if ((bytes += chunk.length) > SHORT_REST.bytes) return;
}

/** Replaces the target's name throughout the manifest, since a new cluster may know the target by another name. */
function withTargetNamed(manifest: SetManifest, target: string): SetManifest {
  const retarget = <Reference extends { target: string } | null>(reference: Reference): Reference =>
    reference?.target === manifest.set.target ? { ...reference, target } : reference;
  return {
    ...manifest,
    set: retarget(manifest.set),
    volumes: manifest.volumes.map((volume) => ({ ...volume, backup: retarget(volume.backup) })),
    services: manifest.services.map(({ spec, ...service }) => {
      const volumes = spec.volumes.map((policy) => ({ ...policy, backup: retarget(policy.backup) }));
      return { ...service, spec: { ...spec, volumes, stack_backup: retarget(spec.stack_backup) } };
    }),
  };
}
