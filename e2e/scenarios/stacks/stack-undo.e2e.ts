// Tier: rest
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from '../cluster.js';

const FILE = `services:
  migrate: {image: busybox, command: sh -c 'echo migrated >> /data/runs', volumes: [data:/data]}
  web:
    image: busybox
    command: sleep 100000
    init: true
    secrets: [key]
    volumes: [data:/data, archive:/archive, ./site:/site]
    depends_on: {migrate: {condition: service_completed_successfully}}
secrets: {key: {file: ./key.txt}}
volumes: {data: , archive: {external: true}}
`;

test('stack undo: a rollback needs no files after "docker stack rm", and --volumes leaves nothing', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const docker = (...args: string[]) => cluster.lab.must('h1', ['docker', ...args]);
  const folder = mkdtempSync(join(tmpdir(), 'swarm-e2e-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'site'));
  for (const [name, text] of Object.entries({ 'shop.yml': FILE, 'key.txt': 'hush\n', 'site/page': 'hello\n' }))
    writeFileSync(join(folder, name), text);
  await docker('volume', 'create', 'archive');
  await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', join(folder, 'shop.yml'), 'shop');
  for (const name of ['shop.yml', 'key.txt']) rmSync(join(folder, name));

  await docker('--host', 'unix:///run/swarm/docker.sock', 'stack', 'rm', 'shop');
  assert.equal(await cluster.swarm('secret', 'ls', '-q'), '');
  await cluster.swarm('stack', 'rollback', 'shop');
  const read = await cluster.swarm('exec', 'shop_web', 'cat', '/run/secrets/key', '/data/runs', '/site/page');
  assert.equal(read.trim(), 'hush\nmigrated\nhello');

  await cluster.swarm('stack', 'rm', '--volumes', 'shop');
  assert.equal((await docker('volume', 'ls', '-q')).trim(), 'archive');
  assert.doesNotMatch(await cluster.swarm('volume', 'ls'), /shop_data/);
  assert.match((await cluster.trySwarm('stack', 'rollback', 'shop')).stderr, /nothing found/i);
});
