/**
 * Builds the part of HAProxy's configuration that changes only with a reload: global settings, defaults and frontends.
 * It is valid from HAProxy 2.6 on. Pure.
 *
 * A frontend looks up a request's route in a map, and stores the destination in `txn.to`, as "backend|argument|id of
 * the service, if it logs requests". The backend is that of a service, or one with a fixed response, such as a
 * redirect. A worker is an HAProxy process. After a reload, an old worker hands its requests over to the newest worker
 * through a Unix socket. While a service has no task, its requests are held (paused) by the rules from waiting-room.ts.
 */
import { createHash } from 'node:crypto';
import { limits } from '../../lib/limits.js';
import { LISTEN_PORTS } from '../../model/route/ports.js';
import { HEALTH_PATH } from '../../model/route/settings.js';
import {
  CERTIFICATES_FILE,
  toContainerPath,
  getRelaySocketFile,
  REQUESTS_SOCKET,
  getRouteMapFile,
  WORKER_SOCKET,
} from './paths.js';
import { REPORT_BYTES_MAX, REPORT_FORMAT } from './request-line.js';
import {
  FIXED_RESPONSES,
  CHALLENGE_PATH,
  HANDED_OVER_VARIABLE,
  SCHEMES,
  UNAVAILABLE_MESSAGE,
  type FixedResponse,
  type Scheme,
  type StaticProxySettings,
} from './setup.js';
import {
  formatCommonSection,
  formatSection,
  guardSectionsByVersion,
  guardByVersion,
  formatTextResponse,
} from './syntax.js';
import { SHARED_BACKEND_RULES, UPGRADE_RULES, WAITING_SECTIONS } from './waiting-room.js';

/** The user `haproxy` of the official image. It needs no entry in /etc/passwd. */
const WORKER_USER = 99;

export interface SettingsFile {
  text: string;
  /** A hash of the text. A worker reports it as its `description`, which shows what the worker has loaded. */
  digest: string;
}

export function buildSettingsFile(settings: StaticProxySettings): SettingsFile {
  const sections = [
    ...(settings.logsRequests ? [formatSection('ring requests', REQUEST_LOG_RING)] : []),
    formatSection('defaults common', DEFAULTS),
    ...SCHEMES.flatMap((scheme) => [
      formatCommonSection(`frontend ${scheme}`, buildPublicFrontend(scheme, settings)),
      formatCommonSection(`backend to_newest_${scheme}`, buildHandoverBackend(scheme)),
      formatCommonSection(`frontend from_old_${scheme}`, buildHandoverFrontend(scheme, settings)),
    ]),
    ...FIXED_RESPONSES.map((kind) => formatCommonSection(`backend ${kind}`, FIXED_RESPONSE_RULES[kind])),
    guardSectionsByVersion('3.0', [
      formatCommonSection(`backend ${STREAMS_TABLE}`, [
        'stick-table type string len 256 size 100k expire 1s store conn_cur',
      ]),
    ]),
    WAITING_SECTIONS,
    formatCommonSection('defaults services', buildServiceDefaults(settings)),
  ].join('');
  const digest = createHash('sha256').update(GLOBAL_SETTINGS.join()).update(sections).digest('hex').slice(0, 16);
  return { text: formatSection('global', [`description ${digest}`, ...GLOBAL_SETTINGS]) + sections, digest };
}

const GLOBAL_SETTINGS = [
  `uid ${WORKER_USER}`,
  `gid ${WORKER_USER}`,
  `stats socket ${toContainerPath(WORKER_SOCKET)} mode 600 level admin expose-fd listeners`,
  'stats timeout 1m',
  // Otherwise a program of the host could listen on the same ports, and get a part of the connections.
  'noreuseport',
  // HAProxy reserves memory for each file that it may open, and some engines allow a billion.
  'fd-hard-limit 262144',
  `hard-stop-after ${limits.proxy_old_worker_ms}ms`,
  `mworker-max-reloads ${limits.proxy_old_workers_max}`,
  'ssl-default-bind-options ssl-min-ver TLSv1.2',
  'ssl-load-extra-files none',
  // All headers must fit into one buffer, with the URL, our own headers and HAProxy's metadata for each header.
  `tune.bufsize ${limits.route_header_bytes + 8192}`,
  `tune.http.maxhdr ${limits.route_headers + 56}`,
  ...guardByVersion('3.0', ['tune.stick-counters 6']),
];

