/** The site under measurement. Its tasks are HAProxy too, which answers by itself, so that they cost little. */
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';

/** The lab resolves the names of its hosts, so every client finds this site at h1. */
export const SITE = 'h1';
export const PORT = 8080;

export const GUARDED = 'guarded.internal';
export const RETRYING = 'retrying.internal';
export const UNCOMPRESSED = 'uncompressed.internal';
export const COMPRESSED = 'compressed.internal';
/** The hash is bcrypt, as `htpasswd -B` makes it. */
const USERS = 'alice:$2y$05$abcdefghijklmnopqrstuuZD2BnU8TXlR5uXL404CgxIaYfmDG98m';
export const LOGIN = `Basic ${Buffer.from('alice:bcrypt pw').toString('base64')}`;
const RULES = 'allow=192.0.2.0/24,10.0.0.0/8,users=users,rate=1000000/s,strip=true';

const CONFIG = `
global
  nbthread 1
  maxconn 1000
defaults
  mode http
  timeout client 1m
frontend site
  bind :${PORT}
  http-request return status 200 content-type text/plain lf-string "%[env(TASK)]"
`;

/** Returns the arguments of `service create` for such a service. */
export const backendArgs = (name: string, routes: readonly string[]): string[] => [
  ...['service', 'create', '--name', name, '--env', 'TASK={{.Service.Name}}.{{.Task.Slot}}', '--stop-signal', 'TERM'],
  ...['--config', 'source=site,target=/usr/local/etc/haproxy/haproxy.cfg', '--constraint', 'node.hostname==h1'],
  ...routes.flatMap((host) => ['--route', `${host}:${PORT}`]),
  DEFAULT_PROXY_IMAGE,
];

export async function createBackend(cluster: Cluster): Promise<void> {
  await cluster.lab.swarm('h1', ['config', 'create', 'site', '-'], { input: CONFIG });
  await cluster.swarm(...backendArgs('site', [SITE]));
}

/** Open routes lead to the pages of the guarded one on purpose, so that they can be compared. */
export function addRoutes(cluster: Cluster, routes: readonly string[]): Promise<string> {
  const flags = routes.flatMap((route) => ['--route-add', route]);
  return cluster.swarm('service', 'update', '--detach', '--accept', 'route-exposed', ...flags, 'site');
}

export async function addRuleRoutes(cluster: Cluster): Promise<void> {
  await cluster.lab.swarm('h1', ['secret', 'create', 'users', '-'], { input: USERS });
  const routes = [`${GUARDED}:${PORT}/app,${RULES}`, `${RETRYING}:${PORT},retry=true`];
  await addRoutes(cluster, routes);
}

export async function addCompressionRoutes(cluster: Cluster): Promise<void> {
  const routes = [`${COMPRESSED}:${PORT},compress=true`, `${UNCOMPRESSED}:${PORT},compress=false`];
  await addRoutes(cluster, routes);
}
