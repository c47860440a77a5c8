import assert from 'node:assert/strict';
import { access, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { assignedTask, makeAssignments, secretMessage, testPreparer } from '../testing/agent.js';

async function setUp(t: TestContext) {
  const path = await mkdtemp(join(tmpdir(), 'prepare-'));
  t.after(() => rm(path, { recursive: true, force: true }));
  const engine = new FakeEngine({ clock: new SimClock() });
  return { path, engine, ...testPreparer(engine, { path, allowed: ['devices'] }) };
}
const taskOf = (container_spec: ContainerSpecInput, more: TaskInput = {}) =>
  assignedTask('t1', { spec: { container_spec }, ...more });
const owner = { uid: String(process.getuid?.() ?? 0), gid: String(process.getgid?.() ?? 0) };
const withSecret = taskOf({
  secrets: [{ secret_id: 'x', secret_name: 'key', file: { name: '{{.Task.ID}}', ...owner, mode: 0o400 } }],
});

test('prepare: templates can use the task, its service with labels, and the node; in a global service, the slot is the node', async (t) => {
  const { preparer } = await setUp(t);
  const spec = {
    hostname: '{{.Service.Name}}-{{.Task.Slot}}',
    env: ['A={{.Service.Labels.l}} {{.Node.Hostname}} {{.Task.Name}}'],
  };
  const config = await preparer.buildConfig(taskOf(spec, { service_labels: { l: 'label' } }));
  assert.equal(config.Hostname, 'web-1');
  assert.deepEqual(config.Env, ['A=label host web.1.t1']);
  const global = await preparer.buildConfig(taskOf({ hostname: '{{.Task.Slot}} {{.Node.ID}}' }, { slot: 0 }));
  assert.equal(global.Hostname, 'n1 n1');
});

test('prepare: refuses what the node does not allow, what its engine does not support, and templates that fail', async (t) => {
  const { preparer } = await setUp(t);
  await preparer.buildConfig(taskOf({ devices: [{ path_on_host: '/dev/fuse' }] }));
  const refused: [ReturnType<typeof taskOf>, Parameters<typeof hasCode>[1]][] = [
    [taskOf({ privileged: true }), 'NOT_ALLOWED'],
    [taskOf({ annotations: { a: 'b' } }), 'ENGINE_TOO_OLD'],
    [taskOf({ hostname: '{{.Service.Labels.none}}' }), 'INVALID_TEMPLATE'],
    [withSecret, 'DEPENDENCY_MISSING'],
  ];
  for (const [task, code] of refused)
    await assert.rejects(preparer.buildConfig(task), (error) => hasCode(error, code), code);
});

test('prepare: checks the results of templates, and reports whether another task in the same place would fail as well', async (t) => {
  const { preparer } = await setUp(t);
  const long = 'x'.repeat(62);
  const bind = (source: string, target = '/a'): ContainerSpecInput => ({ mounts: [{ type: 'bind', source, target }] });
  const refused: [ContainerSpecInput, reason: RegExp, isHopeless: boolean][] = [
    [{ hostname: `{{.Service.Name}}-${long}` }, /invalid hostname "web-x+": 64 characters or fewer/, true],
    [{ hostname: `{{.Node.Hostname}}-${long}` }, /invalid hostname "host-x+"/, false],
    [bind('{{.Service.Name}}'), /invalid bind mount source, must be an absolute path: web/, true],
    [bind('/a', '{{.Task.Slot}}'), /invalid mount target, must be an absolute path: 1/, true],
    [bind('/a', '/{{index .Service.Labels "l"}}'), /destination can't be '\/'/, true],
    [{ mounts: [...bind('/a', '/web').mounts!, ...bind('/b', '/{{.Service.Name}}').mounts!] }, /duplicate mount/, true],
    [
      { mounts: [{ type: 'volume', source: '{{.Service.Labels.path}}', target: '/a' }] },
      /must not be an absolute/,
      true,
    ],
  ];
  for (const [spec, reason, isHopeless] of refused) {
    const task = taskOf(spec, { service_labels: { l: '', path: '/data' } });
    await assert.rejects(preparer.buildConfig(task), reason);
    assert.equal(preparer.hasPermanentSpecError(task), isHopeless, String(reason));
  }
  const global = taskOf({ hostname: `{{.Node.Hostname}}-${long}` }, { slot: 0 });
  assert.ok(preparer.hasPermanentSpecError(global), 'the node is its place');
  assert.equal(preparer.hasPermanentSpecError(taskOf({ privileged: true })), false, 'that may be allowed later');
});

const nothing = (): Promise<void> => Promise.reject(new Error('nothing is to be unpacked'));

test('prepare: a secret becomes a file for the container, which is written again only if it is missing', async (t) => {
  const { preparer, store, path } = await setUp(t);
  store.update(makeAssignments('full', 1, { update_secrets: [secretMessage('x', 'one')] }));
  const config = await preparer.buildConfig(withSecret);
  const source = join(path, 't1/secrets/0');
  assert.deepEqual(config.HostConfig?.Mounts, [
    { Type: 'bind', Source: source, Target: '/run/secrets/{{.Task.ID}}', ReadOnly: true },
  ]);
  assert.doesNotMatch(JSON.stringify(config), /one/);
  store.update(makeAssignments('full', 1));
  await preparer.beforeStart(withSecret, nothing); // the file exists, so nothing is needed
  assert.equal(await readFile(source, 'utf8'), 'one');
  await preparer.release(withSecret);
  await assert.rejects(access(source));
  await assert.rejects(preparer.beforeStart(withSecret, nothing), (error) => hasCode(error, 'DEPENDENCY_MISSING'));
  store.update(makeAssignments('increment', 2, { update_secrets: [secretMessage('x', 'one')] }));
  await preparer.beforeStart(withSecret, nothing);
  assert.equal(await readFile(source, 'utf8'), 'one');
});

test('prepare: the resolv.conf of a task in an internal network is written again if it is missing', async (t) => {
  const { path, engine } = await setUp(t);
  const prepare = () =>
    Promise.resolve({ mode: 'back', endpoints: [], nameservers: ['10.0.1.1'], isInternal: true as const });
  const networks = { prepare, attach: prepare, handleTaskStarted: nothing, disconnectContainer: nothing };
  const { preparer } = testPreparer(engine, { path, networks });
  const task = taskOf({});
  const [mount] = (await preparer.buildConfig(task)).HostConfig?.Mounts ?? [];
  assert.deepEqual([mount?.Target, mount?.ReadOnly], ['/etc/resolv.conf', true]);
  await preparer.release(task);
  await preparer.beforeStart(task, nothing);
  assert.match(await readFile(mount?.Source ?? '', 'utf8'), /^nameserver 10\.0\.1\.1\n/);
});

test('prepare: a container that mounts Docker’s socket gets a link to ours before each start', async (t) => {
  const engine = new FakeEngine({ clock: new SimClock() });
  const { path } = await setUp(t);
  const { preparer } = testPreparer(engine, { path, dockerApi: '/run/swarm/docker.sock' });
  const sockets: [source: string, wanted: number][] = [
    ['/var/run/docker.sock', 1],
    ['/run/engine.sock', 0],
  ];
  for (const [source, wanted] of sockets) {
    const unpacked: string[] = [];
    const task = taskOf({ mounts: [{ type: 'bind', source, target: '/d.sock' }] });
    await preparer.beforeStart(task, (archive) => Promise.resolve(void unpacked.push(archive.toString())));
    assert.equal(unpacked.filter((text) => text.includes('/run/swarm-docker-api/docker.sock')).length, wanted);
  }
});
