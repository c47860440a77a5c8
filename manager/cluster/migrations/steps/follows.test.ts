import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeStackFollow } from '../../../../proto/follow-objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: the default interval becomes adaptive once no manager needs it, and a written one stays', async () => {
  const listIntervals = async (level: number): Promise<number[]> => {
    const follows = [60e9, 10e9].map((interval) => makeStackFollow({ id: String(interval), spec: { interval } }));
    const { stackFollows } = await migrateObjects(
      follows.map((object) => ({ action: 'create', kind: 'stack_follow', object })),
      level,
    );
    return follows.map(({ id }) => stackFollows.get(id)?.spec.interval ?? NaN);
  };
  assert.deepEqual(await listIntervals(23), [60e9, 10e9]);
  assert.deepEqual(await listIntervals(24), [0, 10e9]);
});
