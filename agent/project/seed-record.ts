/**
 * What the project has put into a volume. The record is a file beside the volume's folder, where no container sees it.
 * It counts only for the folder that it was written for. Moves and backups take it along.
 */
import { readFileSync, statSync } from 'node:fs';
import { open, rename, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hasDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Millis } from '../../lib/clock.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { MovedSeed } from '../../model/project/calls.js';
import { isRelativePath, manifestText, parseManifest } from '../../model/project/manifest.js';
import type { MergeInput, MergeStep, Provenance } from '../../model/project/merge.js';

const FILE = 'swarm-seed';

export interface SeedRecord extends Provenance, Pick<MergeInput, 'replaced'> {
  /** Of the fileset that was merged last. "": the first fill is not complete, so no task has run yet. */
  digest: string;
  /** That merge had no conflicts, so `base` is the manifest of its fileset. */
  isSettled: boolean;
  /** A task has written to the volume, or it had data before. */
  isWritten: boolean;
  /** The time that the files of that merge have got. */
  time?: Millis;
  /** Steps that `base` lacks: all of a merge that has begun, and afterwards the conflicts, which a user may resolve. */
  pending?: MergeStep[];
}

interface Stored extends Omit<SeedRecord, 'base' | 'taskPaths'> {
  taskPaths?: string[];
  folder: string;
  manifest: string;
}

/** A move and a restore put another folder in its place, which exists beside it before that. */
const identityOf = (volume: EngineVolume): string => String(statSync(volume.Mountpoint, { bigint: true }).ino);

export const besideData = (volume: EngineVolume, name: string): string => join(dirname(volume.Mountpoint), name);

/** Whether swarmd sees the volume's folder, which it does not from inside a container. */
export const isReachable = (volume: EngineVolume): boolean =>
  !hasDriver(volume) &&
  basename(volume.Mountpoint) === '_data' &&
  trySystemCall(
    () => statSync(volume.Mountpoint).isDirectory(),
    () => false,
  );

export function readSeed(volume: EngineVolume): SeedRecord | undefined {
  if (!isReachable(volume)) return undefined;
  const text = trySystemCall(
    () => readFileSync(besideData(volume, FILE), 'utf8'),
    () => undefined,
  );
  if (text === undefined) return undefined;
  try {
    const { folder, manifest, taskPaths, ...rest } = JSON.parse(text) as Stored;
    return folder === identityOf(volume)
      ? { ...rest, base: parseManifest(manifest), taskPaths: new Set(taskPaths) }
      : undefined;
  } catch {
    return undefined; // without a record, all that the volume has counts as written by tasks
  }
}

/** Returns the record for a move or a backup. */
export function exportSeed(volume: EngineVolume): MovedSeed | undefined {
  const record = readSeed(volume);
  if (!record?.digest) return undefined;
  const { digest, base, isSettled, taskPaths, pending = [] } = record;
  return { digest, manifest: manifestText(base), isSettled, taskPaths: [...taskPaths], pending };
}

/** Gives a volume that was moved here or restored its record. */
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

/** Resolves when the disk has it. */
export async function writeSeed(volume: EngineVolume, { base, taskPaths, ...rest }: SeedRecord): Promise<void> {
  const stored: Stored = {
    ...rest,
    folder: identityOf(volume),
    manifest: manifestText(base),
    taskPaths: [...taskPaths],
  };
  const path = besideData(volume, FILE);
  await writeFile(`${path}.new`, JSON.stringify(stored), { flush: true, mode: 0o600 });
  await rename(`${path}.new`, path);
  const folder = await open(dirname(path));
  await folder.sync().finally(() => folder.close());
}
