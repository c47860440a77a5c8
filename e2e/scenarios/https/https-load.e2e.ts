// Tier: rest
/** Visitors at every node, through all that happens to a website. Its tasks end at SIGTERM, whatever they are doing. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DEFAULT_PROXY_IMAGE } from '../../../model/route/settings.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { describe } from '../../load/report.js';
import { endWell, NODES, SHOP, Site } from '../../routes/site.js';
import { chapters } from '../chapters.js';

const REQUESTS = 100_000;
/** Seconds. It is renewed after half of them. */
const LIFETIME = 360;
/** Seconds without swarmd, as on a busy machine. With the default heartbeat, its node would be down after 15. */
const AWAY = 20;
const NEXT_IMAGE = `${DEFAULT_PROXY_IMAGE}-next`;

test('https under load: no request fails', async (t) => {
  const site = await Site.prepare(t, { certificateValidityPeriod: LIFETIME });
  if (!site) return;
  const { cluster } = site;
  const { lab } = cluster;
  const chapter = chapters(t);
  const update = (...flags: string[]) => cluster.swarm('service', 'update', ...flags, 'shop_web');
  await loadImage(lab, await haproxyImage(NEXT_IMAGE), NODES);
  await cluster.swarm(
    ...['service', 'create', '--name', 'shop_web', '--replicas', '3', '--route', `${SHOP}:8080`],
    ...['--env', 'ABRUPT=1', '--env', 'VERSION=1', '--ready-path', '/health', '--no-resolve-image', 'shop/web:2'],
  );
  const [first] = await site.certificates();
  // A POST on a kept connection is never repeated. The other clients make a handshake for each request.
  const kinds = [{ rate: 160, kept: 8, form: 'a=1' }, { rate: 5 }];
  const loads = await Promise.all(NODES.flatMap((host) => kinds.map((kind) => site.visit(host, kind))));
  const step = (title: string, act: () => Promise<unknown>) =>
    chapter(title, async () => {
      await act();
      await Promise.all(loads.map((load) => load.answers(10)));
      if (loads.every(({ seconds }) => seconds.every(({ failed }) => failed === 0))) return;
      for (const host of NODES) t.diagnostic(await describeNode(lab, host));
      await endWell(loads);
    });

  await step('an update', () => update('--env-add', 'VERSION=2'));
  await step('a rollback', () => cluster.swarm('service', 'rollback', 'shop_web'));
  await step('a drain', async () => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--wait', 'h3');
    await cluster.swarm('node', 'update', '--availability', 'active', 'h3');
  });
  await step('a new route, and a new service with one', async () => {
    for (const name of ['www.example.com', 'api.example.com']) await site.point(name);
    await update('--route-add', 'www.example.com:8080');
    await cluster.swarm('service', 'create', '--name', 'api', '--route', 'api.example.com:8080', 'shop/web:2');
    await site.certificates('www.example.com');
    await site.certificates('api.example.com');
  });
  await step('an update that moves the port', () =>
    update(
      '--env-add',
      'PORT=3000',
      '--ready-port',
      '3000',
      ...[SHOP, 'www.example.com'].flatMap((host) => ['--route-add', `${host}:3000`]),
    ),
  );
  await step('kill -9 of swarmd, on a worker and on the manager', async () => {
    await cluster.waitLongForNodes();
    for (const host of ['h2', 'h1']) {
      await lab.kill(host, 'swarmd');
      await Promise.all(loads.flatMap((load) => [load.answers(5), load.more(AWAY)]));
      await lab.startSwarmd(host);
    }
    await cluster.caughtUp();
  });
  await step('a new image of the proxy', async () => {
    await cluster.swarm('update', '--proxy-image', NEXT_IMAGE);
    await cluster.until('all proxies have it', () =>
      NODES.every((host) => cluster.node(host).description?.proxy?.image === NEXT_IMAGE),
    );
  });
  await step('a renewal', async () => {
    const isRenewed = async () => (await site.certificates()).every((one) => one !== first);
    await until('all nodes serve a new certificate', isRenewed, { everyMs: 3_000 });
  });
  await chapter(`${REQUESTS} requests in all`, async () => {
    const answered = () => loads.flatMap(({ seconds }) => seconds).reduce((sum, { ok }) => sum + ok, 0);
    while (answered() < REQUESTS) await loads[0]!.answers(1_000);
    await endWell(loads);
    t.diagnostic(`${answered()} requests, and none has failed`);
  });

  await chapter('when a node dies, the others go on', async () => {
    await cluster.swarm('update', '--dispatcher-heartbeat', '1s');
    await update('--force');
    assert.ok(cluster.running('shop_web').some(({ node_id }) => node_id === cluster.node('h3').id));
    await lab.powerOff('h3');
    // Requests that had reached the dead task are lost. These begin before the managers know of its death.
    const after = await Promise.all(['h1', 'h2'].map((host) => site.visit(host, { rate: 50, kept: 8 })));
    await cluster.until('it is down', () => cluster.node('h3').status.state === 'down');
    await Promise.all(after.map((load) => load.answers(100)));
    for (const summary of await endWell(after)) t.diagnostic(describe(summary));
  });
});

/** Shows whether the node was down, a task stopped without confirmation, or a reload of the proxy closed its ports. */
async function describeNode(lab: Lab, host: string): Promise<string> {
  const script = 'docker ps -q --filter name=swarm-proxy | xargs -n 1 docker logs --timestamps --tail 30 2>&1';
  return `${host}:\n${lab.log(host, 'swarmd')}\n${(await lab.exec(host, ['sh', '-c', script])).stdout}`;
}
