// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { loadImage } from '../../images/load.js';
import { traefikImage } from '../../images/servers.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { PROBE_IMAGE, loadProbeImage } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

/** Longer than Traefik's interval, so that it always polls while a new task does not listen yet. */
const START_MS = 16_000;
/** A typical setup from a Docker Swarm: Docker's socket, a port of the host, and requests to the addresses of tasks. */
const STACK = `
services:
  traefik:
    image: traefik:v3
    command:
      - --providers.swarm.exposedByDefault=false
      - --entrypoints.http.address=:80
      - --accesslog.filters.statuscodes=500-599
    ports: [{target: 80, published: 80, mode: host}]
    volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']
    deploy: {placement: {constraints: [node.role == manager]}}
  web:
    image: ${PROBE_IMAGE}
    environment: {START_MS: ${START_MS}}
    x-ready: {path: /health, port: 8080}
    deploy:
      replicas: 2
      labels:
        traefik.enable: 'true'
        traefik.http.routers.web.rule: PathPrefix(\`/\`)
        traefik.http.services.web.loadbalancer.server.port: 8080
        traefik.http.services.web.loadbalancer.sticky.cookie: 'true'
`;
/** Requests per second. */
const RATE = 50;

test('recipes: Traefik loses no request during an update and scaling, although it polls for tasks', async (t) => {
  const image = await available(t, traefikImage('traefik:v3'));
  if (!image) return;
  const cluster = await Cluster.up(t, 3, 2);
  const { lab } = cluster;
  await Promise.all([loadProbeImage(lab), loadImage(lab, image, ['h1'])]);
  await cluster.swarm('stack', 'deploy', '-c', folder(t)('traefik.yml', STACK), 'site');
  const url = `http://${cluster.address('h1')}/`;
  await until('Traefik has found the website', async () => {
    return (await lab.exec('h3', ['curl', '--silent', '--fail', url])).code === 0;
  });

  const load = await Load.start(lab, 'h3', { url, ...PATIENT, rate: RATE });
  await load.answers(RATE);
  await cluster.swarm('service', 'update', '--force', 'site_web');
  await cluster.swarm('service', 'scale', 'site_web=1');
  await cluster.until('one task is left', () => {
    return cluster.tasks('site_web').filter(({ status }) => status.state === 'running').length === 1;
  });
  await load.answers(RATE);
  const counted = await load.stop();
  assert.equal(counted.failed, 0, `${describe(counted)}\n${await describeTimeline(cluster)}`);
  assert.ok(Object.keys(counted.servers).length > 2, 'old and new tasks have answered');
});

/** Shows whether Traefik has sent the failed requests to a task before it listened, or after its signal. */
async function describeTimeline(cluster: Cluster): Promise<string> {
  const readLog = (service: string) => cluster.swarm('service', 'logs', '--timestamps', '--tail', '10', service);
  const tasks = cluster.tasks('site_web').map(({ id, networks }) => `${id}: ${networks[0]?.addresses.join()}`);
  return [...tasks, await readLog('site_web'), await readLog('site_traefik')].join('\n');
}
