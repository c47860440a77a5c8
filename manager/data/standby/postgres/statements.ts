/**
 * Builds the psql input that runs on a PostgreSQL primary to manage its synchronous standby server. A "rule"
 * (`SyncRule`) is the value that swarm-ts gives to `synchronous_standby_names`, which makes commits wait for one
 * standby. The rule names the standby by its `clone`: the id of the standby's copy of the data, which the standby uses
 * as its application name. All statements are idempotent. Pure.
 */
import { limits } from '../../../../lib/limits.js';
import { STANDBY_ROLE } from '../../../../model/volume/standby.js';
import { FINGERPRINT_BYTES_MAX, type WalFingerprint } from '../../../../model/volume/wal.js';
import {
  buildWalDigestSql,
  quoteLiteral,
  READ_WAL_END,
  buildReplicationRoleSql,
} from '../../backups/postgres/statements.js';
import type { SyncRule } from '../pair.js';

const SETTING = 'synchronous_standby_names';
const FROM_STANDBY_SLOTS = `pg_replication_slots WHERE starts_with(slot_name, '${STANDBY_ROLE}_')`;
/**
 * The value of `synchronous_standby_names` in the configuration files, which the next start would use. The running
 * server may not have read it yet.
 */
const STORED_SETTING = `coalesce((SELECT setting FROM pg_file_settings WHERE name = '${SETTING}' ORDER BY seqno DESC LIMIT 1), '')`;
/** Makes comparing and changing the setting atomic. */
const LOCK = `SELECT pg_advisory_lock(hashtext('${STANDBY_ROLE}'));`;

/**
 * Formats the rule as a list of two standby names. No standby ever has the second name: it only serves to store the
 * token (a unique id of this rule) in the same write as the rule.
 */
const formatRuleSetting = ({ clone, token }: SyncRule): string => quoteLiteral(`"${clone}", ${STANDBY_ROLE}_${token}`);

export function parseRule(setting: string): SyncRule | undefined {
  const [, clone, token] = new RegExp(`^"(\\w+)", ${STANDBY_ROLE}_(\\w+)$`).exec(setting) ?? [];
  return clone && token ? { clone, token } : undefined;
}

/**
 * Returns SQL that creates the standby's role, and a replication slot that keeps the WAL for the standby with this id.
 * It drops the unused slots of earlier standbys.
 */
export function buildAdmissionSql(standbyId: string, password: string): string {
  const slot = quoteLiteral(`${STANDBY_ROLE}_${standbyId}`);
  return `
\\o /dev/null
${buildReplicationRoleSql(STANDBY_ROLE, { password, logBytes: 0 })}
SELECT pg_drop_replication_slot(slot_name) FROM ${FROM_STANDBY_SLOTS} AND slot_name <> ${slot} AND NOT active;
SELECT pg_create_physical_replication_slot(${slot}, true) WHERE NOT EXISTS (SELECT FROM ${FROM_STANDBY_SLOTS} AND slot_name = ${slot});
\\o`;
}

/**
 * The state of the primary, as the SQL of `buildExaminationSql` prints it. `folder` is the data directory, and `mount`
 * the mount point that contains it. `position` is the end of the WAL, and `system` the database's system identifier.
 */
export interface RawPrimaryExamination {
  /** The value of `synchronous_standby_names`. */
  setting: string;
  /** A value of `synchronous_commit` in use with which commits do not wait for the standby's disk, or "". */
  weak_mode: string;
  folder: string;
  mount: string;
  port: number;
  position: string;
  system: string;
  /** The WAL segment that contains `position`, and the offset (`end`) in that segment. */
  segment: string;
  end: number;
  /**
   * The checksum of the WAL before `position`, and whether the WAL matches the checksum (fingerprint) from an earlier
   * examination. Null if the file is missing.
   */
  digest: string | null;
  matches: boolean | null;
  is_slot_lost: boolean;
  /** The name of the clone that is streaming, and the position that it has flushed. Null if none is. */
  clone: string | null;
  flushed: string | null;
  /** Whether the standby has WAL that the primary has not written. */
  is_ahead: boolean;
  data_bytes: number;
  logical_slots: string[];
}

