import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import type { StoreView } from '../../store/types.js';
import { findIgnoredSnapshots } from './append-only.js';
import type { QuestionContext, QuestionRule } from './context.js';
import { findOpenDatabases } from './open-database.js';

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

test('a port that other programs use too is asked about only for the database itself', async () => {
  const publish = (image: string, target_port: number, ...args: string[]) => {
    const endpoint_spec = { ports: [{ target_port, published_port: target_port }] };
    return ask(
      findOpenDatabases,
      { task_template: { container_spec: { image, args } }, endpoint_spec },
      null,
      '203.0.113.7',
    );
  };
  assert.equal(await publish('clickhouse/clickhouse-server:25.8', 8123), 'OPEN_DATABASE');
  assert.equal(await publish('couchdb:3', 5984), 'OPEN_DATABASE');
  assert.equal(await publish('homeassistant/home-assistant', 8123), '');
  assert.equal(await publish('minio/minio', 9000), '');
  assert.equal(await publish('f1yegor/clickhouse-exporter', 9000), '');
  assert.equal(await publish('clickhouse', 9000, 'clickhouse-client'), '');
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
