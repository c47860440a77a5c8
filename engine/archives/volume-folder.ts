/**
 * Packs and unpacks the folders of volumes with this host's tar. The engine's own archives lack ACLs, extended
 * attributes, sparse-file holes and sub-second timestamps. They also silently omit files that the engine could not
 * read.
 */
import { execFile } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import type { Cancel, Clock } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { pipeInto, runTar } from './tar.js';
import type { EngineClient } from '../client.js';
import { endWithReason } from './volume-root.js';

/** A volume as an engine describes it. */
export interface EngineVolume {
  Name: string;
  Driver: string;
  Mountpoint: string;
  Labels: Record<string, string> | null;
  /** Driver options. They locate the data if it is not in one of the engine's own folders. */
  Options: Record<string, string> | null;
}

const run = promisify(execFile);

/**
 * Preserves attributes as containers see them. SELinux labels are omitted, since they only apply to the source host.
 */
const KEPT = [
  ...['--numeric-owner', '--acls', '--xattrs'],
  ...['user.*', 'trusted.*', 'security.capability'].map((name) => `--xattrs-include=${name}`),
];
/** Omits atime, which changes with each copy, and ctime, which cannot be restored. */
const PACK = ['--format=pax', '--pax-option=delete=atime,delete=ctime', '--sparse', '--warning=no-file-ignored'];
const UNPACK = ['--same-owner', '--same-permissions', '--warning=no-timestamp'];

/** Whether the volume has a non-local driver or driver options, in which case other nodes may reach its data too. */
export const hasDriver = ({ Driver: driver, Options: options }: EngineVolume): boolean =>
  driver !== 'local' || Object.keys(options ?? {}).length > 0;

/** Whether the volume is an ordinary folder: not mounted by a driver on each use, and not a symlink to another disk. */
export const isPlain = (volume: EngineVolume): boolean =>
  !hasDriver(volume) && !lstatSync(volume.Mountpoint, { throwIfNoEntry: false })?.isSymbolicLink();

interface Root {
  uid: number;
  gid: number;
}
export const HOST_ROOT: Root = { uid: 0, gid: 0 };

export interface Folder {
  path: string;
  /** The host's uid and gid that are root inside containers, if the engine remaps users. Otherwise undefined. */
  root: Root | undefined;
}

/**
 * Returns the volume's folder, or undefined if only the engine can access it. `container` is the id of any container of
 * the engine, and proves that the engine's paths are valid here. It may be omitted if no other engine can have a volume
 * of this name.
 */
export async function folderOf(
  engine: Pick<EngineClient, 'find'>,
  volume: EngineVolume,
  container: string | undefined,
): Promise<Folder | undefined> {
  const info = await infoOf(engine);
  const { DockerRootDir: dir = '', SecurityOptions: options = [] } = info;
  const isHere = (container === undefined || has(info, container)) && existsSync(volume.Mountpoint);
  if (!isPlain(volume) || !isHere || options.includes('name=rootless') || !(await hasGnuTar())) return undefined;
  const [, uid, gid] = (options.includes('name=userns') && /\/(\d+)\.(\d+)$/.exec(dir)) || [];
  return { path: volume.Mountpoint, root: uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) } };
}

interface Info {
  DockerRootDir?: string;
  SecurityOptions?: string[];
}
/** Throws ENGINE_REFUSED. */
async function infoOf(engine: Pick<EngineClient, 'find'>): Promise<Info> {
  const info = await engine.find<Info>('/info');
  if (info) return info;
  throw swarmError('ENGINE_REFUSED', { action: 'GET /info', detail: 'the engine does not describe itself' });
}

/** If swarmd runs in a container, the engine's paths may not exist here, or may belong to another engine. */
const has = ({ DockerRootDir: dir = '' }: Info, container: string): boolean =>
  existsSync(join(dir, 'containers', container));

/** Whether the data folder of the engine that owns this container is accessible on this host. */
export const isLocal = async (engine: Pick<EngineClient, 'find'>, container: string): Promise<boolean> =>
  has(await infoOf(engine), container);

/** Number of users that an engine remaps (subuid(5)). */
const USERS = 65_536;

/**
 * Returns arguments that make tar write the uids and gids that containers see, instead of this host's remapped ids,
 * which no other node knows. (An engine's archives contain the host's ids.) With `targetRoot`, tar writes the ids of
 * the host with that remapping. `remove` deletes the temporary map files.
 */
function ownersOf({ root = HOST_ROOT }: Folder, there = HOST_ROOT): { args: string[]; remove: () => void } {
  if (root.uid === there.uid && root.gid === there.gid) return { args: [], remove: () => undefined };
  const dir = mkdtempSync(join(tmpdir(), 'swarm-owners-'));
  const args = Object.entries({ owner: 'uid', group: 'gid' } as const).map(([kind, key]) => {
    const lines = Array.from({ length: USERS }, (_, id) => `+${root[key] + id} :${there[key] + id}\n`);
    writeFileSync(join(dir, kind), lines.join(''));
    return `--${kind}-map=${join(dir, kind)}`;
  });
  return { args, remove: () => rmSync(dir, { recursive: true }) };
}

async function hasGnuTar(): Promise<boolean> {
  const { stdout } = await run('tar', ['--version']).catch(() => ({ stdout: '' }));
  return stdout.includes('GNU tar');
}

/**
 * Returns an archive of the folder. An incomplete archive ends with a block that holds the error message. `mayChange`:
 * files may change while they are read. `check` runs at the end, and rejects if the archive must not be used.
 */
