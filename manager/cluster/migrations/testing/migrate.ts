import assert from 'node:assert/strict';
import { SimClock } from '../../../../lib/clock.js';
import { silentLog } from '../../../../lib/log.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { makeCluster } from '../../../../proto/objects.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { storeWith } from '../../../testing/store.js';
import { MIGRATIONS } from '../list.js';
import { runMigrations } from '../run.js';

/**
 * Stores the objects, with a cluster of the last release unless they have one, and returns the state after all
 * migrations that the cluster's level allows. Fails if a second run would write anything.
 */
export async function migrateObjects(
  changes: readonly StoreChange[],
  level = FEATURE_LEVEL - 1,
  migrations = MIGRATIONS,
): Promise<StoreView> {
  const clock = new SimClock();
  const cluster: StoreChange = {
    action: 'create',
    kind: 'cluster',
    object: makeCluster({ id: 'c', feature_level: level }),
  };
  const store = await storeWith(
    clock,
    changes.some(({ kind }) => kind === 'cluster') ? changes : [cluster, ...changes],
  );
  const options = { migrations, store, clock, log: silentLog };
  await runMigrations(options);
  const { index } = store.view;
  // A stored number would hide a migration that cannot be repeated.
  await runMigrations({ ...options, migrations: [...migrations, ...migrations] });
  assert.ok(store.view.index <= index + (store.view.cluster()?.migrations ? 1 : 0), 'a second run changes objects');
  return store.view;
}
