// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Laptop, SERVICES } from './laptop.js';

/** The last release that sends only whole images. */
const OLD = '4d6771e6';
const LAPTOP = 'h3';

test('uploads: commands and clusters with and without layers work together, and agree on names', async (t) => {
  const old = await available(t, releaseOf(OLD));
  if (old === undefined) return;
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  for (const host of ['h1', 'h2']) lab.install(host, old);
  await cluster.form(2, 1);
  await cluster.waitLongForNodes();
  const chapter = chapters(t);
  const laptop = await Laptop.at(lab, LAPTOP);
  await laptop.makeBase(['seq 100000 >data']);
  // With this file, the old command gives each build another name.
  await laptop.type('rm app/.dockerignore');

  const deploy = async (release: string | undefined): Promise<string> => {
    lab.install(LAPTOP, release);
    const said = await laptop.type('swarm stack deploy --build 2>&1');
    await cluster.caughtUp();
    return said;
  };
  const change = async (version: string, release?: string): Promise<string> => {
    await laptop.edit(version);
    const said = await deploy(release);
    assert.equal(said.match(/^Copied /gm)?.length, 2 * SERVICES.length, said);
    assert.equal(await cluster.swarm('exec', 'shop_worker', 'cat', '/app/version'), `${version}\n`);
    return said;
  };
  /** An old node cannot compare the content of another build, so the new command sends it the image again. */
  const restartsNothing = async (oldHosts: string[], release?: string): Promise<void> => {
    const tasks = (): string[] => SERVICES.flatMap((key) => cluster.tasks(`shop_${key}`).map(({ id }) => id));
    const before = tasks();
    await laptop.forgetBuilds();
    const said = await deploy(release);
    assert.deepEqual([...new Set(said.match(/(?<=^Copied \S+ to )\w+/gm))].sort(), oldHosts, said);
    // The first deploy to a new manager records that the file has no update order or parallelism.
    const unchanged =
      /^Unchanged service |^Updating service [^)]*\): (deploy\.\w+_config\.(order|parallelism)(, )?)+$/gm;
    assert.equal(said.match(unchanged)?.length, SERVICES.length, said);
    assert.deepEqual(tasks(), before);
  };
  const upgrade = async (host: string): Promise<void> => {
    await lab.kill(host, 'swarmd', 'SIGTERM');
    lab.install(host);
    await lab.startSwarmd(host);
    await until('both nodes are in use again', async () => {
      const pushed = await lab.exec('h1', ['swarm', 'image', 'push', 'busybox']);
      return pushed.stdout.match(/has busybox already/g)?.length === 2;
    });
  };

  await chapter('the new command restarts nothing after the old one', async () => {
    await change('1', old);
    await restartsNothing(['h1', 'h2']);
  });

  await chapter('the new command deploys to the old cluster', async () => {
    assert.doesNotMatch(await change('2'), /^Sent /m);
  });

  await chapter('a new manager passes layers on to an old worker', async () => {
    await upgrade('h1');
    await restartsNothing(['h2']);
    assert.match(await change('3'), /^Sent 1 layer: /m);
  });

  await chapter('the old command deploys to the new cluster, and restarts nothing after the new one', async () => {
    await upgrade('h2');
    await restartsNothing([], old);
    await change('4', old);
  });
});
