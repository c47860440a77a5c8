/**
 * Warns about any change after which a database's write-ahead log (WAL) is no longer archived. The backup method
 * `postgres` archives it for point-in-time recovery. A change has a service's spec `before` and its new `spec`, which a
 * removed service lacks.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { getEffectiveVolumePolicy } from '../stack/backup.js';
import { listArchivedVolumes, listNamedVolumeSources } from '../volume/policy.js';
import { fetchSpecsAfterChanges, type ProposedChanges, type WarningRuleAccess } from './proposal.js';

export async function listEndedArchiveWarnings(
  proposal: ProposedChanges,
  access: WarningRuleAccess,
): Promise<string[]> {
  const { services, removed = [] } = proposal;
  const stored = removed.length > 0 ? await fetchSpecsAfterChanges({ services: [] }, access) : [];
  const lost = [
    ...services,
    ...stored.filter(({ name }) => removed.includes(name)).map((before) => ({ before })),
  ].flatMap(({ before, spec }: { before: ServiceSpec | null; spec?: ServiceSpec }) =>
    before
      ? listArchivedVolumes(before)
          .filter((source) => !spec || !listArchivedVolumes(spec).includes(source))
          .map((source) => ({ service: before.name, source }))
      : [],
  );
  if (lost.length === 0) return [];
  const after = await fetchSpecsAfterChanges(proposal, access);
  return lost
    .filter(({ source }) => !after.some((spec) => listArchivedVolumes(spec).includes(source)))
    .map(
      ({ service, source }) =>
        `${service}: this ends the WAL archive of volume ${source}${describeConsequence(source, after)}`,
    );
}

function describeConsequence(source: string, after: readonly ServiceSpec[]): string {
  const users = after.filter(({ task_template }) => listNamedVolumeSources(task_template).includes(source));
  if (users.length === 0) return ', since no service mounts it any more';
  const [backup] = users.flatMap((spec) => getEffectiveVolumePolicy(spec, source)?.backup ?? []);
  const loss = backup
    ? `With the method ${backup.method}, a restore loses all writes since the last backup`
    : 'It gets no more backups';
  return `. ${loss}. To keep point-in-time recovery, give the volume an x-backup with the method postgres`;
}
