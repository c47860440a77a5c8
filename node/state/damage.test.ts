// Tier: promises
/** State directories after a disk repair, a bad copy or a half-restored backup, and the advice that the owner gets. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { chmod, cp, mkdir, readdir, readFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { getErrorMessage } from '../../lib/errors.js';
import { fillDisk } from '../../lib/testing/full-disk.js';
import { updateCluster } from '../../manager/testing/update-cluster.js';
import { backup, containers, Host, restore, tasksIn, unary, until, web } from '../testing/hosts.js';

const SMALL = ['node.json', 'manager-keys.json', 'certificates/swarm-node.pem', 'certificates/swarm-root-ca.crt'];

async function managerWithTasks(t: TestContext) {
  const host = await (await Host.make(t)).start();
  const { node_id } = await host.init();
  await unary(host.control, 'CreateService', web(2));
  const tasks = await tasksIn(host, 'running', 2);
  await host.stop();
  return { host, node_id, tasks, path: (name: string) => join(host.stateDir, name) };
}

test('damage: the next start restores each small file that is missing, empty or truncated', async (t) => {
  const { host, node_id, tasks, path } = await managerWithTasks(t);
  const damages: [string, (path: string) => Promise<unknown>][] = [
    ['missing', (file) => rm(file)],
    ['empty', (file) => truncate(file)],
    ['cut short', async (file) => truncate(file, Math.floor((await readFile(file)).length / 2))],
    ['full of zeros', async (file) => writeFile(file, Buffer.alloc((await readFile(file)).length))],
  ];
  for (const [what, damage] of damages) {
    const before = await Promise.all(SMALL.map((name) => readFile(path(name), 'utf8')));
    for (const name of SMALL) await damage(path(name));
    await host.start();
    const status = await host.status();
    assert.deepEqual([status.state, status.node_id, status.error], ['active', node_id, ''], what);
    assert.deepEqual(await Promise.all(SMALL.map((name) => readFile(path(name), 'utf8'))), before, what);
    await host.stop();
  }
  await rm(path('certificates'), { recursive: true });
  await host.start();
  assert.deepEqual(await tasksIn(host, 'running', 2), tasks);
  await host.stop();
  await rm(path('spare'), { recursive: true }); // the state of an earlier version
  await host.start();
  assert.equal((await readdir(path('spare'))).length, SMALL.length);
});

test('damage: if a copy made files readable for others, the next start makes them private again', async (t) => {
  const { host, path } = await managerWithTasks(t);
  const files = [...SMALL, ...SMALL.map((name) => `spare/${basename(name)}.copy`)];
  const modes = async () => Promise.all(files.map(async (name) => ((await stat(path(name))).mode & 0o777).toString(8)));
  const before = await modes();
  assert.deepEqual(before, ['600', '600', '600', '644', '600', '600', '600', '600']);
  for (const name of files) await chmod(path(name), 0o666);
  await host.start();
  assert.deepEqual(await modes(), before);
  assert.equal((await host.status()).state, 'active');
});

test('damage: an old copy of the key file does not overwrite its good second copy', async (t) => {
  const { host, node_id, path } = await managerWithTasks(t);
  const [keys, copy] = [path('manager-keys.json'), path('spare/manager-keys.json.copy')];
  const good = await readFile(keys, 'utf8');
  const id = /"id":"(\w+)"/.exec(good)?.[1] ?? '';
  await writeFile(keys, good.replace(id, id === '00000000' ? '00000001' : '00000000')); // as before a rotation
  await host.start();
  assert.match((await host.status()).error, /^This host belongs to a swarm, but cannot run as a node/);
  await host.stop();
  assert.equal(await readFile(copy, 'utf8'), good);
  await cp(copy, keys);
  await host.start();
  assert.equal((await host.status()).node_id, node_id);
});

test('damage: a state directory without its node.json is never deleted, except by `leave --force`', async (t) => {
  const { host, path } = await managerWithTasks(t);
  await rm(path('spare'), { recursive: true });
  await rm(path('node.json'));
  const before = await readdir(path('raft/log'));
  await host.start();
  const { state, error } = await host.status();
  assert.equal(state, 'error');
  assert.match(
    error,
    /node\.json cannot be read: it is missing\. Its containers keep running\..*"swarm leave --force" here, which removes its containers, and/,
  );
  const refused = { code: 'NODE_DAMAGED', message: error };
  await assert.rejects(host.init(), refused);
  await assert.rejects(unary(host.local, 'Join', { remote_addr: host.addr, token: 'x' }), refused);
  await assert.rejects(unary(host.local, 'Leave', {}), refused);
  await assert.rejects(unary(host.local, 'Unlock', { unlock_key: 'x' }), refused);
  await assert.rejects(unary(host.control, 'ListNodes', {}), refused);
  assert.deepEqual(await readdir(path('raft/log')), before);
  assert.equal((await containers(host)).length, 2);

  await unary(host.local, 'Leave', { force: true });
  assert.deepEqual([await readdir(host.stateDir), await containers(host)], [[], []]);
  assert.equal((await host.status()).state, 'inactive');
  await host.init();
});

test('damage: a manager that has lost only its node.json continues with new addresses, and its containers keep running', async (t) => {
  const { host, node_id, tasks, path } = await managerWithTasks(t);
  await rm(path('spare'), { recursive: true });
  await rm(path('node.json'));
  await host.start();
  assert.match((await host.status()).error, /"swarm init --force-new-cluster" here/);
  const again = { force_new_cluster: true, listen_addr: host.addr, advertise_addr: host.addr };
  assert.equal((await unary(host.local, 'Init', again)).node_id, node_id);
  assert.deepEqual(await tasksIn(host, 'running', 2), tasks);
  assert.equal((await host.status()).state, 'active');
});

test('damage: one of several managers with a damaged log copies the log after being demoted and promoted', async (t) => {
  const hosts = await Promise.all([0, 1, 2].map(async () => (await Host.make(t)).start()));
  const [first, second, third] = hosts as [Host, Host, Host];
  await first.init();
  await second.joinAs('manager', first);
  const { node_id } = await third.joinAs('manager', first);
  await third.stop();
  await rm(join(third.stateDir, 'raft/log/CURRENT'));
  await third.start();
  const { error } = await third.status();
  assert.match(error, /log is damaged: .*"swarm node demote \w+" on one of them, and then "swarm node promote/);
  await assert.rejects(unary(third.control, 'ListNodes', {}), { message: /swarm node demote/ });
  await first.setRole(node_id, 'worker');
  await until('it is a worker', async () => (await third.status()).role === 'worker');
  await first.setRole(node_id, 'manager');
  await until('it is a manager', async () => (await third.status()).manager?.voter === true);
  assert.deepEqual([(await third.status()).error, (await third.status()).node_id], ['', node_id]);
});

test('damage: an only manager with a damaged log can restore a backup, and keeps the damaged state', async (t) => {
  const { host, node_id, tasks, path } = await managerWithTasks(t);
  await host.start();
  await assert.rejects(restore(host, Buffer.from('x')), { message: /already part of a swarm/ });
  const file = await backup(host);
  await host.stop();
  await rename(path('raft'), path('elsewhere'));
  await host.start();
  assert.match(
    (await host.status()).error,
    /^the raft log of this manager is missing or empty\. This is the only manager/,
  );
  await host.stop();
  await rm(path('raft'), { recursive: true });
  await rename(path('elsewhere'), path('raft'));
  await rm(path('raft/log/CURRENT'));
  await host.start();
  assert.match(
    (await host.status()).error,
    /log is damaged: .*This is the only manager: run "swarm manager restore FILE"/,
  );
  await assert.rejects(unary(host.local, 'Init', { force_new_cluster: true }), { code: 'LOG_DAMAGED' });
  const before = await readdir(path('raft/log'));
  await assert.rejects(restore(host, file.subarray(1)), { message: /FILE is/ });
  assert.deepEqual(await readdir(path('raft/log')), before, 'a bad backup changes nothing');

  const restored = await restore(host, file);
  assert.deepEqual([restored.node_id, restored.same_node], [node_id, true]);
  assert.deepEqual(await readdir(join(restored.set_aside, 'raft/log')), before);
  assert.deepEqual(await tasksIn(host, 'running', 2), tasks);

  await host.stop();
  await rm(path('spare'), { recursive: true });
  await rm(path('certificates'), { recursive: true });
  await host.start();
  assert.match((await host.status()).error, /the certificate is missing.*"swarm manager restore FILE" here/);
  const makeRoom = fillDisk(10);
  const failure = await restore(host, file).then(() => '', getErrorMessage);
  makeRoom();
  const [, aside = ''] = /EFBIG.*The damaged state that was on this host is in (.*), with/.exec(failure) ?? [];
  assert.notEqual(aside, restored.set_aside);
  assert.ok(existsSync(join(aside, 'node.json')), failure);
  await restore(host, file);
  await unary(host.local, 'Leave', { force: true });
  assert.deepEqual(await readdir(host.stateDir), []);
});

test('damage: a manager whose state directory is replaced with an older copy copies the current state from the others', async (t) => {
  const [first, second] = [await (await Host.make(t)).start(), await (await Host.make(t)).start()];
  const third = await (await Host.make(t)).start();
  await first.init();
  await second.joinAs('manager', first);
  const { node_id } = await third.joinAs('manager', first);
  await third.stop();
  const copy = join(third.dir, 'copy');
  await cp(third.stateDir, copy, { recursive: true });
  await third.start();
  await unary(first.control, 'CreateService', web(1));
  await until(
    'it has heard of that',
    async () => (await unary(third.control, 'ListServices', {})).services.length === 1,
  );
  await third.stop();
  await rm(third.stateDir, { recursive: true });
  await rename(copy, third.stateDir);
  await third.start();
  await until('it is a manager again, with all there is', async () => {
    const { services } = await unary(third.control, 'ListServices', {});
    const { manager_status } = await unary(first.control, 'GetNode', { ref: node_id });
    return services.length === 1 && manager_status?.reachability === 'reachable';
  });
  const { manager, error } = await third.status();
  assert.deepEqual([manager?.voter, error], [true, '']);
});

test('damage: an old log is kept until a majority has what it lacks', async (t) => {
  const [first, second] = [await (await Host.make(t)).start(), await (await Host.make(t)).start()];
  await first.init();
  await second.joinAs('manager', first);
  await second.stop();
  const copy = join(second.dir, 'copy');
  await cp(second.stateDir, copy, { recursive: true });
  await second.start();
  await unary(first.control, 'CreateService', web(1));
  const witness = join(second.stateDir, 'raft/witness');
  /**
   * Starts the second manager with its old log. Returns whether the first one has noticed that, and not just sent the
   * rest.
   */
  const isNoticed = async (): Promise<boolean> => {
    // Alone, a leader steps down within a second, and then no longer knows what the second manager had.
    first.clock.slowDown((await first.status()).manager?.leader ? 30 : 1);
    await second.stop();
    await rm(second.stateDir, { recursive: true });
    await cp(copy, second.stateDir, { recursive: true });
    await writeFile(witness, '');
    await second.start();
    let hasGivenUp = false;
    await until('its manager has given up, or has all there is', async () => {
      const { manager, error } = await second.status();
      hasGivenUp = !manager && error !== '' && !error.startsWith('this node is');
      return hasGivenUp || (await unary(second.control, 'ListServices', {})).services.length === 1;
    });
    first.clock.slowDown(1);
    return hasGivenUp;
  };
  // The second one may lead at first. With its old log, it does not.
  while (!(await isNoticed()));
  assert.ok(existsSync(witness));
});

