// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { Task } from '../../../proto/types.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { addressIn, createProbe, differences, hostOf, HTTP, lookUp } from '../probe.js';

test('canary: blue-green gives the new version no connection before its promotion, and loses no request', async (t) => {
  const cluster = await Cluster.up(t, 2, 2, 1);
  await loadProbeImage(cluster.lab);
  await cluster.swarm('network', 'create', '--driver', 'overlay', 'back');
  await createProbe(cluster, 'client', ['--network', 'back']);
  const flags = ['--replicas', '2', '--network', 'back', '--publish', `8000:${HTTP}`];
  await createProbe(cluster, 'web', [...flags, '--canary', 'tasks=all,traffic=0,promote=manual']);
  const client = must(cluster.running('client')[0], 'the client');
  const docker = (...args: string[]) =>
    cluster.lab.exec('h1', ['env', 'DOCKER_HOST=unix:///run/swarm/docker.sock', 'docker', ...args]);
  const ids = (tasks: readonly Task[]): string[] => tasks.map(({ id }) => id).sort();
  const canaries = (): Task[] => cluster.running('web').filter((task) => task.canary);
  const blue = cluster.running('web');

  /** Runs `during` under load on the published port and the virtual address. Each must meet exactly these versions. */
  async function meets(versions: readonly string[], during: () => Promise<void>): Promise<void> {
    const pace = { ...PATIENT, rate: 40 };
    const container = client.status.container_status?.container_id;
    const loads = await Promise.all([
      Load.start(cluster.lab, 'h2', { ...pace, url: `http://${cluster.address('h1')}:8000/` }),
      Load.start(cluster.lab, hostOf(cluster, client), { ...pace, url: `http://web:${HTTP}/` }, container),
    ]);
    await during();
    await Promise.all(loads.map((load) => load.more(2)));
    for (const summary of await Promise.all(loads.map((load) => load.stop())))
      assert.deepEqual([summary.failed, Object.keys(summary.versions).sort()], [0, versions], describe(summary));
  }
  const addressesOf = async (tasks: readonly Task[]): Promise<string> =>
    (await Promise.all(tasks.map((task) => addressIn(cluster, task, 'back')))).sort().join();
  const named = async (): Promise<string> => (await lookUp(cluster, client, 'tasks.web')).join();

  const chapter = chapters(t);
  await chapter('the docker command keeps the setting, reports the hold, and aborts', () =>
    meets(['v1'], async () => {
      const updated = await docker('service', 'update', '--env-add', 'VERSION=v2', 'web');
      assert.equal(updated.code, 1, updated.stdout);
      assert.match(updated.stderr, /service update paused: .*swarm service promote web/);
      await cluster.caughtUp();
      assert.equal(canaries().length, 2);
      assert.equal(await named(), await addressesOf(blue));
      assert.match((await docker('service', 'ls', '--filter', 'name=web')).stdout, / 2\/2 /);
      const aborted = await docker('service', 'rollback', 'web');
      assert.equal(aborted.code, 0, aborted.stderr);
      await cluster.until('the canaries are gone', () => canaries().length === 0);
      assert.deepEqual(ids(cluster.running('web')), ids(blue));
    }),
  );
  await chapter('swarm ends with 3 at the hold, also when it repeats the update', () =>
    meets(['v1'], async () => {
      for (let times = 0; times < 2; times++) {
        const { code, stderr } = await cluster.trySwarm('service', 'update', '--env-add', 'VERSION=v3', 'web');
        assert.equal(code, 3, stderr);
        assert.match(stderr, /2 out of 2 canaries\n.*"swarm service promote web"/);
      }
      assert.match(await cluster.swarm('service', 'ps', 'web'), /web\.1 \(canary\)/);
    }),
  );
  await chapter('the promotion switches all ways to the canaries, which stay', async () => {
    const green = canaries();
    await meets(['v1', 'v3'], async () => void (await cluster.swarm('service', 'promote', 'web')));
    assert.deepEqual(ids(cluster.running('web')), ids(green));
    const expected = await addressesOf(green);
    await until('tasks.web names the new tasks', async () => (await named()) === expected);
    assert.equal(await differences(cluster), '');
  });
  await chapter('the docker command waits through a timed hold, until no old task is left', async () => {
    await cluster.swarm('service', 'update', '--canary', 'tasks=all,promote=8s', 'web');
    const old = ids(cluster.running('web'));
    await meets(['v3', 'v4'], async () => {
      const updated = await docker('service', 'update', '--env-add', 'VERSION=v4', 'web');
      assert.equal(updated.code, 0, updated.stderr);
      await cluster.caughtUp();
      const left = cluster
        .tasks('web')
        .filter(({ id, desired_state }) => old.includes(id) && desired_state === 'running');
      assert.deepEqual(left, []);
    });
  });
  await chapter('a deploy holds through a crash of the leader, and stack promote waits for its end', async () => {
    await cluster.swarm('service', 'rm', 'web', 'client');
    const write = folder(t);
    const deploy = (version: number) => {
      const common = `image: busybox, command: [sleep, 1d], init: true, environment: { V: ${version} }`;
      const file = write(
        'shop.yml',
        'services:',
        `  api: { ${common}, deploy: { replicas: 2, x-canary: { tasks: 1 } } }`,
        `  front: { ${common}, depends_on: { api: { condition: service_healthy } } }`,
      );
      return cluster.trySwarm('stack', 'deploy', '--rollback-on-failure', '-c', file, 'shop');
    };
    const versions = (): string[] =>
      ['shop_api', 'shop_front'].map((name) =>
        cluster
          .running(name)
          .flatMap(({ spec }) => spec.container_spec.env)
          .sort()
          .join(' '),
      );
    const first = await deploy(1);
    assert.deepEqual([first.code, /starts without canaries/.test(first.stderr)], [0, true], first.stderr);
    const second = await deploy(2);
    assert.deepEqual([second.code, /swarm stack promote shop/.test(second.stderr)], [3, true], second.stderr);
    await cluster.lab.kill('h1', 'swarmd');
    await cluster.lab.startSwarmd('h1');
    const again = await deploy(2);
    assert.equal(again.code, 3, again.stderr);
    assert.deepEqual(versions(), ['V=1 V=1 V=2', 'V=1']);
    const promoted = await cluster.trySwarm('stack', 'promote', '--revision', '2', 'shop');
    assert.deepEqual([promoted.code, /is deployed as revision 2/.test(promoted.stderr)], [0, true], promoted.stderr);
    assert.deepEqual(versions(), ['V=2 V=2', 'V=2']);
  });
});
