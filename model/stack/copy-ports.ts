/**
 * An isolated copy of a stack has no routes and publishes no ports. Labels keep the original's, since an open port is
 * the only sign that a task without a check has started.
 */
import type { ServiceSpec, Task } from '../../proto/types.js';
import { COPY_PUBLISHED_PORTS_LABEL, COPY_ROUTED_PORTS_LABEL } from '../labels.js';
import { getPublishedPorts } from '../network/needs.js';
import { listRoutePorts, listTcpTargetPorts } from '../route/ports.js';

type Labels = Record<string, string>;

/** Returns the labels for the copy of this service. */
export function buildCopyPortLabels(original: ServiceSpec): Labels {
  const [routed, published] = [listRoutePorts(original), listTcpTargetPorts(getPublishedPorts(original))];
  return {
    ...(routed.length > 0 && { [COPY_ROUTED_PORTS_LABEL]: routed.join() }),
    ...(published.length > 0 && { [COPY_PUBLISHED_PORTS_LABEL]: published.join() }),
  };
}

const PORT_MAX = 65_535;

const parsePorts = (label = ''): number[] =>
  label
    .split(',')
    .map(Number)
    .filter((port) => Number.isInteger(port) && port > 0 && port <= PORT_MAX);

/** Returns the ports that a task without a check must open before it runs: its routed ones, or its original's. */
export const listAwaitedPorts = ({ route_ports, service_labels }: Pick<Task, 'route_ports' | 'service_labels'>) =>
  route_ports.length > 0 ? route_ports : parsePorts(service_labels[COPY_ROUTED_PORTS_LABEL]);

/** Returns the ports on which the original of a copy's task serves: its routed ones, or else its published ones. */
export const listOriginalPorts = ({ service_labels: labels }: Pick<Task, 'service_labels'>): number[] =>
  parsePorts(labels[COPY_ROUTED_PORTS_LABEL] ?? labels[COPY_PUBLISHED_PORTS_LABEL]);
