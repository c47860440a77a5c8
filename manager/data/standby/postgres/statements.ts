/** The input of psql on the primary. Each statement changes only what is not yet as it should be. Pure. */
import { limits } from '../../../../lib/limits.js';
import { STANDBY_ROLE as ROLE } from '../../../../model/volume/standby.js';
import { literal, replicationRole } from '../../backups/postgres/statements.js';
import type { SyncRule } from '../pair.js';

const SETTING = 'synchronous_standby_names';
const SLOTS = `pg_replication_slots WHERE starts_with(slot_name, '${ROLE}_')`;
/** What the next start would use. The running server may not have read it yet. */
const STORED = `coalesce((SELECT setting FROM pg_file_settings WHERE name = '${SETTING}' ORDER BY seqno DESC LIMIT 1), '')`;
/** Makes a comparison and its change one step. */
const LOCK = `SELECT pg_advisory_lock(hashtext('${ROLE}'));`;

/** No standby ever has the second name. It stores the token in the same write as the rule. */
const settingOf = ({ clone, token }: SyncRule): string => literal(`"${clone}", ${ROLE}_${token}`);

export function parseRule(setting: string): SyncRule | undefined {
  const [, clone, token] = new RegExp(`^"(\\w+)", ${ROLE}_(\\w+)$`).exec(setting) ?? [];
  return clone && token ? { clone, token } : undefined;
}

/** Admits the standby, and keeps the WAL for it. */
export function admission(id: string, password: string): string {
  const slot = literal(`${ROLE}_${id}`);
  return `
\\o /dev/null
${replicationRole(ROLE, { password, logBytes: 0 })}
SELECT pg_drop_replication_slot(slot_name) FROM ${SLOTS} AND slot_name <> ${slot} AND NOT active;
SELECT pg_create_physical_replication_slot(${slot}, true) WHERE NOT EXISTS (SELECT FROM ${SLOTS} AND slot_name = ${slot});
\\o`;
}

/** What `examination` prints. */
export interface Examined {
  setting: string;
  weak_mode: string;
  folder: string;
  mount: string;
  port: number;
  position: string;
  is_slot_lost: boolean;
  clone: string | null;
  flushed: string | null;
}

/** The innermost mount point above the data. The task's specification does not know a VOLUME of the image. */
const MOUNT = `(SELECT max(point COLLATE "C")
  FROM regexp_split_to_table(pg_read_file('/proc/self/mounts'), chr(10)) AS line, split_part(line, ' ', 2) AS point
  WHERE starts_with(current_setting('data_directory') || '/', rtrim(point, '/') || '/'))`;

/** A server that has just started gives its standby the time to connect. */
export function examination(id: string): string {
  const session = `pg_stat_replication WHERE usename = '${ROLE}' AND starts_with(application_name, ${literal(`${id}_`)}) AND flush_lsn IS NOT NULL`;
  const isYoung = `now() < pg_postmaster_start_time() + '${limits.standby_silence_ms} ms' AND current_setting('${SETTING}') <> ''`;
  return `
\\o /dev/null
SELECT pg_sleep(1) WHERE ${isYoung} AND NOT EXISTS (SELECT FROM ${session});
\\o
SELECT json_build_object(
  'setting', coalesce(nullif(${STORED}, ''), current_setting('${SETTING}')),
  'weak_mode', :'weak_mode',
  'folder', current_setting('data_directory'),
  'mount', coalesce(${MOUNT}, '/'),
  'port', current_setting('port')::int,
  'position', pg_current_wal_flush_lsn(),
  'is_slot_lost', EXISTS (SELECT FROM ${SLOTS} AND slot_name = ${literal(`${ROLE}_${id}`)} AND wal_status = 'lost'),
  'clone', application_name,
  'flushed', flush_lsn)
FROM (SELECT) AS one LEFT JOIN (SELECT * FROM ${session} ORDER BY backend_start DESC LIMIT 1) AS latest ON true;`;
}

/** Reads a value with which commits do not wait for the standby's disk, or "". The session has overridden its own. */
export const READ_COMMIT_MODE = `
\\connect -reuse-previous=on "options='-c search_path=pg_catalog'"
SELECT coalesce(min(mode), '') AS weak_mode FROM (
  SELECT current_setting('synchronous_commit') UNION
  SELECT lower(split_part(entry, '=', 2)) FROM pg_db_role_setting, unnest(setconfig) AS entry WHERE starts_with(entry, 'synchronous_commit=')
) AS modes (mode) WHERE mode NOT IN ('on', 'true', 'yes', '1', 'remote_apply') \\gset`;

/**
 * Prints the barrier, or nothing if there is another rule. Commits begin to wait only when the checkpointer has read
 * the setting. A new session with it shows that the checkpointer was signalled, and it reads between two checkpoints.
 */
export const requirement = (rule: SyncRule): string => `
\\o /dev/null
${LOCK}
SELECT ${STORED} IN ('', ${settingOf(rule)}) AS is_free \\gset
\\if :is_free
  ALTER SYSTEM SET ${SETTING} = ${settingOf(rule)};
  SELECT pg_reload_conf();
  \\connect
  SELECT current_setting('${SETTING}') = ${settingOf(rule)} AS is_read \\gset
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

export const release = (rule: SyncRule): string => `
${LOCK}
SELECT 'ALTER SYSTEM RESET ${SETTING}' WHERE ${STORED} = ${settingOf(rule)} \\gexec
SELECT pg_reload_conf();`;

export const REMOVAL = `
SELECT pg_drop_replication_slot(slot_name) FROM ${SLOTS};
DROP ROLE IF EXISTS ${ROLE};
SELECT pg_reload_conf();`;
