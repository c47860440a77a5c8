/** Asks the engine which single files its containers mount, and for the logs beside them. */
import { createWriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import type { EngineClient } from '../../engine/client.js';
import { findContainerTask } from '../../engine/log-files.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { toHostPath } from '../shared-folders/pins.js';

export type LogEngine = Pick<EngineClient, 'find' | 'get' | 'open' | 'stream'>;

interface InspectedMount {
  Type: string;
  Name?: string;
  Source: string;
  Destination: string;
  RW: boolean;
}

interface InspectedContainer {
  Id: string;
  Name: string;
  State: { Status: string; Running: boolean; StartedAt: string; FinishedAt: string };
  Config: { Labels: Record<string, string> | null };
  HostConfig: { Mounts?: { Source?: string; Target: string; VolumeOptions?: { Subpath?: string } }[] | null };
  Mounts: InspectedMount[] | null;
}

/** A writable mount that may be a single file, and whose logs would end with its container. */
export interface FileMountUse {
  containerId: string;
  containerName: string;
  isRunning: boolean;
  startedAt: Millis;
  /** Undefined unless the container is a task's, and has exited. */
  endedAt: Millis | undefined;
  /** A path on the host. With `subpath`, that of a volume. */
  source: string;
  /** Whether a container may have put a link into `source` since it was mounted. */
  isPinned: boolean;
  subpath: string;
  target: string;
}

export async function listFileMounts(engine: LogEngine, id: string): Promise<FileMountUse[]> {
  const inspected = await engine.find<InspectedContainer>(`/containers/${id}/json`);
  if (!inspected) return [];
  const { Id: containerId, Name, State, Config, HostConfig } = inspected;
  const [mounts, requested] = [inspected.Mounts ?? [], HostConfig.Mounts ?? []];
  const hasTaskEnded = State.Status === 'exited' && findContainerTask({ Names: [Name], Labels: Config.Labels ?? {} });
  const container = {
    containerId,
    containerName: Name.replace(/^\//, ''),
    isRunning: State.Running,
    startedAt: parseTime(State.StartedAt),
    endedAt: hasTaskEnded ? parseTime(State.FinishedAt) : undefined,
  };
  const lasting = mounts.filter(({ Type, Name }) => Type === 'bind' || requested.some(({ Source }) => Source === Name));
  return mounts.flatMap(({ Type, Source, Destination: target, RW }) => {
    const source = toHostPath(Source);
    const subpath = requested.find(({ Target }) => Target === target)?.VolumeOptions?.Subpath ?? '';
    const keepsLog = lasting.some(({ Destination }) => isWithin(`${target}-wal`, Destination));
    return RW && !keepsLog && (Type === 'bind' || subpath !== '')
      ? { ...container, source, isPinned: source !== Source, subpath, target }
      : [];
  });
}

/** Returns the mounts of the same file by all containers, also those that are no tasks. */
export async function listSameFileMounts(engine: LogEngine, own: FileMountUse): Promise<FileMountUse[]> {
  const listed = await engine.get<Pick<InspectedContainer, 'Id' | 'Mounts'>[]>('/containers/json', { all: true });
  // The list has no source for some volumes.
  const mayHaveFile = ({ Source, Name }: InspectedMount): boolean =>
    toHostPath(Source) === own.source || (Name !== undefined && own.source.includes(`/${Name}/`));
  const mounts = await Promise.all(
    listed.filter(({ Mounts }) => Mounts?.some(mayHaveFile)).map(({ Id }) => listFileMounts(engine, Id)),
  );
  return mounts.flat().filter(({ source, subpath }) => source === own.source && subpath === own.subpath);
}

/** Returns the size of a file in the container, or undefined if the engine cannot tell. */
export async function findFileSize(engine: LogEngine, id: string, path: string): Promise<number | undefined> {
  const response = (await engine.open('HEAD', `/containers/${id}/archive`, { query: { path } })).resume();
  const stat = response.headers['x-docker-container-path-stat'];
  if (response.statusCode !== 200 || typeof stat !== 'string') return undefined;
  return (JSON.parse(Buffer.from(stat, 'base64').toString()) as { size: number }).size;
}

/**
 * Copies the files beside a mount's target to the host, and flushes them. `copies` has their new paths, by the suffixes
 * of their names. Returns when the last of them was written, or 0 if there is none.
 */
export async function copyFilesBeside(
  engine: LogEngine,
  { containerId: id, target }: FileMountUse,
  copies: ReadonlyMap<string, string>,
): Promise<Millis> {
  let writtenAt = 0;
  const unpack = async (archive: NodeJS.ReadableStream, prefix: string): Promise<void> => {
    const entries = extract();
    const read = async (): Promise<void> => {
      for await (const entry of entries) {
        const { name, type, mtime } = entry.header;
        const copy = type === 'file' && name.startsWith(prefix) && copies.get(name.slice(prefix.length));
        if (copy) {
          await mkdir(dirname(copy), { recursive: true, mode: 0o700 });
          await pipeline(entry, createWriteStream(copy, { mode: 0o600, flush: true }));
          writtenAt = Math.max(writtenAt, mtime?.getTime() ?? 0);
        } else entry.resume();
      }
    };
    await Promise.all([pipeline(archive, entries), read()]);
  };
  // The engine reads single files only if all mounts of the container have their sources. After a power cut, those of
  // secrets are gone.
  if ((await findFileSize(engine, id, target)) === undefined) {
    await unpack(await engine.stream('GET', `/containers/${id}/export`), target.slice(1));
    return writtenAt;
  }
  for (const suffix of copies.keys()) {
    const query = { path: target + suffix };
    const response = await engine.open('GET', `/containers/${id}/archive`, { query });
    if (response.statusCode === 200) await unpack(response, target.slice(target.lastIndexOf('/') + 1));
    else if (response.resume().statusCode !== 404) throw new Error(`the engine cannot read ${query.path}`);
  }
  return writtenAt;
}
