import assert from 'node:assert/strict';
import test from 'node:test';
import { findStoredImages } from '../../../model/dataset/images.js';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import { isAtLeast } from '../../../model/task/state.js';
import { makeTask } from '../../../proto/objects.js';
import { DatasetRecorder } from '../../data/volumes/dataset-recorder.js';
import { APP, createAppSpec, UpgradeWorld } from '../../services/app-upgrades/testing/upgrade-world.js';
import { prepareVirtualTime } from '../../services/backup-sets/testing/set-world.js';
import { buildServiceRestoration } from '../specs/service-writes.js';

await prepareVirtualTime();

const NO_BACKUP = { skip_backup: true };
const describeImages = ({ cluster }: UpgradeWorld): string | undefined => {
  const history = findStoredImages(cluster.view, APP);
  return history && `${history.images.join()} last=${history.last_image} starting=${history.starting_image}`;
};

test('image history: an image is stored with the order to start it, and taken back if it cannot be pulled', async () => {
  const world = await UpgradeWorld.open();
  assert.equal(describeImages(world), undefined);
  const seen = new Set<string | undefined>();
  world.cluster.store.watch(() => {
    const isOrdered = world.cluster
      .tasks(APP)
      .some(
        ({ spec, desired_state, status }) =>
          spec.container_spec.image === 'app:2' && desired_state === 'running' && isAtLeast(status.state, 'assigned'),
      );
    if (isOrdered) seen.add(describeImages(world));
  });
  await world.deploy([createAppSpec('2')], NO_BACKUP);
  assert.deepEqual([...seen], ['app:1 last=app:1 starting=app:2', 'app:1,app:2 last=app:2 starting=']);

  const failing = await UpgradeWorld.open();
  failing.rejectImage('app:2');
  await failing.deploy([createAppSpec('2')], NO_BACKUP);
  assert.equal(describeImages(failing), 'app:1 last=app:1 starting=');
});

test('image history: the store refuses a start, and an automatic rollback, with an earlier image', async () => {
  for (const settings of [{}, { mounts: [], labels: { [CONVERTS_DATA_LABEL]: 'true' } }]) {
    const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
    const { cluster, service: old } = world;
    const task = cluster.task(APP);
    await world.deploy([createAppSpec('2', settings)], NO_BACKUP);
    const object = makeTask({ ...task, id: 'late', version: {}, running_since: '', status: { state: 'assigned' } });
    await assert.rejects(cluster.change({ action: 'create', kind: 'task', object }), {
      code: 'ASSIGNMENT_REFUSED',
      message: /may have converted/,
    });
    const moment = { view: cluster.view, now: cluster.clock.now() };
    assert.throws(() => buildServiceRestoration(moment, world.service, old.spec, { isAutomatic: true }), {
      code: 'EARLIER_IMAGE',
    });
  }
});

test('image history: outlives its service until no revision of the stack has that', async () => {
  const world = await UpgradeWorld.open();
  const { cluster } = world;
  new DatasetRecorder(cluster.options).start();
  await world.deploy([createAppSpec('2')], NO_BACKUP);
  await world.removeStack();
  assert.equal(describeImages(world), 'app:1,app:2 last=app:2 starting=');
  const revisions = cluster.view.stackRevisions.byStack('shop');
  await cluster.change(...revisions.map((object) => ({ action: 'remove', kind: 'stack_revision', object }) as const));
  await world.pass(2);
  assert.equal(describeImages(world), undefined);
});
