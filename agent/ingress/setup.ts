/**
 * Describes what a worker process of HAProxy, the node's reverse proxy, is configured with: its backends, their servers
 * (one for each task), and the routes that lead to them. The name of a backend or server encodes all its properties
 * except the weight, with a digest in place of a backend's request rules. So the agent can read the configuration back
 * from the running process, and needs no state of its own.
 */
import type { Millis } from '../../lib/clock.js';
import type { Route } from '../../proto/types.js';

export const SCHEMES = ['http', 'https'] as const;
export type Scheme = (typeof SCHEMES)[number];

/** The weight of each server, by server name. */
export type ServerWeights = ReadonlyMap<string, number>;

export interface WorkerSetup {
  /** By backend name. Only a reload can add a backend. */
  backends: ReadonlyMap<string, ServerWeights>;
  /**
   * Maps "host/path/" to a destination: the name of a backend, or a fixed response of the proxy itself. The final slash
   * keeps "/api" from matching "/apix".
   */
  routes: Readonly<Record<Scheme, ReadonlyMap<string, string>>>;
  /**
   * The backends that keep requests waiting for a task or a dependency, by name. Each value is the wall-clock time
   * at which the waiting ends. Undefined if this process's HAProxy cannot keep requests waiting.
   */
  holds: ReadonlyMap<string, Millis> | undefined;
}

/** A setup with the text of its rules, which is needed to start a worker. */
export interface ProxyPlan extends WorkerSetup {
  /** By `BackendRules.name`. */
  rules: ReadonlyMap<string, BackendRules>;
}

/** What a backend does to requests before a task gets them. */
export interface BackendRules {
  name: string;
  lines: readonly string[];
  /**
   * The HAProxy configuration sections that the directives in `lines` refer to. Several backends may share a section.
   */
  sections: readonly string[];
  /**
   * If true, a failed request gets only the usual few retries. If false, and the backend has only one server, the
   * request gets extra retries, in case that task is about to be replaced.
   */
  failsFast: boolean;
  /** Whether responses with text are compressed. */
  compresses: boolean;
}
export const formatRulesName = (isPrivate: boolean, digest: string): string =>
  `${isPrivate ? 'private' : 'public'}-${digest}`;
export const isPrivateBackend = (name: string): boolean => parseBackendName(name).rules.startsWith('private');

/** The settings that only a reload can change. */
export interface StaticProxySettings {
  /** The source address of connections to tasks. "" lets the kernel choose. */
  source: string;
  trustedNetworks: readonly string[];
  hasIpv6: boolean;
  /** Whether any route logs requests. */
  logsRequests: boolean;
}

/**
 * An HAProxy variable that is set in an old worker process after a reload, since its servers can no longer be changed.
 * The worker then passes its requests to the newest worker.
 */
export const HANDED_OVER_VARIABLE = 'proc.handed_over';

export const UNAVAILABLE_MESSAGE = 'This site is not available at present.';

/** RFC 8555, section 8.3. */
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';

/**
 * The responses that the proxy generates itself. `unknown` is a 404. `uncertified` (the host has no certificate yet)
 * and `closed` are 503s. `challenge` answers an ACME challenge. `moved` is a redirect that replaces the route's
 * path. In a destination, `redirect`, `moved`, `challenge` and `maintenance` are followed by "|" and an argument.
 */
export const FIXED_RESPONSES = [
  'unknown',
  'uncertified',
  'to_https',
  'redirect',
  'moved',
  'challenge',
  'closed',
  'maintenance',
] as const;
export type FixedResponse = (typeof FIXED_RESPONSES)[number];

export const toFixedResponse = (kind: FixedResponse, argument?: string): string =>
  argument ? `${kind}|${argument}` : kind;
export const isFixedResponse = (destination: string): boolean =>
  FIXED_RESPONSES.some((kind) => kind === parseDestinationBackend(destination));
/** The argument of a service's backend while the service is in the first start of an upgrade. */
export const UPGRADING_ARGUMENT = 'upgrading';
export const toServiceDestination = (backend: string, isUpgrading: boolean): string =>
  isUpgrading ? `${backend}|${UPGRADING_ARGUMENT}` : backend;
export const parseDestinationBackend = (destination: string): string => destination.split('|')[0] ?? '';

/**
 * Appends a third field to a destination: the id of the service under which requests are logged. It is not part of the
 * backend's name, since turning logging on or off would then replace the backend, and the old backend would have to
 * drain.
 */
export function withRequestLogging(destination: string, serviceId: string): string {
  const [backend, argument = ''] = destination.split('|');
  return [backend, argument, serviceId].join('|');
}

type Protocol = Route['protocol'];

/** A backend: the tasks of a service, at one port. */
export interface ProxyBackend {
  serviceId: string;
  port: number;
  protocol: Protocol;
  isSticky: boolean;
  /** The route's timeout. 0 means that the proxy's default timeouts apply. */
  timeout: Millis;
  /** The name of the backend's rules, or "" if it has none. */
  rules: string;
}
/** Returns "service:port:protocol:balancing[:timeout[:rules]]". The balancing `turns` means round robin. */
export function formatBackendName({ serviceId, port, protocol, isSticky, timeout, rules }: ProxyBackend): string {
  const optionalFields = rules === '' ? (timeout > 0 ? [timeout] : []) : [timeout, rules];
  return [serviceId, port, protocol, isSticky ? 'sticky' : 'turns', ...optionalFields].join(':');
}
export const isServiceBackend = (backend: string): boolean => backend.includes(':');
export function parseBackendName(name: string): ProxyBackend {
  const [serviceId = '', port, protocol, balancing, timeout = 0, rules = ''] = name.split(':');
  return {
    serviceId,
    port: Number(port),
    protocol: protocol as Protocol,
    isSticky: balancing === 'sticky',
    timeout: Number(timeout),
    rules,
  };
}

export interface BackendServer {
  taskId: string;
  address: string;
  port: number;
  protocol: Protocol;
}
export const formatServerName = ({ taskId, address, port, protocol }: BackendServer): string =>
  [taskId, address, port, protocol].join(':');
export function parseServerName(name: string): BackendServer {
  const [taskId = '', address = '', port, protocol] = name.split(':');
  return { taskId, address, port: Number(port), protocol: protocol as Protocol };
}
