import { createHash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { must, run } from '../lab/run.js';
import { CACHE } from './cache.js';

const ONLY_DEPENDS = ['recommends', 'suggests', 'conflicts', 'breaks', 'replaces', 'enhances'].map(
  (kind) => `--no-${kind}`,
);

/** Libraries to leave out. The machine's own C library is used, and queries are not compiled to machine code. */
const LEFT_OUT = /^lib(c6|llvm\d+)$/;

/** In a folder with a very long path, apt-get downloads nothing, and reports success. */
const NAME_MAX = 100;

/**
 * Returns a folder with the content of these Debian packages and of the libraries they depend on. The packages are
 * downloaded and unpacked but not installed, so this machine gets no programs or services from them. The folder is
 * cached in node_modules.
 */
export async function unpacked(packages: readonly string[]): Promise<string> {
  const name = packages.join('_');
  const root = join(CACHE, 'debian', name.length > NAME_MAX ? createHash('sha256').update(name).digest('hex') : name);
  if (existsSync(root)) return root;
  const draft = `${root}.${randomUUID()}`;
  try {
    await fill(draft, await withLibraries(packages));
    await rename(draft, root);
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    if (!existsSync(root)) throw error; // otherwise another process has created it first
  }
  return root;
}

async function fill(folder: string, packages: readonly string[]): Promise<void> {
  const downloads = join(folder, 'downloads');
  await mkdir(downloads, { recursive: true });
  await must(['chmod', '777', downloads]); // apt-get downloads as a separate user
  const download = ['apt-get', 'download', '-qq', ...packages];
  if ((await run(download, { cwd: downloads })).code !== 0) {
    await must(['apt-get', 'update', '-qq']); // the package lists are outdated and name files that no longer exist
    await must(download, { cwd: downloads });
  }
  for (const name of await readdir(downloads)) await must(['dpkg-deb', '--extract', join(downloads, name), folder]);
  await rm(downloads, { recursive: true });
}

async function withLibraries(packages: readonly string[]): Promise<string[]> {
  const query = ['apt-cache', 'depends', '--recurse', ...ONLY_DEPENDS, ...packages];
  let output = (await run(query)).stdout;
  if (output === '') {
    await must(['apt-get', 'update', '-qq']); // this machine has no package lists yet
    output = await must(query);
  }
  const depends = new Map<string, string[]>();
  let of: string[] = [];
  for (const line of output.split('\n')) {
    const [, name] = /^([a-z0-9][^\s:]*)/.exec(line) ?? [];
    const [, needed] = /^\s*\|?(?:Pre)?Depends: ([a-z0-9][^\s:]*)$/.exec(line) ?? [];
    if (name !== undefined) depends.set(name, (of = []));
    else if (needed?.startsWith('lib') && !LEFT_OUT.test(needed)) of.push(needed);
  }
  const wanted = new Set(packages);
  for (const name of wanted) for (const needed of depends.get(name) ?? []) wanted.add(needed);
  return [...wanted].sort();
}
