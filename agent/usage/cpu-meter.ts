/** Reads CPU times from /proc (proc(5)). A file that cannot be read counts as empty. */
import { readFileSync } from 'node:fs';
import type { CpuMeter, HostCpuTimes } from '../../lib/bulk-throttle.js';
import type { Millis } from '../../lib/clock.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { splitRows, sumBy } from './kernel-files.js';

/** sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports. */
const TICK: Millis = 10;

const readProcFile = (path: string): string =>
  trySystemCall(
    () => readFileSync(`/proc/${path}`, 'latin1'),
    () => '',
  );

export const procCpuMeter: CpuMeter = {
  readOwnTime() {
    const { user, system } = process.cpuUsage();
    const children = splitRows(readProcFile(`self/task/${process.pid}/children`)).flat();
    const childTimes = children.map((pid) => parseProcessTimes(readProcFile(`${pid}/stat`)));
    const { reaped } = parseProcessTimes(readProcFile('self/stat'));
    return (user + system) / 1000 + reaped + sumBy(childTimes, (child) => child.own + child.reaped);
  },
  readHostTimes: () => parseHostTimes(readProcFile('stat'), readProcFile('self/status')),
};

/** Parses /proc/PID/stat. `reaped` is the time of the children that have exited. */
function parseProcessTimes(stat: string): { own: Millis; reaped: Millis } {
  // The program's name is in parentheses, and may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return { own: TICK * sumBy(fields.slice(11, 13), Number), reaped: TICK * sumBy(fields.slice(13, 15), Number) };
}

/**
 * Parses /proc/stat for the cores that /proc/self/status allows. If none of them is listed, all count: in an LXC
 * container, the file lists only the allowed cores, under other numbers. Steal time is neither busy nor idle.
 */
export function parseHostTimes(stat: string, status: string): HostCpuTimes {
  const ranges = (/^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? '').split(',');
  const isAllowed = (core: number): boolean =>
    ranges.map((range) => range.split('-').map(Number)).some(([from = 0, to = from]) => core >= from && core <= to);
  const allRows = splitRows(stat).filter(([name = '']) => /^cpu\d+$/.test(name));
  const allowedRows = allRows.filter(([name = '']) => isAllowed(Number(name.slice('cpu'.length))));
  const rows = allowedRows.length > 0 ? allowedRows : allRows;
  return {
    cores: Math.max(rows.length, 1),
    busy:
      TICK *
      sumBy(rows, ([, user, nice, system, , , irq, softirq]) => sumBy([user, nice, system, irq, softirq], Number)),
    idle: TICK * sumBy(rows, ([, , , , idle, iowait]) => Number(idle) + Number(iowait)),
  };
}
