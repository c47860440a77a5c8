/** Runs the migrations that are due, in batches of ordinary transactions. It may be interrupted after any of them. */
import type { Clock } from '../../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { forEachInSteps, runInSlices } from '../../../lib/slices.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import type { Cluster } from '../../../proto/types.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { getTable, type StoreKind } from '../../store/kinds.js';
import { MIGRATION_ORIGIN } from '../../store/origin.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import type { Migration, MigrationPlanner } from './migration.js';

export interface MigrationRunOptions {
  migrations: readonly Migration[];
  store: Store;
  clock: Clock;
  log: Log;
  /** The most objects in one transaction. Default: as many as fit. */
  batchSize?: number;
}

const WRITE_OPTIONS = { loop: MIGRATION_ORIGIN, isMigration: true };

const countCompleted = (view: StoreView): number => view.cluster()?.migrations ?? 0;

/** Whether the state has had all of these migrations, and no manager can write an earlier form again. */
export const isMigrated = (view: StoreView, migrations: readonly Migration[]): boolean =>
  countCompleted(view) >= migrations.length;

/** Throws STATE_MIGRATED_FURTHER if a later version has changed the form of the state. */
export function checkMigrationsKnown(cluster: Cluster | undefined, migrations: readonly Migration[]): void {
  const [stored, known] = [cluster?.migrations ?? 0, migrations.length];
  if (stored > known) throw swarmError('STATE_MIGRATED_FURTHER', { stored, known });
}

/**
 * Runs the migrations that the cluster's level allows, and stores their number once all managers have this release.
 * Rejects with raft's errors, and with OUT_OF_DATE if an object keeps changing.
 */
export async function runMigrations(options: MigrationRunOptions): Promise<void> {
  const { migrations, store } = options;
  // No manager is older than the last release, whatever an earlier one has stored.
  const level = Math.max(getClusterLevel(store.view), LAST_RELEASE.level);
  let isComplete = level >= FEATURE_LEVEL;
  for (const migration of migrations.slice(countCompleted(store.view))) {
    if ((migration.level ?? 0) > level) return;
    for (const kind of Object.keys(migration.plan) as StoreKind[])
      if (!(await migrateKind(options, migration, kind))) isComplete = false;
  }
  if (!isComplete) return;
  await store.update((view) => {
    const cluster = view.cluster();
    if (!cluster || isMigrated(view, migrations)) return [];
    return [{ action: 'update', kind: 'cluster', object: { ...cluster, migrations: migrations.length } }];
  }, WRITE_OPTIONS);
}

/** Returns false if the store has refused the changes of an object. */
async function migrateKind<K extends StoreKind>(
  { migrations, store, clock, log, batchSize = limits.transaction_changes_max }: MigrationRunOptions,
  { name, plan }: Migration,
  kind: K,
): Promise<boolean> {
  const planObject = (view: StoreView, id: string): StoreChange[] => {
    const object = getTable(view, kind).get(id);
    // Another manager may have finished meanwhile, and the loops then own the objects.
    return object && !isMigrated(view, migrations) ? (plan[kind] as MigrationPlanner<K>)(object, view) : [];
  };
  const commit = async (batch: readonly string[]): Promise<boolean> => {
    try {
      await store.update((view) => batch.flatMap((id) => planObject(view, id)), WRITE_OPTIONS);
      return true;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      const half = batch.length >> 1;
      if (half > 0) return [await commit(batch.slice(0, half)), await commit(batch.slice(half))].every(Boolean);
      if (hasCode(error, 'OUT_OF_DATE')) throw error;
      // One object must not keep the whole swarm from working.
      log.error({ migration: name, kind, id: batch[0], err: error }, 'not migrated; the next leader tries again');
      return false;
    }
  };

  const ids: string[] = [];
  const scan = forEachInSteps(getTable(store.view, kind).values(), ({ id }) => {
    if (planObject(store.view, id).length > 0) ids.push(id);
  });
  await runInSlices(scan, clock);
  let isComplete = true;
  for (let offset = 0; offset < ids.length; offset += batchSize)
    if (!(await commit(ids.slice(offset, offset + batchSize)))) isComplete = false;
  if (ids.length > 0) log.info({ migration: name, kind, objects: ids.length }, 'migrated stored objects');
  return isComplete;
}

/** Whether the cause is in the transaction's content, and not in the state of raft. */
const isRefusal = (error: unknown): boolean =>
  error instanceof SwarmError && (error.code === 'RAFT_ENTRY_TOO_LARGE' || !error.code.startsWith('RAFT_'));
