import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { lstat, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import { backupFile } from '../../../proto/testing/backup-file.js';
import { formatUnlockKey } from '../../../proto/unlock-key.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const facts = {
  ...{ cluster: 'c1', version: '0.1.0', created: '2026-01-01T00:00:00.000Z', index: 42, node: 'n1' },
  contents: { nodes: 3, services: 1, tasks: 9, secrets: 0, configs: 0 },
};
const key = new Uint8Array(32).fill(3);
const objects = Buffer.alloc(3_000_000, 'objects '); // three chunks
const at = (name: string): string => join(fake.dir, name);

test('backup writes a file that only its owner can read, and describes it', async () => {
  fake.backup = await backupFile(facts, objects);
  await writeFile(at('monday'), 'of last week', { mode: 0o644 });
  const { code, out, err } = await fake.swarm(['manager', 'backup', 'monday']);
  assert.equal(code, 0, err);
  assert.match(out, /^Backup written to monday\n Swarm: {4}c1, as of 2026-01-01T00:00:00\.000Z/);
  assert.match(out, /Contents: 3 nodes, 1 service, 9 tasks.*\nsha256:[0-9a-f]{64}\n$/);
  assert.match(err, /key of the root CA/);
  assert.deepEqual(await readFile(at('monday')), fake.backup);
  assert.equal((await stat(at('monday'))).mode & 0o777, 0o600);
  assert.deepEqual((await readdir(fake.dir)).sort(), ['monday', 'swarm.sock']);
});

test('backup to standard output writes only the file there', async () => {
  fake.backup = await backupFile(facts, Buffer.from('objects'), key);
  const { code, out, err } = await fake.swarm(['manager', 'backup', '-']);
  assert.equal(code, 0);
  assert.match(out, /^swarm-ts backup 1 sha256:/);
  assert.match(err, /^Backup written to standard output\n[^]*sealed with the present unlock key/);
});

test('a backup that is incomplete or cannot be written leaves the old file as it was', async () => {
  await writeFile(at('monday'), 'of last week');
  fake.backup = (await backupFile(facts, objects)).subarray(0, -1);
  const damaged = await fake.swarm(['manager', 'backup', 'monday']);
  assert.equal(damaged.code, 1);
  assert.match(damaged.err, /^Error: monday is damaged or incomplete/);
  fake.backup = undefined;
  assert.match((await fake.swarm(['manager', 'backup', 'monday'])).err, /^Error: This node is not a swarm manager/);
  assert.equal(await readFile(at('monday'), 'utf8'), 'of last week');
  fake.backup = await backupFile(facts, objects);
  await mkdir(at('folder'));
  assert.match(
    (await fake.swarm(['manager', 'backup', 'folder'])).err,
    /^Error: cannot write .*folder: it is a folder/,
  );
  const locked = '/proc/self'; // nothing can be created beside it
  if (existsSync(locked))
    assert.equal(
      (await fake.swarm(['manager', 'backup', locked])).err,
      `Error: cannot write ${locked}: it is a folder\n`,
    );
  assert.match(
    (await fake.swarm(['manager', 'backup', 'no/where'])).err,
    /^Error: cannot write .*no\/where: there is no folder \/.*\/no\n$/,
  );
  assert.match(
    (await fake.swarm(['manager', 'backup', 'monday/x'])).err,
    /^Error: cannot write .*: \/.*\/monday is not a folder\n$/,
  );
  assert.deepEqual((await readdir(fake.dir)).sort(), ['folder', 'monday', 'swarm.sock']);
});

test('backup follows a link, such as /dev/stdout, and does not replace devices and pipes', async () => {
  fake.backup = await backupFile(facts, Buffer.from('objects'));
  await writeFile(at('monday'), 'of last week');
  await symlink('monday', at('latest'));
  assert.equal((await fake.swarm(['manager', 'backup', 'latest'])).code, 0);
  assert.ok((await lstat(at('latest'))).isSymbolicLink());
  assert.deepEqual(await readFile(at('monday')), fake.backup);
  execFileSync('mkfifo', [at('pipe')]);
  assert.match(
    (await fake.swarm(['manager', 'backup', 'pipe'])).err,
    /^Error: cannot write .*pipe: it is a device or a pipe; "swarm manager backup -" writes to standard output\n$/,
  );
  assert.ok((await lstat(at('pipe'))).isFIFO());
});

