// Tier: rest
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { Cluster } from '../cluster.js';

/** Returns a folder that all hosts see, and a function that deploys the stack "shop" with these keys for its volume. */
function shop(t: TestContext, cluster: Cluster) {
  const folder = mkdtempSync(join(tmpdir(), 'volume-options-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const deploy = (data: object, deploy: object = {}) => {
    const command = ['sleep', '1000000'];
    const app = { image: 'busybox', command, stop_signal: 'SIGKILL', volumes: ['data:/data'], deploy };
    const file = join(folder, 'shop.yml');
    writeFileSync(file, JSON.stringify({ services: { app }, volumes: { data } }));
    return cluster.trySwarm('stack', 'deploy', '-c', file, 'shop');
  };
  return { folder, deploy };
}

test('volume options: every replica reads the folder that the stack file names now', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const { folder, deploy } = shop(t, cluster);
  const docker = (...args: string[]) => cluster.lab.must('h1', ['docker', ...args]);
  const point = async (name: string, order: string): Promise<void> => {
    const device = join(folder, name);
    mkdirSync(device);
    writeFileSync(join(device, 'name'), name);
    const settings = { replicas: 2, update_config: { order, monitor: '100ms' } };
    const { code, stderr } = await deploy({ driver_opts: { type: 'none', o: 'bind', device } }, settings);
    assert.equal(code, 0, stderr);
    for (const slot of [1, 2]) assert.equal(await cluster.swarm('exec', `shop_app.${slot}`, 'cat', '/data/name'), name);
  };

  await point('first', 'stop-first');
  await point('second', 'stop-first');
  assert.match(await docker('volume', 'inspect', '-f', '{{.Options.device}}', 'shop_data'), /\/second\s*$/);
  await point('third', 'start-first');
  assert.equal(await docker('run', '--rm', '-v', `${folder}:/f`, 'busybox', 'cat', '/f/first/name'), 'first');
});

test('volume options: a volume that was a tmpfs is on disk once the stack file says so', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const { deploy } = shop(t, cluster);
  assert.equal((await deploy({ driver_opts: { type: 'tmpfs', device: 'tmpfs' } })).code, 0);
  const refused = await deploy({});
  assert.equal(refused.code, 1);
  assert.match(refused.stdout + refused.stderr, /Give the volume another name, or stop its services first/);

  await cluster.swarm('service', 'stop', 'shop_app');
  const { code, stderr } = await deploy({});
  assert.equal(code, 0, stderr);
  await cluster.swarm('service', 'start', 'shop_app');
  await cluster.swarm('exec', 'shop_app', 'sh', '-c', 'echo first >/data/row');
  await cluster.swarm('service', 'update', '--force', 'shop_app');
  assert.equal(await cluster.swarm('exec', 'shop_app', 'cat', '/data/row'), 'first\n');
});

test('volume options: local data is neither replaced nor removed until a user decides', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { folder, deploy } = shop(t, cluster);
  const on = (host: string) => ({ placement: { constraints: [`node.hostname==${host}`] } });
  const read = () => cluster.swarm('exec', 'shop_app', 'cat', '/data/row');
  const copies = () => cluster.swarm('volume', 'ls', '--format', '{{.Node}} {{.State}} {{.Services}}');
  assert.equal((await deploy({}, on('h1'))).code, 0);
  await cluster.swarm('exec', 'shop_app', 'sh', '-c', 'echo first >/data/row');
  assert.match(await cluster.swarm('volume', 'ls'), /^h1 +shop_data +local +shop_app\.1 +\d\S*B +true +shop_app /m);

  const first = cluster.running('shop_app')[0]?.id;
  assert.equal((await deploy({ 'x-on-loss': 'empty' }, on('h1'))).code, 0);
  assert.equal(cluster.running('shop_app')[0]?.id, first, 'a policy restarts no task');

  const refused = await deploy({ driver_opts: { type: 'none', o: 'bind', device: folder } }, on('h1'));
  assert.equal(refused.code, 1);
  assert.match(refused.stdout + refused.stderr, /shop_data has driver local and no options on this node, but the/);
  assert.equal((await deploy({ 'x-on-loss': 'empty' }, on('h1'))).code, 0);
  assert.equal(await read(), 'first\n');

  // Under "empty" the task leaves its data behind, and the volume is split.
  assert.match((await deploy({ 'x-on-loss': 'empty' }, on('h2'))).stderr, /moves away from h1/);
  await cluster.swarm('exec', 'shop_app', 'sh', '-c', 'echo second >/data/row');
  assert.equal(await copies(), 'h1 split \nh2 true shop_app\n');
  assert.match(
    (await cluster.trySwarm('service', 'ls')).stderr,
    /shop_data is split: h1:shop_data \(tasks went on without it\) may have data/,
  );
  assert.match(
    (await cluster.trySwarm('volume', 'rm', 'h1:shop_data')).stderr,
    /may have data that the true copy lacks/,
  );

  assert.equal((await deploy({}, {})).code, 0);
  assert.match(await cluster.swarm('volume', 'use', 'shop_data', 'h1'), /^Stale: h2:shop_data\./m);
  await cluster.until('the task is back', () => cluster.running('shop_app')[0]?.node_id === cluster.node('h1').id);
  assert.equal(await read(), 'first\n');
  assert.match((await cluster.trySwarm('volume', 'rm', '--force', 'h1:shop_data')).stderr, /is in use by/);
  assert.equal(await cluster.swarm('volume', 'rm', '--stale'), 'h2:shop_data\n');
  assert.equal(await copies(), 'h1 true shop_app\n');
  assert.match(await cluster.swarm('volume', 'inspect', '--pretty', 'shop_data'), /^True Copy:\th1$/m);
});
