/** Packages of swarm-ts as `npm pack` writes them, for hosts that install them. */
import { join } from 'node:path';
import { archiveOf, filesOf } from '../../cli/hosts/archive.js';
import { CHECKOUT } from './programs.js';
import { releaseOf } from './release.js';

/** Returns the package of this checkout's bundle. `changed`: other contents for some files. */
export function packageWith(changed: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const others = Object.entries(changed).map(([path, text]) => [path, Buffer.from(text)] as const);
  return archiveOf(new Map([...filesOf(CHECKOUT), ...others]));
}

/** Returns the package of an earlier commit. Throws SoftwareUnavailable. */
export async function packageOf(commit: string): Promise<Buffer> {
  return archiveOf(filesOf(join(await releaseOf(commit), '../..')));
}