test('restore --verify checks the file without a request to the daemon', async () => {
  const file = await backupFile(facts, objects, key);
  await writeFile(at('monday'), file);
  const { code, out } = await fake.swarm(['manager', 'restore', '--verify', 'monday']);
  assert.equal(code, 0);
  assert.match(
    out,
    /^monday is a complete backup\n[^]*\n Sealed: {3}yes\. .*you need the unlock key.*\nsha256:\w{64}\n$/,
  );
  await writeFile(at('cut'), file.subarray(0, 2_000_000));
  assert.match(
    (await fake.swarm(['manager', 'restore', '--verify', 'cut'])).err,
    /^Error: cut is damaged .* expected sha256:/,
  );
  assert.match((await fake.swarm(['manager', 'restore', 'none'])).err, /^Error: cannot read .*none: no such file/m);
  assert.deepEqual(fake.requests, []);
});

test('restore --verify --check-key tells whether an unlock key opens the file', async () => {
  await writeFile(at('monday'), await backupFile(facts, Buffer.from('objects'), key));
  await writeFile(at('open'), await backupFile(facts, Buffer.from('objects')));
  const check = (file: string, text: string) =>
    fake.swarm(['manager', 'restore', '--verify', '--check-key', file], { readSecret: () => Promise.resolve(text) });
  const fits = await check('monday', `${formatUnlockKey(key)}\n`);
  assert.equal(fits.code, 0, fits.err);
  assert.match(fits.out, /\n Sealed: {3}yes\. This unlock key opens it\.\nsha256:/);
  const other = await check('monday', formatUnlockKey(new Uint8Array(32)));
  assert.deepEqual([other.code, other.out], [1, '']);
  assert.match(other.err, /^Error: this unlock key does not open monday: /);
  assert.match((await check('monday', '')).err, /^Error: monday is encrypted\. .*pass it on standard input\.\n$/);
  assert.match((await check('open', '')).out, /\n Sealed: {3}no\nsha256:/);
  assert.match((await fake.swarm(['manager', 'restore', '--check-key', 'open'])).err, /--check-key requires --verify/);
  assert.deepEqual(fake.requests, []);
});

