/**
 * Builds the psql input for the scripts in scripts.ts, which set up and examine the archiving of the WAL. The
 * "receiver" is the service that streams the WAL from the database, to archive it. A "fingerprint" is a checksum of a
 * piece of WAL, by which the leader recognizes the same history later. All statements are idempotent. Pure.
 */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { limits } from '../../../../lib/limits.js';
import { PRINT_LIBC_COMMAND } from '../../../../model/image/libc.js';
import { RECEIVER_ROLE } from '../../../../model/volume/methods/postgres.js';
import { FINGERPRINT_BYTES_MAX, getFingerprintRange, type WalFingerprint } from '../../../../model/volume/wal.js';
import type { ReplicationSettings } from '../driver.js';

const MIB = 2 ** 20;
export const quoteLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`;

const FROM_RECEIVER_SLOT = `pg_replication_slots WHERE slot_name = '${RECEIVER_ROLE}'`;
const FROM_WAL_LIMIT_SETTING = `pg_settings WHERE name = 'max_slot_wal_keep_size'`;
const SEGMENT_BYTES = `pg_size_bytes(current_setting('wal_segment_size'))`;

/** Returns the password as PostgreSQL stores it (RFC 5803). The result is deterministic, so that it can be compared. */
export function computeScramVerifier(password: string): string {
  const rounds = 4096;
  const salt = createHash('sha256').update(`salt ${password}`).digest().subarray(0, 16);
  const salted = pbkdf2Sync(password, salt, rounds, 32, 'sha256');
  const deriveKey = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const stored = createHash('sha256').update(deriveKey('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${rounds}:${salt.toString('base64')}$${stored}:${deriveKey('Server Key').toString('base64')}`;
}

/**
 * Returns SQL that creates a replication role. It also limits the WAL that any slot may retain, so it must run before
 * the role's slot is created. The limit is `logBytes`. If `logBytes` is 0, an existing limit stays. Without an existing
 * limit (-1), the limit becomes a quarter of the free disk space, within bounds. The calling script sets the psql
 * variables `free_kb` and `edited` (whether it has changed pg_hba.conf).
 */
export function buildReplicationRoleSql(
  name: string,
  { password, logBytes }: Omit<ReplicationSettings, 'keepFrom'>,
): string {
  const role = `pg_authid WHERE rolname = '${name}'`;
  const verifier = quoteLiteral(computeScramVerifier(password));
  const limitFromFreeDisk = `greatest(${limits.archive_log_bytes_min / MIB}, least(${limits.archive_log_default_bytes / MIB}, :free_kb / 4096))`;
  const desiredLimit =
    logBytes > 0 ? Math.ceil(logBytes / MIB) : `CASE setting WHEN '-1' THEN ${limitFromFreeDisk} ELSE setting::int END`;
  return `SELECT CASE source WHEN 'command line' THEN setting::int ELSE ${desiredLimit} END AS limit_mb, setting AS old_mb FROM ${FROM_WAL_LIMIT_SETTING} \\gset
SELECT :limit_mb < 0 AS unlimited, :limit_mb <> :old_mb AS differs \\gset
\\if :unlimited
  DO $$ BEGIN RAISE 'the command of its service sets max_slot_wal_keep_size to -1, so the WAL could fill the disk'; END $$;
\\elif :differs
  ALTER SYSTEM SET max_slot_wal_keep_size = :limit_mb;
\\endif
SELECT pg_reload_conf() WHERE :'differs' OR :edited OR NOT EXISTS (SELECT FROM ${role});
SELECT 'CREATE ROLE ${name}' WHERE NOT EXISTS (SELECT FROM ${role}) \\gexec
SELECT format('ALTER ROLE ${name} LOGIN REPLICATION PASSWORD %L', ${verifier}) FROM ${role}
  AND NOT (rolcanlogin AND rolreplication AND rolpassword IS NOT DISTINCT FROM ${verifier}) \\gexec`;
}

/**
 * Returns SQL that creates the receiver's role and replication slot, and lets the database drop the WAL before the
 * segment `keepFrom`.
 */
export function buildPreparationSql({ keepFrom, ...settings }: ReplicationSettings): string {
  return `
\\o /dev/null
${buildReplicationRoleSql(RECEIVER_ROLE, settings)}
SELECT pg_drop_replication_slot(slot_name) FROM ${FROM_RECEIVER_SLOT} AND (wal_status = 'lost' OR restart_lsn IS NULL);
SELECT pg_create_physical_replication_slot('${RECEIVER_ROLE}', true) WHERE NOT EXISTS (SELECT FROM ${FROM_RECEIVER_SLOT});
${/^[\dA-F]{24}$/.test(keepFrom) ? buildAdvanceSlotSql(keepFrom) : ''}
\\o`;
}

/**
 * Returns SQL that advances the slot to the start of a segment. A segment's name consists of its timeline, the upper
 * half of its position, and its number within that half.
 */
