import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import type { StoreView } from '../../store/types.js';
import { findIgnoredSnapshots } from './append-only.js';
import type { QuestionContext, QuestionRule } from './context.js';
import { findDumpPipes } from './dump-pipe.js';
import { findOpenDatabases } from './open-database.js';
import { refuseLoneSqliteFiles } from './sqlite-file.js';

async function ask(rule: QuestionRule, spec: ServiceSpecInput, before: ServiceSpecInput | null, addr = '10.0.0.1') {
  const nodes = new Map([['n', makeNode({ id: 'n', description: { hostname: 'h1' }, status: { addr } })]]);
  const services = [{ spec: makeServiceSpec({ name: 'db', ...spec }), before: before && makeServiceSpec(before) }];
  const context = { view: { nodes } as unknown as StoreView } as QuestionContext;
  const questions = await rule({ services, removed: [], isRollback: false, skipsBackup: false }, context);
  return questions.map(({ code }) => code).join();
}

test('the port of a database is asked about once, and only if the internet can reach it', async () => {
  const publish = (target_port: number, host_ip = '') => ({
    endpoint_spec: { ports: [{ target_port, published_port: 15_432, host_ip }] },
  });
  const PUBLIC = '203.0.113.7';
  assert.equal(await ask(findOpenDatabases, publish(5432), null, PUBLIC), 'OPEN_DATABASE');
  assert.equal(await ask(findOpenDatabases, publish(5432), publish(5432, '127.0.0.1'), PUBLIC), 'OPEN_DATABASE');
  assert.equal(await ask(findOpenDatabases, publish(5432), publish(5432), PUBLIC), '');
  assert.equal(await ask(findOpenDatabases, publish(5432, '127.0.0.1'), null, PUBLIC), '');
  assert.equal(await ask(findOpenDatabases, publish(80), null, PUBLIC), '');
  assert.equal(await ask(findOpenDatabases, publish(5432), null), '');
});

test('an append-only file is asked about only if Redis has kept a snapshot in the same volume', async () => {
  const redis = (source: string, ...args: string[]): ServiceSpecInput => ({
    task_template: {
      container_spec: { image: 'redis:7', args, mounts: [{ type: 'volume', source, target: '/data' }] },
    },
  });
  const appending = redis('keys', '--appendonly', 'yes');
  assert.equal(await ask(findIgnoredSnapshots, appending, redis('keys')), 'APPEND_ONLY');
  for (const before of [null, appending, redis('other'), redis('keys', '--save', '')])
    assert.equal(await ask(findIgnoredSnapshots, appending, before), '');
});

test('a pipe in a dump is asked about when it is new, unless it passes failures on', async () => {
  const dump = (script: string): ServiceSpecInput => ({
    volumes: [{ source: 'db', backup: { method: 'dump', dump: ['sh', '-c', script] } }],
  });
  assert.equal(await ask(findDumpPipes, dump('pg_dump | gzip'), dump('pg_dump')), 'DUMP_PIPE');
  assert.equal(await ask(findDumpPipes, dump('pg_dump | gzip'), dump('pg_dump | gzip')), '');
  for (const script of ['pg_dump || exit 1', 'set -o pipefail; pg_dump | gzip'])
    assert.equal(await ask(findDumpPipes, dump(script), null), '');
});

test('a SQLite file without its log is refused when it is new, unless it is only read, or a cache', () => {
  const mounting = (...mounts: MountInput[]): ServiceSpecInput => ({ task_template: { container_spec: { mounts } } });
  const change = (spec: ServiceSpecInput, before: ServiceSpecInput | null = null, isRollback = false): void => {
    const services = [{ spec: makeServiceSpec(spec), before: before && makeServiceSpec(before) }];
    refuseLoneSqliteFiles({ services, removed: [], isRollback, skipsBackup: false });
  };
  const files: MountInput[] = [
    { type: 'volume', source: 'data', target: '/srv/app.db', volume_options: { subpath: 'app.db' } },
    { type: 'bind', source: '/opt/app.db', target: '/srv/app.db' },
  ];
  for (const file of files) {
    const alone = mounting(file);
    for (const before of [null, mounting(), mounting({ ...file, read_only: true })])
      assert.throws(() => change(alone, before), { code: 'LONE_SQLITE_FILE' });
    change(alone, alone);
    change(alone, mounting(), true);
    change(mounting({ ...file, read_only: true }));
    change(mounting(file, { type: 'bind', source: '/opt/srv', target: '/srv' }));
    change({ ...alone, labels: { 'swarm.cache-volumes': '/srv/app.db' } });
    change({ ...alone, volumes: [{ source: file.source ?? '', on_loss: 'empty' }] });
  }
  change(mounting({ type: 'volume', source: 'graph', target: '/data/graph.db' }));
});
