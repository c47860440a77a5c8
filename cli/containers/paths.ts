/** Path helpers for `swarm cp`: inspects paths on this host and in containers. */
import { lstatSync, statSync, type Stats } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type { Place } from '../../engine/places.js';
import { EngineFailure } from '../../engine/client.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { NodeEngine } from './engine.js';

export interface Inside {
  engine: NodeEngine;
  place: Place;
  path: string;
}

/** An engine's information about a path. `mode` is Go's os.FileMode. */
export interface PathStat {
  mode: number;
  linkTarget: string;
}
const GO_DIRECTORY = 2 ** 31;
const STAT_HEADER = 'x-docker-container-path-stat';

export const isDirectory = ({ mode }: PathStat): boolean => mode >= GO_DIRECTORY;
/** "folder/." means the content of the folder. */
export const meansContent = (path: string): boolean => /(^|\/)\.$/.test(path);
export const clean = (path: string): string => posix.resolve('/', path);
export const unfit = (why: string): SwarmError => swarmError('USAGE', { why });

export function statOf(path: string, follow: boolean): Stats | undefined {
  return follow ? statSync(path, { throwIfNoEntry: false }) : lstatSync(path, { throwIfNoEntry: false });
}

/** Returns undefined if nothing exists at that path. */
export async function statInside({ engine, place, path }: Inside): Promise<PathStat | undefined> {
  const ask = (method: string): Promise<IncomingMessage> =>
    engine.stream(method, place, 'archive', { query: { path } });
  try {
    return readStat((await ask('HEAD')).resume());
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    if (error.statusCode === 404) return undefined;
    // A response to HEAD has no body, so repeat the request with GET to get the error message.
    return readStat((await ask('GET')).destroy());
  }
}

export function readStat({ headers }: Pick<IncomingMessage, 'headers'>): PathStat {
  return JSON.parse(Buffer.from(String(headers[STAT_HEADER] ?? ''), 'base64').toString() || '{"mode":0}') as PathStat;
}