/**
 * The mount point of the file system that contains the data folder. It is read inside the container, because the task's
 * specification does not show a VOLUME that the image declares.
 */
const DATA_MOUNT_POINT = `(SELECT max(point COLLATE "C")
  FROM regexp_split_to_table(pg_read_file('/proc/self/mounts'), chr(10)) AS line, split_part(line, ' ', 2) AS point
  WHERE starts_with(current_setting('data_directory') || '/', rtrim(point, '/') || '/'))`;

/**
 * Returns an SQL expression for the checksum of the last bytes of WAL before the offset `end`. If `end` is a whole
 * number of MiB, it may be the end of a segment. A segment switch fills the rest of a segment with zeros, which look
 * the same in every database, so more bytes are hashed in that case.
 */
function buildDigestBeforeSql(segment: string, end: string | number): string {
  const length = `least(${end}, CASE ${end} % ${2 ** 20} WHEN 0 THEN ${FINGERPRINT_BYTES_MAX} ELSE ${limits.standby_fingerprint_bytes} END)`;
  return buildWalDigestSql(segment, `${end} - ${length}`, length);
}

/**
 * The size of the database, or 0 if it is not measured. Measuring visits every file, so it is skipped while a standby
 * streams, and while commits wait for a lost standby.
 */
const DATA_BYTES = `CASE WHEN current_setting('${SETTING}') <> '' OR EXISTS (SELECT FROM pg_stat_replication WHERE usename = '${STANDBY_ROLE}') THEN 0
  ELSE (SELECT sum(pg_database_size(oid)) FROM pg_database) + pg_size_bytes(current_setting('min_wal_size')) END`;

/**
 * The names of the logical replication slots, as many as fit into the size limit. Each name takes 3 more bytes for its
 * quotes and comma.
 */
const LOGICAL_SLOTS = `ARRAY(SELECT slot_name FROM (
  SELECT slot_name, sum(length(slot_name) + 3) OVER (ORDER BY slot_name) AS printed
  FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary
) AS slots WHERE printed <= ${limits.standby_slot_names_bytes_max} ORDER BY slot_name)`;

/**
 * Returns SQL that sets the psql variables `sender` (the pid of the WAL sender process that serves the standby, or 0)
 * and `reached` (the standby's furthest WAL position). It waits for a second in two cases:
 *
 * - The primary has just started, and the standby has not connected yet.
 * - The standby's connection is new. A standby that cannot replay the WAL still acknowledges some of it, and then
 *   disconnects and connects again. So a new connection counts only if it still exists after the wait.
 */
function buildReadSenderSql(standbyId: string): string {
  const session = `pg_stat_replication WHERE usename = '${STANDBY_ROLE}' AND starts_with(application_name, ${quoteLiteral(`${standbyId}_`)}) AND flush_lsn IS NOT NULL`;
  const hasJustStarted = `now() < pg_postmaster_start_time() + '${limits.standby_silence_ms} ms' AND current_setting('${SETTING}') <> ''`;
  return `\\o /dev/null
SELECT pg_sleep(1) WHERE ${hasJustStarted} AND NOT EXISTS (SELECT FROM ${session});
SELECT coalesce(pid, 0) AS sender, greatest(flush_lsn, replay_lsn, '0/0') AS reached
FROM (SELECT) AS one LEFT JOIN (SELECT * FROM ${session} ORDER BY backend_start DESC LIMIT 1) AS latest ON true \\gset
SELECT pg_sleep(1) FROM pg_stat_replication WHERE pid = :sender AND now() < backend_start + '2 s';
\\o`;
}

