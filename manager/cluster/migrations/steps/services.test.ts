import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { isForeignVolume } from '../../../../model/access/volume-owners.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { SERVICE_MIGRATIONS, type ServiceMigration } from '../../../../model/migrations/services.js';
import { isUpToDate } from '../../../../model/task/up-to-date.js';
import { getCodec } from '../../../../proto/messages.js';
import { makeService, makeServiceRevision, makeStackRevision, makeTask } from '../../../../proto/objects.js';
import type { RemovedObject, StackBackup } from '../../../../proto/types.js';
import type { StoreChange } from '../../../store/types.js';
import { MIGRATIONS } from '../list.js';
import { migrateObjects } from '../testing/migrate.js';
import { toStateMigration } from './services.js';

const labels = { [STACK_LABEL]: 'shop' };
const task_template = {
  container_spec: { env: ['FORM=old'], mounts: [{ type: 'volume', source: 'bank_data' } as const] },
};
const spec = { name: 'shop_web', labels, task_template };
const confinement = { holder: 'ci' };
const service = makeService({ id: 's', spec, previous_spec: spec, confinement });
const build = <T extends object>(type: string, input: object): T =>
  getCodec<object, T>(type).canonical({ id: 'x', version: {}, ...input });

/** One of each object that embeds parts of a service. The task is of an earlier spec_version. */
const OBJECTS: StoreChange[] = [
  { action: 'create', kind: 'service', object: service },
  {
    action: 'create',
    kind: 'task',
    object: makeTask({ id: 't', service_id: 's', service_labels: labels, spec: task_template, confinement }),
  },
  { action: 'create', kind: 'service_revision', object: makeServiceRevision({ id: 'r', spec, confinement }) },
  {
    action: 'create',
    kind: 'stack_revision',
    object: makeStackRevision({ id: 'r', services: [spec], confinements: { shop_web: confinement } }),
  },
  { action: 'create', kind: 'removed_object', object: build<RemovedObject>('RemovedObject', { service }) },
  {
    action: 'create',
    kind: 'stack_backup',
    object: build<StackBackup>('StackBackup', { operation: { services: [service] } }),
  },
];

test('migrations: a confinement without stacks keeps its volumes wherever it is stored, and gains no others', async () => {
  const view = await migrateObjects(OBJECTS);
  const confinements = [
    view.services.get('s')?.confinement,
    view.tasks.get('t')?.confinement,
    view.serviceRevisions.get('r')?.confinement,
    view.stackRevisions.get('r')?.confinements['shop_web'],
    view.removedObjects.get('x')?.service?.confinement,
    view.stackBackups.get('x')?.operation?.services[0]?.confinement,
  ];
  for (const migrated of confinements) {
    const isForeign = (name: string): boolean =>
      isForeignVolume({ name, source: name, creator: 'bank' }, must(migrated, 'a confinement'), labels);
    assert.deepEqual([migrated?.stacks, isForeign('bank_data'), isForeign('bank_keys')], [['shop'], false, true]);
  }
});

test('migrations: a converted template reaches every copy, so that no task differs from its service', async () => {
  const migration: ServiceMigration = {
    name: 'form',
    level: 24,
    convertSpec: (each) => ({ ...each, labels: { ...each.labels, form: 'new' } }),
    convertTemplate: (each) => ({ ...each, container_spec: { ...each.container_spec, env: ['FORM=new'] } }),
  };
  const view = await migrateObjects(OBJECTS, 24, [toStateMigration(migration)]);
  const { services, tasks, serviceRevisions, stackRevisions, removedObjects, stackBackups } = view;
  const tables = [services, tasks, serviceRevisions, stackRevisions, removedObjects, stackBackups];
  const text = JSON.stringify(tables.map((table) => [...table.values()]));
  assert.deepEqual(
    [/FORM=old/, /FORM=new/, /"form":"new"/].map((pattern) => text.split(pattern).length - 1),
    [0, 9, 8],
  );
  assert.ok(isUpToDate(must(tasks.get('t'), 'the task'), must(services.get('s'), 'the service'), view.nodes));
});

test('migrations: the state gets those of backup sets in the same order, and specifications wait for a level', () => {
  const names = SERVICE_MIGRATIONS.map(({ name }) => name);
  assert.deepEqual(
    MIGRATIONS.map(({ name }) => name).filter((name) => names.includes(name)),
    names,
  );
  const unsafe = SERVICE_MIGRATIONS.filter((each) => (each.convertSpec ?? each.convertTemplate) && !each.level);
  assert.deepEqual(unsafe, []);
});
