// Tier: promises
/** A worker takes the place of the only manager: what the other hosts do, and what they keep. */
import assert from 'node:assert/strict';
import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { createWorkerCopyHandlers } from '../../agent/holder/worker-copy.js';
import type { NodeCallContext } from '../../agent/server/calls.js';
import { getErrorMessage } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { createWorkerCopy, openBackup } from '../../manager/cluster/recovery/backup.js';
import { decodeBackup, parseBackupKey, readBackupObjects } from '../../proto/backup-file.js';
import { backup, Host, restore, unary, until } from '../testing/hosts.js';

async function readFiles({ stateDir }: Host, pattern: string): Promise<Buffer[]> {
  const paths = await Array.fromAsync(glob(join(stateDir, pattern)));
  return Promise.all(paths.map((path) => readFile(path)));
}

/** Does the work of the leader's loop, since these hosts have no tunnels. */
async function sendCopy(manager: Host, worker: Host): Promise<Buffer> {
  const { clock } = manager;
  const { store, header } = await openBackup(await backup(manager), { path: 'FILE', clock });
  const copy = Buffer.concat(await createWorkerCopy(store, header.node, clock));
  const calls = createWorkerCopyHandlers(() => Promise.resolve(join(worker.stateDir, 'swarm-backups')), silentLog);
  const request = { clusterId: header.cluster, name: 'state', bytes: copy.length };
  await calls['worker-copy-store'](request, { upload: Readable.from([copy]) } as NodeCallContext);
  return copy;
}

async function startSwarm(t: TestContext) {
  const start = async () => (await Host.make(t)).start();
  const [manager, successor, other] = await Promise.all([start(), start(), start()]);
  await manager.init();
  for (const worker of [successor, other]) await worker.joinAs('worker', manager);
  return { manager, successor, other };
}

async function startSwarmWithCopies(t: TestContext) {
  const hosts = await startSwarm(t);
  const { recovery_key: key } = await unary(hosts.manager.control, 'IssueRecoveryKey', {});
  await until('all are ready', async () => {
    const { nodes } = await unary(hosts.manager.control, 'ListNodes', {});
    return nodes.every(({ status }) => status?.state === 'ready');
  });
  await sendCopy(hosts.manager, hosts.other);
  return { ...hosts, key, copy: await sendCopy(hosts.manager, hosts.successor) };
}

/** Starts the old manager. Only one that leads marks a worker as down. */
async function assertGivesWay(manager: Host): Promise<void> {
  const ownId = (await (await manager.start()).status()).node_id;
  await until('the old manager has decided', async () => {
    const { role } = await manager.status();
    if (role === 'worker') return true;
    const { nodes } = await unary(manager.control, 'ListNodes', {}, { timeoutMs: 1000 });
    return nodes.some(({ id, status }) => id !== ownId && status?.state === 'down');
  });
  assert.equal((await manager.status()).role, 'worker');
}

test('succession: a worker keeps its copy, if the successor has restored an older one', async (t) => {
  const { manager, successor, other, key, copy } = await startSwarmWithCopies(t);
  await unary(manager.control, 'CreateConfig', { spec: { name: 'later', data: Buffer.from('text') } });
  const newer = await sendCopy(manager, other);
  await manager.stop();
  await restore(successor, copy, key);
  await sendCopy(successor, other);
  const latest = await sendCopy(successor, other);
  assert.deepEqual(await readFiles(other, 'swarm-backups/managers-*Z/state'), [newer]);
  assert.deepEqual(await readFiles(other, `swarm-backups/managers-${decodeBackup(copy, '').header.cluster}/state`), [
    latest,
  ]);
});

test('succession: the old manager gives way also after a later recovery', async (t) => {
  const { manager, successor, key, copy } = await startSwarmWithCopies(t);
  await manager.stop();
  await restore(successor, copy, key);
  await unary(successor.local, 'Init', { force_new_cluster: true });
  await assertGivesWay(manager);
});

test('succession: the old manager gives way to a worker that has restored an ordinary file', async (t) => {
  const { manager, successor } = await startSwarmWithCopies(t);
  const file = await backup(manager);
  await manager.stop();
  await restore(successor, file);
  await assertGivesWay(manager);
});

test('succession: the old manager keeps its state sealed, and the recovery key restores it', async (t) => {
  const { manager, successor, other, key, copy } = await startSwarmWithCopies(t);
  await unary(manager.control, 'CreateConfig', { spec: { name: 'later', data: Buffer.from('text') } });
  await manager.stop();
  await restore(successor, copy, key);
  await assertGivesWay(manager);
  const [file] = await readFiles(manager, 'replaced-*/managers.backup');
  const kept = decodeBackup(file!, 'FILE');
  assert.throws(() => readBackupObjects(kept, 'FILE'), { code: 'RECOVERY_KEY_MISSING' });
  readBackupObjects(kept, 'FILE', parseBackupKey(kept.header, key));
  await Promise.all([successor.stop(), other.stop()]);
  await restore(manager, file!, key);
  assert.equal((await unary(manager.control, 'ListConfigs', {})).configs.length, 1);
});

for (const [what, start, advice] of [
  ['with', startSwarmWithCopies, /"swarm manager restore" here/],
  ['without', startSwarm, /"swarm manager restore FILE" here/],
] as const)
  test(`succession: a cut-off worker ${what} a copy advises a command that works there`, async (t) => {
    const { manager, other } = await start(t);
    await manager.stop();
    const { control } = other;
    const readRefusal = () => unary(control, 'ListNodes', {}).then(() => '', getErrorMessage);
    await until('it is cut off', async () => (await readRefusal()).includes('lost for good'));
    assert.match(await readRefusal(), advice);
  });
