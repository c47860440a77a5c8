/** Describes, for the plan of a deploy, which of the stack's data is backed up and which is not. Pure. */
import { groupBy } from '../../lib/group-by.js';
import { listStackData, describeMissingBackups } from '../../model/stack/backup-coverage.js';
import type { Service, Volume } from '../../proto/types.js';
import type { DeployPlan } from './operations.js';

/**
 * Lists the data that has no backup. That is normally a note. It is a warning if the stack file has a top-level
 * `x-backup`, which backs up the whole stack, since the user then expects everything to be covered. Returns nothing for
 * a rollback, whose plan has `restores` set.
 */
export function describeBackupCoverage(
  { stack, operations, restores }: DeployPlan,
  existing: readonly Service[],
  volumes: readonly Volume[],
): { notes: string[]; warnings: string[] } {
  if (restores !== undefined) return { notes: [], warnings: [] };
  const plannedSpecByName = new Map(
    operations.flatMap((item) => (item.kind === 'service' ? [[item.name, item.spec] as const] : [])),
  );
  const plannedSpecs = [...plannedSpecByName.values()].flatMap((spec) => spec ?? []);
  const unplanned = existing.map(({ spec }) => spec).filter(({ name }) => !plannedSpecByName.has(name));
  const data = listStackData([...unplanned, ...plannedSpecs], volumes).filter((item) => item.stack === stack);
  /** `Infinity` is the maximum number of names to list. */
  const missingBackupLines = describeMissingBackups(data, Infinity);
  const policy = plannedSpecs[0]?.stack_backup;
  if (!policy) return { notes: missingBackupLines, warnings: [] };
  /**
   * A backup method is the way in which a volume is backed up, such as stopping its tasks or dumping its database. An
   * item without a method has no backup.
   */
  const coveredByMethod = [...groupBy(data, ({ method }) => method)].flatMap(([method, items]) =>
    method === undefined ? [] : `${items.map(({ name }) => name).join(', ')} by the method ${method}`,
  );
  /** "Project files" are the local files that a deploy has uploaded for bind mounts. */
  const coverage = [...coveredByMethod, 'services, secrets, configs, project files and built images'].join('; ');
  return {
    notes: [`backups to ${policy.target} (${policy.schedule || 'on request'}) cover ${coverage}`],
    warnings: missingBackupLines,
  };
}
