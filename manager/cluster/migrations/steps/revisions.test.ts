import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../../lib/version.js';
import { makeStackRevision } from '../../../../proto/objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: the flag of a revision becomes a consent, once no manager reads the flag', async () => {
  const migrate = async (level: number) => {
    const revisions = [true, false].map((accept_older_data, index) =>
      makeStackRevision({ id: `shop.${index + 1}`, stack: 'shop', number: index + 1, accept_older_data }),
    );
    const changes = revisions.map((object) => ({ action: 'create', kind: 'stack_revision', object }) as const);
    const { stackRevisions } = await migrateObjects(changes, level);
    return stackRevisions.byStack('shop').map(({ accept_older_data, consents }) => [accept_older_data, ...consents]);
  };
  assert.deepEqual(await migrate(LAST_RELEASE.level), [[true], [false]]);
  assert.deepEqual(await migrate(FEATURE_LEVEL), [[false, 'OLDER_DATA'], [false]]);
});