function buildAdvanceSlotSql(segment: string): string {
  const start = `('${segment.slice(8, 16)}/' || to_hex(${parseInt(segment.slice(16), 16)} * ${SEGMENT_BYTES}))::pg_lsn`;
  return `SELECT pg_replication_slot_advance(slot_name, ${start}) FROM ${FROM_RECEIVER_SLOT} AND restart_lsn < ${start};`;
}

/** The JSON that the SQL of `buildExaminationSql` prints. */
export interface ArchiveExamination {
  version: number;
  /** The database's system identifier. */
  system: string;
  folder: string;
  /** Optional, since only a warning depends on it. */
  libc?: string;
  port: number;
  /** The position (LSN) up to which the WAL is flushed. */
  position: string;
  segment: string;
  /** The offset of `position` in `segment`. */
  end: number;
  /**
   * The checksum of the WAL up to `end`, and whether the WAL matches the known fingerprint. Null if the file is
   * missing.
   */
  digest: string | null;
  matches: boolean | null;
  /** The name of the oldest segment, without its timeline. */
  oldest: string;
  /** Whether the receiver has all WAL up to `position`, or null if it is not connected. */
  current: boolean | null;
  limit_mb: number;
  segment_bytes: number;
}

/**
 * The position of the last written WAL byte. It is used instead of the position after it, because newer versions of
 * PostgreSQL count the end of a segment as part of the next segment, which no receiver has yet. PostgreSQL 13 cannot
 * subtract a number from a position, hence the conversion.
 */
const LAST_BYTE = `(SELECT to_hex(at >> 32) || '/' || to_hex(at & 4294967295) FROM (SELECT (:'position'::pg_lsn - '0/1'::pg_lsn)::bigint AS at) AS last)::pg_lsn`;

/** Sets the variables `position`, `segment` and `end`. */
export const READ_WAL_END = `SELECT pg_current_wal_flush_lsn() AS position \\gset
SELECT pg_walfile_name(${LAST_BYTE}) AS segment, (:'position'::pg_lsn - '0/1'::pg_lsn)::bigint % ${SEGMENT_BYTES} + 1 AS end \\gset`;

/** Returns an SQL expression for the SHA-256 of a part of a WAL segment. The arguments are SQL expressions. */
export const buildWalDigestSql = (segment: string, start: string | number, length: string | number): string =>
  `encode(sha256(pg_read_binary_file('pg_wal/' || ${segment}, ${start}, ${length}, true)), 'hex')`;

/** Returns SQL that prints an `ArchiveExamination`. It first gives the receiver a few seconds to catch up. */
export function buildExaminationSql(receiver: string, knownFingerprint: WalFingerprint | undefined): string {
  const session = `pg_stat_replication WHERE usename = '${RECEIVER_ROLE}' AND application_name = ${quoteLiteral(receiver)}`;
  const isCurrent = `(SELECT bool_or(coalesce(flush_lsn >= :'position', false)) FROM ${session})`;
  const length = `least(:end, ${FINGERPRINT_BYTES_MAX})`;
  const matches = knownFingerprint
    ? `${buildWalDigestSql(quoteLiteral(knownFingerprint.segment), getFingerprintRange(knownFingerprint).start, getFingerprintRange(knownFingerprint).length)} = ${quoteLiteral(knownFingerprint.digest)}`
    : 'true';
  return `
${READ_WAL_END}
\\set libc \`${PRINT_LIBC_COMMAND}\`
\\if :{?limit_mb}
\\else
  SELECT setting AS limit_mb FROM ${FROM_WAL_LIMIT_SETTING} \\gset
\\endif
\\o /dev/null
${[0.1, 0.5, 3].map((seconds) => `SELECT pg_sleep(${seconds}) WHERE NOT ${isCurrent};`).join('\n')}
\\o
SELECT json_build_object(
  'version', current_setting('server_version_num')::int / 10000,
  'system', (SELECT system_identifier::text FROM pg_control_system()),
  'folder', current_setting('data_directory'),
  'libc', :'libc',
  'port', current_setting('port')::int,
  'position', :'position',
  'segment', :'segment',
  'end', :end,
  'digest', ${buildWalDigestSql(":'segment'", `:end - ${length}`, length)},
  'matches', ${matches},
  'oldest', (SELECT min(substr(name, 9)) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'),
  'current', ${isCurrent},
  'limit_mb', :limit_mb,
  'segment_bytes', ${SEGMENT_BYTES});`;
}

/** Drops the slot and the role. `max_slot_wal_keep_size` is left alone, since the user may have set it. */
export const REMOVAL_SQL = `
SELECT pg_drop_replication_slot(slot_name) FROM ${FROM_RECEIVER_SLOT};
DROP ROLE IF EXISTS ${RECEIVER_ROLE};
SELECT pg_reload_conf();`;
