/** Versions of the Docker Engine API. All are 1.x, so a version is represented by its minor number. */
import { swarmError } from '../lib/errors.js';

/** Clients older than this fail with today's engines in other ways as well. */
export const OLDEST_API_VERSION = 24;
/** The newest version that swarmd's own Docker API accepts from clients. */
export const NEWEST_API_VERSION = 57;
/**
 * The newest version that the agent uses in its requests to the engine. Later versions may respond differently to the
 * same request.
 */
export const NEWEST_AGENT_API_VERSION = 51;

export const formatApiVersion = (minor: number): string => `1.${minor}`;

/** Returns the second number of "1.41", or undefined for any other text. */
export function parseMinorVersion(text: string | undefined): number | undefined {
  const digits = /^1\.(\d{1,3})$/.exec(text ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Compares versions in the form that engines report, such as "1.41". */
export function isVersionAtLeast(version: string, since: string): boolean {
  const [[major = 0, minor = 0], [sinceMajor = 0, sinceMinor = 0]] = [splitNumbers(version), splitNumbers(since)];
  return major > sinceMajor || (major === sinceMajor && minor >= sinceMinor);
}
const splitNumbers = (version: string): number[] => version.split('.').map(Number);

export interface VersionedPath {
  /** Undefined if the path has no version. The client then gets the newest. */
  apiVersion: number | undefined;
  /** Path without the version, such as "/services". */
  path: string;
}

/** Throws VERSION_REFUSED for an unsupported version. */
export function splitVersion(pathname: string): VersionedPath {
  const [, text, path = pathname] = /^\/v(\d[\d.]*)(\/.*)$/.exec(pathname) ?? [];
  if (text === undefined) return { apiVersion: undefined, path: pathname };
  const [major = 0, minor = 0] = text.split('.').map(Number);
  if (major === 1 && minor >= OLDEST_API_VERSION && minor <= NEWEST_API_VERSION) return { apiVersion: minor, path };
  const isTooOld = major < 1 || (major === 1 && minor < OLDEST_API_VERSION);
  const how = isTooOld
    ? `old. Minimum supported API version is ${formatApiVersion(OLDEST_API_VERSION)}, please upgrade your client to a newer version`
    : `new. Maximum supported API version is ${formatApiVersion(NEWEST_API_VERSION)}`;
  throw swarmError('VERSION_REFUSED', { asked: text, how });
}

/** Whether the path names an API version before 1.24. Such clients expect errors as plain text. */
export const wantsPlainErrors = (pathname: string): boolean =>
  /^\/v1(\.([01]?\d|2[0-3]))?\//.test(pathname.split('?')[0] ?? '');
