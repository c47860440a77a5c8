/**
 * Packs and unpacks the folders of volumes with this host's tar. An engine's archives lack access control
 * lists, extended attributes, holes and fractions of seconds. They also lack each file that the engine
 * could not read, without any error.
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
  /** Options of the driver. They say where the data is, if not in a folder of the engine. */
  Options: Record<string, string> | null;
}

const run = promisify(execFile);

/** Attributes as containers see them. SELinux labels are left out, since they are those of the other host. */
const KEPT = [
  ...['--numeric-owner', '--acls', '--xattrs'],
  ...['user.*', 'trusted.*', 'security.capability'].map((name) => `--xattrs-include=${name}`),
];
/**
 * Leaves out the times of the last access and of the last change of the entry. The first changes with each
 * copy, and the second cannot be set.
 */
const PACK = ['--format=pax', '--pax-option=delete=atime,delete=ctime', '--sparse', '--warning=no-file-ignored'];
const UNPACK = ['--same-owner', '--same-permissions', '--warning=no-timestamp'];

/** Whether the volume has a driver or options, so that other nodes may reach its data too. */
export const hasDriver = ({ Driver: driver, Options: options }: EngineVolume): boolean =>
  driver !== 'local' || Object.keys(options ?? {}).length > 0;

/** Whether the volume is a folder of its own, and not mounted for each use, or a link to another disk. */
export const isPlain = (volume: EngineVolume): boolean =>
  !hasDriver(volume) && !lstatSync(volume.Mountpoint, { throwIfNoEntry: false })?.isSymbolicLink();

interface Root {
  uid: number;
  gid: number;
}
export const HOST_ROOT: Root = { uid: 0, gid: 0 };

export interface Folder {
  path: string;
  /** User and group on this host that are root in containers, if the engine remaps users. Undefined: root. */
  root: Root | undefined;
}

/**
 * Returns the volume's folder, or undefined if only the engine can reach it. `container`: any
 * container that the engine has. A volume whose name no other engine can have needs none.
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

/** If swarmd runs in a container, the engine's paths may lead to nothing, or to folders of another engine. */
const has = ({ DockerRootDir: dir = '' }: Info, container: string): boolean =>
  existsSync(join(dir, 'containers', container));

/** Whether the folders of the engine that has this container are on this host. */
export const isLocal = async (engine: Pick<EngineClient, 'find'>, container: string): Promise<boolean> =>
  has(await infoOf(engine), container);

/** Number of users that an engine remaps (subuid(5)). */
const USERS = 65_536;

/**
 * Makes tar write the users of containers instead of this host's, which no other node knows. Archives
 * of an engine contain the host's. With `there`, it writes them as the host with that root knows them.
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
 * Returns an archive of the folder. If data is missing, it ends with the reason. `mayChange`: files may change while
 * they are read. `check` rejects if the whole archive is useless.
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
 * Yields an archive of the entries in `paths`, each of which ends with a zero byte. A folder comes without its content.
 * `root`: that of the host that unpacks it. `mayChange`: entries may change or vanish meanwhile. Throws TAR_FAILED.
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

/** Returns the archive from `source`. It ends when `whole` resolves. If that rejects, it ends with the reason. */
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
 * Waits until the data in a folder is on the disk, since the other copy may be removed next. Without `folder`, waits
 * for all data of this host, since only the engine knows where its volumes are. That never ends if the server of a
 * network mount is gone, so there is a time limit.
 */
export async function flush(clock: Clock, folder?: string): Promise<void> {
  const syncing = run('sync', folder === undefined ? [] : ['-f', folder]);
  let cancel: Cancel = () => undefined;
  const late = new Promise<never>((_, reject) => {
    cancel = clock.after(limits.disk_flush_ms, () => {
      syncing.child.kill('SIGKILL'); // while it waits for a server, it does not even end then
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

/** Swaps the two folders for good, or leaves both where they were. */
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
 * Completes or reverts an exchange that a power failure has interrupted. The old data returns,
 * unless all new data is in its place.
 */
export async function recoverExchange(place: string): Promise<void> {
  const aside = asideOf(place);
  if (!existsSync(aside)) return;
  if (existsSync(place) && readdirSync(place).length > 0) await rm(aside, { recursive: true });
  else renameSync(aside, place);
}

const asideOf = (folder: string): string => `${folder}.aside`;

function fail(action: string, error: unknown): never {
  throw swarmError('ENGINE_REFUSED', { action, detail: messageOf(error) }, { cause: error });
}
