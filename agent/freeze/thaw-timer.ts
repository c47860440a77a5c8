/** A process that ends a freeze on time, whatever happens to swarmd. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import { parseCgroupMounts } from '../usage/cgroups.js';
import type { Freezer } from './freezer.js';

/** The time begins with a line on stdin. The end of stdin, as when swarmd dies, ends it early. */
const SCRIPT = `
trap '' HUP INT TERM
seconds=$1
shift
read -r _ && timeout -s KILL "$seconds" cat
while [ $# -gt 0 ]; do
  echo "$2" >"$1"
  shift 2
done`;

/** Calls `use` while the time runs. Afterwards the process has thawed the freezers and ended. */
export async function withThawTimer<Result>(
  freezers: readonly Freezer[],
  limit: Millis,
  use: () => Promise<Result>,
): Promise<Result> {
  const commands = freezers.flatMap(({ thawCommand: { file, value } }) => [file, value]);
  const child = spawn('sh', ['-c', SCRIPT, 'swarm-thaw', String(limit / 1000), ...commands], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  await once(child, 'spawn');
  const exited = once(child, 'exit');
  try {
    await leaveServiceCgroup(String(child.pid));
    await new Promise<void>((resolve, reject) => {
      child.stdin.on('error', reject).write('\n', (error) => (error ? reject(error) : resolve()));
    });
    return await use();
  } finally {
    child.stdin.destroy();
    await exited;
  }
}

/**
 * `systemctl kill`, and a stop with the default KillMode, kill all processes in the cgroup of swarmd's unit. The root
 * cgroup belongs to no unit. In a container it may take no processes, and the timer then stays with swarmd.
 */
async function leaveServiceCgroup(pid: string): Promise<void> {
  const mounts = parseCgroupMounts(await readFile('/proc/self/mountinfo', 'utf8'));
  const tracking = mounts.filter(({ controllers }) => controllers.includes('') || controllers.includes('name=systemd'));
  await Promise.allSettled(tracking.map(({ folder }) => writeFile(`${folder}/cgroup.procs`, pid, { flag: 'r+' })));
}
