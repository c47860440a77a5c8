/**
 * Describes and compares versions of swarm-ts, and names the files in its npm package that installations and upgrades
 * need.
 */

export interface Release {
  /** The exact version, as `swarmd --version` prints it: "1.2.3+1a2b3c4d". */
  build: string;
  /** The release's feature level: a number that says which options it supports. */
  level: number;
}

/** Contains the `Release` of a package as JSON. */
export const RELEASE_FILE = 'dist/bundle/release.json';
/** The installer program, which the CLI uploads to a host in order to install or upgrade swarm-ts there. */
export const INSTALLER_FILE = 'dist/bundle/installer.cjs';
/** The main file of each program, as `bin` of package.json lists them. */
export const PROGRAMS = { swarm: 'dist/bundle/cli/main.js', swarmd: 'dist/bundle/node/main.js' } as const;

/** Whether the text is a valid `Release.build`. The check is strict, since that text is also used as a folder name. */
export const isBuild = (text: string): boolean => /^\d+\.\d+\.\d+[\w.+-]*$/.test(text);

/** Compares the numeric parts of two versions. Different commits of one version have no order. */
export function isOlderVersion(version: string, other: string): boolean {
  const [versionNumbers, otherNumbers] = [parseVersionNumbers(version), parseVersionNumbers(other)];
  const differences = otherNumbers.map((number, index) => (versionNumbers[index] ?? 0) - number);
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

const parseVersionNumbers = (version: string): number[] =>
  /^\d+(\.\d+)*/.exec(version)?.[0].split('.').map(Number) ?? [];
