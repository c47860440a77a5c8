/**
 * What a worker of HAProxy serves. Names say all about a backend and a server but its weight, and a digest stands for
 * rules. So a worker's setup can be read back from the worker, and nothing else has to be remembered.
 */
import type { Millis } from '../../lib/clock.js';
import type { Route } from '../../proto/types.js';

export const SCHEMES = ['http', 'https'] as const;
export type Scheme = (typeof SCHEMES)[number];

/** Weights, by the names of servers. */
export type Servers = ReadonlyMap<string, number>;

export interface Setup {
  /** By name. Only a reload adds one. */
  backends: ReadonlyMap<string, Servers>;
  /**
   * From "host/path/" to a destination: the name of a backend, or an answer of the proxy itself. The final slash keeps
   * "/api" from matching "/apix".
   */
  routes: Readonly<Record<Scheme, ReadonlyMap<string, string>>>;
  /** Until when backends hold requests, by their names and the host's clock. Undefined: this worker cannot hold. */
  holds: ReadonlyMap<string, Millis> | undefined;
}

/** A setup with all that is needed to start a worker. */
export interface Plan extends Setup {
  /** By their names. */
  rules: ReadonlyMap<string, Rules>;
}

/** What a backend does to requests before a task gets them. */
export interface Rules {
  name: string;
  lines: readonly string[];
  /** Those that the lines refer to. Several backends may share one. */
  sections: readonly string[];
  /** Whether a request gets only the usual few tries, even if its task may be about to get a successor. */
  failsFast: boolean;
}
export const rulesName = (isPrivate: boolean, digest: string): string =>
  `${isPrivate ? 'private' : 'public'}-${digest}`;
export const isPrivateBackend = (name: string): boolean => backendOf(name).rules.startsWith('private');

/** What only a reload changes, besides the backends. */
export interface Settings {
  /** The address from which tasks are asked. "": the kernel chooses. */
  source: string;
  trustedNetworks: readonly string[];
  hasIpv6: boolean;
  /** Whether any route does. */
  logsRequests: boolean;
}

/** Set in an old worker, which cannot change its servers any more. It then passes its requests to the newest. */
export const HANDED_OVER = 'proc.handed_over';

export const UNAVAILABLE = 'This site is not available at present.';

/** RFC 8555, section 8.3. */
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';

/** The proxy's own answers. In a route, `redirect`, `challenge` and `maintenance` are followed by "|" and an argument. */
export const ANSWERS = [
  'unknown',
  'uncertified',
  'to_https',
  'redirect',
  'challenge',
  'closed',
  'maintenance',
] as const;
export type FixedResponse = (typeof ANSWERS)[number];

export const answer = (kind: FixedResponse, argument?: string): string => (argument ? `${kind}|${argument}` : kind);
export const isAnswer = (destination: string): boolean => ANSWERS.some((kind) => kind === backendIn(destination));
export const backendIn = (destination: string): string => destination.split('|')[0] ?? '';

/** A third field names the service under which requests are logged. It is no part of a backend, which must drain. */
export function logged(destination: string, serviceId: string): string {
  const [backend, argument = ''] = destination.split('|');
  return [backend, argument, serviceId].join('|');
}

type Protocol = Route['protocol'];

/** The tasks of a service, at one port. */
export interface Backend {
  serviceId: string;
  port: number;
  protocol: Protocol;
  isSticky: boolean;
  /** That of the route. 0: the defaults. */
  timeout: Millis;
  /** Their name. "": it has none. */
  rules: string;
}
export function backendName({ serviceId, port, protocol, isSticky, timeout, rules }: Backend): string {
  const rare = rules === '' ? (timeout > 0 ? [timeout] : []) : [timeout, rules];
  return [serviceId, port, protocol, isSticky ? 'sticky' : 'turns', ...rare].join(':');
}
export const isOfService = (backend: string): boolean => backend.includes(':');
export function backendOf(name: string): Backend {
  const [serviceId = '', port, protocol, choice, timeout = 0, rules = ''] = name.split(':');
  return {
    serviceId,
    port: Number(port),
    protocol: protocol as Protocol,
    isSticky: choice === 'sticky',
    timeout: Number(timeout),
    rules,
  };
}

export interface Server {
  taskId: string;
  address: string;
  port: number;
  protocol: Protocol;
}
export const serverName = ({ taskId, address, port, protocol }: Server): string =>
  [taskId, address, port, protocol].join(':');
export function serverOf(name: string): Server {
  const [taskId = '', address = '', port, protocol] = name.split(':');
  return { taskId, address, port: Number(port), protocol: protocol as Protocol };
}
