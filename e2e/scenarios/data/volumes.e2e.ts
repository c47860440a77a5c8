// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

/** Prints every name in a volume with its owner, mode, time and content. */
const SHOW = `cd /v && find . -exec stat -c '%n %F %a %u:%g %Y' '{}' ';' | sort && cat data/* && readlink link`;
const FILL = `umask 027; mkdir /v/data; echo row >/v/data/table; ln -s data/table /v/link; ln /v/data/table /v/same
  chown -R 999:34567890 /v; chmod 700 /v; touch -d @1000000000 /v/data/table`;

test('volumes: the data of a service moves to another node, to a file, and back', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const folder = mkdtempSync(join(tmpdir(), 'volumes-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const volume = (...args: string[]) => cluster.lab.exec('h1', ['swarm', 'volume', ...args]);
  const show = (host: string, name: string) =>
    cluster.lab.must(host, ['docker', 'run', '--rm', '-v', `${name}:/v`, 'busybox', 'sh', '-c', SHOW]);

  const mount = ['--mount', 'type=volume,source=shop_db,target=/v,volume-label=shop=yes'];
  const place = ['--constraint', 'node.hostname==h1'];
  await cluster.on('h1', 'service', 'create', '--name', 'db', ...place, ...mount, 'busybox', 'sleep', '1000000');
  await cluster.on('h1', 'exec', 'db', 'sh', '-c', FILL);
  const before = await show('h1', 'shop_db');
  assert.match(before, /700 999:34567890/);

  const used = await volume('cp', 'h1:shop_db', 'h2:');
  assert.match(used.stderr, /volume 'shop_db' is in use by the following containers: db\.1\..*--live/);
  assert.match((await volume('ls')).stdout, /^h1 +shop_db +local +db\.1 /m);

  await cluster.on('h1', 'service', 'stop', 'db');
  assert.match((await volume('cp', 'h1:shop_db', 'h2:')).stderr, /^Copied .* to h2:/m);
  assert.equal(await show('h2', 'shop_db'), before);
  const labels = await cluster.lab.must('h2', ['docker', 'volume', 'inspect', '-f', '{{json .Labels}}', 'shop_db']);
  assert.deepEqual(JSON.parse(labels), { shop: 'yes' });
  assert.match((await volume('cp', 'h1:shop_db', 'h2:')).stderr, /shop_db already exists on that node.*--replace/);

  const move = ['--constraint-rm', 'node.hostname==h1', '--constraint-add', 'node.hostname==h2'];
  await cluster.on('h1', 'service', 'update', ...move, 'db');
  await cluster.on('h1', 'service', 'start', 'db');
  assert.equal(await cluster.on('h1', 'exec', 'db', 'cat', '/v/link'), 'row\n');
  await cluster.on('h1', 'exec', 'db', 'sh', '-c', 'echo more >>/v/data/table');
  await cluster.on('h1', 'service', 'stop', 'db');
  const after = await show('h2', 'shop_db');

  // Copies it back, and replaces the old data there.
  assert.equal((await volume('cp', '--replace', 'h2:shop_db', 'h1:')).code, 0);
  assert.equal(await show('h1', 'shop_db'), after);

  for (const file of ['db.tar', 'db.tar.gz']) {
    assert.equal((await volume('cp', 'h2:shop_db', join(folder, file))).code, 0);
    assert.equal((await volume('cp', join(folder, file), `h1:${file}`)).code, 0);
    assert.equal(await show('h1', file), after, file);
  }
  const cut = join(folder, 'cut.tar');
  copyFileSync(join(folder, 'db.tar'), cut);
  truncateSync(cut, 1000);
  assert.equal((await volume('cp', '--replace', cut, 'h1:db.tar')).code, 1);
  assert.equal(await show('h1', 'db.tar'), after, 'what was there stays until the new data is complete');
  rmSync(cut);
  assert.match((await volume('cp', '/etc/hostname', 'h1:x')).stderr, /it is no .tar or .tar.gz file/);
  assert.match((await volume('cp', 'h1:none', 'h2:')).stderr, /volume none not found on h1/);

  // Starts copies whose archive is incomplete and does not end.
  const begin = readFileSync(join(folder, 'db.tar')).subarray(0, 2000);
  const placeholders = () =>
    cluster.lab.must('h2', ['docker', 'ps', '-aq', '--filter', 'label=com.docker.swarm.half-volume']);
  const names = () => cluster.lab.must('h2', ['docker', 'volume', 'ls', '-q']);
  const known = await names();
  const breakOff = async (how: () => Promise<unknown>): Promise<unknown[]> => {
    const copy = cluster.lab.start('h1', ['swarm', 'volume', 'cp', '--replace', '-', 'h2:shop_db']);
    copy.stdin?.on('error', () => undefined).write(begin);
    const ended = Promise.all([once(copy, 'close') as Promise<unknown[]>, text(must(copy.stderr, 'its errors'))]);
    await until('the copy has begun', async () => (await placeholders()) !== '');
    await how();
    const [[code], said] = await ended;
    return [code, said];
  };
  const stopped = await breakOff(() => cluster.lab.must('h1', ['pkill', '-INT', '-f', 'node.* volume cp --replace -']));
  assert.deepEqual(stopped, [130, 'Stopped. Nothing has changed on h2\n']);
  await until('nothing is left of it', async () => (await placeholders()) === '' && (await names()) === known);
  const [code, said] = await breakOff(() => cluster.lab.kill('h2', 'swarmd'));
  assert.deepEqual(
    [code, /the connection to h2 broke: .* run this command again/.test(String(said))],
    [1, true],
    String(said),
  );
  await cluster.lab.startSwarmd('h2');
  await until(
    'the node has removed what was left',
    async () => (await placeholders()) === '' && (await names()) === known,
  );
  assert.equal(await show('h2', 'shop_db'), after);
  assert.deepEqual(readdirSync(folder).sort(), ['db.tar', 'db.tar.gz']);
});

test('volumes: if a copy does not fit on the disk, tasks wait for its data instead of starting without', async (t) => {
  const cluster = await Cluster.up(t, 2, 1, 1);
  const { lab } = cluster;
  const shell = (script: string): Promise<string> => lab.must('h2', ['sh', '-c', script]);
  // Without GNU tar, only the engine can reach the volumes.
  await lab.kill('h2', 'engine', 'SIGTERM');
  const disk = '/var/lib/docker/volumes';
  await shell(`mkdir -p ${disk}; mount -t tmpfs -o size=50m tmpfs ${disk}
    mount --bind "$(command -v busybox)" "$(command -v tar)"`);
  await lab.startEngine('h2');
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token('worker'));

  const fill = 'dd if=/dev/urandom of=/v/table bs=1M count=30 2>/dev/null; md5sum /v/table';
  const sum = await lab.must('h1', ['docker', 'run', '--rm', '-v', 'db:/v', 'busybox', 'sh', '-c', fill]);
  const volume = (...args: string[]) => lab.exec('h1', ['swarm', 'volume', ...args]);
  const { stderr } = await volume('cp', 'h1:db', 'h2:');
  const [, copy = ''] = /no space left on device.* is in the volume (copy-\w+)/.exec(stderr) ?? assert.fail(stderr);
  assert.match((await volume('ls', '--node', 'h2')).stdout, /^h2 +db\.unfilled /m);

  const place = ['--constraint', 'node.hostname==h2', '--mount', 'type=volume,source=db,target=/v'];
  await cluster.on('h1', 'service', 'create', '--detach', '--name', 'db', ...place, 'busybox', 'sleep', '1000000');
  const tasks = () => cluster.on('h1', 'service', 'ps', '--no-trunc', 'db');
  const way = `Run "swarm volume cp --replace NODE:${copy} NODE:db"`;
  await until('the task says where its data is', async () => (await tasks()).includes(way));
  assert.equal(await shell('docker ps -q'), '');

  await shell(`mount -o remount,size=100m ${disk}`);
  assert.equal((await volume('cp', '--replace', `h2:${copy}`, 'h2:db')).code, 0);
  await until('the task runs', async () => (await shell('docker ps -q')) !== '');
  assert.equal(await cluster.on('h1', 'exec', 'db', 'md5sum', '/v/table'), sum);
});
