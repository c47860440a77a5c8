import assert from 'node:assert/strict';
import test from 'node:test';
import { makeCluster, makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { ON_LOSS_LABEL } from '../labels.js';
import { listOnLossLabelWarnings, listSharedFailoverWarnings } from './shared-storage.js';
import { accessTo, h1, withFolder } from './testing/cluster.js';

const define = (image: string, labels: Record<string, string> = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'db',
    labels,
    mode: { replicated: { replicas: 1 } },
    task_template: {
      container_spec: { image, mounts: [{ type: 'bind', source: '/srv/db', target: '/var/lib/postgresql/data' }] },
    },
  });

async function warn(spec: ServiceSpec, defaults: string, shared = true): Promise<string> {
  const { cluster, call } = accessTo({ nodes: [withFolder(h1, { shared })] });
  const getCluster = () => Promise.resolve(makeCluster({ spec: { defaults, on_loss: 'wait' } }));
  const access = { cluster: { ...cluster, getCluster }, call };
  return (await listSharedFailoverWarnings({ services: [{ spec, before: spec }] }, access)).join('\n');
}

test('an upgraded swarm says what the failover of a database on shared storage risks', async () => {
  const text = await warn(define('postgres:15'), '0.22');
  assert.match(
    text,
    /^db: .*second server .* folder \/srv\/db .*swarm\.on-loss=wait.*"swarm update --defaults latest"$/,
  );
  assert.equal(await warn(define('postgres:15'), '0.23'), '');
  assert.equal(await warn(define('postgres:15'), '0.22', false), '');
  assert.equal(await warn(define('postgres:15', { [ON_LOSS_LABEL]: 'empty' }), '0.22'), '');
});

test('it says the same of any single task with data, until it has the defaults of 0.24', async () => {
  assert.match(await warn(define('notes:1'), '0.23'), /^db: .*second task .*"swarm update --defaults latest"$/);
  assert.equal(await warn(define('notes:1'), '0.24'), '');
});

test('an unknown value of the on-loss label is named', () => {
  assert.deepEqual(listOnLossLabelWarnings(define('notes:1', { [ON_LOSS_LABEL]: 'wait' })), []);
  assert.match(listOnLossLabelWarnings(define('notes:1', { [ON_LOSS_LABEL]: 'restore' })).join(), /has no effect/);
});
