/**
 * How soon held requests are answered after their task, or a dependency, has opened its port.
 * Proxy and task are on different hosts.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadImage } from '../../e2e/images/load.js';
import { CHECKOUT } from '../../e2e/lab/programs.js';
import { Visitor } from '../../e2e/proxy/visitor.js';
import { Curl } from '../../e2e/routes/curl.js';
import { PLAIN_APP, plainAppImage } from '../../e2e/routes/customers.js';
import { releaseToShortQueue } from '../../e2e/routes/short-queue.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { containerOf, runIn } from '../../e2e/scenarios/compose/containers.js';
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

async function withVisitor(
  cluster: Cluster,
  measure: (visitor: Visitor, folder: string) => Promise<void>,
): Promise<void> {
  const [sockets, address] = [mkdtempSync(join(tmpdir(), 'backlog-')), cluster.address('h1')];
  const relay = cluster.lab.start('h2', [process.execPath, `${CHECKOUT}/dist/e2e/proxy/relay.js`, sockets, address]);
  try {
    await once(must(relay.stdout, 'its output'), 'data');
    await measure(new Visitor(sockets, address), sockets);
  } finally {
    relay.kill('SIGKILL');
    rmSync(sockets, { recursive: true });
  }
}

const VISIT_EVERY_MS = 50;

/**
 * Restarts a dependency without a health check, which needs 2 s to listen. It is away from the exit of its old
 * container until the new one listens.
 */
export const measureDependencyHolds = (cluster: Cluster, rounds: number): Promise<void> =>
  withVisitor(cluster, async (visitor, folder) => {
    const { lab } = cluster;
    await loadImage(lab, await plainAppImage(), ['h3']);
    const common = { image: PLAIN_APP, deploy: { placement: { constraints: ['node.hostname==h3'] } } };
    const services = {
      db: { ...common, environment: { START_MS: 2_000 }, volumes: ['data:/data'] },
      web: { ...common, depends_on: ['db'], 'x-route': 'needy.test:8080,tls=none' },
    };
    const file = join(folder, 'needy.yml');
    writeFileSync(file, JSON.stringify({ services, volumes: { data: {} } }));
    await cluster.swarm('stack', 'deploy', '-c', file, '--resolve-image', 'never', 'needy');
    const visit = async (): Promise<number> => {
      const sentAt = Date.now();
      return (await visitor.status('http://needy.test/')) === 200 ? Date.now() - sentAt : NaN;
    };
    const excesses: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const old = await containerOf(lab, ['h3'], 'needy_db');
      const visits: Promise<number>[] = [];
      const timer = setInterval(() => visits.push(visit()), VISIT_EVERY_MS);
      await cluster.swarm('service', 'update', '--force', 'needy_db').finally(() => clearInterval(timer));
      const longestWait = Math.max(...(await Promise.all(visits)));
      const exitedAt = await lab.must('h3', ['docker', 'inspect', '--format', '{{.State.FinishedAt}}', old.id]);
      const openedAt = await runIn(lab, await containerOf(lab, ['h3'], 'needy_db'), 'tail -n 1 /data/starts');
      const away = Number(openedAt) - Date.parse(exitedAt.trim());
      if (!(longestWait >= away)) throw new Error(`a request failed, or was not held: ${longestWait} of ${away} ms`);
      excesses.push(longestWait - away);
    }
    console.log(
      `  the longest wait is ${median(excesses)} ms longer than a dependency is away, at most ${Math.max(...excesses)} ms (aim 2000 ms)`,
    );
    await cluster.swarm('service', 'rm', 'needy_web', 'needy_db');
  });

const BACKLOG = 400;

export const measureBacklog = (cluster: Cluster, rounds: number): Promise<void> =>
  withVisitor(cluster, async (visitor) => {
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
  });
