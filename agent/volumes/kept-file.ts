/**
 * Records in a file beside a volume's folder whose anonymous volume it was. No container sees that file, no copy of the
 * volume gets it, and the engine deletes it with the volume. A volume without a valid one is never removed.
 */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Kept } from '../../model/volume/anonymous.js';
import { unlessGone } from './tree.js';

/** `folder`: the one with the volume's data. */
const pathOf = (folder: string): string => join(dirname(folder), 'swarm-kept');

export async function readKept(folder: string): Promise<Kept | undefined> {
  const text = await readFile(pathOf(folder), 'utf8').catch(unlessGone);
  // A write that was interrupted has not reached the end of the line.
  return text?.endsWith('\n') ? (JSON.parse(text) as Kept) : undefined;
}

export const writeKept = (folder: string, kept: Kept): Promise<void> =>
  writeFile(pathOf(folder), `${JSON.stringify(kept)}\n`, { flush: true });

export const forgetKept = (folder: string): Promise<void> => rm(pathOf(folder), { force: true });
