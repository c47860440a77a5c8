/** Converts the manifest of a backup set to today's form when it is read. The set itself is never rewritten. Pure. */
import { convertService, SERVICE_MIGRATIONS } from '../../../../model/migrations/services.js';
import type { SetManifest } from '../../../../proto/types.js';

/** Changes nothing in a manifest that has today's form. */
interface ManifestMigration {
  /** The cluster's feature level for which it waits, as in the list for the cluster's state. */
  level?: number | undefined;
  convert: (manifest: SetManifest) => SetManifest;
}

/** In the order in which they run. A step for another part of the manifest goes after those that it relies on. */
const MANIFEST_MIGRATIONS: readonly ManifestMigration[] = SERVICE_MIGRATIONS.map((migration) => ({
  level: migration.level,
  convert: (manifest) => ({ ...manifest, services: manifest.services.map((each) => convertService(migration, each)) }),
}));

/** Restored objects get the form that the stored ones have at the cluster's level. */
export const migrateManifest = (manifest: SetManifest, clusterLevel: number): SetManifest =>
  MANIFEST_MIGRATIONS.filter(({ level = 0 }) => level <= clusterLevel).reduce(
    (result, { convert }) => convert(result),
    manifest,
  );
