/**
 * Chooses the engine, the system tools and the Node.js of a lab's hosts: installed ones, those of a release (by name),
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

export type Software = Record<Kind | 'node', string>;

const VARIABLES: Software = { engine: 'SWARM_LAB_ENGINE', tools: 'SWARM_LAB_TOOLS', node: 'SWARM_LAB_NODE' };
const KINDS = ['engine', 'tools', 'node'] as const;

/** Returns the default software for labs of this process and its children. */
export const usualSoftware = (): Software => ({
  engine: process.env[VARIABLES.engine] ?? INSTALLED,
  tools: process.env[VARIABLES.tools] ?? INSTALLED,
  node: process.env[VARIABLES.node] ?? INSTALLED,
});
export function useSoftware(software: Software): void {
  for (const kind of KINDS) process.env[VARIABLES[kind]] = software[kind];
}

/** Lets the engines of these hosts keep images in containerd, unless they are the installed one, which is too old. */
export function containerdOn(...hosts: string[]): Record<string, object> {
  const engine = { features: { 'containerd-snapshotter': true, 'time-namespaces': false } };
  return usualSoftware().engine === INSTALLED ? {} : Object.fromEntries(hosts.map((host) => [host, engine]));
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
