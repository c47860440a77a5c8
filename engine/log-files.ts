/** The files in which this host's engine keeps the logs of containers. Its API can neither measure nor empty them. */
import { readdir, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { limits } from '../lib/limits.js';
import type { EngineClient } from './client.js';
import { SERVICE_NAME_LABEL } from './labels.js';
import { isOfTask, ownName, type ListedContainer } from './own-containers.js';

/** The only driver whose files grow without end. `local` and the caches of other drivers have limits of their own. */
export const JSON_FILE = 'json-file';

export interface LogConfig {
  /** The driver. "": that of the engine. */
  Type: string;
  Config?: Record<string, string> | null;
}

export const isUnlimited = ({ Type, Config }: LogConfig): boolean => Type === JSON_FILE && !Config?.['max-size'];

export interface ContainerLog {
  id: string;
  /** Undefined: the container is not one of a task. `slot`: such as "web.2", or "web" for a global service. */
  task: { service: string; slot: string } | undefined;
  isRunning: boolean;
  files: string[];
  bytes: number;
}

/** Those of the drivers `json-file` and `local`, and the cache of others. A number at the end marks an earlier part. */
const LOG_FILE = /^(\w+-json|container|container-cached)\.log(\.\d+(\.gz)?)?$/;
const isPresentPart = (path: string): boolean => path.endsWith('.log');

/** Files come and go with their containers, and an engine on another host has none here. */
function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

export function taskOf(container: Pick<ListedContainer, 'Names' | 'Labels'>): ContainerLog['task'] {
  if (!isOfTask(container)) return undefined;
  const service = container.Labels[SERVICE_NAME_LABEL] ?? '';
  return { service, slot: /^(.+\.\d{1,9})\.[^.]+$/.exec(ownName(container.Names))?.[1] ?? service };
}

/** `root`: the engine's data folder. */
export async function containerLogs(engine: Pick<EngineClient, 'get'>, root: string): Promise<ContainerLog[]> {
  const logs: ContainerLog[] = [];
  for (const container of await engine.get<ListedContainer[]>('/containers/json', { all: true })) {
    const { Id: id, State } = container;
    const own = join(root, 'containers', id);
    const files: string[] = [];
    for (const folder of [own, join(own, 'local-logs')])
      for (const name of (await readdir(folder).catch(unlessMissing)) ?? [])
        if (LOG_FILE.test(name)) files.push(join(folder, name));
    logs.push({ id, task: taskOf(container), isRunning: State === 'running', files, bytes: await bytesOf(files) });
  }
  return logs;
}

/** Returns what the files take on the disk. */
export async function bytesOf(files: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const file of files) bytes += 512 * ((await stat(file).catch(unlessMissing))?.blocks ?? 0);
  return bytes;
}

export async function hasUnlimitedLog(engine: Pick<EngineClient, 'find'>, id: string): Promise<boolean> {
  const found = await engine.find<{ HostConfig: { LogConfig?: LogConfig } }>(`/containers/${id}/json`);
  return isUnlimited(found?.HostConfig.LogConfig ?? { Type: '' });
}

/** A request of swarmd's Docker API, which engines do not have. The parameter `service` may be repeated. */
export const CLEAR_LOGS = '/logs/clear';

export interface ClearedLogs {
  SpaceReclaimed: number;
  /** The services that had containers here. */
  Services: string[];
  /** Those of them with a running task whose log has no limit. */
  Unlimited: string[];
}

/** Empties the logs of tasks, by default of all services. This takes no space, and the tasks keep running. */
export async function clearLogs(
  engine: Pick<EngineClient, 'get' | 'find'>,
  services: readonly string[],
): Promise<ClearedLogs> {
  const { DockerRootDir } = await engine.get<{ DockerRootDir: string }>('/info');
  const [found, unlimited] = [new Set<string>(), new Set<string>()];
  let reclaimed = 0;
  for (const { id, task, isRunning, files } of await containerLogs(engine, DockerRootDir)) {
    if (!task || (services.length > 0 && !services.includes(task.service))) continue;
    found.add(task.service);
    const isEndless = isRunning && (await hasUnlimitedLog(engine, id));
    if (isEndless) unlimited.add(task.service);
    for (const file of files) reclaimed += await clearPart(file, { mayRotate: isRunning && !isEndless });
  }
  return { SpaceReclaimed: reclaimed, Services: [...found].sort(), Unlimited: [...unlimited].sort() };
}

/** Returns the bytes that have become free. */
async function clearPart(file: string, { mayRotate }: { mayRotate: boolean }): Promise<number> {
  const bytes = await bytesOf([file]);
  // After a rotation, the engine writes on at its old offset, and cannot read past the hole. That is worth some space.
  if (isPresentPart(file) && mayRotate && bytes <= limits.log_part_kept_bytes) return 0;
  // A removal alone frees nothing while the engine writes the file, or holds it open for a reader.
  await truncate(file).catch(unlessMissing);
  if (!isPresentPart(file)) await rm(file, { force: true });
  return bytes;
}
