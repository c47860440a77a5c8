// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { MarkedPages, MARKER } from '../marked-pages.js';
import { differences } from '../probe.js';
import { ServiceUnderLoad } from '../under-load.js';
import { overheard } from '../wire.js';

/** 0.12.3, the last release without the setting. */
const OLD = '38317acd';
const NODES = ['h1', 'h2', 'h3'];
const RATE = 50;

test('encryption: a swarm of 0.12.3 is upgraded and turns it on, under requests', async (t) => {
  const old = await available(t, releaseOf(OLD));
  if (old === undefined) return;
  const cluster = await Cluster.up(t, 4, 0);
  const { lab } = cluster;
  for (const host of NODES) lab.install(host, old);
  await cluster.form(3, 1);
  await cluster.waitLongForNodes();
  await loadProbeImage(lab, NODES);
  await cluster.swarm('network', 'create', '--opt', 'encrypted', 'secret');
  const pages = await MarkedPages.create(cluster);
  const web = await ServiceUnderLoad.create(cluster, 'h4', ['--mode', 'global', '--network', 'secret'], RATE);
  const containers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const atFirst = await containers();

  const chapter = chapters(t);
  const during = (what: string, change: () => Promise<void>): Promise<void> =>
    chapter(what, async () => {
      await web.during(what, change);
      assert.deepEqual(await containers(), atFirst, 'no task was restarted');
      assert.equal(await differences(cluster), '');
    });
  const upgrade = async (host: string): Promise<void> => {
    lab.install(host);
    await lab.kill(host, 'swarmd');
    await lab.startSwarmd(host);
    await cluster.until(`${host} is upgraded`, () => !!cluster.node(host).description?.encryption);
  };
  const isReadable = async (peer: string): Promise<boolean> =>
    (await overheard(lab, 'h1', () => pages.untilAllTalk(['h1', peer]))).includes(MARKER);
  const untilEncrypted = (peer: string) => until(`h1 and ${peer} encrypt`, async () => !(await isReadable(peer)));

  await during('an upgrade alone changes nothing', async () => {
    for (const host of ['h1', 'h2']) await upgrade(host);
    assert.ok(await isReadable('h2'));
  });
  await during('the upgraded nodes encrypt, and the old one keeps working', async () => {
    await until(
      'the managers know the setting',
      async () => (await cluster.trySwarm('update', '--encryption', 'on')).code === 0,
    );
    await untilEncrypted('h2');
    assert.ok(await isReadable('h3'));
    assert.match((await cluster.trySwarm('status')).stdout, /on h3: swarmd is too old[^]*h1 and h3, h2 and h3/);
  });
  await during('the last node encrypts after its upgrade', async () => {
    await upgrade('h3');
    await untilEncrypted('h3');
    await cluster.swarm('update', '--encryption', 'required');
    await pages.untilAllTalk(NODES);
  });
  await during('it is turned off again', async () => {
    await cluster.swarm('update', '--encryption', 'off');
    await until('the pages are readable', () => isReadable('h2'));
  });
  t.diagnostic(`${web.answered} requests were answered`);
});