const DEFAULTS = [
  'mode http',
  // Unless a route says otherwise, only a request that was not sent is retried, each time with another task.
  'timeout connect 500ms',
  'retries 5',
  'retry-on conn-failure',
  'option redispatch 1',
  'timeout http-request 10s',
  'option http-ignore-probes',
  // Longer than the minute for which load balancers commonly keep their connections.
  'timeout http-keep-alive 75s',
  'timeout client 75s',
  'timeout client-fin 30s',
  'timeout server 5m',
  `timeout tunnel ${limits.route_stream_idle_ms}ms`,
  // A client may be sending a request just when an old worker would close its idle connection.
  'option idle-close-on-response',
  // A request ends when its client closes the connection. That is the default only since HAProxy 3.3.
  'option abortonclose',
];

/** A worker never waits for its ring buffer. If the buffer is full, lines are lost. */
const REQUEST_LOG_RING = [
  'format raw',
  `maxlen ${REPORT_BYTES_MAX}`,
  `size ${limits.request_log_buffer_bytes}`,
  'timeout connect 1s',
  'timeout server 24d',
  `server agent unix@${toContainerPath(REQUESTS_SOCKET)}`,
];

/**
 * Broken connections have the level `info`, and so are not logged. HAProxy builds no line for a request with the level
 * `silent`.
 */
const buildLoggingRules = (condition = ''): string[] => [
  `log ring@requests len ${REPORT_BYTES_MAX} local0 notice`,
  `log-format "${REPORT_FORMAT}"`,
  'acl logged var(txn.to),field(3,|) -m len gt 0',
  'http-request set-log-level silent',
  `http-request set-log-level notice if logged${condition}`,
  `http-request set-var(txn.host) ${HOST_EXPRESSION} if logged`,
  'http-request set-var(txn.method) method if logged',
];

/** The defaults for the backends of services, which follow in the next configuration file. */
const buildServiceDefaults = ({ source: sourceAddress }: StaticProxySettings): string[] => [
  // Connections to tasks come from the node's own address in the ingress network. The gateway address would not do:
  // every node has the same, so a task's response would stay on the task's node.
  ...(sourceAddress === '' ? [] : [`source ${sourceAddress}`]),
  `http-error status 503 content-type text/plain string "${UNAVAILABLE_MESSAGE}\\n"`,
  // TCP keepalives end the wait for a task whose node has died, even if no manager reports that.
  'option srvtcpka',
  'srvtcpka-idle 10s',
  'srvtcpka-intvl 3s',
  'srvtcpka-cnt 4',
  ...guardByVersion('3.0', [...SEND_ONCE_RULES, ...COUNT_STREAMS_RULES]),
  ...UPGRADE_RULES,
  ...SHARED_BACKEND_RULES,
];

/**
 * Keeps browsers from repeating a request other than GET or HEAD. When a reused connection to a task breaks, HAProxy
 * tells the client that its request was not processed, and browsers then repeat it. So such a request gets a new
 * connection, whose failure causes a 502 instead. To force a new connection, the first rule sets an explicit IP type of
 * service (the usual 0), which selects a separate connection pool. The second rule sets "connection: close", which
 * keeps that pool empty.
 */
const SEND_ONCE_RULES = [
  'http-request set-bc-tos 0 if !METH_GET',
  'http-request set-header connection close if !METH_GET !{ req.hdr(upgrade) -m found }',
];

/**
 * The stick table that counts open WebSockets and event streams, by "backend/server". Such streams never end by
 * themselves.
 */
export const STREAMS_TABLE = 'streams';
const COUNT_STREAMS_RULES = [
  'acl has_events res.hdr(content-type) -m beg -i text/event-stream',
  'http-response set-var-fmt(txn.stream) %b/%s if { status 101 } || has_events METH_GET',
  `http-response track-sc3 var(txn.stream) table ${STREAMS_TABLE}`,
];

const HOST_EXPRESSION = 'req.fhdr(host),field(1,:/),lower,rtrim(.)';
const UNLESS_FOUND = ' unless { var(txn.to) -m found }';

/**
 * Drops the headers that describe only one connection. Some balancers send "Connection: upgrade" with every request, which the
 * connection to the waiting room would take for a real upgrade.
 */
const HOP_BY_HOP_RULES = [
  'http-request del-header connection unless { req.hdr(upgrade) -m found }',
  'http-request del-header keep-alive',
  'http-request del-header proxy-connection',
  'http-response del-header keep-alive',
];

