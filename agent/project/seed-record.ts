/**
 * Reads and writes a volume's seed record. A deploy can fill ("seed") a volume with files from the stack's directory on
 * the user's machine, and later merge new versions of these files into the volume. The record lists the files as they
 * were last deployed (`base`), and which of them a task had already written before a deploy brought them (`taskPaths`).
 *
 * The record is a file beside the volume's data folder, where no container sees it. It is valid only for the data
 * folder that it was written for, and is included when the volume is moved to another node or backed up.
 */
import { readFileSync, statSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Millis } from '../../lib/clock.js';
import { syncFolder } from '../../lib/files.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { MovedSeed } from '../../model/project/calls.js';
import { isRelativePath, serializeManifest, parseManifest } from '../../model/project/manifest.js';
import type { MergeInput, MergeStep, MergeBase } from '../../model/project/merge.js';

const SEED_FILE_NAME = 'swarm-seed';

/** `replaced` has the entries that `base` had before the last merge, for the paths which that merge changed. */
export interface SeedRecord extends MergeBase, Pick<MergeInput, 'replaced'> {
  /**
   * The digest of the version of the files that was merged last. "" means that the first fill is not complete, so no
   * task has run yet.
   */
  digest: string;
  /** Whether the last merge had no conflicts. If so, `base` lists exactly the files of the version `digest`. */
  isSettled: boolean;
  /** Whether a task has written to the volume, or the volume had data before. */
  isWritten: boolean;
  /** The modification time that the last merge gave to its files. */
  time?: Millis;
  /**
   * Merge steps that `base` does not include yet: all steps while a merge runs, and afterwards the conflicts, which a
   * user may resolve.
   */
  pending?: MergeStep[];
}

interface StoredSeedRecord extends Omit<SeedRecord, 'base' | 'taskPaths'> {
  taskPaths?: string[];
  /** The inode of the data folder that the record is valid for. */
  folder: string;
  /** `base`, serialized. */
  manifest: string;
}

/**
 * Identifies the volume's data folder. A move or a restore replaces it with a folder that existed at the same time, and
 * so has a different inode.
 */
const getFolderInode = (volume: EngineVolume): string => String(statSync(volume.Mountpoint, { bigint: true }).ino);

/** Returns the path of a file beside the volume's data folder, where containers cannot see it. */
export const getSiblingPath = (volume: EngineVolume, name: string): string => join(dirname(volume.Mountpoint), name);

/** Whether swarmd can access the volume's folder. It cannot if it runs inside a container. */
export const isVolumeAccessible = (volume: EngineVolume): boolean =>
  !usesCustomDriver(volume) &&
  basename(volume.Mountpoint) === '_data' &&
  trySystemCall(
    () => statSync(volume.Mountpoint).isDirectory(),
    () => false,
  );

export function readSeed(volume: EngineVolume): SeedRecord | undefined {
  if (!isVolumeAccessible(volume)) return undefined;
  const text = trySystemCall(
    () => readFileSync(getSiblingPath(volume, SEED_FILE_NAME), 'utf8'),
    () => undefined,
  );
  if (text === undefined) return undefined;
  try {
    const { folder, manifest, taskPaths, ...rest } = JSON.parse(text) as StoredSeedRecord;
    return folder === getFolderInode(volume)
      ? { ...rest, base: parseManifest(manifest), taskPaths: new Set(taskPaths) }
      : undefined;
  } catch {
    return undefined; // all content then counts as written by tasks
  }
}

/**
 * Returns the record in the form that is sent along when the volume is moved or backed up. Undefined if there is none,
 * or if the first fill is not complete.
 */
export function exportSeed(volume: EngineVolume): MovedSeed | undefined {
  const record = readSeed(volume);
  if (!record?.digest) return undefined;
  const { digest, base, isSettled, taskPaths, pending = [] } = record;
  return { digest, manifest: serializeManifest(base), isSettled, taskPaths: [...taskPaths], pending };
}

/** Returns the record as JSON for a backup, or "" if there is none. */
export function formatSeed(volume: EngineVolume): string {
  const seed = exportSeed(volume);
  return seed ? JSON.stringify(seed) : '';
}

/** Writes the record of a volume that was moved to this node or restored. */
export const importSeed = async (
  volume: EngineVolume,
  { digest, manifest, isSettled, taskPaths, pending = [] }: MovedSeed,
): Promise<void> =>
  writeSeed(volume, {
    digest,
    base: parseManifest(manifest),
    taskPaths: new Set(taskPaths),
    isSettled,
    isWritten: true,
    pending: pending.filter(({ path }) => isRelativePath(path)),
  });

/** Resolves when the record is on disk. */
export async function writeSeed(volume: EngineVolume, { base, taskPaths, ...rest }: SeedRecord): Promise<void> {
  const stored: StoredSeedRecord = {
    ...rest,
    folder: getFolderInode(volume),
    manifest: serializeManifest(base),
    taskPaths: [...taskPaths],
  };
  const path = getSiblingPath(volume, SEED_FILE_NAME);
  await writeFile(`${path}.new`, JSON.stringify(stored), { flush: true, mode: 0o600 });
  await rename(`${path}.new`, path);
  await syncFolder(dirname(path));
}
