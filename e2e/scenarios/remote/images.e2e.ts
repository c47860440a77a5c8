// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { INSTALLED, usualSoftware } from '../../lab/software.js';
import { useNewerEngine } from '../available.js';
import { Cluster } from '../cluster.js';

const BUILD = 'docker run --name made busybox touch /made && docker commit made shop/web:7 && docker rm made';

/** Returns a script that loads an image with one layer: the archive `layer.tar`, which `makeLayer` writes. */
const load = (name: string, architecture: string, makeLayer: string): string => `
  set -e; cd "$(mktemp -d -p /run)"; ${makeLayer}
  rootfs='{"type":"layers","diff_ids":["sha256:'$(sha256sum <layer.tar | cut -c-64)'"]}'
  echo '{"os":"linux","architecture":"${architecture}","rootfs":'$rootfs'}' >config.json
  echo '[{"Config":"config.json","RepoTags":["${name}"],"Layers":["layer.tar"]}]' >manifest.json
  tar -c manifest.json config.json layer.tar | docker load`;

const NEVER = ['--pull', 'never', '--stop-grace-period', '0s'];

test('images: a node gets an image that is never pulled by itself, and no task that it cannot run', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  await lab.must('h1', ['sh', '-c', BUILD]);
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', ...NEVER, 'shop/web:7', 'sleep', '1d');
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token());
  await cluster.until('it runs on the new node too', () => cluster.running('web').length === 2);
  assert.equal(cluster.tasks('web').length, 2, 'no task was rejected');

  await lab.must('h1', ['sh', '-c', load('foreign:1', 's390x', 'touch file; tar -cf layer.tar file')]);
  const pushed = await cluster.trySwarm('image', 'push', 'foreign:1');
  assert.deepEqual([pushed.code, pushed.stdout], [1, '']);
  assert.match(pushed.stderr, /node h2: cannot run foreign:1: the image is for linux\/s390x/);
  await cluster.swarm('service', 'create', '--detach', '--name', 'foreign', ...NEVER, 'foreign:1', '/file');
  await cluster.until('its task says why it waits', () => cluster.tasks('foreign').some(({ status }) => status.err));
  assert.match(await cluster.swarm('task', 'why', 'foreign.1'), /h2 .*the image is for linux\/s390x/);

  const missing = await cluster.trySwarm('service', 'update', '--image', 'shop/wbe:8', 'web');
  assert.equal(missing.code, 1, 'an update to an image that no node has does not wait forever');
  assert.match(missing.stdout + missing.stderr, /swarm image push/);
});

const BUILT_STACK = `
services:
  web:
    build:
      args: [VERSION]
      no_cache: true
      network: none
      dockerfile_inline: |
        FROM busybox
        ARG VERSION
        RUN echo $$VERSION >/version
    command: sleep 1d
    stop_grace_period: 0s
    deploy: {mode: global, update_config: {parallelism: 0, monitor: 1ms}}`;
const CONTAINERD = { features: { 'containerd-snapshotter': true, 'time-namespaces': false } };

test('images: those that a deploy builds reach later nodes, and stay as long as a rollback may need them', async (t) => {
  // With a newer engine, they also go from containerd's store to the classic one and back.
  const engines = usualSoftware().engine === INSTALLED ? {} : { h2: CONTAINERD };
  const cluster = await Cluster.up(t, 3, 2, 2, engines);
  const { lab } = cluster;
  const build = async (host: string, version: number, command = 'deploy shop'): Promise<void> => {
    const script = `cd "$(mktemp -d -p /run)" && VERSION=${version} swarm stack ${command} --build -c -`;
    await lab.must(host, ['sh', '-c', script], { input: BUILT_STACK });
    await cluster.caughtUp();
  };
  const builtOn = async (host: string): Promise<string[]> => {
    const format = ['--format', '{{.Repository}}'];
    return (await lab.must(host, ['docker', 'images', ...format, 'swarm.internal/*/*'])).split('\n').filter(Boolean);
  };
  for (const host of ['h1', 'h2']) {
    await build(host, 1);
    const tasks = cluster.tasks('shop_web').length;
    await build(host, 1);
    assert.equal(cluster.tasks('shop_web').length, tasks, `a second build on ${host} restarts nothing`);
  }
  await build('h2', 2);
  await build('h1', 3);
  await lab.startSwarmd('h3');
  await cluster.join('h3', await cluster.token());
  await cluster.until('it runs on the new node too', () => cluster.running('shop_web').length === 3);

  await build('h1', 4, 'plan unused');
  assert.ok((await builtOn('h1')).includes('swarm.internal/unused/web'));
  await lab.must('h1', ['sh', '-c', BUILD]);
  await cluster.swarm('image', 'prune', '--force');
  assert.deepEqual([...new Set(await builtOn('h1'))], ['swarm.internal/shop/web']);
  await lab.must('h1', ['docker', 'image', 'inspect', 'shop/web:7']);
  await cluster.swarm('stack', 'rollback', 'shop', '1');
  const [task] = await cluster.containers('h3', 'shop_web').then((all) => all.filter(({ running }) => running));
  assert.equal(await lab.must('h3', ['docker', 'exec', task?.id ?? '', 'cat', '/version']), '1\n');
});

test('images: an image that containerd cannot unpack does not count as copied', async (t) => {
  if (!(await useNewerEngine(t))) return; // the image store of containerd needs Engine 28
  const cluster = await Cluster.up(t, 2, 2, 1, { h1: CONTAINERD, h2: CONTAINERD });
  const linkToNothing = 'touch a; ln a b; tar -cf layer.tar a b; tar --delete -f layer.tar a';
  await cluster.lab.must('h1', ['sh', '-c', load('broken:1', process.arch.replace('x64', 'amd64'), linkToNothing)]);
  for (const time of ['first', 'second']) {
    const { code, stdout, stderr } = await cluster.trySwarm('image', 'push', '--node', 'h2', 'broken:1');
    assert.deepEqual([code, stdout], [1, ''], time);
    assert.match(stderr, /node h2: loading the image: Error unpacking image broken:1/);
  }
  await cluster.swarm('service', 'create', '--detach', '--name', 'broken', ...NEVER, 'broken:1', '/b');
  await cluster.until('h2 has failed to unpack it', () =>
    cluster.node('h2').images.some(({ obstacle }) => obstacle.includes('Error unpacking')),
  );
  assert.equal(cluster.tasks('broken')[0]?.status.state, 'pending');

  await cluster.lab.must('h1', ['sh', '-c', BUILD]);
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', ...NEVER, 'shop/web:7', 'sleep', '1d');
  assert.equal(cluster.tasks('web').length, 2, 'no task was rejected');
});