test('damage: without its certificate, a node does not know its containers, and says how to remove them', async (t) => {
  const { host, path } = await managerWithTasks(t);
  await rm(path('spare'), { recursive: true });
  await rm(path('certificates'), { recursive: true });
  await host.start();
  assert.match((await host.status()).error, /the certificate is missing/);
  const ofTasks = await containers(host);
  const [made] = host.engine.containers;
  assert.ok(made);
  const { Labels, ...mine } = { ...made.config, name: 'mine' };
  await host.engine.createContainer({ ...mine, Labels: {} });
  // from an image that "docker commit" made
  await host.engine.createContainer({ ...mine, name: 'of-its-image', Labels });
  const { notice } = await unary(host.local, 'Leave', { force: true });
  assert.match(notice, /^2 containers of a swarm are still on this host/);
  assert.deepEqual(/docker rm -f (.*)$/.exec(notice)?.[1]?.split(' '), ofTasks);
});

test('damage: files of a later version stay unchanged', async (t) => {
  const { host, path } = await managerWithTasks(t);
  await writeFile(path('node.json'), '{"format": 7}');
  await host.start();
  const { state, error } = await host.status();
  assert.equal(state, 'error');
  assert.match(error, /node\.json has format 7, but this version reads format 1: install/);
  await host.stop();
  assert.equal(await readFile(path('node.json'), 'utf8'), '{"format": 7}');
});

