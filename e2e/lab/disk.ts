/** Disks that lose unsynced data in a power loss, and a network file system for all hosts. host-init.sh mounts them. */
import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { unpacked } from '../images/debian.js';
import { inHost, type RunningHost } from './host.js';
import { must, until } from './run.js';
import { hostDir, labDir } from './state.js';

export interface DiskOptions {
  /** A folder that `saveImageStore` has filled. Every engine begins with its images. */
  imageStore?: string | undefined;
  /** As mkfs takes it. Images and the files of containers are not on the disk. */
  size?: string;
}

/** The file is sparse. */
const DISK_SIZE = '16G';
const SHARED_MOUNT = '/mnt/shared';
/** The product knows a network file system by its type. Without caches, a host sees the others' changes at once. */
const SHARED_OPTIONS = 'subtype=glusterfs,attr_timeout=0,entry_timeout=0,negative_timeout=0';

const getDiskFile = (lab: string, host: string): string => join(hostDir(lab, host), 'disk.img');
const getImageStore = (lab: string, host: string): string => join(hostDir(lab, host), 'image-store');

/** Returns the folder that the hosts see as /mnt/shared. */
export const getSharedFolder = (lab: string): string => join(labDir(lab), 'shared');

export const hasDisk = (lab: string, host: string): boolean => existsSync(getDiskFile(lab, host));

/** Returns the start of a command line for a program of a Debian package that is not installed. */
async function findProgram(name: string, path: string): Promise<string[]> {
  const root = await unpacked([name]);
  // Loaded only here, since it needs npm packages, and a lab without such disks runs without them.
  const { libraryFolders } = await import('../images/programs.js');
  return ['env', `LD_LIBRARY_PATH=${libraryFolders(root).join(':')}`, join(root, path)];
}
const findXfsIo = (): Promise<string[]> => findProgram('xfsprogs', 'usr/sbin/xfs_io');

export async function createDisk(
  lab: string,
  host: string,
  { imageStore, size = DISK_SIZE }: DiskOptions,
): Promise<void> {
  await findXfsIo(); // a power loss must not wait for a download
  const store = getImageStore(lab, host);
  for (const folder of [getSharedFolder(lab), store]) mkdirSync(folder, { recursive: true });
  const features = 'lazy_itable_init=1,lazy_journal_init=1,nodiscard';
  await must(['mkfs.ext4', '-q', '-E', features, getDiskFile(lab, host), size]);
  if (imageStore === undefined) return;
  // Layers never change, so hard links will do.
  const link = statSync(imageStore).dev === statSync(store).dev ? ['--link'] : [];
  await must(['cp', '--archive', ...link, join(imageStore, 'overlay2'), store]);
  await must(['cp', '--archive', join(imageStore, 'image'), store]);
}

/** Copies the images of a host that has no containers into `folder`. They do not include the engine's id. */
export async function saveImageStore(lab: string, host: string, folder: string): Promise<void> {
  await must(['cp', '--archive', ...['overlay2', 'image'].map((name) => join(getImageStore(lab, host), name)), folder]);
}

export async function mountSharedFolder(host: RunningHost, target = SHARED_MOUNT): Promise<void> {
  const bindfs = await findProgram('bindfs', 'usr/bin/bindfs');
  await must(inHost(host, [...bindfs, '-o', SHARED_OPTIONS, '/run/shared', target]));
}

/** Makes the disk drop all that is not synced: EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
export async function shutDownDisk({ init }: RunningHost): Promise<void> {
  const varLib = `/proc/${init.pid}/root/var/lib`;
  await syncVolumeOptions(join(varLib, 'docker/volumes'));
  await must([...(await findXfsIo()), '-x', '-c', 'shutdown', varLib]);
}

/** Docker 20.10 does not sync the options of a volume, and does not start if their file is empty. */
async function syncVolumeOptions(volumes: string): Promise<void> {
  const paths = existsSync(volumes) ? readdirSync(volumes).map((name) => join(volumes, name, 'opts.json')) : [];
  for (const path of paths.filter((each) => existsSync(each))) {
    const file = await open(path);
    await file.sync().finally(() => file.close());
  }
}

/** The kernel frees a loop device after its last mount. Until then, `mount` would reuse the dead file system. */
export function waitUntilDetached(lab: string, host: string): Promise<void> {
  const query = ['losetup', '--associated', getDiskFile(lab, host)];
  return until(`the disk of ${host} is detached`, async () => (await must(query)) === '');
}