function buildPublicFrontend(scheme: Scheme, settings: StaticProxySettings): string[] {
  const { hasIpv6, trustedNetworks, logsRequests } = settings;
  const tls = scheme === 'https' ? ` ssl crt-list ${toContainerPath(CERTIFICATES_FILE)} alpn h2,http/1.1` : '';
  return [
    `bind 0.0.0.0:${LISTEN_PORTS[scheme]}${tls}`,
    ...(hasIpv6 ? [`bind :::${LISTEN_PORTS[scheme]} v6only${tls}`] : []),
    'http-request set-var(txn.path) path',
    `http-request ${formatTextResponse(200, 'ok')} if { var(txn.path) -m str ${HEALTH_PATH} }`,
    ...(trustedNetworks.length > 0
      ? buildTrustedBalancerRules(scheme, trustedNetworks)
      : buildForwardedHeaderRules(scheme)),
    ...HOP_BY_HOP_RULES,
    ...buildRoutingRules(scheme, settings),
    // A request that is handed over is logged by the newest worker.
    ...(logsRequests ? buildLoggingRules(` !{ var(${HANDED_OVER_VARIABLE}) -m found }`) : []),
    `use_backend to_newest_${scheme} if { var(${HANDED_OVER_VARIABLE}) -m found }`,
    ...USE_BACKEND_RULES,
  ];
}

const buildHandoverBackend = (scheme: Scheme): string[] => [
  'option http-server-close',
  // The newest worker applies the route's timeout.
  `timeout server ${limits.route_timeout_ms_max}ms`,
  `timeout tunnel ${limits.route_timeout_ms_max}ms`,
  `server newest unix@${toContainerPath(getRelaySocketFile(scheme))} send-proxy-v2`,
];

/** The old worker has already set the forwarding headers. */
const buildHandoverFrontend = (scheme: Scheme, settings: StaticProxySettings): string[] => [
  `bind unix@${toContainerPath(getRelaySocketFile(scheme))} mode 666 accept-proxy`,
  'http-request set-var(txn.path) path',
  ...buildRoutingRules(scheme, settings),
  ...(settings.logsRequests ? buildLoggingRules() : []),
  ...USE_BACKEND_RULES,
];

const BACKEND_EXPRESSION = 'var(txn.to),field(1,|)';
const USE_BACKEND_RULES = [
  `use_backend %[${BACKEND_EXPRESSION}]`,
  `default_backend ${'unknown' satisfies FixedResponse}`,
];

const buildRoutingRules = (scheme: Scheme, { trustedNetworks }: StaticProxySettings): string[] => [
  ...buildRouteLookup(scheme),
  ...(scheme === 'http' && trustedNetworks.length > 0 ? BALANCER_TLS_RULES : []),
  ...CLIENT_TIMEOUTS,
];

/**
 * While a request has not ended, as in a two-way stream, the client timeout applies. Only a frontend can set that
 * timeout, so the frontend reads the protocol and the timeout from the backend's name, which is
 * "service:port:protocol:balancing:timeout".
 */
const CLIENT_TIMEOUTS = guardByVersion('2.9', [
  `http-request set-timeout client ${limits.route_stream_idle_ms}ms if { var(txn.to),field(3,:) -m str h2c }`,
  `http-request set-timeout client ${BACKEND_EXPRESSION},field(5,:) if { ${BACKEND_EXPRESSION},field(5,:) -m int gt 0 }`,
]);

/** Looks up the longest matching path of the host, and failing that of the wildcard that covers the host. */
function buildRouteLookup(scheme: Scheme, condition = ''): string[] {
  const mapLookup = `concat(,txn.path,/),map_beg(${toContainerPath(getRouteMapFile(scheme))})`;
  return [
    `http-request set-var(txn.to) ${HOST_EXPRESSION},${mapLookup}${condition}`,
    `http-request set-var(txn.to) '${HOST_EXPRESSION},regsub("^[^.]+",*),${mapLookup}'${UNLESS_FOUND}`,
  ];
}

function buildForwardedHeaderRules(scheme: Scheme, condition = ''): string[] {
  return [
    'del-header x-forwarded- -m beg',
    'del-header forwarded',
    'set-header x-real-ip %[src]',
    'add-header x-forwarded-for %[src]',
    `add-header x-forwarded-proto ${scheme}`,
    'add-header x-forwarded-host %[req.fhdr(host)]',
  ].map((action) => `http-request ${action}${condition}`);
}

