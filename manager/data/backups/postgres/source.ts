/** The leader's driver for the backup method `postgres`: base backups and archiving of the write-ahead log (WAL). */
import { swarmError, type SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { isLibc } from '../../../../model/image/libc.js';
import { RECEIVER } from '../../../../model/volume/methods/postgres.js';
import { lastingName } from '../../../../model/volume/names.js';
import { fingerprintText, isPosition, offsetOf, parseFingerprint } from '../../../../model/volume/wal.js';
import type { Archiver, Database, MethodDriver, Report } from '../driver.js';
import { admitting, BASE_BACKUP, dismissing, NOT_YET, QUERY, RECEIVE, shell } from './scripts.js';
import { examination, preparation, REMOVAL, type Examined } from './statements.js';

const failed = (why: string): SwarmError => swarmError('ARCHIVE_FAILED', { why });

/** The exit codes with which an engine reports that it cannot run a program. */
const NO_PROGRAM = [126, 127];

function failure({ code, output }: { code: number; output: string }): SwarmError {
  if (!NO_PROGRAM.includes(code)) return failed(output || `psql has ended with exit code ${code}`);
  return failed(`the method postgres needs the official image of PostgreSQL, or one that is built on it: ${output}`);
}

const archiver: Archiver = {
  async examine(database, settings) {
    const statements =
      (settings ? preparation(settings) : '') + examination(database.receiver, parseFingerprint(database.fingerprint));
    const answer = await database.run(shell(settings ? admitting(RECEIVER) : QUERY), statements);
    if (answer.code === NOT_YET) return { awaits: answer.output };
    if (answer.code !== 0) throw failure(answer);
    return reportOf(database, parsed(answer.output));
  },

  async release(database) {
    const answer = await database.run(shell(dismissing(RECEIVER)), REMOVAL);
    if (answer.code !== 0) throw failure(answer);
  },

  receiver: ({ name, host, port, folder, from, segmentBytes, logBytes, passwordFile }) =>
    shell(RECEIVE, name, host, port, folder, from, segmentBytes, Math.ceil(logBytes / 1024), passwordFile),
};

/** The image is the user's, so its psql may print anything. */
function parsed(output: string): Examined {
  try {
    const found = JSON.parse(output) as Examined;
    const numbers = [found.version, found.port, found.limit_mb, found.segment_bytes, found.end];
    const texts = [found.system, found.folder, found.position, found.segment, found.oldest];
    const isComplete = numbers.every(Number.isSafeInteger) && texts.every((text) => typeof text === 'string');
    if (!isComplete || !isPosition(found.position) || !/^[\dA-F]{24}$/.test(found.segment))
      throw new Error('a value is missing');
    return found;
  } catch (cause) {
    throw swarmError('ARCHIVE_FAILED', { why: `unexpected output from psql: ${output}` }, { cause });
  }
}

function reportOf({ task, volume, fingerprint: known }: Database, found: Examined): Report {
  const { system, folder, position, segment, port, current, segment_bytes: segmentBytes } = found;
  const isInVolume = task.spec.container_spec.mounts.some(
    ({ source, target }) =>
      lastingName(source, task) === volume.name && `${folder}/`.startsWith(target.replace(/\/*$/, '/')),
  );
  if (!isInVolume) throw failed(`PostgreSQL has its data in ${folder}, which is not in this volume`);
  const [version, timeline] = [String(found.version), segment.slice(0, 8)];
  const fingerprint = fingerprintText({ segment, end: found.end, digest: found.digest ?? '' });
  return {
    identity: `${version} ${system} ${timeline}`,
    facts: { version, system, folder, ...(isLibc(found.libc) && { libc: found.libc }) },
    position,
    recordEnd: offsetOf(position) % PAGE_BYTES_MIN === 0n ? '' : position,
    fingerprint: parseFingerprint(fingerprint) ? fingerprint : '',
    history: historyOf(found, known),
    segment,
    oldest: timeline + found.oldest,
    receiver: current === null ? 'absent' : current ? 'current' : 'behind',
    port,
    logBytes: Math.max(found.limit_mb * 2 ** 20, limits.archive_log_bytes_min, 4 * segmentBytes),
    segmentBytes,
  };
}

/**
 * PostgreSQL flushes its WAL up to the end of a record or of a page. So a position at a page boundary may be within a
 * record.
 */
const PAGE_BYTES_MIN = 1024n;

function historyOf({ segment, matches }: Examined, fingerprint: string): Report['history'] {
  const known = parseFingerprint(fingerprint);
  if (!known || matches) return 'same';
  return matches === null && known.segment <= segment ? 'unknown' : 'other';
}

export const postgres: MethodDriver = {
  step: 'storing the base backup',
  source({ inTask, archive, password }) {
    const { chain, next_segment: first, facts } = archive();
    const { version = '', system = '', folder = '', libc } = facts;
    const base = { chain, first, version, system, folder, ...(libc && { libc }) };
    return { kind: 'base', base, input: password, ...inTask(shell(BASE_BACKUP)) };
  },
  archiver,
};
