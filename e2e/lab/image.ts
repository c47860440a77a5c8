import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  copyFileSync,
  chmodSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpacked } from '../images/debian.js';
import { must, run } from './run.js';

/** The image that every host of a lab starts with. */
export const LOCAL_IMAGE = 'busybox:latest';

function busyboxIn(root: string): string {
  const path = ['bin', 'usr/bin'].map((folder) => join(root, folder, 'busybox')).find((each) => existsSync(each));
  if (path === undefined) throw new Error('no busybox on this machine: apt-get install busybox-static');
  return path;
}

/** Returns the path of Debian's static busybox, and the names of its commands. */
export async function busybox(): Promise<{ path: string; commands: string[] }> {
  // Debian's installer brings a dynamic one, which the initramfs uses. It cannot run in an image without libraries.
  const isDynamic = (await run(['ldd', busyboxIn('/')])).code === 0;
  const path = busyboxIn(isDynamic ? await unpacked(['busybox-static']) : '/');
  const commands = (await must([path, '--list'])).split('\n').filter((name) => name !== '' && name !== 'busybox');
  return { path, commands };
}

/**
 * Writes the local image's file system to a tar file: Debian's static busybox with a link for each of its commands.
 * This needs no registry.
 */
export async function makeLocalImage(tar: string): Promise<void> {
  const { path, commands } = await busybox();
  const root = mkdtempSync(join(tmpdir(), 'swarm-lab-image-'));
  try {
    for (const folder of ['bin', 'etc', 'root', 'tmp', 'var/www']) mkdirSync(join(root, folder), { recursive: true });
    chmodSync(join(root, 'tmp'), 0o1777);
    copyFileSync(path, join(root, 'bin/busybox'));
    chmodSync(join(root, 'bin/busybox'), 0o755);
    for (const command of commands) symlinkSync('busybox', join(root, 'bin', command));
    writeFileSync(
      join(root, 'etc/passwd'),
      'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/tmp:/bin/false\n',
    );
    writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnogroup:x:65534:\n');
    await must(['tar', '-C', root, '--numeric-owner', '--owner=0', '--group=0', '-cf', tar, '.']);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
