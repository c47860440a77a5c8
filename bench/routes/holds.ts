/** How soon held requests are answered after their task has opened its port. Proxy and task are on different hosts. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadImage } from '../../e2e/images/load.js';
import { CHECKOUT } from '../../e2e/lab/programs.js';
import { Visitor } from '../../e2e/proxy/visitor.js';
import { Curl } from '../../e2e/routes/curl.js';
import { PLAIN_APP, plainAppImage } from '../../e2e/routes/customers.js';
import { releaseToShortQueue } from '../../e2e/routes/short-queue.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { must } from '../../lib/assert.js';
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

const BACKLOG = 400;

export async function measureBacklog(cluster: Cluster, rounds: number): Promise<void> {
  const [sockets, address] = [mkdtempSync(join(tmpdir(), 'backlog-')), cluster.address('h1')];
  const relay = cluster.lab.start('h2', [process.execPath, `${CHECKOUT}/dist/e2e/proxy/relay.js`, sockets, address]);
  try {
    await once(must(relay.stdout, 'its output'), 'data');
    const visitor = new Visitor(sockets, address);
    const times: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const { served, overflows, seconds } = await releaseToShortQueue(cluster, visitor, {
        host: 'h3',
        count: BACKLOG,
      });
      if (served < BACKLOG || overflows > 0) console.log(`  ${served} were served, after ${overflows} overflows`);
      times.push(seconds);
    }
    console.log(
      `  the last of ${BACKLOG} is answered after ${median(times).toFixed(1)} s, at most ${Math.max(...times).toFixed(1)} s (aim 3 s)`,
    );
  } finally {
    relay.kill('SIGKILL');
    rmSync(sockets, { recursive: true });
  }
}
