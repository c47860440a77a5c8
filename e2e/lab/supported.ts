/**
 * The supported versions of other software. docs/guides/install.md contains the same table, and the scenario
 * `supported` checks that the tests use these versions.
 */
export interface Supported {
  /** The name in the table. */
  program: string;
  /** The oldest supported version. Older ones are refused or not tested. */
  from: string;
  /**
   * Versions with which `npm test` runs, oldest first. The last one comes from a release that still changes, so newer
   * versions count as tested.
   */
  tried: readonly string[];
  /** Versions that are newer than Debian's, so no test run repeats them. */
  byHand?: readonly string[];
  /** Prints the version. */
  command: readonly string[];
}

export const SUPPORTED: readonly Supported[] = [
  {
    program: 'Docker Engine',
    from: '20.10',
    tried: ['20.10', '26.1', '28.5'],
    byHand: ['29.7'],
    command: ['docker', 'version', '--format', '{{.Server.Version}}'],
  },
  { program: 'nft', from: '0.9.8', tried: ['0.9.8', '1.0.6', '1.1'], command: ['nft', '--version'] },
  { program: 'Node.js', from: '26', tried: ['26'], command: ['node', '--version'] },
];

/** Returns a row of the table in docs/guides/install.md. */
export function rowOf({ program, from, tried, byHand = [] }: Supported): string {
  const versions = [...tried, ...byHand.map((version) => `${version} by hand`)];
  return `| ${program} | ${from} | ${versions.join(', ')} |`;
}

export function isTried({ tried }: Supported, version: string): boolean {
  return tried.some((each) => compare(version, each, each) === 0) || compare(version, tried.at(-1) ?? '') > 0;
}

/** Compares as many numbers as `precision` has. */
function compare(a: string, b: string, precision = b): number {
  const [left, right] = [a, b].map((text) => text.split('.').map(Number));
  for (let i = 0; i < precision.split('.').length; i++) {
    const difference = (left?.[i] ?? 0) - (right?.[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
