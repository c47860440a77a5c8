/** Asks about an `x-backup` that replaces default backups with rarer ones. Users add a target in order to lose less. */
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { createQuestion } from '../../../model/questions/question.js';
import { isCoveredByStackBackup } from '../../../model/stack/backup.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { isFrequentSchedule } from '../../../model/volume/frequent-schedule.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import type { ServiceSpec, Volume } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

export const findRarerBackups: QuestionRule = ({ services }, { view, holder }) => {
  const covered = [...view.volumes.values()].filter(
    ({ policy, backup_status }) => isBuiltIn(policy.backup) && backup_status.last_good_at !== '',
  );
  return services.flatMap(({ spec, before }) => {
    const losing = covered.filter(
      (volume) =>
        volume.services.includes(spec.name) &&
        findRareSchedule(spec, volume) !== undefined &&
        (!before || findRareSchedule(before, volume) === undefined),
    );
    if (!losing[0]) return [];
    const schedule = findRareSchedule(spec, losing[0]);
    const names = losing.map((volume) => (holder && volume.host_folder ? 'a host folder' : formatRecordName(volume)));
    const minutes = limits.default_backup_minutes;
    return createQuestion(
      'RARER_BACKUPS',
      [spec.name],
      `${spec.name} has default backups of ${formatShortList([...new Set(names)])} every ${minutes} minutes. "x-backup" replaces them with backups ${schedule ? `by the schedule "${schedule}"` : 'only on request'}, so a lost host would cost more writes. To keep the interval, give it "schedule: '*/${minutes} * * * *'" and "method: freeze"`,
    );
  });
};

/** Returns the schedule by which `x-backup` covers the volume, or "" for none. Undefined unless it is a rare one. */
function findRareSchedule(spec: ServiceSpec, { name }: Volume): string | undefined {
  const own = spec.volumes.find(({ source }) => source === name)?.backup;
  // PostgreSQL's WAL is archived continuously.
  if (own?.method === 'postgres') return undefined;
  const policies = [own, isCoveredByStackBackup(spec, name) && spec.stack_backup];
  const schedules = policies.flatMap((policy) => (policy ? policy.schedule : []));
  if (schedules.length === 0 || schedules.some((schedule) => isFrequentSchedule(schedule))) return undefined;
  return schedules.find(Boolean) ?? '';
}
