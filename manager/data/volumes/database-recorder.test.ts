import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeNode } from '../../../proto/objects.js';
import { findSharingProblems } from '../../rules/datasets/sharing-problems.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import { buildServiceUpdate } from '../../rules/specs/service-writes.js';
import { Hosts } from '../../testing/host-path-cluster.js';
import { specOf, type SpecOverrides, type VolumeCluster } from '../../testing/volume-cluster.js';

const DATA = '/var/lib/postgresql/data';

/** A mount is "SOURCE:TARGET". */
function program(image: string, lines: string[], more: ContainerSpecInput = {}, constraints: string[] = []) {
  const mounts = lines.map((line) => {
    const [source = '', target = ''] = line.split(':');
    return { type: source.startsWith('/') ? ('bind' as const) : ('volume' as const), source, target };
  });
  return { task_template: { container_spec: { image, mounts, ...more }, placement: { constraints } } };
}

/** Has h1 report a database's files in the first mount of each service. */
function reportDatabase(c: VolumeCluster, ...services: string[]): Promise<void> {
  const write_records = services.map((service) => {
    const { type, source, target } = c.view.services.byName(service)!.spec.task_template.container_spec.mounts[0]!;
    const directory = type === 'bind' ? { path: source } : { volume: source, path: '/' };
    return { ...directory, service, target, in_use: true, database: 'PostgreSQL' };
  });
  const node = c.view.nodes.get('h1')!;
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  return c.change({ action: 'update', kind: 'node', object });
}

function listRefusals(c: VolumeCluster, names: string[], spec: SpecOverrides): string[] {
  const change = { specs: names.map((name) => specOf(name, spec)), remove_services: [] };
  const problems = runToCompletion(findSharingProblems(c.view, change));
  return problems.flatMap(({ kind, text }) => (kind === 'warning' ? [] : text));
}

test("database recorder: it writes once, restarts no task, and neither hinders a user's update nor is undone by it", async () => {
  const { cluster: c } = await Hosts.start();
  const read = () => c.view.services.byName('db')!;
  await c.deploy('db', program('app:1', ['data:/data']));
  await c.settle(60_000);
  const [before, task] = [read(), c.task('db')];
  await reportDatabase(c, 'db');
  const after = read();
  await reportDatabase(c, 'db');
  await c.settle(60_000);
  assert.deepEqual([read(), after.spec_version, c.task('db').id], [after, before.spec_version, task.id]);
  assertServiceVersion(after, before.version.index);

  await reportDatabase(c);
  const moment = { view: c.view, now: c.clock.now() };
  await c.change(...buildServiceUpdate(moment, read(), specOf('db', program('app:2', ['data:/data'])), {}));
  assert.deepEqual(read().database_mounts, [{ target: '/data', volume: 'data', path: '/', database: 'PostgreSQL' }]);
});

test("database recorder: a database's sidecars are no servers on a node that lacks the database", async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/srv/db', 'h2:/srv/db']);
  const sidecar = { ...program('dump:1', ['/srv/db:/data']), mode: { global: {} } };
  await c.deploy('db', program('postgres:15', [`/srv/db:${DATA}`], {}, ['node.hostname==h1']));
  await c.deploy('hourly', sidecar);
  await reportDatabase(c, 'db', 'hourly');
  assert.deepEqual(listRefusals(c, ['daily'], sidecar), []);
  await c.deploy('daily', sidecar);
  await c.settle(60_000);
  assert.equal(c.shown('daily'), c.shown('hourly'));
});

test('database recorder: nor in a plan that changes their mounts', async () => {
  for (const [target, more] of [
    ['/data', {}],
    [DATA, { args: ['backup'] }],
  ] as [string, ContainerSpecInput][]) {
    const { cluster: c } = await Hosts.start();
    await c.setOnLoss('wait');
    await c.deploy('db', program('postgres:15', [`data:${DATA}`]));
    await c.deploy('hourly', program('dump:1', [`data:${target}`], more));
    await reportDatabase(c, 'db', 'hourly');
    const next = program('dump:1', [`data:${target}`, 'dumps:/dumps'], more);
    assert.deepEqual(listRefusals(c, ['hourly', 'daily'], next), [], target);
  }
});

test('database recorder: a server with a start script is known beside a sidecar with the same target', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', program('app:1', [`data:${DATA}`], { command: ['/start.sh'] }));
  await c.deploy('dump', program('dump:1', [`data:${DATA}`]));
  await reportDatabase(c, 'db', 'dump');
  assert.equal(c.view.services.byName('db')?.database_mounts.length, 1);
});
