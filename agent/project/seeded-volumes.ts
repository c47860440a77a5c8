/**
 * Manages seeded volumes: the volumes behind a project's writable mounts. Such a volume is filled with the project's
 * files at first. Later versions of the files are merged in without overwriting what tasks have written
 * (model/project/merge.ts).
 *
 * Owns: each volume's seed record, which lists the project files in it.
 * Writes: the project's files, and the volume's mark (an id that identifies this copy of its data) once a task has
 * written to it.
 */
import { flush, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { newId } from '../../lib/id.js';
import { Mutex } from '../../lib/mutex.js';
import type { Random } from '../../lib/random.js';
import type { ProjectCalls } from '../../model/project/calls.js';
import type { Fileset } from '../../model/project/fileset.js';
import { changedPaths, hasFiles, isLeaf, parseManifest, type Manifest } from '../../model/project/manifest.js';
import type { Merge, MergeStep } from '../../model/project/merge.js';
import type { ResultOf } from '../../model/volume/calls/calls.js';
import type { CallHandlers } from '../server/calls.js';
import { explained } from '../volumes/tree.js';
import type { VolumeWork } from '../volumes/work.js';
import { hasWrites, mergeOf, withDoneSteps, type Verified } from './compare.js';
import { SafeTree, type Owner } from './safe-tree.js';
import { isReachable, readSeed, writeSeed, type SeedRecord } from './seed-record.js';
import { applySteps, retime, unpack } from './unpack.js';

const EMPTY: Manifest = new Map([['', { kind: 'folder', mode: 0o755 }]]);

/** The files that a volume should have. */
export interface Seed {
  /** The digest of the fileset, or "" if there are no files. */
  digest: string;
  /** Whether this version has no real files, only empty folders and the like. */
  isData: boolean;
  /** Whether the managers have no earlier version of the folder, so that a deletion could not be undone. */
  isFirst: boolean;
  /** The modification time for the files. Undefined means now. */
  time: Millis | undefined;
  read<Result>(use: (fileset: Fileset) => Promise<Result> | Result): Promise<Result>;
}

interface MergeOptions {
  /** Called only for the first fill. Undefined if no task is starting. Then only a changed version is merged. */
  ownerOf?: () => Promise<Owner>;
  /** The paths in the volume that running tasks mount individually, as subpaths. */
  mounted?: ReadonlySet<string>;
}

/** What the next task start will put into a volume. */
interface Next {
  manifest: Manifest;
  /** Whether the volume has no files yet. */
  isFirst: boolean;
}

function isDue({ digest, isData, isFirst }: Seed, record: SeedRecord | undefined): boolean {
  // A version without files is merged only to roll back a folder's first files.
  if (digest === '' || (isData && (isFirst || !hasFiles(record?.base ?? EMPTY)))) return false;
  return !(record?.digest === digest && record.isSettled);
}

export class SeededVolumes {
  readonly #work: Pick<VolumeWork, 'engine' | 'mark'>;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #mutexes = new Map<string, Mutex>();

  constructor(work: Pick<VolumeWork, 'engine' | 'mark'>, { clock, random }: { clock: Clock; random: Random }) {
    this.#work = work;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Downloads the files, and reserves an empty volume for its first fill. After that, `prepare` can add what the
   * creation of a container needs, which would otherwise count as data.
   */
  reserve(volume: EngineVolume, seed: Seed, prepare?: (tree: SafeTree, next: Next) => Promise<void>): Promise<void> {
    return this.#exclusively(volume, async (tree, record) => {
      const isFirst = record ? record.digest === '' : !(await hasWrites(tree, EMPTY));
      const isRead = isFirst ? seed.digest !== '' : isDue(seed, record);
      const manifest = isRead ? await seed.read((fileset) => fileset.manifest) : (record?.base ?? EMPTY);
      if (isFirst && !record) await writeSeed(volume, UNFILLED);
      await prepare?.(tree, { manifest, isFirst });
    });
  }

  /** Fills the volume with the project's files, or merges a new version of them. */
  merge(volume: EngineVolume, seed: Seed, { ownerOf, mounted }: MergeOptions): Promise<void> {
    return this.#exclusively(volume, async (tree, record) => {
      const { digest } = seed;
      if (record?.digest === '') return ownerOf && this.#fill(volume, tree, seed, await ownerOf());
      if (!isDue(seed, record) || (!ownerOf && record?.digest === digest)) return;
      await seed.read(async (fileset) => {
        // The data came from a volume copy, or from a backup without a record. Leave it unchanged, and adopt the
        // manifest as its base.
        if (!record)
          return writeSeed(volume, { ...UNFILLED, digest, base: fileset.manifest, isWritten: true, isSettled: true });
        const { steps, conflicts, ...provenance } = await mergeInto(tree, record, fileset.manifest, seed.isFirst);
        // Caches compare modification times, so a changed file must never get an earlier time.
        const time = seed.time !== undefined && seed.time > (record.time ?? 0) ? seed.time : this.#clock.now();
        await writeSeed(volume, { ...record, digest: UNFINISHED, pending: steps });
        await applySteps(tree, fileset, steps, { time, mounted });
        // Give all files the same time as in a replica that is filled anew on another node. Leave a volume with data
        // alone, since its times may matter.
        if (!record.isWritten) await retime(tree, provenance.base, record.time, time);
        const pending = conflicts.flatMap(({ path }): MergeStep[] => {
          const entry = fileset.manifest.get(path);
          return entry ? [{ do: 'put', path, entry }] : [];
        });
        const replaced = steps.map(({ path }) => [path, record.base.get(path) ?? null] as const);

        await writeSeed(volume, {
          ...record,
          ...provenance,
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
   * Gives a root-owned volume to a non-root user that wants to write to it, as long as it holds no data. Otherwise the
   * owner would depend on which of its services starts first.
   */
  offer(volume: EngineVolume, owner: Owner, root: Owner): Promise<void> {
    return this.#exclusively(volume, async (tree, record) => {
      if (owner.uid === root.uid || (await tree.stat(''))?.uid !== root.uid) return;
      if (record && !(await holdsData(tree, record))) await chownAll(tree, owner);
    });
  }
  async #fill(volume: EngineVolume, tree: SafeTree, seed: Seed, owner: Owner): Promise<void> {
    await chownAll(tree, owner);
    const time = seed.time ?? this.#clock.now();
    const base =
      seed.digest === ''
        ? EMPTY
        : await seed.read((fileset) => unpack(tree, fileset, { owner, time }).then(() => fileset.manifest));
    if (base !== EMPTY) await flush(this.#clock, volume.Mountpoint);
    await writeSeed(volume, { ...UNFILLED, digest: seed.digest || NO_FILES, base, time, isSettled: true });
  }

  /**
   * Returns whether the volume holds more than the project's files, or undefined if it has no record. At the first
   * write, the volume gets a mark, so that the managers' survey of volumes finds it even if no task reports it.
   * `stamps` is a cache that speeds up the next check.
   */
  isWritten(volume: EngineVolume, stamps?: Map<string, string>): Promise<boolean | undefined> {
    if (!readSeed(volume)) return Promise.resolve(undefined);
    return this.#exclusively(volume, async (tree, record) => {
      if (!record || record.isWritten || record.digest === '') return record?.isWritten;
      if (!(await holdsData(tree, record, stamps && { stamps, now: this.#clock.now() }))) return false;
      await this.#work.mark(volume.Name, newId(this.#random), '');
      await writeSeed(volume, { ...record, isWritten: true });
      return true;
    });
  }

  get calls(): CallHandlers<keyof ProjectCalls> {
    const { engine } = this.#work;
    return {
      'project-volumes': async ({ names }) => {
        const volumes = (await Promise.all(names.map((name) => engine.named(name)))).filter((one) => one !== undefined);
        const describe = async (volume: EngineVolume) => ({
          name: volume.Name,
          has_data:
            !isReachable(volume) ||
            ((await this.isWritten(volume)) ?? (await this.#exclusively(volume, (tree) => hasWrites(tree, EMPTY)))),
          is_seeded: hasFiles(readSeed(volume)?.base ?? EMPTY),
        });
        return { volumes: await Promise.all(volumes.map(describe)).catch(explained) };
      },
      'project-merge-preview': async ({ name, manifest, isFirst = false }) => {
        const volume = await engine.named(name);
        if (!volume || !isReachable(volume)) return { conflicts: [] };
        const wanted = parseManifest(manifest);
        return this.#exclusively(volume, (tree, record) => previewOf(tree, record, wanted, isFirst)).catch(explained);
      },
    };
  }

  #exclusively<Result>(
    volume: EngineVolume,
    work: (tree: SafeTree, record?: SeedRecord) => Promise<Result>,
  ): Promise<Result> {
    const mutex = this.#mutexes.get(volume.Name) ?? new Mutex();
    this.#mutexes.set(volume.Name, mutex);
    return mutex.run(() =>
      SafeTree.with(volume.Mountpoint, async (tree) => {
        const record = readSeed(volume);
        if (!record?.pending?.length) return work(tree, record);
        return work(tree, { ...record, ...(await withDoneSteps(tree, record, record.pending)) });
      }),
    );
  }
}

const UNFILLED: SeedRecord = { digest: '', base: EMPTY, taskPaths: new Set(), isWritten: false, isSettled: false };
/** Used in place of a digest, for a volume that began empty. */
const NO_FILES = 'none';
/** Used in place of a digest, while a merge is changing the files. */
const UNFINISHED = 'unfinished';

async function chownAll(tree: SafeTree, owner: Owner): Promise<void> {
  for await (const { path, stats } of tree.walk()) if (stats) await tree.chown(path, owner);
  await tree.chown('', owner);
}

const holdsData = async (tree: SafeTree, record: SeedRecord, verified?: Verified): Promise<boolean> =>
  record.isWritten || record.taskPaths.size > 0 || hasWrites(tree, record.base, verified);

const mergeInto = async (tree: SafeTree, record: SeedRecord, wanted: Manifest, isFirst: boolean): Promise<Merge> =>
  mergeOf(tree, { ...record, wanted, mayDelete: !isFirst || !(await holdsData(tree, record)) });

async function previewOf(
  tree: SafeTree,
  record: SeedRecord | undefined,
  wanted: Manifest,
  isFirst: boolean,
): Promise<ResultOf<'project-merge-preview'>> {
  if (record ? record.digest === '' || changedPaths(record.base, wanted).length === 0 : !(await hasWrites(tree, EMPTY)))
    return { conflicts: [] };
  const { steps, conflicts } = await mergeInto(tree, record ?? UNFILLED, wanted, isFirst);
  if (record) {
    const deletions = steps.flatMap((step) =>
      step.do === 'remove' && isLeaf(record.base.get(step.path)) ? step.path : [],
    );
    return { conflicts, deletions: deletions.length > 0 && (await holdsData(tree, record)) ? deletions.sort() : [] };
  }
  // Without a record, the next task uses the volume unchanged, so files that it lacks are reported as deleted.
  const lacking = steps.filter((step) => step.do === 'put' && isLeaf(step.entry));
  return { conflicts: [...conflicts, ...lacking.map(({ path }) => ({ path, cause: 'deleted' as const }))] };
}
