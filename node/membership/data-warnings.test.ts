/** What `leave` and the recoveries say about the data of services. */
import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'node:test';
import { STACK_LABEL } from '../../model/labels.js';
import { backup, Host, restore, unary, until } from '../testing/hosts.js';

const WAIT = { timeoutMs: 300_000 };

async function volumeOn(host: Host, Name: string, mark = ''): Promise<object> {
  const folder = join(host.dir, 'volumes', Name);
  await mkdir(join(folder, '_data'), { recursive: true });
  await writeFile(join(folder, '_data', 'file'), 'data');
  if (mark !== '') await writeFile(join(folder, 'swarm-mark'), mark);
  return { Name, Driver: 'local', Mountpoint: join(folder, '_data') };
}

test('leave: a worker names the volumes of running and stopped services, and the folders of its tasks', async (t) => {
  const [manager, worker] = [await (await Host.make(t)).start(), await (await Host.make(t)).start({ dockerApi: true })];
  await manager.init();
  const { node_id } = await worker.joinAs('worker', manager);
  const anonymous = 'a'.repeat(64);
  const unmarked = ['replica', 'moved', 'foreign', anonymous].map((name) => volumeOn(worker, name));
  const ofProject = volumeOn(worker, 'shop_app').then((one) => ({ ...one, Labels: { [STACK_LABEL]: 'shop' } }));
  const volume = (Name: string) => ({ Type: 'volume', Name, Source: '', RW: true });
  const folder = (Source: string, RW = true) => ({ Type: 'bind', Source, RW });
  const mounts = [volume('replica'), volume(anonymous), folder('/srv/db'), folder('/srv/ro', false), folder('/run')];
  const ofTask = (name: string, id: string) => ({
    Names: [`/${name}.${id}`],
    Labels: { 'com.docker.swarm.task.id': id },
  });
  worker.engineAnswers = {
    '/volumes': { Volumes: await Promise.all([volumeOn(worker, 'stopped', 'm1'), ...unmarked, ofProject]) },
    'images/json': [{ Id: 'built' }],
    'containers/json?all=true': [
      { ...ofTask('web.1', 't1'), State: 'running', Mounts: mounts },
      { ...ofTask('db.1', 't2'), State: 'exited', Mounts: [volume('moved')] },
      { ...ofTask(`agent.${node_id}`, 't3'), State: 'running', Mounts: [folder('/srv/agent')] },
    ],
  };
  const [ofVolumes = '', ofFolders = '', ...rest] = (await unary(worker.local, 'Leave', {})).warnings;
  assert.match(ofVolumes, /stay on this host: replica, stopped\. Tasks .* wait.* joins again.*"swarm volume use /);
  assert.match(ofFolders, /^the data in \/srv\/db stays on this host/);
  assert.match(rest.join(), /project files such as \.env: shop_app\..*docker image prune/);
});

test('leave: the last manager promises no wait, and an answer that makes no sense does not keep it', async (t) => {
  const host = await (await Host.make(t)).start({ dockerApi: true });
  const leave = async (volumes: unknown): Promise<string> => {
    await host.init();
    host.engineAnswers = { '/volumes': volumes };
    return (await unary(host.local, 'Leave', { force: true })).warnings.join();
  };
  assert.match(await leave({ Volumes: [await volumeOn(host, 'db', 'm1')] }), /host: db\. Services of a new swarm/);
  assert.match(await leave({ Volumes: 1 }), /could not be listed/);
  assert.equal(await leave({ Volumes: null }), '');
});

test('leave: the last manager keeps its default backups for a restore of the managers', async (t) => {
  const host = await (await Host.make(t)).start();
  await host.init();
  const file = await backup(host);
  const folder = join(host.stateDir, 'swarm-backups'); // its engine's folder is out of reach
  await mkdir(join(folder, 'held'), { recursive: true });
  const { warnings } = await unary(host.local, 'Leave', { force: true });
  assert.match(warnings.join(), /swarm-backups stay on this host\. Only a swarm that "swarm manager restore"/);
  await restore(host, file);
  assert.deepEqual(await readdir(folder), ['held']);
});

test('both recoveries say that tasks wait, if a volume has data', async (t) => {
  const [host, other] = [await (await Host.make(t)).start({ dockerApi: true }), await (await Host.make(t)).start()];
  host.engineAnswers = { '/volumes/data': await volumeOn(host, 'data') };
  await host.init();
  const rebuild = async () => (await unary(host.local, 'Init', { force_new_cluster: true }, WAIT)).warnings;
  assert.deepEqual(await rebuild(), []);
  const container_spec = { image: 'busybox', mounts: [{ type: 'volume' as const, source: 'data', target: '/d' }] };
  await unary(host.control, 'CreateService', { spec: { name: 'db', task_template: { container_spec } } });
  await until(
    'the volume has data',
    async () => (await unary(host.control, 'ListVolumes', {})).volumes[0]?.has_data === true,
  );
  const file = await backup(host);
  assert.match((await rebuild()).join(), /newer data of these volumes: data\. /);
  await host.stop();
  other.addr = host.addr;
  assert.match((await restore(other, file)).warnings.join(), /newer data of these volumes: data\. /);
});
