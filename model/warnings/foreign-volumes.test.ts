import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode, messageOf } from '../../lib/errors.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeCluster, makeService, makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { checkNoSecondServer, foreignVolumeWarnings } from './foreign-volumes.js';
import type { RuleAccess } from './proposal.js';

function db(stack: string, image = 'postgres:15', mount: MountInput = {}, more: ServiceSpecInput = {}): ServiceSpec {
  const mounts = [{ type: 'volume' as const, source: 'pgdata', target: '/data', ...mount }];
  return makeServiceSpec({
    name: `${stack}_db`,
    labels: { [STACK_LABEL]: stack },
    mode: { replicated: { replicas: 1 } },
    task_template: { container_spec: { image, mounts } },
    ...more,
  });
}

async function verdictOn(
  spec: ServiceSpec,
  { isNew = true, defaults = '0.18', other = db('shop'), stopped = false } = {},
) {
  const service = makeService({ spec: other, stopped });
  const cluster = {
    getCluster: () => makeCluster({ spec: { defaults } }),
    listServices: () => ({ services: [{ service }] }),
  };
  const access = { cluster } as unknown as RuleAccess;
  const proposal = { services: [{ spec, before: isNew ? null : spec }] };
  try {
    await checkNoSecondServer(proposal, [service], access);
  } catch (error) {
    return hasCode(error, 'VOLUME_HAS_SERVER') ? 'refused' : messageOf(error);
  }
  return (await foreignVolumeWarnings(proposal, access)).join();
}

const NAMED = /^volume pgdata is written by shop_db of stack shop\./;

test('a second server on a volume is refused, in any version, and if each stack builds its image', async () => {
  assert.equal(await verdictOn(db('staging', 'docker.io/library/postgres:16@sha256:00')), 'refused');
  const built = (stack: string) => db(stack, `swarm.internal/${stack}/db:1`);
  assert.equal(await verdictOn(built('staging'), { other: built('shop') }), 'refused');
});

test('a stopped server counts, since nothing would refuse its start', async () => {
  assert.equal(await verdictOn(db('staging'), { stopped: true }), 'refused');
});

test('old defaults, and a server that is deployed already, give only a warning', async () => {
  for (const facts of [{ defaults: '0.17' }, { isNew: false }])
    assert.match(await verdictOn(db('staging'), facts), NAMED);
});

test('other uses of the volume are named, and those that are surely meant only once', async () => {
  const reader = db('staging', undefined, { read_only: true });
  const sharer = db('staging', undefined, {}, { volumes: [{ source: 'pgdata', shared_by_tasks: true }] });
  const job = db('staging', undefined, {}, { mode: { replicated_job: {} } });
  const beside = db('staging', undefined, { volume_options: { subpath: 'staging' } });
  for (const spec of [reader, sharer, job, beside, db('staging', 'restic')]) assert.match(await verdictOn(spec), NAMED);
  for (const spec of [reader, sharer, db('shop')]) assert.equal(await verdictOn(spec, { isNew: false }), '');
});
