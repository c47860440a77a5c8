import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { PATH } from './run.js';

export const COMMANDS = [
  'dockerd',
  'docker',
  'docker-registry',
  'iptables',
  'ip',
  'busybox',
  'unshare',
  'nsenter',
  'mount',
  'tar',
  'hostname',
  'nft',
  'conntrack',
  'curl',
  'wg',
];

/** Returns the file of a command, or undefined if this machine lacks it. */
export const pathOf = (command: string): string | undefined =>
  PATH.split(delimiter)
    .map((folder) => join(folder, command))
    .find((path) => existsSync(path));

/** Returns why this machine cannot run a lab, or undefined if it can. */
export function labProblem(): string | undefined {
  if (process.platform !== 'linux') return 'the lab needs Linux';
  if (process.getuid?.() !== 0) return 'the lab needs root';
  const missing = COMMANDS.filter((command) => pathOf(command) === undefined);
  if (missing.length > 0) return `the lab needs ${missing.join(', ')} (scripts/setup.sh installs them on Debian)`;
  if (!/ cgroup2? /.test(readFileSync('/proc/self/mounts', 'utf8'))) return 'no cgroup hierarchy is mounted';
  return undefined;
}
