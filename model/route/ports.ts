/**
 * The ports on which the reverse proxies listen, and the ports at which they reach a service's tasks. A service's HTTP
 * route either leads to a port of its tasks, or redirects. A task's `route_ports` are the ports to which the routes led
 * for that task's version.
 */
import type { PortConfig, Route, ServiceSpec, Task } from '../../proto/types.js';

type RoutedSpec = Pick<ServiceSpec, 'routes'>;

/** The TCP ports on which each proxy listens. */
export const LISTEN_PORTS = { http: 80, https: 443 } as const;

/** No service may publish these ports while there are routes. UDP is for HTTP/3. */
export const PROXY_PORTS: readonly string[] = ['tcp/80', 'tcp/443', 'udp/443'];

export const isProxyPort = ({ protocol, published_port }: PortConfig): boolean =>
  PROXY_PORTS.includes(`${protocol}/${published_port}`);

export const listTcpTargetPorts = (ports: readonly Pick<PortConfig, 'protocol' | 'target_port'>[]): number[] => [
  ...new Set(ports.flatMap(({ protocol, target_port }) => (protocol === 'tcp' ? [target_port] : []))),
];

export const leadsToTasks = (route: Route): boolean => route.redirect === '';

export const listRoutePorts = ({ routes }: RoutedSpec): number[] =>
  [...new Set(routes.filter(leadsToTasks).map(({ port }) => port))].sort((a, b) => a - b);

/**
 * Handles a service that has changed the single port to which its routes lead. Returns the old port for a task from
 * before that change, which gets its requests there until it is replaced. Returns undefined otherwise, and also with
 * several ports, where it is unknown which old port corresponds to which new one.
 */
export function findFormerRoutePort(
  { route_ports: taskPorts }: Pick<Task, 'route_ports'>,
  spec: RoutedSpec,
): number | undefined {
  const servicePorts = taskPorts.length === 1 ? listRoutePorts(spec) : [];
  return servicePorts.length === 1 && servicePorts[0] !== taskPorts[0] ? taskPorts[0] : undefined;
}
