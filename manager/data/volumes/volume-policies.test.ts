import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import { runToCompletion } from '../../../lib/slices.js';
import { withStoredExtensions } from '../../../model/json/service-spec.js';
import { toServiceJson } from '../../../model/json/service.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeBackupTarget, makeService, makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { previewServiceChanges } from '../../services/requests/preview.js';
import { ServiceApi } from '../../services/requests/services.js';
import { storeWith } from '../../testing/store.js';

const mount = (source: string) => ({ type: 'volume' as const, source, target: '/data' });
const db = (more: ServiceSpecInput = {}, container: ContainerSpecInput = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'db',
    task_template: { container_spec: { image: 'db:1', mounts: [mount('data')], ...container } },
    ...more,
  });
const backedUp = (backup: BackupPolicyInput = {}, source = 'data'): ServiceSpecInput => ({
  volumes: [{ source, backup: { target: 'vault', method: 'stop', ...backup } }],
});
const job = { mode: { replicated_job: {} } };

async function setUp() {
  const clock = new SimClock();
  const object = makeBackupTarget({ id: 't', spec: { name: 'vault' } });
  const store = await storeWith(clock, [{ action: 'create', kind: 'backup_target', object }]);
  const api = new ServiceApi({ store, random: new SeededRandom(1), clock });
  const update = (spec: ServiceSpec | null) => {
    const request = { ref: 'db', version: api.get('db').version.index, spec, rollback: spec === null };
    return api.update({ ...request, registry_auth_from: 'spec', note_reapplied: false });
  };
  return { store, api, update };
}

test('a policy that could not be carried out is refused, by a preview too', async () => {
  const { api, store } = await setUp();
  const dump = { method: 'dump' as const, dump: ['pg_dump'], load: ['psql'] };
  const nfs = { ...mount('data'), volume_options: { driver_config: { options: { device: ':/data' } } } };
  const byNode = '{{.Node.Hostname}}';
  const cases: [ServiceSpec, RegExp][] = [
    [db(backedUp({}, 'other')), /volume other: it has a policy, but the service does not mount it/],
    [db({ volumes: [{ source: 'data' }, { source: 'data' }] }), /two policies/],
    [db({ volumes: [{ source: 'data', on_loss: 'restore' }] }), /"restore" needs backups/],
    [db(backedUp(), { mounts: [nfs] }), /cannot be backed up: it has a driver/],
    [db(backedUp({}, byNode), { mounts: [mount(byNode)] }), /cannot be backed up: its name contains the node/],
    [db(backedUp({ method: 'unset' })), /need a method: "stop" .* "dump" .* "live"/],
    [db(backedUp({ keep: {} })), /would keep no backup/],
    [db(backedUp({ schedule: 'nightly' })), /volume data: .*nightly/],
    [db(backedUp({ ...dump, load: [] })), /needs the commands "dump" and "load"/],
    [db(backedUp({ dump: ['pg_dump'] })), /the method "stop" has no use for "dump"/],
    [db(backedUp({ method: 'freeze', before: ['sync'] })), /"freeze" runs no "before" or "after".*"stop" or "live"/],
    [db(backedUp(dump), { healthcheck: { test: ['NONE'] } }), /needs the command "ready"/],
    [db(backedUp({ ...dump, same_dump: true })), /"same_dump" needs backup sets/],
    [db(backedUp({ same_dump: true })), /the method "stop" has no use for "same_dump"/],
    [db({ ...backedUp(dump), ...job }), /cannot run in a job/],
    [db(backedUp({ target: 'attic' })), /no backup target attic\. Create it with "swarm backup-target create attic/],
    [db(backedUp({ target: 'Vault' })), /did you mean "vault"\?/],
  ];
  for (const [spec, message] of cases) {
    await assert.rejects(api.create({ spec }), { message });
    assert.throws(
      () => runToCompletion(previewServiceChanges(store.view, { specs: [spec], networks: [], remove_services: [] }, 0)),
      {
        message,
      },
    );
  }
  const bySlot = 'data-{{.Task.Slot}}';
  await api.create({ spec: db(backedUp(dump, bySlot), { mounts: [mount(bySlot)] }) });
});

test('a change of only the policies runs no job again', async () => {
  const { api, update } = await setUp();
  const { job_status: first } = await api.create({ spec: db(job) });
  assert.deepEqual((await update(db({ ...job, ...backedUp() }))).job_status, first);
  assert.notDeepEqual((await update(db(job, { image: 'db:2' }))).job_status, first);
});

test('a rollback after a change of only the policies returns to the image before, and keeps them', async () => {
  const { api, update } = await setUp();
  await api.create({ spec: db() });
  await update(db({}, { image: 'db:2' }));
  await update(db(backedUp(), { image: 'db:2' }));
  assert.deepEqual((await update(null)).spec, db(backedUp()));
});

test('a rollback takes no policy to a version without its mount', async () => {
  const { api, update } = await setUp();
  await api.create({ spec: db({}, { mounts: [] }) });
  await update(db());
  await update(db(backedUp()));
  assert.deepEqual((await update(null)).spec.volumes, []);
});

test("Docker's clients see nothing new without a policy, and their updates keep one while its volume is mounted", () => {
  const shown = (spec: ServiceSpec): string => JSON.stringify(toServiceJson(makeService({ spec }), { api: 44 }));
  assert.doesNotMatch(shown(db()), /Volumes/);
  assert.doesNotMatch(shown(db(backedUp())), /OnLoss/);
  const stored = db(backedUp());
  const sent = (source: string) => ({ task_template: { container_spec: { mounts: [mount(source)] } } });
  assert.deepEqual(withStoredExtensions(sent('data'), stored).volumes, stored.volumes);
  assert.deepEqual(withStoredExtensions(sent('other'), stored).volumes, []);
});
