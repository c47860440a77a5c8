/** Asks before backups begin of a SQLite file that is mounted alone. Its latest writes are in a log beside it. */
import { posix } from 'node:path';
import { createQuestion } from '../../../model/questions/question.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { getEffectiveVolumePolicy } from '../../../model/stack/backup.js';
import { findWriteGap } from '../../../model/volume/write-gaps.js';
import type { Mount, ServiceSpec } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

/** A cache with `x-on-loss: empty` does not count, since its user can do without all of its data. */
function listLoneFiles(spec: ServiceSpec): Mount[] {
  const { container_spec: container } = spec.task_template;
  const sources = listLocalVolumes(spec.task_template);
  return container.mounts.filter((mount) => {
    const policy = sources.includes(mount.source) ? getEffectiveVolumePolicy(spec, mount.source) : undefined;
    return (
      policy?.backup && policy.on_loss !== 'empty' && findWriteGap(container, mount, policy.backup) === 'sqlite_log'
    );
  });
}

export const findLoneSqliteFiles: QuestionRule = ({ services }) =>
  services.flatMap(({ spec, before }) => {
    const known = new Set((before ? listLoneFiles(before) : []).map(({ target }) => target));
    return listLoneFiles(spec)
      .filter(({ target }) => !known.has(target))
      .map(({ target }) =>
        createQuestion(
          'LONE_SQLITE_FILE',
          [spec.name],
          `${spec.name} mounts ${target} as a single file, so its backups can lack the writes that SQLite keeps beside it, in ${posix.basename(target)}-wal. Mount a folder for the database`,
        ),
      );
  });
