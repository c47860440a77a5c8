/**
 * Tells a swarmd that is being stopped whether it will be started again at once, on hosts where systemd cannot provide
 * that information. Whoever restarts swarmd first writes a "mark": a file beside swarmd's control socket. It contains
 * the process id, so a leftover mark has no effect on a later process.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { trySystemCall } from '../lib/system-errors.js';

const getMarkPath = (socketPath: string): string => `${socketPath}.restart`;

/** Returns the function that removes the mark. */
export function markRestart(socketPath: string, pid: number): () => void {
  writeFileSync(getMarkPath(socketPath), String(pid), { mode: 0o600 });
  return () => rmSync(getMarkPath(socketPath), { force: true });
}

export function isRestartMarked(socketPath: string, pid: number): boolean {
  return trySystemCall(
    () => readFileSync(getMarkPath(socketPath), 'utf8') === String(pid),
    () => false,
  );
}
