import type { Result } from './fake-swarm.js';

/** Parses what `--format json` has printed. Throws if stdout has anything else. */
export const jsonOf = ({ out }: Result) => JSON.parse(out) as Record<string, unknown> & { error?: { code: string } };

/** For tests that are not about the first line of a deploy. */
export const withoutTarget = (result: Result): Result => ({ ...result, err: result.err.replace(/^Target: .*\n/, '') });
