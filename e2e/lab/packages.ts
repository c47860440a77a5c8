/** Packages of swarm-ts as `npm pack` writes them, for hosts that install them. */
import { join } from 'node:path';
import { archiveOf, filesOf } from '../../cli/hosts/archive.js';
import { PROGRAMS } from '../../cli/hosts/release.js';
import { CHECKOUT, mainFile } from './programs.js';
import { releaseOf } from './release.js';
import { must } from './run.js';

/** Returns the package of this checkout's bundle. `changed`: other contents for some files. */
export function packageWith(changed: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const others = Object.entries(changed).map(([path, text]) => [path, Buffer.from(text)] as const);
  return archiveOf(new Map([...filesOf(CHECKOUT), ...others]));
}

/** Returns the package of an earlier commit. Throws SoftwareUnavailable. */
export async function packageOf(commit: string): Promise<Buffer> {
  return archiveOf(filesOf(join(await releaseOf(commit), '../..')));
}

/** Returns the version that this checkout's swarmd tells. */
export const ownBuild = async (): Promise<string> =>
  /\d+\.\S+/.exec(await must([process.execPath, mainFile('node'), '--version']))?.[0] ?? '';

/** Returns a package whose swarmd tells its version, and else runs `code`. */
export const packageThat = (build: string, code: string): Promise<Buffer> =>
  packageWith({
    [PROGRAMS.swarmd]: `if (process.argv.includes('--version')) console.log('${build}'); else { ${code} }`,
  });
