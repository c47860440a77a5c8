/** Infers from the specifications of a stack whether one of its services calls another over the network. */
import type { ServiceSpec } from '../../proto/types.js';

const NETWORK_PROBE = /https?:\/\/|localhost|127\.0\.0\.1|\/dev\/tcp\/|\b(curl|wget|nc|grpc[-_]health[-_]probe)\b/;

/**
 * Whether the service's health or readiness check connects to a port. A background worker's check usually looks for a
 * process or a file instead.
 */
function probesPort({ task_template: { ready, container_spec: container } }: ServiceSpec): boolean {
  const checkCommand = [...(ready?.command ?? []), ...(container.healthcheck?.test ?? [])];
  return Boolean(ready?.path) || NETWORK_PROBE.test(checkCommand.join(' '));
}

/**
 * Whether `caller` seems to call `service`. Either `caller` mentions it as a host in its environment or command, or
 * `caller` depends on it and its health or readiness check shows that it listens on a port.
 */
export function callsService(caller: ServiceSpec, service: ServiceSpec): boolean {
  if (caller.name === service.name) return false;
  const dependsOnService = caller.depends_on.some((dependency) => dependency.service === service.name);
  return (dependsOnService && probesPort(service)) || mentionsServiceHost(getSettingsText(caller), service);
}

/** Returns the parts of a specification in which a service is told the names of hosts. */
export function getSettingsText({ task_template }: ServiceSpec): string {
  const { env, command, args } = task_template.container_spec;
  return [...env, ...command, ...args].join('\n');
}

export const mentionsServiceHost = (text: string, { name, task_template: { networks } }: ServiceSpec): boolean =>
  mentionsHost(text, [name, ...networks.flatMap(({ aliases }) => aliases)]);

/** Whether the text contains one of the names in a URL, before a port, or as the value of a host setting. */
export function mentionsHost(text: string, names: readonly string[]): boolean {
  const host = `(?:tasks\\.)?(?:${names.map((alias) => alias.replace(/\W/g, '\\$&')).join('|')})`;
  const hostPrefix = `(?:://(?:[^\\s/@]*@)?|(?:host|hostname|addr|address|server|upstream|reverse_proxy)["']?[=: \\t]+["']?)`;
  return new RegExp(`${hostPrefix}${host}(?![\\w.-])|(?<![\\w./-])${host}:\\d{2,5}\\b`, 'i').test(text);
}
