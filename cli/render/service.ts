/**
 * The columns of `swarm service ls`. A column's `value` is for --format, `cell` overrides it in the table, and `extra`
 * columns are not in the default table.
 */
import type { PortConfig, Service, ServiceSpec } from '../../proto/types.js';
import { getJobSize, getServiceMode } from '../../model/service/mode.js';
import { formatFamiliarImage, shortenId } from '../../lib/human.js';
import type { ListColumn } from './list.js';

export interface ServiceRow {
  service: Service;
  running: number;
  desired: number;
  /** Completed tasks of a job's current execution. */
  completed?: number;
  /**
   * The image that the tasks actually run. Only set if no task runs the specification's image, because its update is
   * paused or waiting.
   */
  runningImage?: string;
}

export const serviceColumns: readonly ListColumn<ServiceRow>[] = [
  { key: 'ID', header: 'ID', value: ({ service }) => shortenId(service.id) },
  { key: 'Name', header: 'NAME', value: ({ service }) => service.spec.name },
  { key: 'Mode', header: 'MODE', value: ({ service }) => formatMode(service.spec) },
  { key: 'Replicas', header: 'REPLICAS', value: formatReplicas },
  {
    key: 'Image',
    header: 'IMAGE',
    value: ({ service }) => formatFamiliarImage(service.spec.task_template.container_spec.image),
    // Only the table shows the running image. With --format, scripts get the specification's image, as from Docker.
    cell: ({ service, runningImage }) =>
      formatFamiliarImage(runningImage ?? service.spec.task_template.container_spec.image),
  },
  {
    key: 'Ports',
    header: 'PORTS',
    value: ({ service }) => formatPublishedPorts(service.endpoint?.ports ?? service.spec.endpoint_spec?.ports ?? []),
  },
  { key: 'RunningTasks', header: 'RUNNING', value: ({ running }) => running, extra: true },
  { key: 'DesiredTasks', header: 'DESIRED', value: ({ desired }) => desired, extra: true },
  { key: 'CompletedTasks', header: 'COMPLETED', value: ({ completed = 0 }) => completed, extra: true },
];

/** Returns a line for each service whose new image runs nowhere. */
export function listRunningImageNotes(rows: readonly ServiceRow[]): string[] {
  return rows.flatMap(({ service, runningImage }) => {
    const { name, task_template: task } = service.spec;
    if (runningImage === undefined) return [];
    const [old, next] = [runningImage, task.container_spec.image].map(formatFamiliarImage);
    return [`${name} still runs ${old === next ? `an earlier build of ${old}` : `${old}, not ${next}`}.`];
  });
}

/** Returns the mode as lists show it. */
const formatMode = (spec: ServiceSpec): string => getServiceMode(spec).replace('_', ' ');

/**
 * Returns "running/desired". For a job, it adds how many of all its tasks have completed. The total of a global job is
 * the sum of the desired and the completed tasks (docker/cli, cli/command/service/formatter.go).
 */
function formatReplicas({ service, running, desired, completed = 0 }: ServiceRow): string {
  const { mode } = service.spec;
  if (service.stopped) return `${running}/${desired} (stopped)`;
  if (mode.replicated_job ?? mode.global_job) {
    const total = mode.replicated_job ? getJobSize(service.spec).completions : desired + completed;
    return `${running}/${desired} (${completed}/${total} completed)`;
  }
  const maxPerNode = mode.global ? 0 : (service.spec.task_template.placement?.max_replicas ?? 0);
  return `${running}/${desired}${maxPerNode > 0 ? ` (max ${maxPerNode} per node)` : ''}`;
}

export function formatPortList(ports: readonly PortConfig[]): string {
  return ports
    .map((port) => `${formatHostIp(port)}:${port.published_port}->${port.target_port}/${port.protocol}`)
    .join(',');
}

/** Returns the address of the node at which a port is published. "*" means every address. */
function formatHostIp({ host_ip: ip }: PortConfig): string {
  if (ip === '') return '*';
  return ip.includes(':') ? `[${ip}]` : ip;
}

/**
 * Returns the ports that every node publishes. Consecutive ports are one range if their targets are also consecutive,
 * or the same port.
 */
function formatPublishedPorts(ports: readonly PortConfig[]): string {
  const ingress = ports.filter((port) => port.publish_mode === 'ingress' && port.published_port > 0);
  ingress.sort(
    (a, b) => compare(a.protocol, b.protocol) || compare(a.host_ip, b.host_ip) || a.published_port - b.published_port,
  );
  const ranges: { first: PortConfig; last: PortConfig }[] = [];
  for (const port of ingress) {
    const lastRange = ranges.at(-1);
    if (lastRange && canExtendRange(lastRange, port)) lastRange.last = port;
    else ranges.push({ first: port, last: port });
  }
  const formatRange = (first: number, last: number): string => (last > first ? `${first}-${last}` : String(first));
  return ranges
    .map(({ first, last }) => {
      const published = formatRange(first.published_port, last.published_port);
      return `${formatHostIp(first)}:${published}->${formatRange(first.target_port, last.target_port)}/${first.protocol}`;
    })
    .join(', ');
}

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);

function canExtendRange({ first, last }: { first: PortConfig; last: PortConfig }, port: PortConfig): boolean {
  if (port.protocol !== last.protocol || port.host_ip !== last.host_ip) return false;
  if (port.published_port !== last.published_port + 1) return false;
  const hasSingleTarget = first.target_port === last.target_port;
  return port.target_port === last.target_port + 1
    ? !hasSingleTarget || first === last
    : hasSingleTarget && port.target_port === last.target_port;
}
