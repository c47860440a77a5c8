/** Path helpers for `swarm cp`: inspects paths on this host and in containers. */
import { lstatSync, statSync, type Stats } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type { ContainerLocation } from '../../engine/container-location.js';
import { EngineFailure } from '../../engine/client.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { NodeEngineClient } from './engine.js';

export interface ContainerPath {
  engine: NodeEngineClient;
  /** The container and its node. */
  location: ContainerLocation;
  path: string;
}

/** An engine's information about a path. `mode` is Go's os.FileMode. */
export interface PathStat {
  mode: number;
  linkTarget: string;
}
const GO_MODE_DIR = 2 ** 31;
const STAT_HEADER = 'x-docker-container-path-stat';

export const isDirectory = ({ mode }: PathStat): boolean => mode >= GO_MODE_DIR;
/** "folder/." means the content of the folder. */
export const isFolderContentPath = (path: string): boolean => /(^|\/)\.$/.test(path);
export const toAbsolutePath = (path: string): string => posix.resolve('/', path);
export const usageError = (why: string): SwarmError => swarmError('USAGE', { why });

export function statLocalPath(path: string, follow: boolean): Stats | undefined {
  return follow ? statSync(path, { throwIfNoEntry: false }) : lstatSync(path, { throwIfNoEntry: false });
}

/** Returns undefined if nothing exists at that path. */
export async function statContainerPath({ engine, location, path }: ContainerPath): Promise<PathStat | undefined> {
  const requestArchive = (method: string): Promise<IncomingMessage> =>
    engine.stream(method, location, 'archive', { query: { path } });
  try {
    return parseStatHeader((await requestArchive('HEAD')).resume());
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    if (error.statusCode === 404) return undefined;
    // A response to HEAD has no body, so repeat the request with GET to get the error message.
    return parseStatHeader((await requestArchive('GET')).destroy());
  }
}

export function parseStatHeader({ headers }: Pick<IncomingMessage, 'headers'>): PathStat {
  return JSON.parse(Buffer.from(String(headers[STAT_HEADER] ?? ''), 'base64').toString() || '{"mode":0}') as PathStat;
}
