import { readFileSync } from 'node:fs';

/**
 * Returns an id that differs after each boot of this Linux host. The kernel's boot id is not enough: a system container
 * reboots without its kernel. So the start time of the init process is added.
 */
export function readBootId(): string {
  const kernelBootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  return `${kernelBootId}/${readInitStartTime()}`;
}

/** Reads field 22 of /proc/1/stat ("starttime"). The fields after the command's name begin with field 3. */
function readInitStartTime(): string {
  try {
    const stat = readFileSync('/proc/1/stat', 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return ''; // /proc may hide the processes of other users
  }
}
