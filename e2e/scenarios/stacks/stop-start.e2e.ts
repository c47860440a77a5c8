// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const serve = (first: string): string => `[sh, -c, 'trap "exit 0" TERM; ${first}; sleep 100000 & wait']`;

test('stop: a stack stays stopped through a deploy and a new leader, and starts with its data', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  const write = folder(t);
  const file = (version: string, ...more: string[]): string =>
    write(
      'shop.yml',
      'services:',
      '  db:',
      '    image: busybox',
      `    command: ${serve('echo row >>/data/rows; echo rows $$(wc -l </data/rows); touch /tmp/up')}`,
      '    healthcheck: {test: test -f /tmp/up, interval: 200ms, retries: 30}',
      '    volumes: [data:/data]',
      '  migrate:',
      '    image: busybox',
      '    command: echo migrated',
      '    depends_on: {db: {condition: service_healthy}}',
      '    deploy: {mode: replicated-job}',
      '  web:',
      '    image: busybox',
      `    command: ${serve(`echo ${version}`)}`,
      '    depends_on: {migrate: {condition: service_completed_successfully}}',
      '    deploy: {update_config: {monitor: 1s}}',
      `  agent: {image: busybox, command: ${serve('true')}, deploy: {mode: global}}`,
      ...more,
      'volumes: {data: {}}',
    );
  const docker = (...args: string[]) =>
    lab.exec('h1', ['env', 'DOCKER_HOST=unix:///run/swarm/docker.sock', 'docker', ...args]);
  const succeed = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.trySwarm(...args);
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const containers = async (): Promise<number> => {
    const all = await Promise.all(lab.hosts.map(({ name }) => cluster.containers(name)));
    return all.flat().filter(({ running }) => running).length;
  };

  await succeed('stack', 'deploy', '-c', file('v1'), 'shop');
  assert.match(await succeed('stack', 'stop', 'shop'), /^Service shop_agent is stopped$/m);
  assert.equal(await containers(), 0);
  assert.match(await succeed('stack', 'ls'), /^shop +4 \(stopped\)$/m);
  assert.match(await succeed('service', 'ls'), /shop_agent +global +0\/0 \(stopped\)/);
  assert.match(await succeed('service', 'ps', 'shop_web'), /^shop_web is stopped\. Use "swarm service start/m);
  assert.match((await docker('service', 'ls')).stdout, /shop_web +replicated +0\/0 /);
  const labelled = await docker('service', 'update', '--detach', '--label-add', 'a=b', 'shop_agent');
  assert.match(labelled.stderr, /shop_agent is stopped\. Use "swarm service start shop_agent"/);

  const worker = `  worker: {image: busybox, command: ${serve('echo works')}}`;
  const deployed = await succeed('stack', 'deploy', '-c', file('v2', worker), 'shop');
  assert.match(deployed, /^Warning: stack shop is stopped/m);
  assert.match(deployed, /^Service shop_worker is stopped$/m);
  assert.match(await succeed('stack', 'history', 'shop'), /not tried/);
  await lab.kill('h1', 'swarmd');
  await cluster.until('another manager leads', () => cluster.node('h1').status.state === 'down');
  await lab.startSwarmd('h1');
  await cluster.agreed(['h1', 'h2', 'h3']);
  await cluster.until('every node is ready', () => cluster.nodes.every(({ status }) => status.state === 'ready'));
  assert.equal(await containers(), 0);

  await succeed('stack', 'start', 'shop');
  assert.equal(await containers(), 6);
  const logs = await succeed('stack', 'logs', '--no-task-ids', 'shop', 'db', 'migrate', 'web');
  assert.deepEqual(
    logs
      .trimEnd()
      .replace(/@h\d +/g, ' ')
      .split('\n'),
    ['db.1 | rows 1', 'migrate.1 | migrated', 'web.1 | v1', 'db.1 | rows 2', 'web.1 | v2'],
  );

  const following = lab.start('h1', ['swarm', 'stack', 'logs', '-f', 'shop']);
  t.after(() => following.kill());
  const stdout = must(following.stdout, 'the output');
  let text = '';
  stdout.on('data', (data) => (text += String(data)));
  const line = async (pattern: RegExp): Promise<void> => {
    while (!pattern.test(text)) await once(stdout, 'data');
  };
  await line(/^worker\.1\.\w+@h\d +\| works$/m);
  await succeed('stack', 'deploy', '-c', file('v2', worker, worker.replace('worker', 'later')), 'shop');
  await line(/^later\.1\.\w+@h\d +\| works$/m);

  await succeed('service', 'stop', 'shop_agent', 'shop_later');
  assert.equal(await containers(), 3);
  await succeed('service', 'start', 'shop_agent');
  assert.equal(await containers(), 6);

  await succeed('service', 'stop', 'shop_db');
  const report = `  report: {image: busybox, command: ${serve('true')}, depends_on: [db]}`;
  const blocked = await cluster.trySwarm('stack', 'deploy', '-c', file('v2', worker, report), 'shop');
  assert.equal(blocked.code, 1);
  assert.match(blocked.stderr, /it waits for service shop_db, which is stopped/);
});
