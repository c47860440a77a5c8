/**
 * Chooses the engine, its image store, the system tools and the Node.js of a lab's hosts: installed ones, those of a release (by name),
 * or those in a folder (by path). The choice for a test run is in environment variables, because each test file is a
 * separate process.
 */
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { programsOf, type Kind } from './debian.js';
import { nodeOf } from './node-release.js';

export const INSTALLED = 'installed';
/** Debian's unstable release, with the newest engine. */
export const NEWEST = 'sid';

/** `store` says where engines keep images: "classic" or "containerd". */
export type Software = Record<Kind | 'node' | 'store', string>;

/** Needs no download. */
export const OWN_SOFTWARE: Software = { engine: INSTALLED, store: 'classic', tools: INSTALLED, node: INSTALLED };
/** What users run today: the engine of Debian 13, and the image store of new engines. */
export const CURRENT_SOFTWARE: Software = { engine: 'trixie', store: 'containerd', tools: INSTALLED, node: INSTALLED };

const VARIABLES: Software = {
  engine: 'SWARM_LAB_ENGINE',
  store: 'SWARM_LAB_STORE',
  tools: 'SWARM_LAB_TOOLS',
  node: 'SWARM_LAB_NODE',
};
const KEYS = ['engine', 'store', 'tools', 'node'] as const;
const KINDS = ['engine', 'tools', 'node'] as const;
const CONTAINERD_STORE = { features: { 'containerd-snapshotter': true, 'time-namespaces': false } };

/** Returns the default software for labs of this process and its children. */
export const usualSoftware = (): Software => ({
  engine: process.env[VARIABLES.engine] ?? INSTALLED,
  store: process.env[VARIABLES.store] ?? OWN_SOFTWARE.store,
  tools: process.env[VARIABLES.tools] ?? INSTALLED,
  node: process.env[VARIABLES.node] ?? INSTALLED,
});
export function useSoftware(software: Software): void {
  Object.assign(process.env, toVariables(software));
}

/** Returns the variables that choose this software for the labs of a process. */
export const toVariables = (software: Software): Record<string, string> =>
  Object.fromEntries(KEYS.map((key) => [VARIABLES[key], software[key]]));

/** Returns the flags of `npm run e2e` and `npm run lab -- up` that choose this software. */
export const toFlags = (software: Software): string[] =>
  KEYS.flatMap((key) => (software[key] === OWN_SOFTWARE[key] ? [] : [`--${key}`, software[key]]));

/** Returns the settings of dockerd that choose the image store. */
export function configureStore({ store }: Software): object {
  if (store === 'containerd') return CONTAINERD_STORE;
  if (store === 'classic') return {};
  throw new Error(`"${store}" is no image store: say classic or containerd`);
}

/** Lets the engines of these hosts keep images in containerd, unless they are the installed one, which is too old. */
export function containerdOn(...hosts: string[]): Record<string, object> {
  return usualSoftware().engine === INSTALLED ? {} : Object.fromEntries(hosts.map((host) => [host, CONTAINERD_STORE]));
}

/**
 * Returns the folders with programs that take precedence in hosts. Fetches missing software. Throws
 * SoftwareUnavailable.
 */
export async function foldersOf(software: Software): Promise<string[]> {
  const folders: string[] = [];
  for (const kind of KINDS) {
    const release = software[kind];
    if (release === INSTALLED) continue;
    if (isAbsolute(release)) folders.push(release);
    else folders.push(await (kind === 'node' ? nodeOf(release) : programsOf(kind, release)));
  }
  return folders;
}

/**
 * Creates the folder that a host sees as /usr/local/sbin, which is first in PATH. Creates none if everything is
 * installed.
 */
export function layOut(folder: string, programs: readonly string[]): void {
  if (programs.length === 0) return;
  mkdirSync(folder, { recursive: true });
  for (const each of programs) for (const name of readdirSync(each)) symlinkSync(join(each, name), join(folder, name));
}
