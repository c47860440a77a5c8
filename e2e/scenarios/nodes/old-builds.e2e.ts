// Tier: rest
/** Nodes remove the images of `--build` by themselves. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { until } from '../../lab/run.js';
import { writeOn } from '../../receivers/receiver.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { SmallDisk } from '../small-disk.js';

const STACK = `
services:
  web:
    build:
      args: [VERSION]
      network: none
      dockerfile_inline: |
        FROM busybox
        ARG VERSION
        RUN echo $$VERSION >/version
    command: sleep 1d
    stop_grace_period: 0s
    deploy: {placement: {constraints: [node.role==worker]}, update_config: {monitor: 1ms}}`;

/** Loaded into a daemon, it lets the time pass that protects new images, at each SIGUSR2. */
const LATER = `
const now = performance.now.bind(performance);
let passed = 0;
process.on('SIGUSR2', () => (passed += ${limits.built_image_grace_ms}));
performance.now = () => now() + passed;`;

test('old builds: nodes remove those that nothing needs, and new nodes get the others', async (t) => {
  const cluster = await Cluster.up(t, 3, 1);
  const chapter = chapters(t);
  const { lab } = cluster;
  const disk = await SmallDisk.on(lab, 'h2', 200);
  const preload = await writeOn(lab, 'h2', 'later.cjs', LATER);
  await lab.startSwarmd('h2', [], { NODE_OPTIONS: `--require ${preload}` });
  await cluster.join('h2', await cluster.token());
  const build = async (version: number, command: string): Promise<void> => {
    const script = `cd "$(mktemp -d -p /run)" && VERSION=${version} swarm stack ${command} --build -c -`;
    await lab.must('h1', ['sh', '-c', script], { input: STACK });
    await cluster.caughtUp();
  };
  const imagesOn = async (host: string): Promise<string[]> =>
    (await lab.must(host, ['docker', 'images', '--format', '{{.Repository}}:{{.Tag}}'])).trim().split('\n').sort();
  const builds: string[] = [];
  for (let version = 1; version <= limits.revisions_kept + 2; version++) {
    await build(version, 'deploy shop');
    builds.push(cluster.service('shop_web').spec.task_template.container_spec.image);
  }
  await disk.addImage('mine:1', 1);
  const [oldest = '', , ...kept] = builds;
  const versionOn = async (host: string): Promise<string> => {
    const task = (await cluster.containers(host, 'shop_web')).find(({ running }) => running);
    return task ? (await lab.must(host, ['docker', 'exec', task.id, 'cat', '/version'])).trim() : '';
  };

  await chapter('builds of no kept revision go, also from a full disk, and no other image', async () => {
    assert.ok((await imagesOn('h2')).includes(oldest), 'new images are left alone');
    await lab.must('h2', ['sh', '-c', 'kill -USR2 $(cat /run/lab/swarmd.pid)']);
    const before = await imagesOn('h1');
    await build(99, 'plan shop');
    const sent = (await imagesOn('h1')).filter((name) => name.startsWith('swarm.internal/') && !before.includes(name));
    await cluster.swarm('image', 'push', '--node', 'h2', ...sent);
    await disk.fill();
    assert.equal(await disk.free(), 0);
    await cluster.swarm('service', 'update', '--detach', '--label-add', 'a=b', 'shop_web');
    const wanted = [...kept, ...sent, 'busybox:latest', 'mine:1'].sort();
    await until('two have gone', async () => (await imagesOn('h2')).length <= wanted.length);
    assert.deepEqual(await imagesOn('h2'), wanted);
    await disk.unfill();
  });

  await chapter('a worker that joins later runs the present build, and the oldest kept one', async () => {
    await lab.startSwarmd('h3');
    await cluster.join('h3', await cluster.token());
    await cluster.swarm('node', 'update', '--availability', 'drain', 'h2');
    await until('it runs the present one', async () => (await versionOn('h3')) === String(builds.length));
    await cluster.swarm('stack', 'rollback', 'shop', '3');
    assert.equal(await versionOn('h3'), '3');
  });

  await chapter('as a manager, it gets the builds of all kept revisions', async () => {
    await cluster.swarm('node', 'promote', 'h3');
    // The change by hand and the rollback have pushed out two more revisions, and the rollback has the third build.
    const wanted = [...kept.filter((image) => image !== builds[3]), 'busybox:latest'].sort();
    await until('they have arrived', async () => (await imagesOn('h3')).length >= wanted.length, { everyMs: 1_000 });
    assert.deepEqual(await imagesOn('h3'), wanted);
  });
});
