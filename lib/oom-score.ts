/** Child processes inherit swarmd's protection from the OOM killer (proc(5), oom_score_adj), unless they drop it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { trySystemCall } from './system-errors.js';

const OOM_SCORE_FILE = '/proc/self/oom_score_adj';
const RESET_AND_EXEC = `{ echo 0 >${OOM_SCORE_FILE}; } 2>/dev/null; exec "$@"`;

/** Does nothing if the system has no such score, denies the change, or the process has ended. */
export function setOomScore(pid: number | 'self', score: number): void {
  trySystemCall(
    () => writeFileSync(`/proc/${pid}/oom_score_adj`, String(score)),
    () => undefined,
  );
}

export const setOwnOomScore = (score: number): void => setOomScore('self', score);

/**
 * Returns a command that runs `argv` in the same process, with the score of an ordinary program. Unlike `setOomScore`,
 * it also covers children that the program starts at once. It begins as a shell, which complains if its working
 * directory has no path.
 */
export function withDefaultOomScore(argv: readonly [string, ...string[]]): readonly [string, ...string[]] {
  const ownScore = trySystemCall(
    () => Number(readFileSync(OOM_SCORE_FILE, 'utf8')),
    () => 0,
  );
  return ownScore === 0 ? argv : ['sh', '-c', RESET_AND_EXEC, 'sh', ...argv];
}
