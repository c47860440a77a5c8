import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { cgroupFiles, createCgroups } from './cgroups.js';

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

/**
 * Starts busy loops that each have as much right to a core as a whole host of the lab, which outweighs those of
 * `keepBusy`. They end with the lab.
 */
export function competeWithHosts(lab: string, count: number): void {
  for (let loop = 1; loop <= count; loop++) {
    createCgroups(lab, `busy${loop}`);
    const { pid } = spawn(process.execPath, ['-e', NEVER_RESTS], { stdio: 'ignore' });
    for (const file of cgroupFiles(lab, `busy${loop}`)) writeFileSync(file, String(pid));
  }
}
