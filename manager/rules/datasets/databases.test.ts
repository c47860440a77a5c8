import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { listServiceWriters } from '../../../model/dataset/writers.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeNode } from '../../../proto/objects.js';
import { findSharingProblems } from './sharing-problems.js';
import { buildServiceUpdate } from '../specs/service-writes.js';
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

const listDatabases = (c: VolumeCluster, name: string): string[] =>
  listServiceWriters(c.view, name).flatMap(({ database }) => database || []);

test('databases: the fact changes no service, and outlasts its report and an update', async () => {
  const { cluster: c } = await Hosts.start();
  const read = () => c.view.services.byName('db')!;
  await c.deploy('db', program('app:1', ['data:/data']));
  await c.settle(60_000);
  const [before, task] = [read(), c.task('db')];
  await reportDatabase(c, 'db');
  await c.settle(60_000);
  assert.deepEqual([read(), c.task('db').id], [before, task.id]);

  await reportDatabase(c);
  const moment = { view: c.view, now: c.clock.now() };
  await c.change(...buildServiceUpdate(moment, read(), specOf('db', program('app:2', ['data:/data'])), {}));
  assert.deepEqual(listDatabases(c, 'db'), ['PostgreSQL']);
});

test("databases: a database's sidecars are no servers on a node that lacks the database", async () => {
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

test('databases: nor in a plan that changes their mounts', async () => {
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

test('databases: a server with a start script is known beside a sidecar with the same target', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', program('app:1', [`data:${DATA}`], { command: ['/start.sh'] }));
  await c.deploy('dump', program('dump:1', [`data:${DATA}`]));
  await reportDatabase(c, 'db', 'dump');
  await c.remove('dump');
  await c.setDown('h1');
  await c.change({ action: 'remove', kind: 'node', object: c.view.nodes.get('h1')! });
  const copy = program('app:1', [`data:${DATA}`], { command: ['/start.sh'] });
  assert.match(listRefusals(c, ['copy'], copy).join(), /second PostgreSQL server/);
});
