import assert from 'node:assert/strict';
import test from 'node:test';
import { makeSecret } from '../../../proto/objects.js';
import { HistoryWorld, image, imageOf, replicas } from '../../testing/history.js';
import { buildServiceRestoration } from './service-writes.js';

const loginOf = ({ web }: HistoryWorld) => web.spec.task_template.container_spec.pull_options?.registry_auth;

test('after scaling, a rollback undoes only that, but a revision is still reached with the present replicas', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.live(image('v2'), replicas(0), replicas(3));
  await w.undo();
  assert.deepEqual([imageOf(w.web.spec), w.web.spec.mode.replicated?.replicas], ['v2', 0]);
  await w.live(replicas(2));
  await w.undo(1);
  await w.run();
  assert.deepEqual([w.running, w.web.update_status?.state], [['v1', 'v1'], 'rollback_completed']);
  assert.deepEqual([w.history.at(-1)?.restores, w.history.at(-1)?.author], [1, 'bob']);
});

test('a rollback to the present version writes nothing, and one to an unknown revision is refused', async (t) => {
  const w = await HistoryWorld.with(t, {});
  const before = w.web;
  await w.undo(1);
  await assert.rejects(w.undo(2), { code: 'SERVICE_REVISION_UNKNOWN' });
  assert.equal(w.web, before);
});

test('no rollback returns to the folder of a host that has become a volume', async (t) => {
  const w = await HistoryWorld.with(t, {});
  const mounting = (mount: object, project_mounts: object[] = []) => ({
    task_template: { container_spec: { image: 'v1', mounts: [{ target: '/db', ...mount }], project_mounts } },
  });
  await w.live(
    mounting({ type: 'bind', source: '/srv/db' }),
    mounting({ type: 'volume', source: 'db' }, [{ path: './db', volume: 'db', is_data: true }]),
  );
  await assert.rejects(w.undo(), { code: 'OLDER_DATA', message: /folder \/srv\/db .* volume db / });
  await assert.rejects(w.undo(2), { code: 'OLDER_DATA', message: /folder \/srv\/db .* volume db / });
});

test('a revision whose secret, network or port is gone is refused before anything changes', async (t) => {
  const w = await HistoryWorld.with(t, {});
  const secret = makeSecret({ id: 's1', spec: { name: 'key' } });
  await w.write({ action: 'create', kind: 'secret', object: secret });
  for (const name of ['back', 'ingress']) await w.addNetwork(name);
  const secrets = [{ secret_id: 's1', secret_name: 'key', file: { name: 'key' } }];
  const endpoint_spec = { ports: [{ target_port: 80, published_port: 80 }] };
  await w.live(
    { task_template: { container_spec: { image: 'v2', secrets } } },
    { task_template: { ...image('v3').task_template, networks: [{ target: 'back' }] } },
    { ...image('v4'), endpoint_spec },
    { ...image('v5'), endpoint_spec: null },
  );
  const { secrets: storedSecrets, networks } = w.store.view;
  await w.write({ action: 'remove', kind: 'secret', object: storedSecrets.get('s1')! });
  await w.write({ action: 'remove', kind: 'network', object: networks.get('back')! });
  await w.addService('proxy', { endpoint_spec });
  const before = w.web;
  for (const [number, message] of [
    [2, /revision 2, and was not changed: .*secret not found: key/],
    [3, /network/],
    [4, /port.*80.*proxy/],
  ] as const)
    await assert.rejects(w.undo(number), { code: 'SERVICE_REVISION_UNUSABLE', message });
  assert.equal(w.web, before);
});

test('no rollback brings back an old login', async (t) => {
  const ways: Record<string, (w: HistoryWorld) => Promise<unknown>> = {
    'of the last change': (w) => w.undo(),
    'to a revision': (w) => w.undo(1),
    'after a failure': (w) => w.run(),
  };
  for (const [name, rollBack] of Object.entries(ways)) {
    const w = await HistoryWorld.with(t, { ...image('v1', 'old'), update_config: { failure_action: 'rollback' } });
    await w.change(image('bad2', 'new'));
    await rollBack(w);
    assert.deepEqual([imageOf(w.web.spec), loginOf(w)], ['v1', 'new'], name);
  }
});

test('a rollback to another registry gets the last login of that one, and no answer shows it', async (t) => {
  const w = await HistoryWorld.with(t, image('a.test/app:1', 'first'));
  await w.live(image('a.test/app:2'), image('a.test/app:2', 'second'), image('b.test/app', 'other'));
  await w.undo(1);
  assert.equal(loginOf(w), 'second');
  await w.undo(3);
  assert.equal(loginOf(w), 'other');
  assert.doesNotMatch(JSON.stringify(w.api.listRevisions('web')), /first|second|other/);
});

test('a job runs again for a rollback to a revision, unless it has a schedule or the run is skipped', async (t) => {
  const tasksAfter = async (schedule: string, rollBack: (w: HistoryWorld) => Promise<unknown>): Promise<number> => {
    const w = await HistoryWorld.with(t, { mode: { replicated_job: {} }, schedule });
    await w.live(image('v2'));
    await w.forgetEndedTasks();
    await rollBack(w);
    await w.run();
    assert.equal(imageOf(w.web.spec), 'v1');
    return w.tasks(w.web.id).length;
  };
  const skipping = (w: HistoryWorld) =>
    w.write(
      ...buildServiceRestoration({ view: w.store.view, now: w.clock.now() }, w.web, w.history[0]!.spec, {
        skipsRun: true,
      }),
    );
  assert.equal(await tasksAfter('', (w) => w.undo(1)), 1);
  assert.equal(await tasksAfter('0 3 * * *', (w) => w.undo(1)), 0);
  assert.equal(await tasksAfter('', skipping), 0);
});
