/**
 * One of the methods by which a volume can be backed up (`method: postgres`). It stores base backups of PostgreSQL, and
 * archives its WAL through a receiver service, which streams the WAL to another node. This file has the method's
 * options, validation and texts. `max_log_size` limits the WAL that PostgreSQL retains for the receiver, and 0 means
 * the default.
 */
import { limits } from '../../../lib/limits.js';
import { formatSize } from '../../../lib/units.js';
import { RECEIVERS_LABEL } from '../../labels.js';
import { listClusterNetworks } from '../../network/needs.js';
import type { BackupMethod } from './method.js';

/** The name of the WAL receiver's database role, and of the replication slot that retains WAL until it is archived. */
export const RECEIVER_ROLE = 'swarm_archive';

export const postgresMethod: BackupMethod = {
  summary: 'archives base backups and the WAL of PostgreSQL without a pause, for point-in-time recovery',
  options: ['max_log_size', 'test_query'],
  // The retention is short, because all WAL since the oldest base backup must be kept too, and months of WAL would be
  // large.
  defaults: { schedule: '@daily', keep: { last: 3, daily: 7 } },
  runsInTask: true,

  findProblem({ task_template: task }, { max_log_size: size }) {
    if (size > 0 && size < limits.archive_log_bytes_min)
      return `"max_log_size" must be at least ${formatSize(limits.archive_log_bytes_min)}`;
    return listClusterNetworks(task).length === 0
      ? 'its WAL receiver must reach the service: give that an overlay network'
      : undefined;
  },

  describeEffects({ max_log_size: size }) {
    const limit =
      size > 0
        ? formatSize(size)
        : `${formatSize(limits.archive_log_default_bytes)} or a quarter of the free disk, unless it is set`;
    return (
      `PostgreSQL gets the role and the replication slot ${RECEIVER_ROLE}, and two lines in pg_hba.conf that admit this role to replication only. ` +
      `max_slot_wal_keep_size, which limits all slots, becomes ${limit}. It needs no restart. ` +
      `A receiver on another node gets the data and the target's password: the label ${RECEIVERS_LABEL}=off keeps it off a node`
    );
  },
};

/**
 * Settings that must be cleared for a restore. An earlier recovery by another tool may have left any of them set,
 * unnoticed, since a running database ignores them.
 */
const RECOVERY_SETTINGS = [
  ...['recovery_target', 'recovery_target_name', 'recovery_target_time', 'recovery_target_xid', 'recovery_target_lsn'],
  ...['recovery_end_command', 'archive_cleanup_command'],
];
/** Server options that clear RECOVERY_SETTINGS. */
export const CLEAR_RECOVERY_OPTIONS = RECOVERY_SETTINGS.map((name) => `-c ${name}=`).join(' ');
