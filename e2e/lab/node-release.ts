/** Other releases of Node.js, from the npm registry, and archives like those of nodejs.org. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage } from '../../lib/errors.js';
import { cached, SoftwareUnavailable } from './cache.js';
import { extraRoots } from './extra-roots.js';
import { must } from './run.js';

/** Returns the folder with the program `node` of a release such as "26". Throws SoftwareUnavailable. */
export async function nodeOf(release: string, arch: string = process.arch): Promise<string> {
  if (!/^\d+(\.\d+){0,2}$/.test(release))
    throw new Error(`"${release}" is no release of Node.js: say installed, 26 or 26.1`);
  const folder = await cached(`node-${release}-${arch}`, async (draft) => {
    const name = `node-${process.platform}-${arch}@${release}`;
    try {
      await must(['npm', 'pack', '--silent', '--pack-destination', draft, name], { cwd: draft, env: extraRoots() });
    } catch (error) {
      throw new SoftwareUnavailable(`npm cannot fetch ${name}: ${getErrorMessage(error)}`, { cause: error });
    }
    mkdirSync(join(draft, 'bin'));
    const archive = await must(['sh', '-c', 'echo *.tgz'], { cwd: draft });
    await must(['tar', '-xzf', archive.trim(), '-C', 'bin', '--strip-components=2', 'package/bin/node'], {
      cwd: draft,
    });
    rmSync(join(draft, archive.trim()));
  });
  return join(folder, 'bin');
}

/** Writes an archive with this program into `folder`, in the form of nodejs.org. Returns its name. */
export async function nodeArchiveOf(
  program: string,
  version: string,
  folder: string,
  arch: string = process.arch,
): Promise<string> {
  const top = `node-v${version}-linux-${arch}`;
  mkdirSync(join(folder, top, 'bin'), { recursive: true });
  copyFileSync(program, join(folder, top, 'bin/node'));
  writeFileSync(join(folder, top, 'LICENSE'), 'For tests only.\n');
  await must(['tar', '-c', '-I', 'gzip -1', '-f', `${top}.tar.gz`, '--remove-files', top], { cwd: folder });
  return `${top}.tar.gz`;
}