test('damage: state that is copied into the folder of a running daemon is not deleted', async (t) => {
  const { host } = await managerWithTasks(t);
  const other = await (await Host.make(t)).start();
  await mkdir(other.stateDir, { recursive: true });
  await cp(host.stateDir, other.stateDir, { recursive: true });
  await assert.rejects(other.init(), { code: 'STATE_IN_USE', message: /swarm restart-daemon/ });
  await rm(join(other.stateDir, 'node.json'));
  await assert.rejects(other.init(), { code: 'STATE_IN_USE' });
  assert.ok((await readdir(join(other.stateDir, 'raft/log'))).length > 0);
});

test('damage: what an interrupted init or leave has left is removed by the next one', async (t) => {
  const { host, path } = await managerWithTasks(t);
  const whole = await readdir(host.stateDir);
  // Everything except node.json is written, or `leave` has started.
  await rm(path('node.json'));
  await writeFile(path('unfinished'), '');
  await host.start();
  assert.equal((await host.status()).state, 'inactive');
  await host.init();
  await host.stop();
  assert.deepEqual(await readdir(host.stateDir), whole);
  // Node.json is written, but the mark is not removed yet.
  await writeFile(path('unfinished'), '');
  await host.start();
  assert.equal((await host.status()).state, 'active');
  assert.deepEqual(await readdir(host.stateDir), whole);
});

