/**
 * Renders the files that HAProxy loads: its backends, route maps, list of certificates, and "holds". A hold is the time
 * until which a backend queues requests. The names of backends and servers encode their properties, so those are
 * parsed from the names. Pure.
 */
import { createHash } from 'node:crypto';
import { limits } from '../../lib/limits.js';
import { COMPRESSION_RULES } from './compression.js';
import {
  BACKENDS_FILE,
  getCertificateFile,
  CERTIFICATES_FILE,
  FALLBACK_CERTIFICATE,
  HOLDS_FILE,
  toContainerPath,
  getRouteMapFile,
} from './paths.js';
import {
  parseBackendName,
  SCHEMES,
  parseServerName,
  type BackendRules,
  type BackendServer,
  type ProxyPlan,
  type ServerWeights,
} from './setup.js';
import { formatSection } from './syntax.js';
import { buildHoldRules } from './waiting-room.js';

/** The names of certificates, by host. */
export type CertificateNames = ReadonlyMap<string, string>;

/** Returns the content of each file, by file name. */
export function buildSetupFiles(plan: ProxyPlan, certificates: CertificateNames): Map<string, string> {
  const { routes, holds } = plan;
  const joinLines = (items: readonly string[]): string => items.map((line) => `${line}\n`).join('');
  const certificateLines = [...certificates].map(([host, name]) => formatCertificateLine(host, name));
  return new Map([
    [BACKENDS_FILE, buildBackendsFile(plan)],
    [HOLDS_FILE, joinLines([...(holds ?? [])].map((pair) => pair.join(' ')))],
    ...SCHEMES.map(
      (scheme) => [getRouteMapFile(scheme), joinLines([...routes[scheme]].map((pair) => pair.join(' ')))] as const,
    ),
    // The first certificate is HAProxy's default.
    [CERTIFICATES_FILE, joinLines([toContainerPath(getCertificateFile(FALLBACK_CERTIFICATE)), ...certificateLines])],
  ]);
}

/**
 * Returns a line of HAProxy's certificate list. The line restricts the certificate to this host, whatever other names
 * the certificate has.
 */
export const formatCertificateLine = (host: string, name: string): string =>
  `${toContainerPath(getCertificateFile(name))} ${host}`;

const NO_RULES: BackendRules = { name: '', lines: [], sections: [], failsFast: false, compresses: true };

/**
 * Renders the sections of all backends. A backend's name includes the key of its request rules (access control, rate
 * limits and so on) in `rules`, or "" if it has none. A backend whose key is no longer in `rules` is left out, so
 * requests for it get 404.
 */
function buildBackendsFile(plan: ProxyPlan): string {
  const { backends, rules, holds } = plan;
  const sections = [...backends].flatMap(([name, servers]) => {
    const rulesName = parseBackendName(name).rules;
    /** With `failsFast`, a request gets only the usual few retries, even if its task may be about to be replaced. */
    const backendRules = rulesName === '' ? NO_RULES : rules.get(rulesName);
    if (!backendRules) return [];
    const lines = [
      ...backendRules.lines,
      ...(backendRules.compresses ? COMPRESSION_RULES : []),
      ...buildHoldRules({ isHeld: holds?.has(name) ?? false, failsFast: backendRules.failsFast }),
    ];
    return [...backendRules.sections, buildBackendSection(name, lines, servers)];
  });
  return [...new Set(sections)].join('');
}

function buildBackendSection(name: string, rules: readonly string[], servers: ServerWeights): string {
  const { isSticky, protocol, timeout } = parseBackendName(name);
  /**
   * 0 means that the backend has no timeout of its own, so the proxy's default applies. Backends that speak HTTP/2
   * (`h2c`) get the timeout for streams instead.
   */
  const idleTimeout = timeout || (protocol === 'h2c' ? limits.route_stream_idle_ms : 0);
  return formatSection(`backend ${name}`, [
    ...(isSticky ? ['balance source', 'hash-type consistent'] : ['balance roundrobin']),
    // With HTTP/2, a task announces that it closes a connection, so reusing connections loses no request.
    ...(protocol === 'h2c' ? ['http-reuse always'] : []),
    // This time includes the TLS handshake, for which the task's program must run.
    ...(protocol === 'https' ? ['timeout connect 2s'] : []),
    ...(idleTimeout > 0 ? [`timeout server ${idleTimeout}ms`, `timeout tunnel ${idleTimeout}ms`] : []),
    ...rules,
    ...[...servers].map(([server, weight]) => `server ${server} ${formatServerOptions(name, server, weight)}`),
  ]);
}

/**
 * Makes HAProxy close idle connections before the task does. If a task closes one just when HAProxy reuses it, that
 * request is lost. Gunicorn closes them after 2 s, Node.js and Apache after 5 s. With this option, HAProxy closes half
 * of its unneeded connections every 100 ms, so 50 are gone within a second.
 */
const CLOSE_IDLE_CONNECTIONS_EARLY = 'pool-purge-delay 100ms';

const PROTOCOL_OPTIONS: Record<BackendServer['protocol'], string> = {
  http: CLOSE_IDLE_CONNECTIONS_EARLY,
  // Few servers accept WebSockets over HTTP/2.
  h2c: 'proto h2 ws h1',
  // Such programs make their own certificates, which no authority has signed.
  https: `ssl verify none sni req.fhdr(host),field(1,:) ${CLOSE_IDLE_CONNECTIONS_EARLY}`,
};

/** Returns the text after a server's name, both in a configuration file and in the command `add server`. */
export function formatServerOptions(backend: string, server: string, weight: number): string {
  const { address, port, protocol } = parseServerName(server);
  return [
    `${address}:${port} weight ${weight}`,
    PROTOCOL_OPTIONS[protocol],
    ...(parseBackendName(backend).isSticky ? [`id ${computeServerId(server)}`] : []),
  ].join(' ');
}

/**
 * Derives a server's id from its name, so that the id is the same on all nodes and after each reload. HAProxy's
 * consistent hashing, which sticky backends use, places servers by their ids.
 */
const computeServerId = (server: string): number =>
  1 + (createHash('sha256').update(server).digest().readUInt32BE() >>> 2);
