/**
 * Warns about any change after which a database's WAL is no longer archived. A volume's WAL is archived, for
 * point-in-time recovery, if its backup policy (`x-backup` in a stack file) has `method: postgres`. Each change has the
 * service's current specification (`before`) and its new one (`spec`). A removed service has no `spec`.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { getEffectiveVolumePolicy } from '../stack/backup.js';
import { listArchivedVolumes, listNamedVolumeSources } from '../volume/policy.js';
import { fetchSpecsAfterChanges, type ProposedChanges, type WarningRuleAccess } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

export async function listEndedArchiveWarnings(
  proposal: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Warning[]> {
  const { services, removed = [] } = proposal;
  const currentSpecs = removed.length > 0 ? await fetchSpecsAfterChanges({ services: [] }, access) : [];
  const endedArchives = [
    ...services,
    ...currentSpecs.filter(({ name }) => removed.includes(name)).map((before) => ({ before })),
  ].flatMap(({ before, spec }: { before: ServiceSpec | null; spec?: ServiceSpec }) =>
    before
      ? listArchivedVolumes(before)
          .filter((source) => !spec || !listArchivedVolumes(spec).includes(source))
          .map((source) => ({ service: before.name, source }))
      : [],
  );
  if (endedArchives.length === 0) return [];
  const specsAfterChange = await fetchSpecsAfterChanges(proposal, access);
  return endedArchives
    .filter(({ source }) => !specsAfterChange.some((spec) => listArchivedVolumes(spec).includes(source)))
    .map(({ service, source }) =>
      createWarning(
        'wal_archive_ends',
        `${service}: this ends the WAL archive of volume ${source}${describeConsequence(source, specsAfterChange)}`,
      ),
    );
}

function describeConsequence(source: string, specsAfterChange: readonly ServiceSpec[]): string {
  const mountingSpecs = specsAfterChange.filter(({ task_template }) =>
    listNamedVolumeSources(task_template).includes(source),
  );
  if (mountingSpecs.length === 0) return ', since no service mounts it any more';
  const [backup] = mountingSpecs.flatMap((spec) => getEffectiveVolumePolicy(spec, source)?.backup ?? []);
  const loss = backup
    ? `With the method ${backup.method}, a restore loses all writes since the last backup`
    : 'It gets no more backups';
  return `. ${loss}. To keep point-in-time recovery, give the volume an x-backup with the method postgres`;
}
