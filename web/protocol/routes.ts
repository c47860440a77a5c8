/**
 * The web UI's data about HTTP routes, and about the reverse proxy on each node that serves them. A route sends the
 * requests for a host name and a URL path to a service, or redirects them.
 */
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { CallSignature } from './messages.js';

export interface RouteSummary {
  /** The host and the path, such as "shop.example.com/api". */
  name: string;
  /** The URL at which a browser reaches the route. "" if the host has a wildcard. */
  url: string;
  service: string;
  target: RouteTaskTarget | RouteRedirectTarget;
  /** Null if the route is served only over plain HTTP. */
  certificate: RouteCertificateSummary | null;
  /** The route's rules for requests, written as options of a one-line route definition, such as "rate=10/s". */
  rules: string[];
  isInMaintenance: boolean;
  /** Why the route rejects all requests. "" if it is open. */
  closed: string;
}

/** `serving` is the number of tasks that get requests, and `wanted` is the desired number. */
export interface RouteTaskTarget {
  port: number;
  serving: number;
  wanted: number;
}

export interface RouteRedirectTarget {
  redirect: string;
}

export interface RouteCertificateSummary extends Pick<CertificateReport, 'state' | 'issuer' | 'problem'> {
  /** "" if no certificate has been issued yet. */
  expiresAt: string;
  /** The next attempt to obtain a certificate. "" if none is planned. */
  nextAttemptAt: string;
}

export interface ProxySummary {
  nodeId: string;
  address: string;
  /**
   * `outdated`: the proxy serves an older configuration. `blocked`: the host's firewall rejects clients. `absent`: the
   * node runs no proxy, or does not respond.
   */
  state: ProxyStatus['state'] | 'outdated' | 'blocked' | 'absent';
  /** Why the proxy is in this state. May be "". */
  why: string;
  image: string;
}

export interface RoutesOverview {
  /** Sorted by host and path. */
  routes: RouteSummary[];
  proxies: ProxySummary[];
}

export interface RouteViewCalls {
  /** Returns the routes of `service`, or of all services if it is "". */
  routes: CallSignature<{ service: string }, RoutesOverview>;
}
