/** The text of `swarm --help`: an example, and the commands in groups, with the everyday commands first. */
import { must } from '../lib/assert.js';

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Every day:': ['stack', 'status', 'logs', 'timeline', 'exec', 'run', 'ui'],
  'Set up a swarm:': ['init', 'node', 'context', 'access', 'alert', 'dns', 'update', 'upgrade'],
  'Parts of a stack:': ['service', 'task', 'route', 'volume', 'secret', 'config', 'network', 'image'],
  'Look inside tasks:': ['stats', 'top', 'cp', 'port-forward', 'attach'],
  'Backups and recovery:': ['backup-target', 'manager', 'backup', 'restore', 'ca', 'unlock', 'unlock-key'],
  'One host:': ['check', 'info', 'report', 'join', 'join-token', 'leave', 'start-daemon', 'restart-daemon'],
  'Other commands:': ['migrate', 'events', 'api', 'completion', 'version', 'help'],
};

export const INTRODUCTION = `Run containers on many machines as if they were one machine

Example (the manual's tutorial explains each step):
  export SWARM_HOST=ssh://root@host-1
  swarm init                        # make a swarm on that host
  swarm stack deploy --build shop   # build and deploy ./compose.yaml
  swarm status                      # check its health`;

/** Returns the heading under which help lists a top-level command. */
export const getHelpGroup = (name: string): string =>
  must(
    Object.keys(GROUPS).find((group) => GROUPS[group]?.includes(name)),
    `the group of the command "${name}"`,
  );

const ORDER = Object.values(GROUPS).flat();

export const sortForHelp = <Row extends { name: string }>(rows: readonly Row[]): Row[] =>
  rows.toSorted((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
