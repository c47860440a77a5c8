/** Reads from /proc what restic does while it prints nothing (proc_pid_io(5), and the kernel's sched-stats.rst). */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { parseNamedNumber } from '../usage/kernel-files.js';

/** Totals since restic has started. */
export interface ResticActivity {
  /**
   * The bytes read from files and from the network, or NaN if the system does not count them. They show progress while
   * restic uploads its last files, verifies or checks.
   */
  bytesRead: number;
  /**
   * How long the threads of restic and of its ssh have run or waited for a CPU. A thread that waits for a server does
   * neither. Zero if the kernel has no such statistics.
   */
  runnableTime: Millis;
}

/** Runs in restic's container. It adds up the threads itself, since only the end of a script's output is kept. */
export const ACTIVITY_SCRIPT = `
grep rchar /proc/$(pidof restic)/io || exit
total=0
for pid in $(pidof restic ssh); do
  for file in /proc/$pid/task/*/schedstat; do
    read -r running waiting _ <"$file" && total=$((total + running + waiting))
  done
done 2>/dev/null
echo "runnable: $total"`;

export function parseActivity(output: string): ResticActivity {
  const read = (name: string): number => parseNamedNumber(output, `.*${name}:`);
  return { bytesRead: read('rchar'), runnableTime: nanosToMillis(read('runnable')) };
}
