/** How long visitors wait when a task's host loses its power, and when the proxy hangs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../e2e/lab/run.js';
import { loadProbeImage, PROBE_IMAGE } from '../../e2e/load/probe-image.js';
import { Curl } from '../../e2e/routes/curl.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { HTTP } from '../../e2e/scenarios/probe.js';

const SITE = 'http://losses.test/';
/** Of each answer, so that requests are open when the power goes. */
const DELAY_MS = 1_000;

/** It leaves h3 off. */
export async function measureLosses(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  const curl = new Curl(cluster, 'h2', 'h1');
  await loadProbeImage(lab);
  const route = ['--route', `losses.test:${HTTP},tls=none,retry=true`, '--env', 'TASK={{.Node.Hostname}}'];
  await cluster.swarm(
    'service',
    'create',
    '--name',
    'losses',
    '--mode',
    'global',
    '--no-resolve-image',
    ...route,
    PROBE_IMAGE,
  );
  await until('h3 has answered', async () => (await curl.get(SITE)).body.includes('"h3"'));

  const asked = Array.from({ length: 6 }, () => curl.status(`${SITE}?delay=${DELAY_MS}`));
  await sleep(DELAY_MS / 2);
  const off = Date.now();
  const down = cluster.until('h3 is down', () => cluster.node('h3').status.state === 'down').then(() => Date.now());
  const answered = Promise.all(asked).then((statuses) => ({ statuses, at: Date.now() - DELAY_MS }));
  await lab.powerOff('h3');
  const { statuses, at } = await answered;
  const good = statuses.filter((status) => status === 200).length;
  console.log(`  a host loses its power: down after ${(await down) - off} ms, its requests moved after ${at - off} ms`);
  console.log(`  ${good} of ${statuses.length} open requests got their answer`);

  await lab.must('h1', ['sh', '-c', 'kill -STOP $(pgrep -u 99 -f /run/proxy/)']);
  const stopped = Date.now();
  await curl.until(200, SITE, '--max-time', '0.5');
  console.log(`  a proxy hangs: another one serves after ${Date.now() - stopped} ms`);
}
