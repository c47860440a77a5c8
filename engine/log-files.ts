/** Measures and empties the container log files of this host's engine. The engine's API can do neither. */
import { readdir, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { limits } from '../lib/limits.js';
import type { EngineClient } from './client.js';
import { SERVICE_NAME_LABEL } from './labels.js';
import { isOfTask, ownName, type ListedContainer } from './own-containers.js';

/**
 * The only log driver whose files can grow without limit. `local` and the caches of other drivers have their own
 * limits.
 */
export const JSON_FILE = 'json-file';

export interface LogConfig {
  /** The log driver. "" means the engine's default. */
  Type: string;
  Config?: Record<string, string> | null;
}

export const isUnlimited = ({ Type, Config }: LogConfig): boolean => Type === JSON_FILE && !Config?.['max-size'];

export interface ContainerLog {
  id: string;
  /** Undefined if the container belongs to no task. `slot`: such as "web.2", or "web" for a global service. */
  task: { service: string; slot: string } | undefined;
  isRunning: boolean;
  files: string[];
  bytes: number;
}

/**
 * Matches the files of the drivers `json-file` and `local`, and the cache of other drivers. Rotated files end in a
 * number.
 */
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

/** Returns the bytes that the files occupy on the disk. */
export async function bytesOf(files: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const file of files) bytes += 512 * ((await stat(file).catch(unlessMissing))?.blocks ?? 0);
  return bytes;
}

export async function hasUnlimitedLog(engine: Pick<EngineClient, 'find'>, id: string): Promise<boolean> {
  const found = await engine.find<{ HostConfig: { LogConfig?: LogConfig } }>(`/containers/${id}/json`);
  return isUnlimited(found?.HostConfig.LogConfig ?? { Type: '' });
}

/** An endpoint that swarmd adds to the Docker API. Its parameter `service` may be repeated. */
export const CLEAR_LOGS = '/logs/clear';

export interface ClearedLogs {
  SpaceReclaimed: number;
  /** The services that had containers here. */
  Services: string[];
  /** The subset of `Services` with a running task whose log has no size limit. */
  Unlimited: string[];
}

/** Empties the task logs of these services, or of all if the list is empty. Needs no free space. Tasks keep running. */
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
  // Once a log has rotated, the engine keeps writing at its old offset after a truncation, and cannot read past the
  // hole. So a small current file is left alone.
  if (isPresentPart(file) && mayRotate && bytes <= limits.log_part_kept_bytes) return 0;
  // Truncate first: unlinking frees nothing while the engine writes the file, or holds it open for a reader.
  await truncate(file).catch(unlessMissing);
  if (!isPresentPart(file)) await rm(file, { force: true });
  return bytes;
}
