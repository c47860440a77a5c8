// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { FEATURE_LEVEL, VERSION } from '../../../lib/version.js';
import { mainFile } from '../../lab/programs.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { ask, createProbe, differences, hostOf, HTTP, lookUp, mustInTask } from '../probe.js';
import { ServiceUnderLoad } from '../under-load.js';
import { WRITER } from '../writers.js';

const OLD = { commit: '446f7d0f', version: '0.1.0' };
const MANAGERS = ['h1', 'h2', 'h3'];
const WORKER = 'h4';
const NODES = [...MANAGERS, WORKER];
const STRANGER = 'h5';
const RATE = 50;
const EXTRA_PORT = 8001;
const CACHE = ['--mount', 'type=volume,source=cache,target=/cache', 'busybox', 'sleep', '100000'];

test('mixed versions: a cluster of 0.1.0 is upgraded node by node under load', async (t) => {
  const old = await available(t, releaseOf(OLD.commit));
  if (old === undefined) return;
  const cluster = await Cluster.up(t, 5, 0);
  const { lab } = cluster;
  for (const { name } of lab.hosts) lab.install(name, old);
  await cluster.form(NODES.length, MANAGERS.length);
  await cluster.waitLongForNodes();
  await loadProbeImage(lab, NODES);
  const web = await ServiceUnderLoad.create(cluster, STRANGER, ['--mode', 'global'], RATE);
  await cluster.swarm('service', 'create', '--name', 'db', ...WRITER);
  await cluster.swarm('service', 'create', '--name', 'cache', '--replicas', '2', ...CACHE);
  const containers = () =>
    Promise.all(
      NODES.flatMap((host) => ['web', 'client', 'db', 'cache'].map((service) => cluster.containers(host, service))),
    );
  const atFirst = await containers();

  const chapter = chapters(t);
  const during = (what: string, change: () => Promise<void>): Promise<void> =>
    chapter(what, async () => {
      await web.during(what, change);
      await everyTaskReaches(cluster, 'web');
      assert.deepEqual(await containers(), atFirst, 'no task was restarted');
    });
  const start = async (host: string, version: string): Promise<void> => {
    await lab.startSwarmd(host);
    await cluster.agreed(MANAGERS);
    await cluster.until(`${host} is ready with ${version}`, () => {
      const { status, description } = cluster.node(host);
      return status.state === 'ready' && description?.swarm_version.startsWith(version) === true;
    });
  };
  const upgrade = async (host: string): Promise<void> => {
    lab.install(host);
    await lab.kill(host, 'swarmd', 'SIGTERM');
    await start(host, VERSION);
  };
  const level = async (host: string): Promise<number> =>
    Number(/Feature Level: (\d+)/.exec(await cluster.on(host, 'info'))?.[1]);
  const commands = { old: mainFile('cli', old), new: mainFile('cli') };

  // The leader is upgraded last.
  const last = await cluster.agreed(MANAGERS);
  const [first = '', second = ''] = MANAGERS.filter((host) => host !== last);

  await during('a manager that does not lead is upgraded', () => upgrade(first));
  await during('both commands work with both managers, while 0.1.0 leads', async () => {
    // A busy machine may cause an election. A leader that stops hands over to a manager of 0.1.0.
    while ((await cluster.agreed(MANAGERS)) === first) await upgrade(first);
    await useCommands(cluster, Object.values(commands), [first, last]);
    assert.equal(await level(first), 0);
  });
  await during('the second manager is upgraded, and this version takes the lead', async () => {
    await upgrade(second);
    while ((await cluster.agreed(MANAGERS)) === last) {
      await lab.kill(last, 'swarmd', 'SIGTERM');
      await start(last, OLD.version);
    }
  });
  await during('both commands work with both managers, while this version leads', async () => {
    await useCommands(cluster, Object.values(commands), [last, first]);
    // A manager of 0.1.0 writes the node without its level.
    await cluster.on(last, 'node', 'update', '--label-add', 'a=b', second);
    const inspect = ['node', 'inspect', '--format', '{{.Description.FeatureLevel}}', second];
    await until('its level is back', async () => Number(await cluster.on(first, ...inspect)) === FEATURE_LEVEL);
    assert.equal(await level(first), 0);
  });
  await during('the level rises with the last manager', async () => {
    await upgrade(last);
    await until('the level has risen', async () => (await level(first)) === FEATURE_LEVEL);
  });
  await during('the volumes of 0.1.0 get records, and tasks wait for their data', async () => {
    const nodesOf = (service: string) => [...new Set(cluster.running(service).map(({ node_id }) => node_id))];
    const expected = [
      ...nodesOf('cache').map((node) => `cache on ${node} for `),
      ...nodesOf('db').map((node) => `data on ${node} for db`),
    ];
    await until('the leader has learned them', async () => {
      const known = (await cluster.volumes()).filter(({ survey, has_data }) => survey === 'done' && has_data);
      const records = known.map(({ name, node_id, services }) => `${name} on ${node_id} for ${services.join()}`);
      return records.sort().join() === expected.sort().join();
    });
    assert.match(await cluster.swarm('info'), /On Loss: wait/);
  });
  await chapter('0.1.0 can no longer become a manager, and both commands say why', async () => {
    const why = new RegExp(`^Error[^:]*: .*feature level 0.*needs level ${FEATURE_LEVEL}.*Upgrade`);
    for (const main of Object.values(commands)) {
      const promoted = await lab.exec(first, [process.execPath, '--', main, 'node', 'promote', WORKER]);
      assert.match(promoted.stderr, why);
    }
    await lab.startSwarmd(STRANGER);
    assert.match((await cluster.tryJoin(STRANGER, await cluster.token('manager'))).stderr, why);
    assert.equal(cluster.nodes.length, NODES.length);
  });
  await during('the worker is upgraded', async () => {
    await upgrade(WORKER);
    await until('the networks are as they should be', async () => (await differences(cluster)) === '');
  });
  await chapter('a service of 0.1.0 that is removed and created again finds its data', async () => {
    const home = hostOf(cluster, must(cluster.running('db')[0], 'its task'));
    const ballast = ['--replicas', '3', '--constraint', `node.hostname==${home}`, 'busybox', 'sleep', '100000'];
    await cluster.swarm('service', 'create', '--name', 'ballast', ...ballast);
    await cluster.swarm('service', 'rm', 'db');
    await cluster.swarm('service', 'create', '--name', 'db', ...WRITER);
    assert.deepEqual(
      cluster.running('db').map((task) => hostOf(cluster, task)),
      [home],
    );
  });
});

