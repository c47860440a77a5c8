/** The beginning of the guide on HTTPS, as it is printed, with the real proxy and Debian's pebble. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { endWell, NODES, OUTSIDE, Site } from '../routes/site.js';
import { chapters } from './chapters.js';

test('https: one line serves a website at every node', async (t) => {
  const site = await Site.prepare(t);
  if (!site) return;
  const { cluster, pebble } = site;
  const chapter = chapters(t);

  await chapter('three nodes and one name make one order, and all serve its certificate', async () => {
    assert.match(await site.deployAsPrinted(t), /^shop\.example\.com +.*shop_web +8080 +3\/3 /m);
    assert.equal(new Set(await site.certificates()).size, 1);
    assert.equal((await pebble.counts()).orders, 1);
  });

  await chapter('no request fails in an update, and tasks see the visitor', async () => {
    const loads = await Promise.all(NODES.map((host) => site.visit(host, { rate: 30, kept: 2, form: 'a=1' })));
    const change = ['--env-add', 'VERSION=2', '--update-parallelism', '2', '--update-monitor', '1s'];
    await cluster.swarm('service', 'update', ...change, 'shop_web');
    await Promise.all(loads.map((load) => load.answers(10)));
    for (const { clients, versions } of await endWell(loads)) {
      assert.deepEqual(Object.keys(clients), [cluster.lab.address(OUTSIDE)]);
      assert.ok(versions['2']);
    }
  });
});
