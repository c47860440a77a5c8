/** The same as in package.json. A test compares them. */
export const VERSION = '0.25.0';

/** In the bundle, this is the commit that it was built from: see scripts/bundle.ts. */
declare const COMMIT: string | undefined;

export const formatBuildVersion = (commit: string): string => (commit === '' ? VERSION : `${VERSION}+${commit}`);

/**
 * Version reported by `swarm` and `swarmd`: "0.7.0+1a2b3c4d". It differs between nodes that were installed from
 * different commits.
 */
export const BUILD = formatBuildVersion(typeof COMMIT === 'string' ? COMMIT : '');

/**
 * The feature level of this version: a number that rises when a version adds options that older versions do not know.
 * Nodes and clients report their level, so that a cluster uses an option only when it is understood. Versions that
 * report none have level 0.
 */
export const FEATURE_LEVEL = 24;