/** Checks a service's name, virtual address and tasks from a task of `web` on each node. */
async function everyTaskReaches(cluster: Cluster, service: string): Promise<void> {
  const tasks = cluster.running(service);
  for (const from of cluster.running('web')) {
    const addresses = await lookUp(cluster, from, `tasks.${service}`);
    assert.equal(addresses.length, tasks.length, `tasks.${service} on ${hostOf(cluster, from)}`);
    const program = `Promise.all(process.argv.slice(1).map((url) => fetch(url).then((answer) => answer.text())))`;
    const urls = [service, ...addresses].map((host) => `http://${host}:${HTTP}/`);
    await mustInTask(cluster, from, ['node', '-e', program, ...urls]);
  }
}

/** Creates a service with a task on each node, and uses it with each command (its main file) on each manager. */
async function useCommands(cluster: Cluster, commands: readonly string[], managers: readonly string[]): Promise<void> {
  const { lab } = cluster;
  await createProbe(cluster, 'extra', ['--mode', 'global', '--network', 'net', '--publish', `${EXTRA_PORT}:${HTTP}`]);
  for (const host of managers) {
    for (const [index, main] of commands.entries()) {
      const swarm = (...args: string[]) => lab.must(host, [process.execPath, '--', main, ...args]);
      const label = `${host}-${index}`;
      await swarm('service', 'update', '--label-add', `${label}=yes`, 'extra');
      assert.match(await swarm('service', 'inspect', 'extra'), new RegExp(`"${label}": "yes"`));
      assert.match(await swarm('service', 'ls'), /extra +global +4\/4/);
      assert.equal((await swarm('service', 'ps', '-q', 'extra')).trim().split('\n').length, NODES.length);
      assert.equal((await swarm('node', 'ls')).match(/ Ready /g)?.length, NODES.length);
      assert.match(await swarm('info'), /Quorum: yes/);
      await swarm('service', 'logs', 'extra');
      await swarm('network', 'verify');
    }
  }
  await cluster.swarm('service', 'update', '--update-parallelism', '2', '--env-add', 'VERSION=v2', 'extra');
  await until('every node knows the new tasks', async () => (await differences(cluster)) === '');
  await everyTaskReaches(cluster, 'extra');
  for (const host of NODES)
    assert.equal((await ask(cluster, STRANGER, `http://${cluster.address(host)}:${EXTRA_PORT}/`)).version, 'v2');
  await cluster.swarm('service', 'rm', 'extra');
}
