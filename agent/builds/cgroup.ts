/**
 * The cgroup below which BuildKit runs the steps of a build. BuildKit takes its name as a path from the root of each
 * hierarchy, also where the engine leaves the cgroups of containers to systemd.
 */
import { existsSync } from 'node:fs';
import { mkdir, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BUILD_CPU_SHARES } from '../../model/follow/build-calls.js';

export const BUILD_CGROUP = 'swarm-build';
const CGROUP_ROOT = '/sys/fs/cgroup';

/** Returns each folder with its settings, for cgroup v2 or v1. */
function listCgroups(memoryBytes: number): [folder: string, settings: Record<string, number>][] {
  if (existsSync(join(CGROUP_ROOT, 'cgroup.controllers')))
    return [[join(CGROUP_ROOT, BUILD_CGROUP), { 'cpu.weight': 1, 'memory.max': memoryBytes }]];
  return [
    [join(CGROUP_ROOT, 'cpu', BUILD_CGROUP), { 'cpu.shares': BUILD_CPU_SHARES }],
    [join(CGROUP_ROOT, 'memory', BUILD_CGROUP), { 'memory.limit_in_bytes': memoryBytes }],
  ];
}

export const hasBuildCgroup = (): boolean => listCgroups(0).every(([folder]) => existsSync(folder));

export async function createBuildCgroup(memoryBytes: number): Promise<void> {
  for (const [folder, settings] of listCgroups(memoryBytes)) {
    if (!existsSync(folder)) await mkdir(folder);
    for (const [name, value] of Object.entries(settings))
      await writeFile(join(folder, name), String(value), { flag: 'r+' });
  }
}

export async function removeBuildCgroup(): Promise<void> {
  for (const [folder] of listCgroups(0))
    for (const path of [join(folder, 'buildkit'), folder]) if (existsSync(path)) await rmdir(path);
}
