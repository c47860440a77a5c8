import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { backupFile } from '../../../proto/testing/backup-file.js';
import { formatRecoveryKey, formatUnlockKey } from '../../../proto/unlock-key.js';
import type { App } from '../../app.js';
import { ContextStore } from '../../endpoint/contexts.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { handOverRecoveryKey } from './recovery-key.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const KEY = new Uint8Array(32).fill(3);
const COPY_FACTS = {
  ...{ cluster: 'c1', version: '0.1.0', created: '2026-01-01T00:00:00.000Z', index: 42, node: 'n1' },
  contents: { nodes: 2, services: 1, tasks: 1, secrets: 0, configs: 0 },
  workerCopy: { managerAddr: '10.0.0.1:2377', workerAddrs: [], recoveredAt: '' },
};
const getSavedPath = (): string => join(fake.dir, '.config/swarm/recovery-keys/c1');

test("init on the manager's host prints the key beside its output, and does not save it there", async () => {
  const { code, out, err } = await fake.swarm(['init'], { env: { HOME: fake.dir, SWARM_HOST: fake.host } });
  assert.deepEqual([code, out.includes('SWMREC'), existsSync(getSavedPath())], [0, false, false]);
  assert.match(err, /Store it outside the swarm.*\n\n {4}SWMREC-1-key\n/);
});

test('init on another host saves the key for its owner alone, and prints it if it cannot', async () => {
  const handOver = async (env: object): Promise<string> => {
    let said = '';
    const issueRecoveryKey = () => Promise.resolve({ recovery_key: 'SWMREC-1-key', cluster_id: 'c1' });
    const app = { io: { env, err: (text: string) => (said += text) }, cluster: { issueRecoveryKey } };
    await handOverRecoveryKey(app as unknown as App, { isRemote: true });
    return said;
  };
  const said = await handOver({ HOME: fake.dir });
  assert.deepEqual([said.includes(getSavedPath()), said.includes('SWMREC')], [true, false]);
  assert.equal(await readFile(getSavedPath(), 'utf8'), 'SWMREC-1-key\n');
  assert.equal((await stat(getSavedPath())).mode & 0o777, 0o600);
  assert.match(await handOver({}), /SWMREC-1-key/);
});

test('a worker copy opens with the saved key or an entered one, and the errors say where the key is', async () => {
  fake.backup = await backupFile(COPY_FACTS, Buffer.from('objects'), KEY);
  const env = { HOME: fake.dir, SWARM_HOST: fake.host };
  const check = (entered: string) =>
    fake.swarm(['manager', 'restore', '--verify', '--check-key'], { env, readSecret: () => Promise.resolve(entered) });
  const [right, wrong] = [formatRecoveryKey(KEY), formatRecoveryKey(new Uint8Array(32))];
  assert.match((await check('')).err, /needs the recovery key.*recovery-keys\/c1.*"-H ssh:\/\/WORKER"/);
  assert.match((await check(formatUnlockKey(KEY))).err, /expected SWMREC-1-/);
  assert.match((await check(wrong)).err, /does not open.*Give the latest key of the swarm c1/);
  await new ContextStore(env).saveRecoveryKey('c1', wrong);
  assert.match((await check(right)).out, /This recovery key opens it/);
  await new ContextStore(env).saveRecoveryKey('c1', right);
  assert.match((await check('')).out, /This recovery key opens it/);
});

test('the restore of a worker copy tells its time first, and which workers need a command', async () => {
  fake.backup = await backupFile(COPY_FACTS, Buffer.from('objects'), KEY);
  const restore = (entered: string) =>
    fake.swarm(['manager', 'restore'], { readSecret: () => Promise.resolve(entered) });
  assert.match((await restore('')).err, /^This worker's backup of the manager is from 2026-01-01T00:00:00\.000Z\./);
  fake.isSameNode = true;
  assert.match((await restore(formatRecoveryKey(KEY))).out, /On any other, run the command that "swarm join-token/);
});
