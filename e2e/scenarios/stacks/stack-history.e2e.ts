// Tier: rest
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from '../cluster.js';

const SLEEP = 'sh -c \'trap "exit 0" TERM; sleep 100000 & wait\'';

test('stack history: x-pre-deploy guards each version, and a rollback does not run it again', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const folder = mkdtempSync(join(tmpdir(), 'swarm-e2e-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const deploy = (version: number, then: string, extra: string, ...flags: string[]) => {
    writeFileSync(join(folder, 'key.txt'), `hush ${version}`);
    writeFileSync(
      join(folder, 'shop.yml'),
      `services:
  web:
    image: busybox
    command: ${SLEEP}
    init: true
    environment: {V: ${version}}
    secrets: [key]
    volumes: [data:/data]
    x-pre-deploy: [sh, -c, 'echo $$V >> /data/runs; echo migrating to $$V; ${then}']
    deploy: {update_config: &quick {monitor: 500ms}, rollback_config: *quick}
  ${extra}: {image: busybox, command: ${SLEEP}}
secrets: {key: {file: ./key.txt}}
volumes: {data: {x-backup: false}}
`,
    );
    return cluster.trySwarm(
      'stack',
      'deploy',
      '--prune',
      '--resolve-image',
      'never',
      '-c',
      join(folder, 'shop.yml'),
      ...flags,
      'shop',
    );
  };
  const inWeb = (script: string): Promise<string> => cluster.swarm('exec', 'shop_web.1', 'sh', '-c', script);
  const state = async (): Promise<string> =>
    (await inWeb('echo $V $(cat /run/secrets/key) runs $(cat /data/runs)')).trim();
  const names = (): string[] => cluster.services.map(({ spec }) => spec.name).sort();

  assert.equal((await deploy(1, 'true', 'old')).code, 0);
  const [serving] = cluster.running('shop_web');
  const failed = await deploy(2, 'test -e /data/fixed', 'new');
  assert.equal(failed.code, 1);
  assert.match(failed.stderr, /Last lines of shop_web-pre-deploy\.1:\n {2}migrating to 2\n/);
  assert.deepEqual(
    cluster.running('shop_web').map(({ id }) => id),
    [serving?.id],
  );
  await inWeb('touch /data/fixed');
  assert.equal((await deploy(2, 'test -e /data/fixed', 'new')).code, 0, 'the same files run a failed job again');
  assert.equal(await state(), '2 hush 2 runs 1 2 2');

  const hung = await deploy(3, 'sleep 100000', 'new', '--timeout', '15s', '--rollback-on-failure');
  assert.equal(hung.code, 1);
  assert.match(hung.stderr, /migrating to 3\n/);
  await cluster.until('the job has stopped', () => cluster.running('shop_web-pre-deploy').length === 0);
  assert.equal(await state(), '2 hush 2 runs 1 2 2 3');

  await cluster.swarm('service', 'update', '--replicas', '2', '--env-add', 'HAND=1', 'shop_web');
  const plan = await cluster.swarm('stack', 'rollback', 'shop', '1');
  assert.match(plan, /~ service shop_web \(changed since revision \d/);
  assert.match(plan, /~ service shop_web-pre-deploy\n( {4}[^s].*\n| {4}secrets.*\n)* {4}the job is not run again\n/);
  assert.deepEqual(names(), ['shop_old', 'shop_web', 'shop_web-pre-deploy']);
  assert.equal(cluster.running('shop_web').length, 2);
  assert.equal(await state(), '1 hush 1 runs 1 2 2 3');

  const history = await cluster.swarm('stack', 'history', '--format', '{{.Cause}} {{.State}}', 'shop');
  assert.match(history, /^deploy succeeded\ndeploy failed\n(.*\n)*rollback to 1 succeeded\n$/);
  const diff = await cluster.swarm('stack', 'diff', 'shop', '1', '2');
  assert.match(diff, /secrets\.key: shop_key -> shop_key\.v2\n/);
  assert.doesNotMatch(diff, /hush/);

  const removed = await cluster.trySwarm('secret', 'rm', 'shop_key.v2');
  assert.equal(removed.code, 0);
  assert.match(removed.stderr, /no rollback can restore revisions 2, .* of stack shop/);
  assert.match((await cluster.trySwarm('stack', 'rollback', 'shop')).stderr, /there is nothing to do/);
  assert.match(
    (await cluster.trySwarm('stack', 'rollback', 'shop', '2')).stderr,
    /secret shop_key\.v2 has been removed/,
  );

  await cluster.lab.must('h1', [
    'sh',
    '-c',
    'docker run --name made busybox touch /made && docker commit made idle:1 && docker rm made',
  ]);
  await cluster.swarm('service', 'create', '-d', '--name', 'idle', '--replicas', '0', '--no-resolve-image', 'idle:1');
  const isLeft = async (...flags: string[]): Promise<boolean> => {
    await cluster.swarm('image', 'prune', '--all', '--force', ...flags);
    return (await cluster.lab.must('h1', ['docker', 'images', '-q', 'idle'])) !== '';
  };
  assert.deepEqual([await isLeft(), await isLeft('--revisions')], [true, false]);

  await cluster.swarm('stack', 'rm', '--detach=false', 'shop');
  assert.equal(await cluster.swarm('secret', 'ls', '-q'), '');
});