test('restore sends the file, and says how nodes find the manager and which managers are workers now', async () => {
  const file = await backupFile(facts, objects);
  await writeFile(at('monday'), file);
  const { code, out, err } = await fake.swarm(['manager', 'restore', '--advertise-addr', '10.0.0.9', 'monday']);
  assert.equal(code, 0, err);
  const [sent] = fake.sent('Restore') as [{ options: { advertise_addr: string; unlock_key: string }; file: Buffer }];
  assert.deepEqual([sent.options.advertise_addr, sent.options.unlock_key], ['10.0.0.9', '']);
  assert.deepEqual(sent.file, file);
  assert.match(out, /^Swarm restored from monday\n/);
  assert.match(out, /This host is a new node \(n9\), the swarm's only manager, at 10\.0\.0\.9:2377\./);
  assert.match(out, /know the managers at 10\.0\.0\.1:2377\. .*run the command that "swarm join-token worker"/);
  assert.match(out, /These managers are workers now:\n {2}h1 \(10\.0\.0\.1:2377\)\n/);
  assert.match(out, /WARNING: if h1 \(10\.0\.0\.1:2377\) starts again, it continues the old swarm beside this one/);
  assert.match(out, /Before swarmd starts there, run "rm -r \/var\/lib\/swarm\/raft"/, 'it stays the node that it is');
  fake.knownAddrs = ['10.0.0.9:2377'];
  const known = await fake.swarm(['manager', 'restore', '--advertise-addr', '10.0.0.9', 'monday']);
  fake.formerManagers = ['h2'];
  fake.knownAddrs = ['10.0.0.9:2377', '10.0.0.2:2377'];
  const ofTwo = await fake.swarm(['manager', 'restore', '--advertise-addr', '10.0.0.9', 'monday']);
  assert.match(
    ofTwo.out,
    /If one of them comes back, it becomes a worker\.\nThat is as of the backup\. .*one old manager alone/,
  );
  assert.match(known.out, /reconnect by themselves\. If one does not, .*run on it the command that "swarm join-token/);
});

test('restore of a sealed file asks for the unlock key', async () => {
  await writeFile(at('monday'), await backupFile(facts, Buffer.from('objects'), key));
  const asked: string[] = [];
  const give = (text: string) => ({
    readSecret: (prompt: string) => {
      asked.push(prompt);
      return Promise.resolve(text);
    },
  });
  const wrong = await fake.swarm(['manager', 'restore', 'monday'], give('SWMKEY-1-no'));
  assert.match(wrong.err, /^Error: invalid unlock key/);
  assert.match(asked.join(), /Please enter the unlock key of its swarm/);
  assert.match((await fake.swarm(['manager', 'restore', 'monday'], give(''))).err, /^Error: monday is encrypted\. /);
  assert.deepEqual(fake.requests, []);
  const { code } = await fake.swarm(['manager', 'restore', 'monday'], give(`${formatUnlockKey(key)}\n`));
  assert.equal(code, 0);
  const [sent] = fake.sent('Restore') as [{ options: { unlock_key: string } }];
  assert.equal(sent.options.unlock_key, formatUnlockKey(key));
});

test('init --force-new-cluster lists the former managers; flags without effect are refused', async () => {
  fake.formerManagers = ['h2 (10.0.0.2:2377)'];
  const { code, out, err } = await fake.swarm(['init', '--force-new-cluster', '--advertise-addr', '10.0.0.1']);
  assert.equal(code, 0, err);
  assert.match(out, /^Swarm rebuilt: current node \(n1\) is its only manager now, at 10\.0\.0\.1:2377\./);
  assert.match(
    err,
    /These managers are workers now:\n {2}h2 \(10\.0\.0\.2:2377\)\n[^]*If one of them comes back, it becomes a worker/,
  );
  fake.formerManagers = ['h2', 'h3'];
  const ofThree = await fake.swarm(['init', '--force-new-cluster']);
  assert.match(ofThree.err, /if 2 of them come back together, they continue the old swarm/);
  for (const flag of ['--availability=drain', '--task-history-limit=3', '--cert-expiry=24h']) {
    const refused = await fake.swarm(['init', '--force-new-cluster', flag]);
    assert.equal(refused.code, 1, flag);
    assert.match(refused.err, /cannot be used with --force-new-cluster: use "swarm (node )?update"/);
  }
  assert.equal(fake.sent('Init').length, 2);
});

test('restore, init --force-new-cluster and leave show what the daemon says about volumes', async () => {
  await writeFile(at('monday'), await backupFile(facts, Buffer.from('objects')));
  fake.dataWarnings = ['tasks wait'];
  for (const words of [
    ['manager', 'restore', 'monday'],
    ['init', '--force-new-cluster'],
    ['leave', '--force'],
  ]) {
    const { code, err } = await fake.swarm(words);
    assert.equal(code, 0, err);
    assert.match(err, /^Warning: tasks wait$/m);
  }
});

test("backup and restore mention the stack's command if they are given a stack's name", async () => {
  fake.backup = await backupFile(facts, Buffer.from('objects'));
  await fake.swarm(['service', 'create', '-d', '--name', 'shop_web', '-l', `${STACK_LABEL}=shop`, 'nginx']);
  const restored = await fake.swarm(['manager', 'restore', 'blog']);
  assert.equal(restored.code, 1);
  assert.match(restored.err, /^Note: .*"swarm stack restore blog"\.\nError: /);
  assert.doesNotMatch((await fake.swarm(['manager', 'restore', 'no/file'])).err, /stack/);
  const saved = await fake.swarm(['manager', 'backup', 'shop']);
  assert.equal(saved.code, 0);
  assert.match(saved.err, /^Note: .*without the data in volumes.*"swarm stack backup shop"/);
  assert.doesNotMatch((await fake.swarm(['manager', 'backup', 'monday'])).err, /stack backup/);
});
