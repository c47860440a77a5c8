/**
 * The volumes that hold writable files and folders of projects.
 *
 * Owns: their seed records. Writes: the project's files, by model/project/merge.ts; a mark, once a task has written.
 */
import { flush, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Clock } from '../../lib/clock.js';
import { newId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import { Turns } from '../../lib/turns.js';
import type { ProjectCalls } from '../../model/project/calls.js';
import type { Fileset } from '../../model/project/fileset.js';
import { hasFiles, parseManifest, type Manifest } from '../../model/project/manifest.js';
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import type { CallHandlers } from '../server/calls.js';
import { explained } from '../volumes/tree.js';
import type { VolumeWork } from '../volumes/work.js';
import { hasWrites, mergeOf } from './compare.js';
import { SafeTree, type Owner } from './safe-tree.js';
import { isReachable, readSeed, writeSeed, type SeedRecord } from './seed-record.js';
import { applySteps, unpack } from './unpack.js';

const EMPTY: Manifest = new Map([['', { kind: 'folder', mode: 0o755 }]]);

/** The files that a task wants in a volume. */
export interface Seed {
  /** "": none. */
  digest: string;
  /** It has only empty folders and the like, which matter for the first fill alone. */
  isData: boolean;
  read<Result>(use: (fileset: Fileset) => Promise<Result> | Result): Promise<Result>;
}

/** What the next start will put into a volume. */
interface Next {
  manifest: Manifest;
  /** It has no files yet. */
  isFirst: boolean;
}

const isDue = ({ digest, isData }: Seed, record: SeedRecord | undefined): boolean =>
  digest !== '' && !isData && !(record?.digest === digest && record.isSettled);

export class SeededVolumes {
  readonly #work: Pick<VolumeWork, 'engine' | 'mark'>;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #turns = new Map<string, Turns>();

  constructor(work: Pick<VolumeWork, 'engine' | 'mark'>, { clock, random }: { clock: Clock; random: Random }) {
    this.#work = work;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Gets the files, and reserves a volume without any for its first fill. So `prepare` may put there what a container
   * needs to be created, which would otherwise count as data.
   */
  reserve(volume: EngineVolume, seed: Seed, prepare?: (tree: SafeTree, next: Next) => Promise<void>): Promise<void> {
    return this.#inTurn(volume, async (tree) => {
      const record = readSeed(volume);
      const isFirst = record ? record.digest === '' : !(await hasWrites(tree, EMPTY));
      const isRead = isFirst ? seed.digest !== '' : isDue(seed, record);
      const manifest = isRead ? await seed.read((fileset) => fileset.manifest) : (record?.base ?? EMPTY);
      if (isFirst && !record) await writeSeed(volume, UNFILLED);
      await prepare?.(tree, { manifest, isFirst });
    });
  }

  /** Brings the project's files into the volume. `ownerOf` is asked for the first fill only. */
  merge(volume: EngineVolume, seed: Seed, ownerOf: () => Promise<Owner>): Promise<void> {
    return this.#inTurn(volume, async (tree) => {
      const record = readSeed(volume);
      if (record?.digest === '') return this.#fill(volume, tree, seed, await ownerOf());
      if (!isDue(seed, record)) return;
      const { digest } = seed;
      await seed.read(async (fileset) => {
        // The data has come by a restore or a copy, with the files that it had.
        if (!record) return writeSeed(volume, { digest, base: fileset.manifest, isWritten: true, isSettled: true });
        const { steps, base, conflicts } = await mergeOf(tree, record.base, fileset.manifest);
        await applySteps(tree, fileset, steps);
        await writeSeed(volume, { ...record, digest, base, isSettled: conflicts.length === 0 });
      });
    });
  }
  /**
   * Gives a volume that root owns to a user who wants to write there, as long as nobody has. Otherwise it would matter
   * which of its services starts first.
   */
  offer(volume: EngineVolume, owner: Owner, root: Owner): Promise<void> {
    return this.#inTurn(volume, async (tree) => {
      if (owner.uid === root.uid || (await tree.stat(''))?.uid !== root.uid) return;
      const record = readSeed(volume);
      if (record && !record.isWritten && !(await hasWrites(tree, record.base))) await chownAll(tree, owner);
    });
  }
  async #fill(volume: EngineVolume, tree: SafeTree, seed: Seed, owner: Owner): Promise<void> {
    await chownAll(tree, owner);
    const base =
      seed.digest === ''
        ? EMPTY
        : await seed.read((fileset) => unpack(tree, fileset, owner).then(() => fileset.manifest));
    if (base !== EMPTY) await flush(this.#clock, volume.Mountpoint);
    await writeSeed(volume, { digest: seed.digest || NO_FILES, base, isWritten: false, isSettled: true });
  }

  /**
   * Returns whether the volume has more than the project's files, or undefined if it has no record. The first write marks
   * it, so that a survey finds it even if no task reports it. `stamps` makes the next look quick.
   */
  isWritten(volume: EngineVolume, stamps?: Map<string, string>): Promise<boolean | undefined> {
    if (!readSeed(volume)) return Promise.resolve(undefined);
    return this.#inTurn(volume, async (tree) => {
      const record = readSeed(volume);
      if (!record || record.isWritten || record.digest === '') return record?.isWritten;
      if (!(await hasWrites(tree, record.base, stamps && { stamps, now: this.#clock.now() }))) return false;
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
            ((await this.isWritten(volume)) ?? (await this.#inTurn(volume, (tree) => hasWrites(tree, EMPTY)))),
          is_seeded: hasFiles(readSeed(volume)?.base ?? EMPTY),
        });
        return { volumes: await Promise.all(volumes.map(describe)).catch(explained) };
      },
      'project-merge-preview': async ({ name, manifest }) => {
        const volume = await engine.named(name);
        if (!volume || !isReachable(volume)) return { conflicts: [] };
        const wanted = parseManifest(manifest);
        return {
          conflicts: await this.#inTurn(volume, (tree) => conflictsOf(tree, readSeed(volume), wanted)).catch(explained),
        };
      },
    };
  }

  #inTurn<Result>({ Name, Mountpoint }: EngineVolume, work: (tree: SafeTree) => Promise<Result>): Promise<Result> {
    const turns = this.#turns.get(Name) ?? new Turns();
    this.#turns.set(Name, turns);
    return turns.take(() => SafeTree.with(Mountpoint, work));
  }
}

const UNFILLED: SeedRecord = { digest: '', base: EMPTY, isWritten: false, isSettled: false };
/** In the place of a digest, for a volume that began empty. */
const NO_FILES = 'none';

async function chownAll(tree: SafeTree, owner: Owner): Promise<void> {
  for await (const { path, stats } of tree.walk()) if (stats) await tree.chown(path, owner);
  await tree.chown('', owner);
}

async function conflictsOf(tree: SafeTree, record: SeedRecord | undefined, wanted: Manifest): Promise<MergeConflict[]> {
  if (record) return record.digest === '' ? [] : (await mergeOf(tree, record.base, wanted)).conflicts;
  if (!(await hasWrites(tree, EMPTY))) return [];
  // The next task takes the volume as it is.
  const { steps, conflicts } = await mergeOf(tree, EMPTY, wanted);
  const lacking = steps.filter((step) => step.do === 'put' && step.entry.kind !== 'folder');
  return [...conflicts, ...lacking.map(({ path }) => ({ path, cause: 'deleted' as const }))];
}
