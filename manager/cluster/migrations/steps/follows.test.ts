import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeStackFollow } from '../../../../proto/follow-objects.js';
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
