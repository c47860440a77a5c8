import assert from 'node:assert/strict';
import test from 'node:test';
import { makeRaftConfig } from '../../../proto/blank.js';
import { startCluster, until, type TestHost } from '../../testing/managers.js';
import { localCall, readTimeline } from '../../testing/timeline.js';

test('timeline: it is the same on all managers after each has restarted and one is replaced', async (t) => {
  const [a, b, c, d] = (await startCluster(t, ['a', 'b', 'c', 'd'])) as [TestHost, TestHost, TestHost, TestHost];
  const join = async (host: TestHost): Promise<void> => {
    await host.start();
    await host.manager.waitUntilVoter();
  };
  const create = ({ manager }: TestHost, name: string) =>
    manager.api.createService(
      { spec: { name, mode: { replicated: { replicas: 0 } }, task_template: { container_spec: { image: 'nginx' } } } },
      { ...localCall(), author: `${name}@laptop` },
    );
  const cluster = await a.manager.api.getCluster({}, localCall());
  // Nearly all that a manager misses is then gone from the log.
  const spec = { ...cluster.spec, raft: makeRaftConfig({ snapshot_interval: 2 }) };
  const rotations = {
    rotate_worker_token: false,
    rotate_manager_token: false,
    rotate_unlock_key: false,
    rotate_root: null,
    address_pools: null,
  };
  await a.manager.api.updateCluster({ ...rotations, version: cluster.version.index, spec }, localCall());
  await join(b);
  await join(c);

  for (const [away, other] of [
    [c, a],
    [b, a],
    [a, b],
  ] as const) {
    await away.stop();
    for (const name of ['one', 'two', 'three']) await create(other, `${name}-${away.id}`);
    await join(away);
  }
  await c.stop();
  await a.setRole('c', 'worker');
  await join(d);

  const hosts = [a, b, d];
  const read = async (): Promise<string[]> =>
    Promise.all(hosts.map(async ({ manager }) => JSON.stringify(await readTimeline(manager.api.timeline))));
  await until('all managers have the same timeline', async () => new Set(await read()).size === 1);
  const entries = await readTimeline(d.manager.api.timeline, { types: ['service', 'gap'] });
  assert.deepEqual(
    entries.map(({ type, service, author }) => `${type} ${service} ${author}`),
    ['c', 'b', 'a'].flatMap((id) =>
      ['one', 'two', 'three'].map((name) => `service.created ${name}-${id} ${name}-${id}@laptop`),
    ),
  );
});
