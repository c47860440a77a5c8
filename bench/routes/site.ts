/** The site under measurement. Its tasks are HAProxy too, which answers by itself, so that they cost little. */
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';

/** The lab resolves the names of its hosts, so every client finds this site at h1. */
export const SITE = 'h1';
export const PORT = 8080;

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

export const addRoute = (cluster: Cluster, route: string): Promise<string> =>
  cluster.swarm('service', 'update', '--detach', '--route-add', route, 'site');