export function packed(
  folder: Folder,
  { mayChange, check }: { mayChange: boolean; check: () => Promise<void> },
): Readable {
  const owners = ownersOf(folder);
  const args = ['-c', '-f', '-', '-C', folder.path, ...KEPT, ...PACK, ...owners.args, '.'];
  const { stdin, stdout, done } = runTar(args, { mayChange });
  stdin.end();
  return endedBy(stdout, done.finally(owners.remove).then(check));
}

/**
 * Yields an archive of the NUL-terminated `paths`, without recursing into folders. `root`: the remapped root user of
 * the host that unpacks the archive. `mayChange`: entries may change or vanish meanwhile. Throws TAR_FAILED.
 */
export async function* packList(
  folder: Folder,
  paths: Readable,
  { root, mayChange }: { root: Root; mayChange: boolean },
): AsyncGenerator<Buffer> {
  const owners = ownersOf(folder, root);
  const list = [...(mayChange ? ['--ignore-failed-read'] : []), '--no-recursion', '--null', '--files-from=-'];
  const args = ['-c', '-f', '-', '-C', folder.path, ...KEPT, ...PACK, ...owners.args, ...list];
  const { stdin, stdout, done } = runTar(args, { mayChange });
  // If one of the pipes breaks, tar ends, and its own error is the useful one.
  const ended = Promise.allSettled([done, pipeline(paths, stdin)]);
  try {
    yield* stdout as AsyncIterable<Buffer>;
    await done;
  } finally {
    await ended;
    owners.remove();
  }
}

/**
 * Passes `source` through, and ends when `completion` resolves. If it rejects, a last block holds the error message.
 */
export function endedBy(source: Readable, whole: Promise<void>): Readable {
  const archive = new PassThrough();
  source.pipe(archive, { end: false });
  archive.on('close', () => source.destroy());
  whole.then(
    () => archive.end(),
    (error: unknown) => archive.end(endWithReason(messageOf(error))),
  );
  return archive;
}

/** Rejects with TAR_FAILED, or with the error of the archive. */
export async function unpackInto(folder: string, archive: Readable, clock: Clock): Promise<void> {
  let ailing: Error | undefined;
  archive.on('error', (error) => (ailing ??= error));
  try {
    const args = ['-x', '-f', '-', '-C', folder, ...KEPT, ...UNPACK];
    await pipeInto(runTar(args), archive, clock);
  } catch (error) {
    throw ailing ?? error;
  }
}

/**
 * Waits until a folder's data is on the disk, since the other copy of the data may be removed next. Without `folder`,
 * syncs every file system of this host, since only the engine knows where its volumes are. That hangs if the server of
 * a network mount is gone, hence the timeout.
 */
export async function flush(clock: Clock, folder?: string): Promise<void> {
  const syncing = run('sync', folder === undefined ? [] : ['-f', folder]);
  let cancel: Cancel = () => undefined;
  const late = new Promise<never>((_, reject) => {
    cancel = clock.after(limits.disk_flush_ms, () => {
      syncing.child.kill('SIGKILL'); // even this fails while sync waits for a server
      reject(new Error(slowness(folder)));
    });
  });
  try {
    await Promise.race([syncing, late]);
  } catch (error) {
    fail('writing to the disk', error);
  } finally {
    cancel();
  }
}

/** File systems on other hosts (proc(5), mounts). */
const REMOTE = /^(nfs4?|cifs|smb3?|ceph|9p|afs)$/;

function slowness(folder: string | undefined): string {
  const minutes = limits.disk_flush_ms / 60_000;
  if (folder !== undefined) return `the disk with ${folder} has not stored the data within ${minutes} minutes`;
  const mounts = trySystemCall(
    () => readFileSync('/proc/self/mounts', 'utf8'),
    () => '',
  )
    .split('\n')
    .map((line) => line.split(' '));
  const places = mounts.filter(([, , type = '']) => REMOTE.test(type)).map(([, place]) => place);
  const which = places.length > 0 ? ` (${places.join(', ')})` : '';
  return `sync has not finished within ${minutes} minutes. Check the disks and the network mounts of the node${which}`;
}

/** Durably swaps the two folders, or leaves both where they were. */
export async function exchange(made: string, place: string, clock: Clock): Promise<void> {
  swap(made, place);
  try {
    await flush(clock, place);
  } catch (error) {
    swap(made, place); // the new data may be lost, and the old would be removed next
    throw error;
  }
}

function swap(made: string, place: string): void {
  const aside = asideOf(place);
  const moved: [from: string, to: string][] = [];
  try {
    for (const [from, to] of [
      [place, aside],
      [made, place],
      [aside, made],
    ] as const) {
      renameSync(from, to);
      moved.unshift([from, to]);
    }
  } catch (error) {
    for (const [from, to] of moved) renameSync(to, from);
    fail('putting the new data in its place', error);
  }
}

/**
 * Completes or reverts an `exchangeFolders` that a power failure has interrupted. The old data is restored, unless the
 * new data is already in place.
 */
export async function recoverExchange(place: string): Promise<void> {
  const aside = asideOf(place);
  if (!existsSync(aside)) return;
  if (existsSync(place) && readdirSync(place).length > 0) await rm(aside, { recursive: true });
  else renameSync(aside, place);
}

/** Returns where the old data is kept during a swap. */
const asideOf = (folder: string): string => `${folder}.aside`;

function fail(action: string, error: unknown): never {
  throw swarmError('ENGINE_REFUSED', { action, detail: messageOf(error) }, { cause: error });
}
