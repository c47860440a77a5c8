import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { must } from '../lib/assert.js';
import { parseTime, SystemClock } from '../lib/clock.js';
import { collectItems, mapLazyList, type LazyList } from '../lib/listing.js';
import type { GetUsageRequest } from '../proto/gen/swarm/v1/GetUsageRequest.js';
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import { startCluster, until, type TestHost } from './testing/managers.js';
import { whole } from './testing/roles.js';
import { localCall, readTimeline } from './testing/timeline.js';

interface OldState {
  written_at: string;
  /** By kind: the id, and the name or the image. */
  objects: Record<string, string[]>;
  /** The id, the node and the generation, and then the phase and the clone of a standby, or the other copies. */
  volumes?: string[];
  /** The id, the service, the node, the state and the data epoch of each task that should run. */
  running?: string[];
  /** The node, the service, the volume, the epoch, and whether it is in use. */
  write_records?: string[];
  /** The name, the id and, unless it is sealed, the value. */
  variables?: string[];
  /** The kind, the id and the name of what was removed with a stack. */
  recoverable?: string[];
  timeline?: string[];
  usage?: { request: Partial<GetUsageRequest>; answer: string };
  files: Record<string, string>;
}

/** Starts a manager on the folder, at the time when that was written, so that nothing has expired. */
async function open(t: TestContext, commit: string): Promise<{ host: TestHost; state: OldState }> {
  const file = new URL(`../../manager/testdata/state-${commit}.json`, import.meta.url);
  const state = JSON.parse(await readFile(file, 'utf8')) as OldState;
  const host = must((await startCluster(t, ['a']))[0], 'a host');
  await host.stop();
  await host.wipe();
  for (const [name, content] of Object.entries(state.files)) {
    await mkdir(dirname(join(host.dir, name)), { recursive: true });
    await writeFile(join(host.dir, name), gunzipSync(Buffer.from(content, 'base64')));
  }
  const clock = new SystemClock();
  const began = clock.monotonic();
  clock.now = () => parseTime(state.written_at) + Math.round(clock.monotonic() - began);
  host.clock = clock;
  await host.start();
  return { host, state };
}

/** Asks without TLS: the host's certificate is from today, and so not valid yet by the manager's clock. */
async function objectsOf({ manager: { api } }: TestHost): Promise<OldState['objects']> {
  const named = async (objects: LazyList<{ id: string; spec: { name: string } }>): Promise<string[]> =>
    (await collectItems(objects)).map(({ id, spec }) => `${id} ${spec.name}`).sort();
  const all = [whole<ListRequest>('listServices', {}), localCall()] as const;
  const { tasks } = await api.listTasks(whole('listTasks', {}), localCall());
  return {
    services: await named(mapLazyList((await api.listServices(...all)).services, ({ service }) => service)),
    tasks: (await collectItems(tasks)).map(({ id, spec }) => `${id} ${spec.container_spec.image}`).sort(),
    networks: await named((await api.listNetworks(...all)).networks),
    secrets: await named((await api.listSecrets(...all)).secrets),
    configs: await named((await api.listConfigs(...all)).configs),
  };
}

for (const commit of ['7fda28f', '446f7d0f', '4d6771e6', '38317acd', 'a78100d7', '33a02e38', '2c51e60d4']) {
  test(`the state of ${commit} opens with all that it had, and takes a change`, async (t) => {
    const { host, state } = await open(t, commit);
    const { api } = host.manager;
    const task_template = { container_spec: { image: 'mail:1' } };
    const spec = { name: 'mail', mode: { replicated: { replicas: 0 } }, task_template };
    await api.createService({ spec }, localCall());

    const { services = [], ...others } = await objectsOf(host);
    assert.deepEqual({ services: services.filter((text) => !text.endsWith(' mail')), ...others }, state.objects);
    assert.equal(services.filter((text) => text.endsWith(' mail')).length, 1);
    if (state.usage)
      assert.equal(JSON.stringify(await api.getUsage(state.usage.request, localCall())), state.usage.answer);
    if (state.timeline) {
      const entries = await readTimeline(api.timeline);
      const lines = entries.map(({ key, time, type, service }) => `${key} ${time} ${type} ${service}`.trim());
      assert.deepEqual(lines.slice(0, state.timeline.length), state.timeline);
      assert.ok(lines.some((line) => line.endsWith('service.created mail')));
    }
  });
}

