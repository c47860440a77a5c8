/** Earlier releases of swarm-ts, built from the history of this repository. */
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached, SoftwareUnavailable } from './cache.js';
import { extraRoots } from './extra-roots.js';
import { CHECKOUT } from './programs.js';
import { must, run } from './run.js';

export interface PastRelease {
  commit: string;
  version: string;
}

/** The release before the version of this checkout. CI upgrades a cluster from it. */
export const PREVIOUS_RELEASE: PastRelease = { commit: 'dbe317dc9', version: '0.25.0' };

/**
 * Returns the folder with the packed programs of a commit. It is built with the packages of its own lock file, since
 * its code may not work with later major versions. Throws SoftwareUnavailable in a shallow clone or an unpacked
 * archive, and if npm cannot fetch the packages.
 */
export async function releaseOf(commit: string): Promise<string> {
  const folder = await cached(`package-${commit}`, async (draft) => {
    const source = await buildSource(commit, draft);
    mkdirSync(join(draft, 'dist'));
    renameSync(join(source, 'dist/bundle'), join(draft, 'dist/bundle'));
    renameSync(join(source, 'package.json'), join(draft, 'package.json')); // it declares the programs as modules
    rmSync(source, { recursive: true });
  });
  return join(folder, 'dist/bundle');
}

/** The same, but returns the commit's whole built checkout, with its packages. `commit` may be any name that git knows. */
export async function buildCheckout(commit: string): Promise<string> {
  const id =
    (await run(['git', 'rev-parse', '--verify', '--quiet', commit], { cwd: CHECKOUT })).stdout.trim() || commit;
  return join(await cached(`checkout-${id}`, async (draft) => void (await buildSource(id, draft))), 'source');
}

/** Returns the folder `source`, which it creates in `draft`. */
async function buildSource(commit: string, draft: string): Promise<string> {
  const found = await run(['git', 'cat-file', '-e', `${commit}^{commit}`], { cwd: CHECKOUT });
  if (found.code !== 0)
    throw new SoftwareUnavailable(`this clone lacks commit ${commit}: fetch it with "git fetch --unshallow"`);
  const [archive, source] = [join(draft, 'source.tar'), join(draft, 'source')];
  await must(['git', 'archive', '--prefix', 'source/', '--output', archive, commit], { cwd: CHECKOUT });
  const unused = ['*.test.ts', '*.e2e.ts', 'source/sim', 'source/bench', 'source/e2e/scenarios'];
  await must(['tar', '-xf', archive, ...unused.map((pattern) => `--exclude=${pattern}`)], { cwd: draft });
  const install = ['npm', 'ci', '--include=dev', '--prefer-offline', '--ignore-scripts'];
  const installed = await run(install, { cwd: source, env: extraRoots() });
  if (installed.code !== 0)
    throw new SoftwareUnavailable(`npm cannot fetch the packages of commit ${commit}: ${installed.stderr.trim()}`);
  // Its types were checked when it was released, and that is most of the work of a build.
  await must(['sed', '-i', 's/"compilerOptions": {/& "noCheck": true,/', 'tsconfig.json'], { cwd: source });
  await must(['npm', 'run', '--silent', 'bundle'], { cwd: source });
  rmSync(archive);
  return source;
}
