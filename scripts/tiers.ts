/*
 * A test file says in its first lines which command runs it. A scenario can also name a point of the README's "What you
 * get" that it proves, with what goes wrong in it:
 *
 *   // Tier: promises
 *   // Promise: You can lose a manager
 *   // Failure: kill -9 of the only manager
 *
 * Two more lines say how a scenario runs: without another scenario beside it, and in the second tier on the software
 * that users have today (e2e-setups.ts):
 *
 *   // Runs: alone
 *   // Software: current
 */

/** `npm test` runs "main", `.ci/run` also "promises", and `npm run test:all` also "rest". */
export const TIERS = ['main', 'promises', 'rest'] as const;
export type Tier = (typeof TIERS)[number];

/** Returns the values of a key in the comment lines with which the source begins. */
export function declared(source: string, key: 'Tier' | 'Promise' | 'Failure' | 'Runs' | 'Software'): string[] {
  const [head = ''] = /^(\/\/.*\n)*/.exec(source) ?? [];
  return [...head.matchAll(new RegExp(`^// ${key}: (.+)$`, 'gm'))].map(([, value = '']) => value);
}

/** A file without a valid tier is in the first, so that a typo takes no test out of any run. */
export function parseTier(source: string): Tier {
  const [name] = declared(source, 'Tier');
  return TIERS.find((tier) => tier === name) ?? 'main';
}

export const runsAlone = (source: string): boolean => declared(source, 'Runs').includes('alone');
export const wantsCurrentSoftware = (source: string): boolean => declared(source, 'Software').includes('current');
