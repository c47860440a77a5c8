/**
 * The leader's side of backing up a PostgreSQL volume with base backups and an archive of the WAL. A stack file selects
 * this as the backup method `postgres`. A "receiver" service streams the WAL to another node. A "chain" is one unbroken
 * history of WAL, and a "fingerprint" is a checksum of the WAL's end, by which the leader recognizes that history
 * later.
 */
import { swarmError, type SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { isLibc } from '../../../../model/image/libc.js';
import { RECEIVER_ROLE } from '../../../../model/volume/methods/postgres.js';
import { resolveNodeIndependentVolumeName } from '../../../../model/volume/names.js';
import { formatFingerprint, isWalPosition, parseWalOffset, parseFingerprint } from '../../../../model/volume/wal.js';
import type { WalArchiver, ArchivedDatabase, BackupMethodDriver, DatabaseReport } from '../driver.js';
import {
  buildAdmitRoleScript,
  BASE_BACKUP_SCRIPT,
  buildRemoveRoleScript,
  EXIT_NOT_READY,
  QUERY_SCRIPT,
  RECEIVER_SCRIPT,
  toShellCommand,
} from './scripts.js';
import { buildExaminationSql, buildPreparationSql, REMOVAL_SQL, type ArchiveExamination } from './statements.js';

const createArchiveError = (reason: string): SwarmError => swarmError('ARCHIVE_FAILED', { why: reason });

/** The exit codes with which an engine reports that it cannot run a program. */
const EXIT_CODES_NO_PROGRAM = [126, 127];

function toScriptError({ code, output }: { code: number; output: string }): SwarmError {
  if (!EXIT_CODES_NO_PROGRAM.includes(code))
    return createArchiveError(output || `psql has ended with exit code ${code}`);
  return createArchiveError(
    `the method postgres needs the official image of PostgreSQL, or one that is built on it: ${output}`,
  );
}

/**
 * `examine` reports the state of the database's WAL. With `settings`, it first configures the database for the
 * receiver. If the database is not ready yet, it returns only the reason (`awaits`). `release` undoes the
 * configuration.
 */
const archiver: WalArchiver = {
  async examine(database, settings) {
    const statements =
      (settings ? buildPreparationSql(settings) : '') +
      buildExaminationSql(database.receiver, parseFingerprint(database.fingerprint));
    const result = await database.run(
      toShellCommand(settings ? buildAdmitRoleScript(RECEIVER_ROLE) : QUERY_SCRIPT),
      statements,
    );
    if (result.code === EXIT_NOT_READY) return { awaits: result.output };
    if (result.code !== 0) throw toScriptError(result);
    return buildReport(database, parseExamination(result.output));
  },

  async release(database) {
    const result = await database.run(toShellCommand(buildRemoveRoleScript(RECEIVER_ROLE)), REMOVAL_SQL);
    if (result.code !== 0) throw toScriptError(result);
  },

  buildReceiverCommand: ({ name, host, port, folder, from, segmentBytes, logBytes, passwordFile }) =>
    toShellCommand(
      RECEIVER_SCRIPT,
      name,
      host,
      port,
      folder,
      from,
      segmentBytes,
      Math.ceil(logBytes / 1024),
      passwordFile,
    ),
};

/**
 * Parses and validates the JSON that the examination's SQL prints. The image is the user's, so its psql may print
 * anything.
 */
function parseExamination(output: string): ArchiveExamination {
  try {
    const examination = JSON.parse(output) as ArchiveExamination;
    const numbers = [
      examination.version,
      examination.port,
      examination.limit_mb,
      examination.segment_bytes,
      examination.end,
    ];
    const texts = [
      examination.system,
      examination.folder,
      examination.position,
      examination.segment,
      examination.oldest,
    ];
    const isComplete = numbers.every(Number.isSafeInteger) && texts.every((text) => typeof text === 'string');
    if (!isComplete || !isWalPosition(examination.position) || !/^[\dA-F]{24}$/.test(examination.segment))
      throw new Error('a value is missing');
    return examination;
  } catch (cause) {
    throw swarmError('ARCHIVE_FAILED', { why: `unexpected output from psql: ${output}` }, { cause });
  }
}

/**
 * `system` is PostgreSQL's system identifier. `position` is where the WAL ends, `segment` the WAL file with that
 * position, and `end` the offset in that file. `current` says whether the receiver has all of the WAL, and is null if
 * it is not connected.
 */
function buildReport(
  { task, volume, fingerprint: knownFingerprint }: ArchivedDatabase,
  examination: ArchiveExamination,
): DatabaseReport {
  const {
    system,
    folder,
    position,
    segment,
    port,
    current: isReceiverCurrent,
    segment_bytes: segmentBytes,
  } = examination;
  const isInVolume = task.spec.container_spec.mounts.some(
    ({ source, target }) =>
      resolveNodeIndependentVolumeName(source, task) === volume.name &&
      `${folder}/`.startsWith(target.replace(/\/*$/, '/')),
  );
  if (!isInVolume) throw createArchiveError(`PostgreSQL has its data in ${folder}, which is not in this volume`);
  const [version, timeline] = [String(examination.version), segment.slice(0, 8)];
  const fingerprint = formatFingerprint({ segment, end: examination.end, digest: examination.digest ?? '' });
  return {
    identity: `${version} ${system} ${timeline}`,
    facts: { version, system, folder, ...(isLibc(examination.libc) && { libc: examination.libc }) },
    position,
    recordEnd: parseWalOffset(position) % PAGE_BYTES_MIN === 0n ? '' : position,
    fingerprint: parseFingerprint(fingerprint) ? fingerprint : '',
    history: compareHistory(examination, knownFingerprint),
    segment,
    oldest: timeline + examination.oldest,
    receiver: isReceiverCurrent === null ? 'absent' : isReceiverCurrent ? 'current' : 'behind',
    port,
    logBytes: Math.max(examination.limit_mb * 2 ** 20, limits.archive_log_bytes_min, 4 * segmentBytes),
    segmentBytes,
  };
}

/**
 * PostgreSQL flushes its WAL up to the end of a record or of a page. So a position at a page boundary may be within a
 * record, and is not reported as `recordEnd`.
 */
const PAGE_BYTES_MIN = 1024n;

/**
 * Returns whether the database has the WAL that the fingerprint describes. `matches` is null if the database lacks the
 * segment's file, which proves nothing if the segment is an old one.
 */
function compareHistory({ segment, matches }: ArchiveExamination, fingerprint: string): DatabaseReport['history'] {
  const knownFingerprint = parseFingerprint(fingerprint);
  if (!knownFingerprint || matches) return 'same';
  return matches === null && knownFingerprint.segment <= segment ? 'unknown' : 'other';
}

export const POSTGRES_DRIVER: BackupMethodDriver = {
  step: 'storing the base backup',
  getSource({ inTask, archive, password }) {
    const { chain, next_segment: first, facts } = archive();
    const { version = '', system = '', folder = '', libc } = facts;
    const base = { chain, first, version, system, folder, ...(libc && { libc }) };
    return { kind: 'base', base, input: password, ...inTask(toShellCommand(BASE_BACKUP_SCRIPT)) };
  },
  archiver,
};
