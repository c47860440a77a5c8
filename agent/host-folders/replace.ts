/**
 * Puts restored data in the place of a file or folder of the host, and sets the former data aside.
 *
 * A folder stays, and its entries are exchanged: it may be a mount point, or the working directory of a user's shell.
 * That takes many renames, so a plan is stored first, by which `revertReplacement` undoes an unfinished exchange.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, chown, lstat, mkdir, readdir, readFile, rename, rmdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { syncToDisk } from '../../engine/archives/volume-folder.js';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import { ignoreVanished } from '../volumes/tree.js';
import type { ResolvedFolder } from './resolve.js';

/** All paths are on one file system. Nodes store this as JSON. */
export interface ReplacementPlan {
  target: string;
  /** Has the complete new data, until all of that is in place. */
  incoming: string;
  /** Has the former entries of a folder, until all have left it. It is then renamed to `aside`. */
  outgoing: string;
  aside: string;
  exchangesEntries: boolean;
}

const run = promisify(execFile);

/** Beside the files of the staging volume, so that the engine removes it with that. */
const getPlanFile = (stagingFolder: string): string => join(dirname(stagingFolder), 'swarm-replacement');

export async function readPlan(stagingFolder: string): Promise<ReplacementPlan | undefined> {
  const text = await readFile(getPlanFile(stagingFolder), 'utf8').catch(ignoreVanished);
  return text === undefined ? undefined : (JSON.parse(text) as ReplacementPlan);
}

/** `id` tells this restore from others. Resolves when the plan is on the disk. */
export async function createPlan(
  { realPath: target, stats, isMountPoint }: ResolvedFolder,
  { id, stagingFolder, isFile, clock }: { id: string; stagingFolder: string; isFile: boolean; clock: Clock },
): Promise<ReplacementPlan> {
  const parent = isMountPoint ? target : dirname(target);
  const time = formatRfc3339(clock.now()).slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  const preferred = `${isMountPoint ? `${target}/` : target}.old-${time}`;
  let aside = preferred;
  for (let number = 2; existsSync(aside); number++) aside = `${preferred}-${number}`;
  const exchangesEntries = !isFile && stats?.isDirectory() === true;
  const plan = { target, incoming: join(parent, `.${id}`), outgoing: `${aside}.part`, aside, exchangesEntries };
  const file = getPlanFile(stagingFolder);
  await writeFile(`${file}.new`, JSON.stringify(plan));
  await syncToDisk(clock, dirname(file));
  await rename(`${file}.new`, file);
  await syncToDisk(clock, dirname(file));
  return plan;
}

/** Moves `source` to the plan's `incoming`. From another file system, that is a copy, which `withReserve` guards. */
export async function bringIncoming(
  { incoming }: ReplacementPlan,
  source: string,
  {
    clock,
    withReserve,
  }: { clock: Clock; withReserve: (copy: (signal: AbortSignal) => Promise<void>) => Promise<void> },
): Promise<void> {
  await mkdir(dirname(incoming), { recursive: true });
  try {
    await rename(source, incoming);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    await withReserve(async (signal) => {
      await run('cp', ['-aT', '--reflink=auto', source, `${incoming}.part`], { signal });
    });
    await syncToDisk(clock, dirname(incoming));
    await rename(`${incoming}.part`, incoming);
  }
  await syncToDisk(clock, dirname(incoming));
}

/** Returns the path of the former data, or "" if there was none. */
export async function replaceData(plan: ReplacementPlan, clock: Clock): Promise<string> {
  const { target, incoming, outgoing, aside } = plan;
  if (plan.exchangesEntries) {
    await mkdir(outgoing, { mode: 0o700 });
    await moveEntries(plan, target, outgoing);
    await copyOwnership(target, outgoing);
    await syncToDisk(clock, target);
    await rename(outgoing, aside);
    await syncToDisk(clock, target);
    await moveEntries(plan, incoming, target);
    await copyOwnership(incoming, target);
    await syncToDisk(clock, target);
    await rmdir(incoming);
    if ((await readdir(aside)).length === 0) await rmdir(aside);
  } else {
    if (existsSync(target)) await rename(target, aside);
    await rename(incoming, target);
  }
  await syncToDisk(clock, target);
  return existsSync(aside) ? aside : '';
}

/** Brings the former data back if its replacement has not finished, and removes the new data. It can be repeated. */
export async function revertReplacement(stagingFolder: string): Promise<void> {
  const plan = await readPlan(stagingFolder);
  if (!plan) return;
  const { target, incoming, outgoing, aside } = plan;
  if (existsSync(incoming) && existsSync(aside)) {
    if (plan.exchangesEntries) {
      await moveEntries(plan, target, incoming);
      await copyOwnership(aside, target);
      await rename(aside, outgoing);
    } else if (!existsSync(target)) await rename(aside, target);
  }
  if (existsSync(outgoing)) {
    await moveEntries(plan, outgoing, target);
    await rmdir(outgoing);
  }
  await run('rm', ['-rf', incoming, `${incoming}.part`]);
}

/** Leaves the plan's own folders, which a mount point has inside. Names are buffers, since they may not be UTF-8. */
async function moveEntries({ incoming, outgoing, aside }: ReplacementPlan, from: string, to: string): Promise<void> {
  const own = [incoming, outgoing, aside].filter((path) => dirname(path) === from).map((path) => basename(path));
  const toPath = (folder: string, name: Buffer): Buffer => Buffer.concat([Buffer.from(`${folder}/`), name]);
  for (const name of await readdir(from, { encoding: 'buffer' }))
    if (!own.includes(name.toString())) await rename(toPath(from, name), toPath(to, name));
}

async function copyOwnership(from: string, to: string): Promise<void> {
  const { uid, gid, mode } = await lstat(from);
  await chown(to, uid, gid);
  await chmod(to, mode);
}
