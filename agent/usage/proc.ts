/** Parses the counters in the files of /proc (proc(5)). Pure. */
import { known, numberOf, rowsOf, total } from './kernel-files.js';
import type { Totals } from '../../model/usage/use.js';

/** sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports. */
const TICKS_PER_SECOND = 100;
/** The unit of /proc/diskstats, whatever the disk's own sectors are. */
const SECTOR_BYTES = 512;
/** Matches whole disks. Partitions, and devices on top of disks, count the same bytes again. */
const DISK = /^(?:(?:sd|vd|xvd|hd|dasd)[a-z]+|nvme\d+n\d+|(?:mmcblk|rbd|nbd)\d+)$/;

/** Returns the seconds in which the CPUs were busy. I/O wait and steal time do not count. */
export function busySeconds(stat: string | undefined): number {
  const [, user, nice, system, , , irq, softirq] = rowsOf(stat?.split('\n', 1)[0])[0] ?? [];
  return total([user, nice, system, irq, softirq], Number) / TICKS_PER_SECOND;
}

export function memoryOf(meminfo: string | undefined): { used: number; size: number } {
  const size = 1024 * numberOf(meminfo, 'MemTotal:');
  return { size, used: size - 1024 * numberOf(meminfo, 'MemAvailable:') };
}

/** Returns the device numbers of the host's disks, such as "8:0", and their total bytes read and written. */
export function disksOf(diskstats: string | undefined): { devices: ReadonlySet<string>; totals: Totals } {
  const rows = rowsOf(diskstats).filter(([, , name = '']) => DISK.test(name));
  const bytes = (column: number): number => SECTOR_BYTES * total(rows, (row) => row[column]);
  return {
    devices: new Set(rows.map(([major, minor]) => `${major}:${minor}`)),
    totals: rows.length === 0 ? {} : known({ read: bytes(5), written: bytes(9) }),
  };
}

export interface Link {
  name: string;
  received: number;
  sent: number;
}

/** Returns the network devices in net/dev, without loopback. */
export function linksOf(dev: string | undefined): Link[] {
  return rowsOf(dev?.replaceAll(':', ' '))
    .slice(2)
    .map((row) => ({ name: row[0] ?? '', received: Number(row[1]), sent: Number(row[9]) }))
    .filter(({ name }) => name !== 'lo');
}

export const trafficOf = (links: readonly Link[]): Totals =>
  links.length === 0
    ? {}
    : known({ received: total(links, ({ received }) => received), sent: total(links, ({ sent }) => sent) });
