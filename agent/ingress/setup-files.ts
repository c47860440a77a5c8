/**
 * Renders backends, route maps, the deadlines of held requests and the list of certificates as the files that HAProxy
 * loads. Pure.
 */
import { createHash } from 'node:crypto';
import { limits } from '../../lib/limits.js';
import {
  BACKENDS_FILE,
  certificateFile,
  CERTIFICATES_FILE,
  FALLBACK,
  HOLDS_FILE,
  inside,
  routesFile,
} from './paths.js';
import { backendOf, SCHEMES, serverOf, type Plan, type Servers } from './setup.js';
import { section } from './syntax.js';
import { holding } from './waiting-room.js';

/** The names of certificates, by host. */
export type Certificates = ReadonlyMap<string, string>;

/** Returns the content of each file, by file name. */
export function setupFiles({ backends, routes, rules, holds }: Plan, certificates: Certificates): Map<string, string> {
  const lines = (all: readonly string[]): string => all.map((line) => `${line}\n`).join('');
  const listed = [...certificates].map(([host, name]) => certificateLine(host, name));
  return new Map([
    [BACKENDS_FILE, backendsFile({ backends, rules, holds })],
    [HOLDS_FILE, lines([...(holds ?? [])].map((pair) => pair.join(' ')))],
    ...SCHEMES.map((scheme) => [routesFile(scheme), lines([...routes[scheme]].map((pair) => pair.join(' ')))] as const),
    // The first certificate is HAProxy's default.
    [CERTIFICATES_FILE, lines([inside(certificateFile(FALLBACK)), ...listed])],
  ]);
}

/** The certificate serves only this host, whatever other names it has. */
export const certificateLine = (host: string, name: string): string => `${inside(certificateFile(name))} ${host}`;

/** A backend whose rules are no longer known is left out. Requests for it get 404. */
function backendsFile({ backends, rules, holds }: Omit<Plan, 'routes'>): string {
  const sections = [...backends].flatMap(([name, servers]) => {
    const rulesName = backendOf(name).rules;
    const own = rulesName === '' ? { lines: [], sections: [], failsFast: false } : rules.get(rulesName);
    if (!own) return [];
    const lines = [...own.lines, ...holding({ isHeld: holds?.has(name) ?? false, failsFast: own.failsFast })];
    return [...own.sections, backendSection(name, lines, servers)];
  });
  return [...new Set(sections)].join('');
}

function backendSection(name: string, rules: readonly string[], servers: Servers): string {
  const { isSticky, protocol, timeout } = backendOf(name);
  const idle = timeout || (protocol === 'h2c' ? limits.route_stream_idle_ms : 0);
  return section(`backend ${name}`, [
    ...(isSticky ? ['balance source', 'hash-type consistent'] : ['balance roundrobin']),
    // With HTTP/2, a task announces that it closes a connection, so reusing connections loses no request.
    ...(protocol === 'h2c' ? ['http-reuse always'] : []),
    ...(idle > 0 ? [`timeout server ${idle}ms`, `timeout tunnel ${idle}ms`] : []),
    ...rules,
    ...[...servers].map(([server, weight]) => `server ${server} ${serverOptions(name, server, weight)}`),
  ]);
}

/**
 * If a task closes an idle connection just when HAProxy uses it again, that request is lost. So HAProxy must close
 * first: Gunicorn waits 2 s, and Node.js and Apache 5 s. Every 100 ms, HAProxy closes half of the connections that it
 * does not need, so 50 connections are gone within a second.
 */
const CLOSE_FIRST = 'pool-purge-delay 100ms';

/** Returns the text after a server's name, both in a configuration file and in the command `add server`. */
export function serverOptions(backend: string, server: string, weight: number): string {
  const { address, port, protocol } = serverOf(server);
  return [
    `${address}:${port} weight ${weight}`,
    protocol === 'h2c' ? 'proto h2' : CLOSE_FIRST,
    ...(backendOf(backend).isSticky ? [`id ${placeOf(server)}`] : []),
  ].join(' ');
}

/**
 * HAProxy's consistent hash places servers by their ids. These ids are the same on all nodes, and after each reload.
 */
const placeOf = (server: string): number => 1 + (createHash('sha256').update(server).digest().readUInt32BE() >>> 2);