test('the state of a78100d7 keeps its standby in sync, and the leader takes up the restore of a stack', async (t) => {
  const { host, state } = await open(t, 'a78100d7');
  const { api } = host.manager;
  const record = async () => (await api.listStackBackups(whole('listStackBackups', {}), localCall())).stacks[0];
  const volumes = async () => (await api.listVolumes(whole('listVolumes', {}), localCall())).volumes;
  // The second attempt waits for the nodes, which never connect.
  const resumed = async () => (await volumes()).filter(({ operation }) => operation?.attempts === 2);
  await until('the leader stages both volumes again', async () => (await resumed()).length === 2);
  assert.equal((await record())?.operation?.phase, 'copying');

  await api.cancelStackOperation({ ref: 'shop' }, localCall());
  await until('the restore has ended', async () => !(await record())?.operation);
  const last = (await record())?.history.at(-1);
  assert.deepEqual([last?.kind, last?.state, await resumed()], ['restore', 'cancelled', []]);
  const lines = (await volumes()).map(({ id, node_id, generation, standby }) =>
    [id, node_id, generation, standby?.phase, standby?.clone].join(' ').trim(),
  );
  assert.deepEqual(lines.sort(), state.volumes);
});

test('the state of 33a02e38 keeps its variables, and gives a removed stack its secret back', async (t) => {
  const { host, state } = await open(t, '33a02e38');
  const { api } = host.manager;
  const { variables } = await api.listStackVariables({ stack: 'shop' }, localCall());
  assert.deepEqual(
    variables.map(({ name, secret_id, value }) => [name, secret_id, value].join(' ').trim()),
    state.variables,
  );

  const { recoverable } = await api.listStackRevisions(whole('listStackRevisions', { stack: 'blog' }), localCall());
  assert.deepEqual(
    recoverable.map(({ kind, id, name }) => [kind, id, name].join(' ')),
    state.recoverable,
  );
  await api.recoverObjects({ stack: 'blog', revision: 1 }, localCall());
  assert.match(String((await objectsOf(host))['secrets']), /^\w+ blog_key$/);
});

test('the state of 2c51e60d4 keeps its tasks and copies, and its write records still guard older data', async (t) => {
  const { host, state } = await open(t, '2c51e60d4');
  const { api } = host.manager;
  const all = [whole<ListRequest>('listServices', {}), localCall()] as const;
  const services = await collectItems((await api.listServices(...all)).services);
  const { version, spec, previous_spec } = must(
    services.find(({ service }) => service.spec.name === 'db'),
    'db',
  ).service;
  const update = { ref: spec.name, version: version.index, spec: previous_spec };
  await assert.rejects(api.updateService(whole('updateService', update), localCall()), {
    code: 'OLDER_DATA',
    message: /from the volume first .* the volume second/,
  });

  const tasks = await collectItems((await api.listTasks(whole('listTasks', {}), localCall())).tasks);
  const running = tasks
    .filter(({ desired_state }) => desired_state === 'running')
    .map(({ id, service_name, node_id, status, data_epoch }) =>
      [id, service_name, node_id, status.state, data_epoch].join(' '),
    );
  assert.deepEqual(running.sort(), state.running);
  const nodes = await collectItems((await api.listNodes(whole('listNodes', {}), localCall())).nodes);
  const records = nodes.flatMap(({ id, description }) =>
    (description?.write_records ?? []).map(({ service, volume, epoch, in_use }) =>
      [id, service, volume, epoch, in_use].join(' '),
    ),
  );
  assert.deepEqual(records.sort(), state.write_records);
  const { volumes } = await api.listVolumes(whole('listVolumes', {}), localCall());
  const lines = volumes.map(({ id, node_id, generation, copies }) =>
    [id, node_id, generation, ...copies.map((copy) => `${copy.state} on ${copy.node_id}`)].join(' '),
  );
  assert.deepEqual(lines.sort(), state.volumes);
});
