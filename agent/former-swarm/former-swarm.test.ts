import assert from 'node:assert/strict';
import test from 'node:test';
import { NETWORK_LABEL, NODE_LABEL, TASK_LABEL } from '../../engine/labels.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { OWNER_LABEL } from '../ingress/host.js';
import { assignedTask } from '../testing/agent.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { changesOf, node, WEB } from '../testing/network.js';
import { findLeftovers } from './leftovers.js';
import { FormerSwarmMonitor } from './monitor.js';

const TASK = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });

async function run(engine: FakeEngine, name: string, Labels: Record<string, string>, network = ''): Promise<string> {
  const { id } = await engine.createContainer({ name, Image: 'app', Labels });
  if (network !== '') await engine.connectNetwork(network, id, { addresses: ['10.9.0.5'], mac: '', options: {} });
  await engine.startContainer(id);
  return id;
}
const runTask = (engine: FakeEngine, service: string, nodeId: string, network = ''): Promise<string> =>
  run(engine, `${service}.1.task`, { [NODE_LABEL]: nodeId, [TASK_LABEL]: 'task' }, network);

function createFormerNetwork(engine: FakeEngine): Promise<string> {
  const labels = { [NETWORK_LABEL]: 'former', [NODE_LABEL]: 'old' };
  const subnets = [{ subnet: '10.9.0.0/24', gateway: '10.9.0.1', range: '' }];
  return engine.createNetwork({ name: 'net-a', labels, options: {}, internal: false, subnets });
}

test('former swarm: only the tasks and proxies of an earlier node count', async () => {
  const engine = new FakeEngine({ clock: new SimClock(), images: { app: {} } });
  engine.facts.dockerSwarmNodeId = 'docker';
  await runTask(engine, 'own', 'self');
  await runTask(engine, 'migrating', 'docker');
  await run(engine, 'swarm-proxy.1.own', { [OWNER_LABEL]: 'self' });
  await run(engine, 'committed-image', { [NODE_LABEL]: 'old', [TASK_LABEL]: 'task' });
  assert.equal(await findLeftovers(engine, 'self'), undefined);

  const ids = [await runTask(engine, 'db', 'old'), await run(engine, 'swarm-proxy.1.old', { [OWNER_LABEL]: 'old' })];
  const { containers = [], command = '' } = (await findLeftovers(engine, 'self')) ?? {};
  assert.deepEqual(
    containers.map(({ id }) => id),
    ids,
  );
  const docker = `docker -H ${engine.addr}`;
  assert.equal(command, `${docker} stop ${ids.map((id) => id.slice(0, 12)).join(' ')} | xargs ${docker} rm`);
});

test('former swarm: the fault becomes a note when the containers stop, and ends when they are gone', async (t) => {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {} } });
  const id = await runTask(engine, 'db', 'old', await createFormerNetwork(engine));
  const stop = new AbortController();
  t.after(() => stop.abort());
  const published: string[][] = [];
  const onChange = (): void => void published.push(monitor.faults.map(({ code, text }) => `${code}: ${text}`));
  const monitor = new FormerSwarmMonitor({ engine, nodeId: 'self', onChange, clock, log: silentLog }, stop.signal);
  await monitor.open();
  assert.equal(published.length, 1);
  await clock.advance(20_000);
  await Promise.all([engine.stopContainer(id, 0), clock.advance(5_000)]);
  await engine.removeContainer(id);
  await clock.advance(60_000);
  assert.deepEqual(published, [
    ['former_swarm: 1 container (1 running: db.1.task) and the network net-a'],
    ['degraded: a former swarm has left 1 container (0 running: db.1.task)'],
    [],
  ]);
});

test('former swarm: the error of a network names what keeps the old one in use, until that is gone', async (t) => {
  const { engine, open } = node(t);
  const network = await createFormerNetwork(engine);
  const task = await runTask(engine, 'db', 'old', network);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await assert.rejects(
    networks.attach(TASK),
    /already exists\. A former swarm has left 1 container \(1 running: db\.1\.task\) and the network net-a\. To remove them, run "docker /,
  );
  await engine.removeContainer(task);
  const standalone = await run(engine, 'shell', {}, network);
  await networks.check();
  await assert.rejects(networks.attach(TASK), /Run "docker network disconnect net-a shell" on that host/);
  await engine.disconnectNetwork(network, standalone);
  await networks.check();
  await networks.attach(TASK);
  await networks.close();
});
