/**
 * The header in which callers and raft members state their feature level, and the refusal of programs that are older
 * than the last release.
 */
import { SwarmError, swarmError } from '../../lib/errors.js';
import { FEATURE_LEVEL, LAST_RELEASE, VERSION } from '../../lib/version.js';

export const FEATURE_LEVEL_HEADER = 'swarm-feature-level';

export function stateOwnLevel<T extends { set(key: string, value: string): void }>(metadata: T): T {
  metadata.set(FEATURE_LEVEL_HEADER, String(FEATURE_LEVEL));
  return metadata;
}

/** A peer that sends none has the level 0. */
export function readFeatureLevel(metadata: { get(key: string): unknown[] }): number {
  const [level] = metadata.get(FEATURE_LEVEL_HEADER);
  return typeof level === 'string' && /^\d{1,9}$/.test(level) ? Number(level) : 0;
}

/** Whether the other program is older than the last release. */
export const isPeerTooOld = (metadata: { get(key: string): unknown[] }): boolean =>
  readFeatureLevel(metadata) < LAST_RELEASE.level;

const VERSIONS = { last: LAST_RELEASE.version, version: VERSION };

/** `where` completes "swarmd on". */
export const createDaemonTooOldError = (where: string): SwarmError =>
  swarmError('DAEMON_TOO_OLD', { where, ...VERSIONS });

/**
 * Returns the refusal for a caller that is older than the last release. It has a code that every version knows, since
 * programs take an unknown one for a broken connection.
 */
export function createCallerRefusal(caller: 'command' | 'daemon'): SwarmError {
  const { message } =
    caller === 'command' ? swarmError('COMMAND_TOO_OLD', VERSIONS) : createDaemonTooOldError('this host');
  return new SwarmError('METHOD_REFUSED', message);
}
