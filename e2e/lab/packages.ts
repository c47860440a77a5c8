/** Packages of swarm-ts as `npm pack` writes them, for hosts that install them. */
import { join } from 'node:path';
import { packPackage, readPackageFolder } from '../../cli/hosts/archive.js';
import { PROGRAMS } from '../../cli/hosts/release.js';
import { VERSION } from '../../lib/version.js';
import { nodeArchiveOf } from './node-release.js';
import { CHECKOUT, mainFile } from './programs.js';
import { releaseOf } from './release.js';
import { must } from './run.js';

/** Returns the package of this checkout's bundle. `changed`: other contents for some files. */
export function packageWith(changed: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const others = Object.entries(changed).map(([path, text]) => [path, Buffer.from(text)] as const);
  return packPackage(new Map([...readPackageFolder(CHECKOUT), ...others]));
}

/** Returns the package of an earlier commit. Throws SoftwareUnavailable. */
export async function packageOf(commit: string): Promise<Buffer> {
  return packPackage(readPackageFolder(join(await releaseOf(commit), '../..')));
}

/** Returns the version that this checkout's swarmd tells. */
export const ownBuild = async (): Promise<string> =>
  /\d+\.\S+/.exec(await must([process.execPath, mainFile('node'), '--version']))?.[0] ?? '';

const daemonThat = (build: string, code: string): Record<string, string> => ({
  [PROGRAMS.swarmd]: `if (process.argv.includes('--version')) console.log('${build}'); else { ${code} }`,
});

/** Returns a package whose swarmd tells its version, and else runs `code`. */
export const packageThat = (build: string, code: string): Promise<Buffer> => packageWith(daemonThat(build, code));

/** Returns the package of this checkout with the next number as its version. `code`: as for `packageThat`. */
export async function nextPackage(code?: string): Promise<{ build: string; archive: Buffer }> {
  const next = VERSION.replace(/\d+$/, (patch) => String(Number(patch) + 1));
  const build = (await ownBuild()).replace(VERSION, next);
  const texts = [...readPackageFolder(CHECKOUT)].filter(([path]) => /\.js(on)?$/.test(path));
  const changed = texts.map(([path, data]) => [path, data.toString().replaceAll(`"${VERSION}`, `"${next}`)] as const);
  const daemon = code === undefined ? {} : daemonThat(build, code);
  return { build, archive: await packageWith({ ...Object.fromEntries(changed), ...daemon }) };
}

/** Runs the script of `npm run release` with the Node.js of this process. Returns the name of its archive in `out`. */
export async function releaseInto(out: string, repository = ''): Promise<string> {
  const runtime = join(out, await nodeArchiveOf(process.execPath, process.versions.node, out));
  await must([
    process.execPath,
    join(CHECKOUT, 'dist/scripts/release/main.js'),
    '--repository',
    repository,
    '--out',
    out,
    runtime,
  ]);
  return `swarm-ts-${VERSION}-linux-${process.arch}.tar.gz`;
}
