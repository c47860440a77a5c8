/** Parses the counters in the files of /proc (proc(5)). Pure. */
import { omitUnknown, parseNamedNumber, splitRows, sumBy } from './kernel-files.js';
import type { UsageCounters } from '../../model/usage/use.js';

/** sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports. */
const TICKS_PER_SECOND = 100;
/** The unit of /proc/diskstats, whatever the disk's own sectors are. */
const SECTOR_BYTES = 512;
/** Matches whole disks. Partitions, and devices on top of disks, count the same bytes again. */
const WHOLE_DISK = /^(?:(?:sd|vd|xvd|hd|dasd)[a-z]+|nvme\d+n\d+|(?:mmcblk|rbd|nbd)\d+)$/;

/** Returns the seconds in which the CPUs were busy. I/O wait and steal time do not count. */
export function parseBusySeconds(stat: string | undefined): number {
  const [, user, nice, system, , , irq, softirq] = splitRows(stat?.split('\n', 1)[0])[0] ?? [];
  return sumBy([user, nice, system, irq, softirq], Number) / TICKS_PER_SECOND;
}

export function parseMeminfo(meminfo: string | undefined): { used: number; size: number } {
  const size = 1024 * parseNamedNumber(meminfo, 'MemTotal:');
  return { size, used: size - 1024 * parseNamedNumber(meminfo, 'MemAvailable:') };
}

/** Returns the device numbers of the host's disks, such as "8:0", and their total bytes read and written. */
export function parseDiskstats(diskstats: string | undefined): { devices: ReadonlySet<string>; totals: UsageCounters } {
  const rows = splitRows(diskstats).filter(([, , name = '']) => WHOLE_DISK.test(name));
  const sumBytes = (column: number): number => SECTOR_BYTES * sumBy(rows, (row) => row[column]);
  return {
    devices: new Set(rows.map(([major, minor]) => `${major}:${minor}`)),
    totals: rows.length === 0 ? {} : omitUnknown({ read: sumBytes(5), written: sumBytes(9) }),
  };
}

export interface NetworkDeviceCounters {
  name: string;
  received: number;
  sent: number;
}

/** Returns the network devices in net/dev, without loopback. */
export function parseNetDev(dev: string | undefined): NetworkDeviceCounters[] {
  return splitRows(dev?.replaceAll(':', ' '))
    .slice(2)
    .map((row) => ({ name: row[0] ?? '', received: Number(row[1]), sent: Number(row[9]) }))
    .filter(({ name }) => name !== 'lo');
}

export const sumTraffic = (devices: readonly NetworkDeviceCounters[]): UsageCounters =>
  devices.length === 0
    ? {}
    : omitUnknown({ received: sumBy(devices, ({ received }) => received), sent: sumBy(devices, ({ sent }) => sent) });
