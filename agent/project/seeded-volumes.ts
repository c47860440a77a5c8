/**
 * Manages seeded volumes, which stand in for writable bind mounts of files that lie beside a Compose file. A deploy
 * uploads those files as a "fileset", identified by its digest. Tasks mount a volume that is first filled ("seeded")
 * with the fileset. Later uploads are merged in without overwriting what tasks have written.
 *
 * Each volume has a `SeedRecord`. In it, `base` lists the uploaded files that were last written, `taskPaths` those
 * whose content a task wrote first, and `pending` the merge steps that are not done yet. `isWritten` means that tasks
 * have written to the volume, `isSettled` that the last merge had no conflicts, and an empty `digest` that the first
 * fill is not complete.
 */
import { syncToDisk, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { generateId } from '../../lib/id.js';
import { Mutex } from '../../lib/mutex.js';
import type { Random } from '../../lib/random.js';
import type { ProjectCalls } from '../../model/project/calls.js';
import type { Fileset } from '../../model/project/fileset.js';
import {
  listChangedPaths,
  hasFiles,
  isLeaf,
  parseManifest,
  type FilesetManifest,
} from '../../model/project/manifest.js';
import type { MergePlan, MergeStep } from '../../model/project/merge.js';
import type { NodeCallResult } from '../../model/volume/calls/calls.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { rethrowFileError } from '../volumes/tree.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import { hasWrites, planVolumeMerge, withCompletedSteps, type VerifiedFileCache } from './compare.js';
import { SafeTree, type FileOwnerIds } from './safe-tree.js';
import { isVolumeAccessible, readSeed, writeSeed, type SeedRecord } from './seed-record.js';
import { applyMergeSteps, updateFileTimes, unpackFileset } from './unpack.js';

const EMPTY_MANIFEST: FilesetManifest = new Map([['', { kind: 'folder', mode: 0o755 }]]);

/** The files that a volume should have. */
export interface VolumeSeed {
  /** The digest of the fileset, or "" if there are no files. */
  digest: string;
  /**
   * Whether this upload has no real files, only empty folders and the like. The folder then exists only for what tasks
   * write.
   */
  isData: boolean;
  /** Whether the managers have no earlier version of the folder, so that a deletion could not be undone. */
  isFirst: boolean;
  /** The modification time for the files. Undefined means now. */
  time: Millis | undefined;
  read<Result>(use: (fileset: Fileset) => Promise<Result> | Result): Promise<Result>;
}

interface MergeOptions {
  /**
   * Returns the owner for the files of the first fill. Undefined if no task is starting: an empty volume is then not
   * filled, and a filled one is merged only if the version has changed.
   */
  getOwner?: () => Promise<FileOwnerIds>;
  /** The paths in the volume that running tasks mount individually, as subpaths. */
  mounted?: ReadonlySet<string>;
}

/** What the next task start will put into a volume. */
interface UpcomingContent {
  manifest: FilesetManifest;
  /** Whether the volume has no files yet. */
  isFirst: boolean;
}

function needsMerge({ digest, isData, isFirst }: VolumeSeed, record: SeedRecord | undefined): boolean {
  // A version without files is normally not merged. The exception is a rollback to it, which must remove the files that
  // a later version has added.
  if (digest === '' || (isData && (isFirst || !hasFiles(record?.base ?? EMPTY_MANIFEST)))) return false;
  return !(record?.digest === digest && record.isSettled);
}

export class SeededVolumeManager {
  readonly #volumeGuard: Pick<VolumeGuard, 'engine' | 'mark'>;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #mutexes = new Map<string, Mutex>();

  constructor(work: Pick<VolumeGuard, 'engine' | 'mark'>, { clock, random }: { clock: Clock; random: Random }) {
    this.#volumeGuard = work;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Downloads the files, and reserves an empty volume for its first fill. Then calls `prepare`, which may add what
   * Docker needs to create the container. Without the reservation, those additions would be mistaken for files that a
   * task has written.
   */
  reserve(
    volume: EngineVolume,
    seed: VolumeSeed,
    prepare?: (tree: SafeTree, next: UpcomingContent) => Promise<void>,
  ): Promise<void> {
    return this.#withLockedTree(volume, async (tree, record) => {
      const isFirst = record ? record.digest === '' : !(await hasWrites(tree, EMPTY_MANIFEST));
      const needsFileset = isFirst ? seed.digest !== '' : needsMerge(seed, record);
      const manifest = needsFileset ? await seed.read((fileset) => fileset.manifest) : (record?.base ?? EMPTY_MANIFEST);
      if (isFirst && !record) await writeSeed(volume, UNFILLED_RECORD);
      await prepare?.(tree, { manifest, isFirst });
    });
  }

  /** Fills the volume with the uploaded files, or merges a new version of them. */
  merge(volume: EngineVolume, seed: VolumeSeed, { getOwner, mounted }: MergeOptions): Promise<void> {
    return this.#withLockedTree(volume, async (tree, record) => {
      const { digest } = seed;
      if (record?.digest === '') return getOwner && this.#fill(volume, tree, seed, await getOwner());
      if (!needsMerge(seed, record) || (!getOwner && record?.digest === digest)) return;
      await seed.read(async (fileset) => {
        // The volume has files but no record, because it was copied, or restored from a backup that had none. Leave it
        // unchanged, and record the new version's files as its `base`.
        if (!record)
          return writeSeed(volume, {
            ...UNFILLED_RECORD,
            digest,
            base: fileset.manifest,
            isWritten: true,
            isSettled: true,
          });
        const { steps, conflicts, ...newBase } = await planSeedMerge(tree, record, fileset.manifest, seed.isFirst);
        // Caches compare modification times, so a changed file must never get an earlier time.
        const time = seed.time !== undefined && seed.time > (record.time ?? 0) ? seed.time : this.#clock.now();
        await writeSeed(volume, { ...record, digest: UNFINISHED_DIGEST, pending: steps });
        await applyMergeSteps(tree, fileset, steps, { time, mounted });
        // Give all files the same modification time that they would get in a freshly filled volume on another node.
        // Skip this if tasks have written to the volume, since the times may matter to them.
        if (!record.isWritten) await updateFileTimes(tree, newBase.base, record.time, time);
        const pending = conflicts.flatMap(({ path }): MergeStep[] => {
          const entry = fileset.manifest.get(path);
          return entry ? [{ do: 'put', path, entry }] : [];
        });
        const replaced = steps.map(({ path }) => [path, record.base.get(path) ?? null] as const);

        await writeSeed(volume, {
          ...record,
          ...newBase,
          ...(steps.length > 0 && { replaced }),
          digest,
          time,
          isSettled: conflicts.length === 0,
          pending,
        });
      });
    });
  }
  /**
   * Gives a root-owned volume to a non-root user that wants to write to it, as long as no task has written to it.
   * Otherwise the owner would depend on which of its services starts first.
   */
  chownIfUnwritten(volume: EngineVolume, owner: FileOwnerIds, root: FileOwnerIds): Promise<void> {
    return this.#withLockedTree(volume, async (tree, record) => {
      if (owner.uid === root.uid || (await tree.stat(''))?.uid !== root.uid) return;
      if (record && !(await holdsTaskData(tree, record))) await chownAll(tree, owner);
    });
  }
  async #fill(volume: EngineVolume, tree: SafeTree, seed: VolumeSeed, owner: FileOwnerIds): Promise<void> {
    await chownAll(tree, owner);
    const time = seed.time ?? this.#clock.now();
    const base =
      seed.digest === ''
        ? EMPTY_MANIFEST
        : await seed.read((fileset) => unpackFileset(tree, fileset, { owner, time }).then(() => fileset.manifest));
    if (base !== EMPTY_MANIFEST) await syncToDisk(this.#clock, volume.Mountpoint);
    await writeSeed(volume, {
      ...UNFILLED_RECORD,
      digest: seed.digest || NO_FILES_DIGEST,
      base,
      time,
      isSettled: true,
    });
  }

  /**
   * Returns whether the volume holds more than the uploaded files, or undefined if it has no record. When the first
   * write is detected, the volume gets a mark. The managers then find the volume when they list the node's volumes,
   * even if no task reports it. `stamps` caches which files were found unchanged, to speed up the next check.
   */
  isWritten(volume: EngineVolume, stamps?: Map<string, string>): Promise<boolean | undefined> {
    if (!readSeed(volume)) return Promise.resolve(undefined);
    return this.#withLockedTree(volume, async (tree, record) => {
      if (!record || record.isWritten || record.digest === '') return record?.isWritten;
      if (!(await holdsTaskData(tree, record, stamps && { stamps, now: this.#clock.now() }))) return false;
      await this.#volumeGuard.mark(volume.Name, generateId(this.#random), '');
      await writeSeed(volume, { ...record, isWritten: true });
      return true;
    });
  }

  /**
   * The handlers for the managers' requests about these volumes ("project" is the Compose project): which volumes hold
   * data of tasks, and which conflicts a merge would have.
   */
  get calls(): NodeCallHandlers<keyof ProjectCalls> {
    const { engine } = this.#volumeGuard;
    return {
      'project-volumes': async ({ names }) => {
        const volumes = (await Promise.all(names.map((name) => engine.findVolume(name)))).filter(
          (volume) => volume !== undefined,
        );
        const describe = async (volume: EngineVolume) => ({
          name: volume.Name,
          has_data:
            !isVolumeAccessible(volume) ||
            ((await this.isWritten(volume)) ??
              (await this.#withLockedTree(volume, (tree) => hasWrites(tree, EMPTY_MANIFEST)))),
          is_seeded: hasFiles(readSeed(volume)?.base ?? EMPTY_MANIFEST),
        });
        return { volumes: await Promise.all(volumes.map(describe)).catch(rethrowFileError) };
      },
      'project-merge-preview': async ({ name, manifest, isFirst = false }) => {
        const volume = await engine.findVolume(name);
        if (!volume || !isVolumeAccessible(volume)) return { conflicts: [] };
        const desired = parseManifest(manifest);
        return this.#withLockedTree(volume, (tree, record) => previewMerge(tree, record, desired, isFirst)).catch(
          rethrowFileError,
        );
      },
    };
  }

  #withLockedTree<Result>(
    volume: EngineVolume,
    work: (tree: SafeTree, record?: SeedRecord) => Promise<Result>,
  ): Promise<Result> {
    const mutex = this.#mutexes.getOrInsertComputed(volume.Name, () => new Mutex());
    return mutex.run(() =>
      SafeTree.with(volume.Mountpoint, async (tree) => {
        const record = readSeed(volume);
        if (!record?.pending?.length) return work(tree, record);
        return work(tree, { ...record, ...(await withCompletedSteps(tree, record, record.pending)) });
      }),
    );
  }
}

const UNFILLED_RECORD: SeedRecord = {
  digest: '',
  base: EMPTY_MANIFEST,
  taskPaths: new Set(),
  isWritten: false,
  isSettled: false,
};
/** Used in place of a digest, for a volume that began empty. */
const NO_FILES_DIGEST = 'none';
/** Used in place of a digest, while a merge is changing the files. */
const UNFINISHED_DIGEST = 'unfinished';

async function chownAll(tree: SafeTree, owner: FileOwnerIds): Promise<void> {
  for await (const { path, stats } of tree.walk()) if (stats) await tree.chown(path, owner);
  await tree.chown('', owner);
}

const holdsTaskData = async (tree: SafeTree, record: SeedRecord, cache?: VerifiedFileCache): Promise<boolean> =>
  record.isWritten || record.taskPaths.size > 0 || hasWrites(tree, record.base, cache);

const planSeedMerge = async (
  tree: SafeTree,
  record: SeedRecord,
  desired: FilesetManifest,
  isFirst: boolean,
): Promise<MergePlan> =>
  planVolumeMerge(tree, { ...record, desired, mayDelete: !isFirst || !(await holdsTaskData(tree, record)) });

async function previewMerge(
  tree: SafeTree,
  record: SeedRecord | undefined,
  desired: FilesetManifest,
  isFirst: boolean,
): Promise<NodeCallResult<'project-merge-preview'>> {
  if (
    record
      ? record.digest === '' || listChangedPaths(record.base, desired).length === 0
      : !(await hasWrites(tree, EMPTY_MANIFEST))
  )
    return { conflicts: [] };
  const { steps, conflicts } = await planSeedMerge(tree, record ?? UNFILLED_RECORD, desired, isFirst);
  if (record) {
    const deletions = steps.flatMap((step) =>
      step.do === 'remove' && isLeaf(record.base.get(step.path)) ? step.path : [],
    );
    return {
      conflicts,
      deletions: deletions.length > 0 && (await holdsTaskData(tree, record)) ? deletions.sort() : [],
    };
  }
  // Without a record, the next task uses the volume unchanged, so files that it lacks are reported as deleted.
  const missing = steps.filter((step) => step.do === 'put' && isLeaf(step.entry));
  return { conflicts: [...conflicts, ...missing.map(({ path }) => ({ path, cause: 'deleted' as const }))] };
}
