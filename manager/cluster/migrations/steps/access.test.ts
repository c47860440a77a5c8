import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeGrant } from '../../../../proto/access-objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: the role operate becomes admin, and no other role changes', async () => {
  const roles = ['operate', 'view', 'deploy'] as const;
  const { grants } = await migrateObjects(
    roles.map((role) => ({ action: 'create', kind: 'grant', object: makeGrant({ id: role, role }) })),
    24,
  );
  assert.deepEqual(
    roles.map((id) => grants.get(id)?.role),
    ['admin', 'view', 'deploy'],
  );
});
