/** Child processes inherit swarmd's protection from the OOM killer (proc(5), oom_score_adj), unless they drop it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { trySystemCall } from './system-errors.js';

const OOM_SCORE_FILE = '/proc/self/oom_score_adj';
const RESET_AND_EXEC = `{ echo 0 >${OOM_SCORE_FILE}; } 2>/dev/null; exec "$@"`;

/** Does nothing if the system has no such score, or denies the change. */
export function setOwnOomScore(score: number): void {
  trySystemCall(
    () => writeFileSync(OOM_SCORE_FILE, String(score)),
    () => undefined,
  );
}

/** Returns a command that runs `argv` in the same process, with the score of an ordinary program. */
export function withDefaultOomScore(argv: readonly [string, ...string[]]): readonly [string, ...string[]] {
  const ownScore = trySystemCall(
    () => Number(readFileSync(OOM_SCORE_FILE, 'utf8')),
    () => 0,
  );
  return ownScore === 0 ? argv : ['sh', '-c', RESET_AND_EXEC, 'sh', ...argv];
}
