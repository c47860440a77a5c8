import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STACK_LABEL } from '../../../../model/labels.js';
import { makeStackFollow } from '../../../../proto/follow-objects.js';
import { makeService } from '../../../../proto/objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: the default interval becomes adaptive, and a written one stays', async () => {
  const follows = [60e9, 10e9].map((interval) => makeStackFollow({ id: String(interval), spec: { interval } }));
  const { stackFollows } = await migrateObjects(
    follows.map((object) => ({ action: 'create', kind: 'stack_follow', object })),
    23,
  );
  assert.deepEqual(
    follows.map(({ id }) => stackFollows.get(id)?.spec.interval),
    [0, 10e9],
  );
});

test('migrations: the pause of a stop gets the services that are stopped', async () => {
  const services = ['web', 'db'].map((id) =>
    makeService({ id, spec: { name: id, labels: { [STACK_LABEL]: 'shop' } }, stopped: id === 'web' }),
  );
  const { stackFollows } = await migrateObjects([
    ...services.map((object) => ({ action: 'create', kind: 'service', object }) as const),
    { action: 'create', kind: 'stack_follow', object: makeStackFollow({ id: 'shop', pause: { cause: 'stop' } }) },
  ]);
  assert.deepEqual(stackFollows.get('shop')?.pause?.stopped_services, ['web']);
});
