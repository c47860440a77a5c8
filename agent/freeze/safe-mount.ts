/**
 * A view of a folder in which the kernel follows no symbolic link. While a volume is copied, its writer could replace a
 * folder with a link, and so have the host's files read or overwritten. Through this view, no program can be misled.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, readlink, type FileHandle } from 'node:fs/promises';
import { relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { getErrorMessage, swarmError } from '../../lib/errors.js';

/** An older kernel or mount(8) ignores the option, so the script looks it up. */
const MOUNT_SCRIPT = `
mount --bind -o nosymfollow,noatime,nodev "$1" "$1"
cd "$1"
tail -n 1 /proc/self/mountinfo | grep -q nosymfollow || { echo 'it needs Linux 5.10 or later' >&2; exit 1; }
echo
read -r _`;

/**
 * Calls `use` with the path of the view. The mount is made in a namespace that ends at once, and then only a file
 * descriptor holds it, so no crash leaves it behind. Throws FREEZE_UNSUPPORTED for the volume `name`.
 */
export async function withSafeMount<Result>(
  { name, folder }: { name: string; folder: string },
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  await using handle = await openMount(folder).catch((cause: unknown) => {
    const why = `swarmd cannot mount its folder with "nosymfollow": ${getErrorMessage(cause)}`;
    throw swarmError('FREEZE_UNSUPPORTED', { name, why }, { cause });
  });
  return await use(`/proc/self/fd/${handle.fd}`);
}

/** Returns how a program in `cwd` reaches `path`, both in such views. It does not have their file descriptors. */
export async function resolveForChild(cwd: string, path: string): Promise<string> {
  const [cwdView, pathView] = [cwd, path].map((each) => /^\/proc\/self\/fd\/\d+/.exec(each)?.[0]);
  return cwdView === pathView ? relative(cwd, path) : path.replace('self', await readlink('/proc/self'));
}

async function openMount(folder: string): Promise<FileHandle> {
  const child = spawn('unshare', ['--mount', 'sh', '-ec', MOUNT_SCRIPT, 'sh', folder]);
  await once(child, 'spawn');
  const complaint = text(child.stderr);
  try {
    for await (const _ of child.stdout) return await open(`/proc/${child.pid}/cwd`);
    throw new Error((await complaint).trim().split('\n')[0]);
  } finally {
    child.stdin.destroy();
  }
}
