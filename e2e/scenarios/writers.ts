/**
 * Simulates a database on a volume: a container that writes a line every tenth of a second, and another line when it is
 * stopped. Each run of a container has its own name, so the lines show how many wrote at the same time.
 */
import type { Lab } from '../lab/lab.js';

const WRITE = `run=$(cat /proc/sys/kernel/random/uuid)
id=$(grep ' /etc/hostname ' /proc/self/mountinfo | grep -oE '[0-9a-f]{64}/hostname' | cut -c 1-12)
trap 'echo "$id $run end" >> /data/log; exit 0' TERM
while :; do echo "$id $run write" >> /data/log; sleep 0.1 & wait $!; done`;

/** Arguments of `service create` after its own flags. */
export const WRITER = ['--mount', 'type=volume,source=data,target=/data', 'busybox', 'sh', '-c', WRITE];

/** One run of a container's process. */
export interface Run {
  /** First part of the container's id. */
  container: string;
  /** Whether it was asked to stop and had time to do so. */
  ended: boolean;
  /** Other runs that wrote between its first and its last line. */
  beside: Set<string>;
}

/** Returns all runs that ever wrote to the volume of a host, by name, in the order in which they started. */
export async function runsOn(lab: Lab, host: string): Promise<Map<string, Run>> {
  const log = await lab.exec(host, ['cat', '/var/lib/docker/volumes/data/_data/log']);
  return readRuns(log.stdout);
}

export function readRuns(log: string): Map<string, Run> {
  const lines = log.split('\n').flatMap((line) => {
    const [container, run, what] = line.split(' ');
    return container && run && what ? [{ container, run, what }] : []; // the last line may be incomplete
  });
  const last = new Map(lines.map(({ run }, at) => [run, at]));
  const runs = new Map<string, Run>();
  const open = new Set<string>();
  for (const [at, { container, run, what }] of lines.entries()) {
    const found = runs.getOrInsertComputed(run, () => ({ container, ended: false, beside: new Set() }));
    open.add(run);
    found.ended ||= what === 'end';
    for (const other of open) {
      if (other === run) continue;
      found.beside.add(other);
      runs.get(other)?.beside.add(run);
    }
    if (last.get(run) === at) open.delete(run);
  }
  return runs;
}
