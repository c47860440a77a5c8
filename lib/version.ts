/** The same as in package.json. A test compares them. */
export const VERSION = '0.26.0';

/** In the bundle, this is the commit that it was built from: see scripts/bundle.ts. */
declare const COMMIT: string | undefined;

export const formatBuildVersion = (commit: string): string => (commit === '' ? VERSION : `${VERSION}+${commit}`);

/**
 * Version reported by `swarm` and `swarmd`: "1.2.3+1a2b3c4d". It differs between nodes that were installed from
 * different commits.
 */
export const BUILD = formatBuildVersion(typeof COMMIT === 'string' ? COMMIT : '');

/**
 * The feature level of this version: a number that rises with each minor version. Nodes and clients report theirs, so
 * that a cluster uses an option only when all its managers know it.
 */
export const FEATURE_LEVEL = 25;

/** The oldest version that works together with this one. */
export const LAST_RELEASE = { version: '0.25.0', level: 24 } as const;

/** Whether a version, such as the `BUILD` of another program, is older than the last release. */
export function isBuildTooOld(build: string): boolean {
  const [major = NaN, minor = NaN] = build.split('.').map(Number);
  const [lastMajor = 0, lastMinor = 0] = LAST_RELEASE.version.split('.').map(Number);
  return major === lastMajor ? minor < lastMinor : major < lastMajor;
}
