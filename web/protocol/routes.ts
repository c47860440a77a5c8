/** The routes of services, and the proxies that serve them. */
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { Call } from './messages.js';

export interface RouteSummary {
  /** The host with the path: "shop.example.com/api". */
  name: string;
  /** Where a browser reaches it. "": its host has a wildcard. */
  url: string;
  service: string;
  target: Tasks | Redirect;
  /** Null: it is served by plain HTTP only. */
  certificate: Certificate | null;
  /** As options of the short form: "rate=10/s". */
  rules: string[];
  isInMaintenance: boolean;
  /** Why it answers nobody. "": it is open. */
  closed: string;
  /** The names of the nodes that answer 503, since they are too old for rules or maintenance. */
  closedOn: string[];
}

export interface Tasks {
  port: number;
  serving: number;
  wanted: number;
}

export interface Redirect {
  redirect: string;
}

export interface Certificate extends Pick<CertificateReport, 'state' | 'issuer' | 'problem'> {
  /** "": there is none yet. */
  expiresAt: string;
  /** "": none is planned. */
  nextAttemptAt: string;
}

export interface ProxySummary {
  nodeId: string;
  address: string;
  /**
   * `outdated`: it serves an older configuration. `blocked`: the host's firewall refuses visitors. `absent`: the node
   * runs none, or does not answer.
   */
  state: ProxyStatus['state'] | 'outdated' | 'blocked' | 'absent';
  /** Why it is in this state. "": there is nothing to say. */
  why: string;
  image: string;
}

export interface Routes {
  /** Sorted by host and path. */
  routes: RouteSummary[];
  proxies: ProxySummary[];
}

export interface RouteCalls {
  /** `service`: only the routes of this one. "": all. */
  routes: Call<{ service: string }, Routes>;
}
