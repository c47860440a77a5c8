/** Other releases of Node.js, from the npm registry, and archives like those of nodejs.org. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../lib/errors.js';
import { cached, SoftwareUnavailable } from './cache.js';
import { must } from './run.js';

/** Returns the folder with the program `node` of a release such as "24". Throws SoftwareUnavailable. */
export async function nodeOf(release: string, arch: string = process.arch): Promise<string> {
  if (!/^\d+(\.\d+){0,2}$/.test(release))
    throw new Error(`"${release}" is no release of Node.js: say installed, 24 or 26`);
  const folder = await cached(`node-${release}-${arch}`, async (draft) => {
    const name = `node-${process.platform}-${arch}@${release}`;
    try {
      await must(['npm', 'pack', '--silent', '--pack-destination', draft, name], { cwd: draft });
    } catch (error) {
      throw new SoftwareUnavailable(`npm cannot fetch ${name}: ${messageOf(error)}`, { cause: error });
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

/** Returns an archive with this program, in the form and with the name that nodejs.org gives its own. */
export async function nodeArchiveOf(program: string, version: string, arch: string = process.arch): Promise<string> {
  const top = `node-v${version}-linux-${arch}`;
  const folder = await cached(top, async (draft) => {
    mkdirSync(join(draft, top, 'bin'), { recursive: true });
    copyFileSync(program, join(draft, top, 'bin/node'));
    writeFileSync(join(draft, top, 'LICENSE'), 'For tests only.\n');
    await must(['tar', '-c', '-I', 'gzip -1', '-f', `${top}.tar.gz`, '--remove-files', top], { cwd: draft });
  });
  return join(folder, `${top}.tar.gz`);
}
