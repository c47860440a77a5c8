/** How soon a held request is answered after its task has opened its port. Proxy and task are on different hosts. */
import { loadImage } from '../../e2e/images/load.js';
import { Curl } from '../../e2e/routes/curl.js';
import { PLAIN_APP, plainAppImage } from '../../e2e/routes/customers.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { median } from '../network-tables.js';

export async function measureHolds(cluster: Cluster, rounds: number): Promise<void> {
  await loadImage(cluster.lab, await plainAppImage(), ['h3']);
  const flags = ['--route', 'held.test:8080,tls=none', '--constraint', 'node.hostname==h3', '--env', 'START_MS=2000'];
  await cluster.swarm(
    'service',
    'create',
    '--name',
    'held',
    '--no-resolve-image',
    '--update-order',
    'stop-first',
    ...flags,
    PLAIN_APP,
  );
  const delays: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await cluster.swarm('service', 'update', '--detach', '--force', 'held');
    await cluster.until('its successor starts', () =>
      cluster.tasks('held').some(({ status }) => status.state === 'starting'),
    );
    const { status, body: openedAt } = await new Curl(cluster, 'h2', 'h1').get('http://held.test/');
    if (status !== 200) throw new Error(`a request was not held, but got ${status}`);
    delays.push(Date.now() - Number(openedAt));
  }
  console.log(
    `  a held request is answered ${median(delays)} ms after the port has opened, at most ${Math.max(...delays)} ms (aim 500 ms)`,
  );
  await cluster.swarm('service', 'rm', 'held');
}
