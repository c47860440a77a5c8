import { spawn } from 'node:child_process';

/** A busy loop that ends with its parent, even if that is killed. */
const NEVER_RESTS = 'const parent = process.ppid; while (process.ppid === parent);';

/**
 * Starts processes that use a whole core each. Like those of other users, each has its own session. Returns a function
 * that ends them.
 */
export function keepBusy(count: number): () => void {
  const children = Array.from({ length: count }, () =>
    spawn(process.execPath, ['-e', NEVER_RESTS], { stdio: 'ignore', detached: true }),
  );
  return () => {
    for (const child of children) child.kill('SIGKILL');
  };
}