test('damage: when the managers are locked, no copy of the keys stays unencrypted', async (t) => {
  const host = await (await Host.make(t)).start();
  await host.init();
  await updateCluster(host.control, ({ spec }) => ({
    spec: { ...spec, encryption_config: { auto_lock_managers: true } },
  }));
  const files = ['manager-keys.json', 'spare/manager-keys.json.copy'].map((name) => join(host.stateDir, name));
  await until('both are sealed', async () => {
    const texts = await Promise.all(files.map((file) => readFile(file, 'utf8')));
    return texts.every((text) => text === texts[0] && text.includes('"locked":true'));
  });
});

/** Removes what an earlier version removes. That version does not know the folder `spare`. */
const removeAsBefore = async (host: Host, parts: readonly string[]): Promise<void> => {
  for (const part of parts) await rm(join(host.stateDir, part), { recursive: true, force: true });
};

test('damage: a host that left its swarm with an earlier version is not a member after the upgrade', async (t) => {
  const { host } = await managerWithTasks(t);
  await removeAsBefore(host, ['node.json', 'certificates', 'raft', 'manager-keys.json', 'agent', 'networks']);
  await host.start();
  assert.equal((await host.status()).state, 'inactive');
  await host.init();
});

test('damage: a manager that an earlier version demoted can be promoted after the upgrade, also with autolock', async (t) => {
  const [first, second] = [await (await Host.make(t)).start(), await (await Host.make(t)).start()];
  await first.init();
  const { node_id } = await second.joinAs('worker', first);
  await second.stop();
  const copyPath = join(second.stateDir, 'spare/manager-keys.json.copy');
  await writeFile(copyPath, '{"format":1,"version":9,"locked":true,"sealed":"eA=="}\n');
  await second.start();
  assert.deepEqual([existsSync(copyPath), existsSync(join(second.stateDir, 'manager-keys.json'))], [false, false]);
  await first.setRole(node_id, 'manager');
  await until('it is a manager', async () => (await second.status()).manager?.voter === true);
});