const buildFieldExpressions = (
  id: string,
  knownFingerprint: WalFingerprint | undefined,
): Record<keyof RawPrimaryExamination, string> => ({
  setting: `coalesce(nullif(${STORED_SETTING}, ''), current_setting('${SETTING}'))`,
  weak_mode: ":'weak_mode'",
  folder: "current_setting('data_directory')",
  mount: `coalesce(${DATA_MOUNT_POINT}, '/')`,
  port: "current_setting('port')::int",
  position: ":'position'",
  system: '(SELECT system_identifier::text FROM pg_control_system())',
  segment: ":'segment'",
  end: ':end',
  digest: buildDigestBeforeSql(":'segment'", ':end'),
  matches: knownFingerprint
    ? `${buildDigestBeforeSql(quoteLiteral(knownFingerprint.segment), knownFingerprint.end)} = ${quoteLiteral(knownFingerprint.digest)}`
    : 'true',
  is_slot_lost: `EXISTS (SELECT FROM ${FROM_STANDBY_SLOTS} AND slot_name = ${quoteLiteral(`${STANDBY_ROLE}_${id}`)} AND wal_status = 'lost')`,
  clone: 'application_name',
  flushed: 'flush_lsn',
  // The primary's position is read after the standby's. It is the insert position, since the replay of a segment switch
  // jumps to the end of a segment that the primary may still be flushing.
  is_ahead: ":'reached' > pg_current_wal_insert_lsn()",
  data_bytes: DATA_BYTES,
  logical_slots: LOGICAL_SLOTS,
});

/**
 * The order in which the examination prints its values. It prints an array, since with the field names the output would
 * exceed its size limit (`backup_detail_bytes_max`).
 */
export const EXAMINED_FIELDS = Object.keys(buildFieldExpressions('', undefined)) as (keyof RawPrimaryExamination)[];

export const buildExaminationSql = (id: string, knownFingerprint: WalFingerprint | undefined): string => `
${buildReadSenderSql(id)}
${READ_WAL_END}
SELECT json_build_array(${Object.values(buildFieldExpressions(id, knownFingerprint)).join(',\n')})
FROM (SELECT) AS one LEFT JOIN pg_stat_replication ON pid = :sender;`;

/**
 * Sets `weak_mode` to a value of `synchronous_commit` with which commits do not wait for the standby's disk, or to "".
 * It reconnects first, since the script's session has overridden that setting.
 */
export const READ_COMMIT_MODE = `
\\connect -reuse-previous=on "options='-c search_path=pg_catalog'"
SELECT coalesce(min(mode), '') AS weak_mode FROM (
  SELECT current_setting('synchronous_commit') UNION
  SELECT lower(split_part(entry, '=', 2)) FROM pg_db_role_setting, unnest(setconfig) AS entry WHERE starts_with(entry, 'synchronous_commit=')
) AS modes (mode) WHERE mode NOT IN ('on', 'true', 'yes', '1', 'remote_apply') \\gset`;

/**
 * Returns SQL that sets the rule, and prints the WAL position after which all commits wait for the standby. It prints
 * nothing if another rule is set.
 *
 * Commits begin to wait only when the checkpointer process has read the new setting. The SQL ensures that in two steps.
 * It reconnects: if the new session has the setting, the checkpointer has been signalled too. Then it runs two
 * checkpoints, since the checkpointer reads the setting between checkpoints.
 */
export const buildRequireSql = (rule: SyncRule): string => `
\\o /dev/null
${LOCK}
SELECT ${STORED_SETTING} IN ('', ${formatRuleSetting(rule)}) AS is_free \\gset
\\if :is_free
  ALTER SYSTEM SET ${SETTING} = ${formatRuleSetting(rule)};
  SELECT pg_reload_conf();
  \\connect
  SELECT current_setting('${SETTING}') = ${formatRuleSetting(rule)} AS is_read \\gset
  \\if :is_read
  \\else
    DO $$ BEGIN RAISE 'PostgreSQL has not applied the new ${SETTING}'; END $$;
  \\endif
  SET statement_timeout = 0;
  CHECKPOINT;
  CHECKPOINT;
  \\o
  SELECT pg_current_wal_flush_lsn();
\\endif`;

/** Returns SQL that removes the rule if it is still set, so that commits no longer wait for the standby. */
export const buildReleaseSql = (rule: SyncRule): string => `
${LOCK}
SELECT 'ALTER SYSTEM RESET ${SETTING}' WHERE ${STORED_SETTING} = ${formatRuleSetting(rule)} \\gexec
SELECT pg_reload_conf();`;

export const REMOVAL_SQL = `
SELECT pg_drop_replication_slot(slot_name) FROM ${FROM_STANDBY_SLOTS};
DROP ROLE IF EXISTS ${STANDBY_ROLE};
SELECT pg_reload_conf();`;
