// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Laptop } from './laptop.js';

/** 0.14.0, the last release whose nodes load only after the upload. */
const OLD = 'd84850c3';
const [NODES, LAPTOP] = [['h1', 'h2'], 'h3'];

test('uploads: commands, managers and workers with and without preloading work together', async (t) => {
  const old = await available(t, releaseOf(OLD));
  if (old === undefined) return;
  // This driver's store cannot be read, so the command exports each image.
  const cluster = await Cluster.up(t, 3, 0, 0, { [LAPTOP]: { 'storage-driver': 'vfs' } });
  const { lab } = cluster;
  for (const host of NODES) lab.install(host, old);
  await cluster.form(2, 1);
  await cluster.waitLongForNodes();
  const chapter = chapters(t);
  const laptop = await Laptop.at(lab, LAPTOP);

  /** Each version has two new layers that are large enough to be preloaded, above one that stays. */
  const deploy = async (version: string): Promise<string> => {
    await laptop.makeBase(['seq 100000 >data', ...Array<string>(2).fill('head -c 5MB /dev/urandom >data')]);
    await laptop.edit(version);
    const said = await laptop.type('swarm stack deploy --build 2>&1');
    assert.doesNotMatch(said, /Warning: cannot|whole image/);
    for (const host of NODES) {
      assert.match(said, new RegExp(`^Copied .* to ${host}$`, 'm'));
      assert.doesNotMatch(await lab.must(host, ['docker', 'images']), /partial/);
    }
    assert.equal(await cluster.swarm('exec', 'shop_worker', 'cat', '/app/version'), `${version}\n`);
    return said;
  };

  await chapter('the new command deploys to the old cluster', async () => {
    assert.match(await deploy('1'), /^Sent 4 layers/m);
  });

  await chapter('a new manager uses the layers that the old one has stored, and supplies an old worker', async () => {
    await lab.kill('h1', 'swarmd', 'SIGTERM');
    lab.install('h1');
    await lab.startSwarmd('h1');
    await until('both nodes are in use again', async () => {
      const pushed = await lab.exec('h1', ['swarm', 'image', 'push', 'busybox']);
      return pushed.stdout.match(/has busybox already/g)?.length === 2;
    });
    const since = Date.now() / 1000; // that push has read busybox from the engine
    assert.match(await deploy('2'), /^Sent 3 layers/m);
    const exports = ['events', `--since=${since}`, `--until=${Date.now() / 1000}`, '--filter=event=save'];
    assert.equal(await lab.must('h1', ['docker', ...exports]), '');
  });

  await chapter('the old command deploys to the new manager', async () => {
    lab.install(LAPTOP, old);
    assert.match(await deploy('3'), /^Sent 3 layers/m);
  });
});
