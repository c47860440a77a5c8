/** Describes, for a plan, which of the stack's data is backed up and which is not. Pure. */
import { groupBy } from '../../lib/group-by.js';
import { dataOfStacks, noBackupNotes } from '../../model/stack/backup-coverage.js';
import type { Service, Volume } from '../../proto/types.js';
import type { Plan } from './operations.js';

/**
 * Data without a backup is normally a note. With a top-level `x-backup` it is a warning, since the user expects
 * everything to be covered.
 */
export function backupOutlook(
  { stack, operations, restores }: Plan,
  stored: readonly Service[],
  volumes: readonly Volume[],
): { notes: string[]; warnings: string[] } {
  if (restores !== undefined) return { notes: [], warnings: [] };
  const planned = new Map(operations.flatMap((one) => (one.kind === 'service' ? [[one.name, one.spec] as const] : [])));
  const wanted = [...planned.values()].flatMap((spec) => spec ?? []);
  const others = stored.map(({ spec }) => spec).filter(({ name }) => !planned.has(name));
  const data = dataOfStacks([...others, ...wanted], volumes).filter((one) => one.stack === stack);
  const bare = noBackupNotes(data, Infinity);
  const policy = wanted[0]?.stack_backup;
  if (!policy) return { notes: bare, warnings: [] };
  const covered = [...groupBy(data, ({ method }) => method)].flatMap(([method, all]) =>
    method === undefined ? [] : `${all.map(({ name }) => name).join(', ')} by the method ${method}`,
  );
  const parts = [...covered, 'services, secrets, configs, project files and built images'].join('; ');
  return { notes: [`backups to ${policy.target} (${policy.schedule || 'on request'}) cover ${parts}`], warnings: bare };
}