/**
 * Keeps the forwarding headers that a trusted load balancer has set. Sticky services then choose a task by the original
 * client's address.
 */
function buildTrustedBalancerRules(scheme: Scheme, networks: readonly string[]): string[] {
  const addHeaderIfMissing = (header: string, value: string): string =>
    `http-request add-header ${header} ${value} if trusted !{ req.fhdr(${header}) -m found }`;
  return [
    ...networks.map((network) => `acl balancer src ${network}`),
    'http-request set-var(txn.balancer) src if balancer',
    'acl trusted var(txn.balancer) -m found',
    ...buildForwardedHeaderRules(scheme, ' if !trusted'),
    'http-request set-src req.hdr_ip(x-forwarded-for,-1) if trusted',
    'http-request add-header x-forwarded-for %[var(txn.balancer)] if trusted',
    // Balancers pass this header on from their clients.
    'http-request set-header x-real-ip %[src] if trusted',
    addHeaderIfMissing('x-forwarded-proto', scheme),
    addHeaderIfMissing('x-forwarded-host', '%[req.fhdr(host)]'),
  ];
}

/**
 * A load balancer that terminates TLS forwards HTTPS requests to us as HTTP. We would redirect to HTTPS a client that
 * already uses it. So these rules look such requests up again, among the HTTPS routes.
 */
const BALANCER_TLS_RULES = [
  `acl wants_tls ${BACKEND_EXPRESSION} -m str ${(['to_https', 'uncertified'] satisfies FixedResponse[]).join(' ')}`,
  'http-request unset-var(txn.to) if wants_tls { req.hdr(x-forwarded-proto,1) -m str -i https }',
  ...buildRouteLookup('https', UNLESS_FOUND),
];

const RESPONSE_ARGUMENT = '%[var(txn.to),field(2,|)]';

/**
 * The backends whose responses the proxy generates itself. `unknown`: no route matches. `uncertified`: the host name
 * has no certificate yet. `closed`: the service is unavailable. `challenge` answers an ACME HTTP-01 challenge.
 */
const FIXED_RESPONSE_RULES: Record<FixedResponse, string[]> = {
  unknown: [`http-request ${formatTextResponse(404, 'No site is served at this address.')}`],
  uncertified: [`http-request ${formatTextResponse(503, 'This site has no certificate yet. Try again in a minute.')}`],
  closed: [`http-request ${formatTextResponse(503, UNAVAILABLE_MESSAGE)}`],
  maintenance: [
    'http-request set-var(txn.page) var(txn.to),field(2,|),b64dec',
    // HAProxy before 3.2 may send a line end as "%0A", so replace control characters with spaces.
    '.if !version_atleast(3.2)',
    `http-request set-var(txn.page) 'var(txn.page),regsub("[[:cntrl:]]"," ",g)'`,
    '.endif',
    `http-request return status 503 content-type "text/html; charset=utf-8" lf-string %[var(txn.page)] hdr cache-control no-store hdr retry-after 60`,
  ],
  to_https: [`http-request redirect prefix https://%[${HOST_EXPRESSION}] code 308`],
  redirect: [`http-request redirect prefix ${RESPONSE_ARGUMENT} code 308`],
  // The argument is "old path=new path=origin".
  moved: [
    `http-request set-var(txn.moved) 'var(txn.to),field(2,|),concat(=,txn.path)'`,
    // The new path loses its final slash if the rest of the request's path begins with one.
    String.raw`http-request set-var(txn.moved) 'var(txn.moved),regsub("^([^=]*)=([^=]*)/=([^=]*=\1/)","\1=\2=\3")'`,
    String.raw`http-request set-var(txn.moved) 'var(txn.moved),regsub("^([^=]*)=([^=]*)=[^=]*=\1","/\2")'`,
    // Browsers would read a location that begins with two slashes as another host.
    String.raw`http-request set-var(txn.moved) 'var(txn.moved),regsub("^[/\x5c]+",/)'`,
    'http-request set-path %[var(txn.moved)]',
    'http-request redirect location %[var(txn.to),field(2,|),field(3,=)]%[pathq] code 308',
  ],
  challenge: [
    `acl token path -m reg '^${CHALLENGE_PATH.replace('.', '[.]')}[A-Za-z0-9_-]{1,256}$'`,
    `http-request return status 200 content-type text/plain lf-string %[path,field(4,/)].${RESPONSE_ARGUMENT} if token`,
    `http-request ${formatTextResponse(404, 'This is no token of a challenge.')}`,
  ],
};
