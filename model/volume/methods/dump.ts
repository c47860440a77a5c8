/**
 * The backup method `dump`, which users choose in a volume's `x-backup` in a stack file. A backup stores the output of
 * the user's `dump` command. A restore waits until the `ready` command succeeds, and then feeds that output to the
 * `load` command. With `load_offline`, the service's program does not run during the load. With `same_dump`, the
 * restore of a whole stack (a "backup set") loads one member's dump into all members of a clustered database, such as
 * etcd.
 */
import { looksClustered } from '../../disruption/members.js';
import { createWarning, type Warning } from '../../warnings/warning.js';
import type { BackupMethod } from './method.js';
import { formatSetting } from '../../service/label-settings.js';

export const dumpMethod: BackupMethod = {
  summary: 'stores the output of a command such as pg_dump',
  commands: { dump: 'prints the data', load: 'reads the dump in a restore' },
  options: ['same_dump', 'load_offline'],
  restoreKeys: ['load', 'load_offline'],
  runsInTask: true,
  needsReady: true,

  findProblem({ stack_backup, volumes }, { same_dump }) {
    if (!same_dump) return undefined;
    if (!stack_backup)
      return '"same_dump" needs backup sets: write "x-backup: {to: TARGET}" at the top of the stack file';
    const otherCount = volumes.filter(({ backup }) => backup?.same_dump).length - 1;
    return otherCount > 0 ? 'only one volume of a service can have "same_dump"' : undefined;
  },

  listWarnings(spec, source, { ready, same_dump, load_offline }) {
    const warnings: Warning[] = [];
    if (!load_offline && ready.length === 0 && !spec.task_template.container_spec.healthcheck?.test.length)
      warnings.push(
        createWarning(
          'dump_without_ready_check',
          `${spec.name}: a restore of the volume ${source} must know when "load" can run. Unless the image has a health check, give the service one, or add "ready" to x-backup`,
        ),
      );
    if (!same_dump && looksClustered(spec))
      warnings.push(
        createWarning(
          'members_dumped_apart',
          `${spec.name}: each member is restored from its own dump of the volume ${source}, so they may disagree. If one dump has all data, add "same_dump: true" to x-backup. If the members are independent, set ${formatSetting('x-quorum', 'false')}`,
        ),
      );
    return warnings;
  },
};
