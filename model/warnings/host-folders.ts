/** The paths of a host in which tasks keep data. Nothing takes them along to another node. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Node, Task, TaskSpec } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { taskName } from '../task/name.js';
import { expandedOn } from '../template/context.js';

/** A task mounts these to reach its own host, whichever that is. */
const SYSTEM_TREES = [
  ...['/dev', '/proc', '/sys', '/boot', '/run', '/var/run', '/var/lock', '/tmp', '/var/tmp', '/var/log'],
  ...['/bin', '/sbin', '/lib', '/usr/bin', '/usr/sbin', '/usr/lib', '/usr/share/zoneinfo'],
  ...['/etc/localtime', '/etc/timezone', '/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/etc/machine-id'],
  ...['/etc/passwd', '/etc/group', '/etc/ssl/certs', '/var/lib/docker/containers'],
];
/** The same, but folders in them may have data. */
const SYSTEM_FOLDERS = ['', '/etc', '/usr', '/var', '/var/lib/docker', '/var/lib/docker/volumes'];

const withoutEnd = (path: string): string => path.replace(/\/$/, '');

export const isWithin = (path: string, folder: string): boolean =>
  `${withoutEnd(path)}/`.startsWith(`${withoutEnd(folder)}/`);

export const mayHaveData = (path: string): boolean =>
  !/\.sock(?:et)?$/.test(path) &&
  !SYSTEM_FOLDERS.includes(withoutEnd(path)) &&
  !SYSTEM_TREES.some((tree) => isWithin(path, tree));

/** Returns the sources of the writable bind mounts that may have data. They may be templates. */
export function writtenFolders({ container_spec: { mounts } }: TaskSpec): string[] {
  const written = mounts.filter(({ type, source, read_only }) => type === 'bind' && !read_only && mayHaveData(source));
  return [...new Set(written.map(({ source }) => withoutEnd(source)))].sort();
}

export interface Departure {
  /** Tasks of one service. */
  tasks: readonly Task[];
  from: Node;
  /** The name of the new node, if it is known. */
  to?: string | undefined;
  /** Default: all that the tasks write to. */
  sources?: readonly string[];
}

/** Returns the warning for tasks that leave a node, if they write to its folders. */
export function leftFolderWarnings({ tasks, from, to = 'NODE', sources }: Departure): string[] {
  const pathsOf = (task: Task): string[] =>
    writtenFolders(task.spec)
      .filter((source) => sources?.includes(source) ?? true)
      .map((source) => expandedOn(from, task, source) ?? source);
  const writers = tasks.filter((task) => pathsOf(task).length > 0);
  const paths = [...new Set(writers.flatMap(pathsOf))];
  const [[first], [path]] = [writers, paths];
  if (!first || path === undefined) return [];
  const [node, service] = [nodeName(from), shellQuote(first.service_name)];
  const who = `${someOf(writers.map(taskName).sort())} ${writers.length === 1 ? 'moves' : 'move'}`;
  const copy = `rsync -a ${shellQuote(path)} ${shellQuote(`${to}:${path.slice(0, path.lastIndexOf('/') + 1)}`)}`;
  return [
    `${who} away from ${node}, but the data in ${someOf(paths)} stays on that host. Unless the nodes share it, ` +
      `run "swarm service stop ${service}", copy it on ${node}, as with "${copy}", and run "swarm service start ${service}"`,
  ];
}
