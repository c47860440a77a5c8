// Tier: promises
// Software: current
// Promise: Secure by default
// Failure: somebody reads the packets between the nodes, and a router changes its address
import assert from 'node:assert/strict';
import test from 'node:test';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { Nat } from '../../lab/nat.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { MarkedPages, MARKER } from '../marked-pages.js';
import { differences } from '../probe.js';
import { overheard } from '../wire.js';

/* The manager h1 and the worker h2 are public. The workers h3 and h4 share a router. */
const NODES = ['h1', 'h2', 'h3', 'h4'];

test('any network: a new swarm encrypts all traffic, and workers behind NAT are full nodes', async (t) => {
  const cluster = await Cluster.up(t, 4, 0);
  const { lab } = cluster;
  const nat = await Nat.before(lab, ['h3', 'h4']);
  await Promise.all([cluster.form(4, 1), loadImage(lab, await postgresImage(), ['h1', 'h2'])]);
  await cluster.waitLongForNodes();
  const chapter = chapters(t);
  let pages: MarkedPages;

  await chapter('all pairs talk, and neither requests nor SQL can be read, from the first packet on', async () => {
    const heard = await overheard(lab, 'h1', async () => {
      pages = await MarkedPages.create(cluster);
      await pages.untilAllTalk(NODES);
      await pages.visit('h2', lab.address('h1'));
      const create = (name: string, host: string, ...rest: string[]) =>
        cluster.swarm(
          ...`service create --detach --name ${name} --network pages --constraint node.hostname==${host}`.split(' '),
          ...rest,
        );
      await create('db', 'h2', '--env', 'POSTGRES_HOST_AUTH_METHOD=trust', 'postgres:15');
      const query = `until psql -h db -U postgres -Atc "select 'row ' || '${MARKER}'"; do sleep 1; done; sleep 1d`;
      await create('app', 'h1', 'postgres:15', 'sh', '-c', query);
      const printed = () => lab.exec('h1', ['sh', '-c', 'docker logs $(docker ps --quiet --filter name=app)']);
      await until('the database answers', async () => (await printed()).stdout.includes(`row ${MARKER}`), {
        everyMs: 500,
      });
    });
    assert.ok(
      heard.includes(`${lab.address('h2')}.4790 >`) && heard.includes(nat.outerAddress),
      'the capture has the tunnels',
    );
    assert.ok(!heard.includes(MARKER), 'the marker is readable');
    assert.ok(!heard.includes('.4789: '), 'there is plain VXLAN');
    assert.doesNotMatch(await cluster.swarm('status'), /plain VXLAN|encrypted/);
    assert.equal(await differences(cluster), '');
  });

  await chapter('traffic returns after the router has changed its address, even at a node without swarmd', async () => {
    await lab.kill('h2', 'swarmd');
    await nat.changeAddress();
    const begun = performance.now();
    await pages.untilAllTalk(NODES);
    t.diagnostic(`all pairs talked again after ${Math.round((performance.now() - begun) / 1000)} s`);
  });
});
