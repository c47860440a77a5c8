/** Measures and empties the container log files of this host's engine. The engine's API can do neither. */
import { readdir, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { limits } from '../lib/limits.js';
import { ignoreSystemCodes } from '../lib/system-errors.js';
import type { EngineClient } from './client.js';
import { SERVICE_NAME_LABEL } from './labels.js';
import { isTaskContainer, getPrimaryName, type ListedContainer } from './own-containers.js';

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

export const isLogUnlimited = ({ Type, Config }: LogConfig): boolean => Type === JSON_FILE && !Config?.['max-size'];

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
const isCurrentFile = (path: string): boolean => path.endsWith('.log');

/** Files come and go with their containers, and an engine on another host has none here. */
const ignoreMissing = ignoreSystemCodes('ENOENT');

export function findContainerTask(container: Pick<ListedContainer, 'Names' | 'Labels'>): ContainerLog['task'] {
  if (!isTaskContainer(container)) return undefined;
  const service = container.Labels[SERVICE_NAME_LABEL] ?? '';
  return { service, slot: /^(.+\.\d{1,9})\.[^.]+$/.exec(getPrimaryName(container.Names))?.[1] ?? service };
}

/** `root`: the engine's data folder. */
export async function listContainerLogs(engine: Pick<EngineClient, 'get'>, root: string): Promise<ContainerLog[]> {
  const logs: ContainerLog[] = [];
  for (const container of await engine.get<ListedContainer[]>('/containers/json', { all: true })) {
    const { Id: id, State } = container;
    const containerFolder = join(root, 'containers', id);
    const files: string[] = [];
    for (const folder of [containerFolder, join(containerFolder, 'local-logs')])
      for (const name of (await readdir(folder).catch(ignoreMissing)) ?? [])
        if (LOG_FILE.test(name)) files.push(join(folder, name));
    logs.push({
      id,
      task: findContainerTask(container),
      isRunning: State === 'running',
      files,
      bytes: await measureDiskUsage(files),
    });
  }
  return logs;
}

/** Returns the bytes that the files occupy on the disk. */
export async function measureDiskUsage(files: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const file of files) bytes += 512 * ((await stat(file).catch(ignoreMissing))?.blocks ?? 0);
  return bytes;
}

export async function hasUnlimitedLog(engine: Pick<EngineClient, 'find'>, id: string): Promise<boolean> {
  const container = await engine.find<{ HostConfig: { LogConfig?: LogConfig } }>(`/containers/${id}/json`);
  return isLogUnlimited(container?.HostConfig.LogConfig ?? { Type: '' });
}

/** An endpoint that swarmd adds to the Docker API. Its parameter `service` may be repeated. */
export const CLEAR_LOGS_PATH = '/logs/clear';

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
  const [foundServices, unlimitedServices] = [new Set<string>(), new Set<string>()];
  let reclaimed = 0;
  for (const { id, task, isRunning, files } of await listContainerLogs(engine, DockerRootDir)) {
    if (!task || (services.length > 0 && !services.includes(task.service))) continue;
    foundServices.add(task.service);
    const hasNoLimit = isRunning && (await hasUnlimitedLog(engine, id));
    if (hasNoLimit) unlimitedServices.add(task.service);
    for (const file of files) reclaimed += await clearLogFile(file, { mayRotate: isRunning && !hasNoLimit });
  }
  return { SpaceReclaimed: reclaimed, Services: [...foundServices].sort(), Unlimited: [...unlimitedServices].sort() };
}

/** Returns the bytes that have become free. */
async function clearLogFile(file: string, { mayRotate }: { mayRotate: boolean }): Promise<number> {
  const bytes = await measureDiskUsage([file]);
  // Once a log has rotated, the engine keeps writing at its old offset after a truncation, and cannot read past the
  // hole. So the current file is left alone if it is small (at most `log_part_kept_bytes`).
  if (isCurrentFile(file) && mayRotate && bytes <= limits.log_part_kept_bytes) return 0;
  // Truncate first: unlinking frees nothing while the engine writes the file, or holds it open for a reader.
  await truncate(file).catch(ignoreMissing);
  if (!isCurrentFile(file)) await rm(file, { force: true });
  return bytes;
}
