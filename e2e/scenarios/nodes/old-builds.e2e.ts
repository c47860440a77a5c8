// Tier: rest
/** Nodes remove the images of `--build` by themselves. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { until } from '../../lab/run.js';
import { writeOn } from '../../receivers/receiver.js';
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
    deploy: {placement: {constraints: [node.hostname==h2]}, update_config: {monitor: 1ms}}`;

/** Loaded into a daemon, it lets the time pass that protects new images, at each SIGUSR2. */
const LATER = `
const now = performance.now.bind(performance);
let passed = 0;
process.on('SIGUSR2', () => (passed += ${limits.built_image_grace_ms}));
performance.now = () => now() + passed;`;

test('old builds: a node removes those of no kept revision, also from a full disk, and no other image', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  const disk = await SmallDisk.on(lab, 'h2', 200);
  const preload = await writeOn(lab, 'h2', 'later.cjs', LATER);
  await lab.startProgram('h2', 'swarmd', ['env', `NODE_OPTIONS=--require ${preload}`, 'swarmd']);
  await until('swarmd answers', async () => (await lab.exec('h2', ['swarm', 'info'])).code === 0);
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
  assert.ok((await imagesOn('h2')).includes(oldest), 'new images are left alone');

  await lab.must('h2', ['sh', '-c', 'kill -USR2 $(cat /run/lab/swarmd.pid)']);
  const before = await imagesOn('h1');
  await build(99, 'plan shop');
  const sent = (await imagesOn('h1')).filter((name) => name.startsWith('swarm.internal/') && !before.includes(name));
  await cluster.swarm('image', 'push', '--node', 'h2', ...sent);
  await disk.fill();
  await cluster.swarm('service', 'update', '--detach', '--label-add', 'a=b', 'shop_web');
  const wanted = [...kept, ...sent, 'busybox:latest', 'mine:1'].sort();
  await until('two have gone', async () => (await imagesOn('h2')).length <= wanted.length);
  assert.deepEqual(await imagesOn('h2'), wanted);

  await disk.unfill();
  await cluster.swarm('stack', 'rollback', 'shop', '3');
  const task = (await cluster.containers('h2', 'shop_web')).find(({ running }) => running);
  assert.equal(await lab.must('h2', ['docker', 'exec', task?.id ?? '', 'cat', '/version']), '3\n');
});
