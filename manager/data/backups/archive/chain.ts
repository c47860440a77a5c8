/**
 * Part of the continuous backup of PostgreSQL. A "chain" is one unbroken history of a database's WAL in the backup
 * target. This file decides whether the database continues its volume's chain, and starts a new chain if not. `status`
 * is the stored state of the chain, and `report` is what the database has just said about itself. Pure.
 */
import { formatRfc3339 } from '../../../../lib/clock.js';
import { generateBase36 } from '../../../../lib/id.js';
import { listWritableMounts } from '../../../../model/directories/write-records.js';
import { cleanPath } from '../../../../model/host-paths/entries.js';
import { toArchiveRepository } from '../../../../model/volume/archive.js';
import type { ResticRepository } from '../../../../model/volume/calls/backup.js';
import type { ArchiveStatus, Task, Volume } from '../../../../proto/types.js';
import type { DatabaseReport } from '../driver.js';
import { getRepositoryAddress, isNewRepository } from '../repository.js';
import type { ArchiveState } from './state.js';

/** The reasons that users see. `ended` has none, because the code that ended the chain has already recorded why. */
const BREAK_REASONS = {
  first: '',
  ended: undefined,
  data: 'the database runs on another copy of its data',
  target: 'its target has changed',
  rewound: 'the database has gone back in time',
  gap: 'a part of its WAL is lost',
};
export type ChainBreak = keyof typeof BREAK_REASONS;

/**
 * Returns why the database cannot continue the chain, or undefined if it can. `status.chain` is "" before the first
 * chain. `status.identity` identifies the database that the chain belongs to, and is "" after a chain was ended.
 * `baseRepository` is the restic repository with the base backups. The volume's `generation` rises whenever its data is
 * replaced, and `report.history` is 'other' if the database's WAL differs from the WAL that the chain is known to
 * contain.
 */
export function findChainBreak(
  { volume, status, progress }: ArchiveState,
  report: DatabaseReport,
  baseRepository: ResticRepository,
): ChainBreak | undefined {
  if (status.chain === '') return 'first';
  if (status.identity === '') return 'ended';
  if (status.generation !== volume.generation || status.identity !== report.identity) return 'data';
  const isRepositoryReset = status.has_base && isNewRepository(volume.backup_status, baseRepository);
  if (isRepositoryReset || status.repository !== getRepositoryAddress(toArchiveRepository(baseRepository)))
    return 'target';
  // The segment is compared too, because a stored chain may have no fingerprint (WAL checksum) yet.
  if (report.history === 'other' || report.segment < status.next_segment) return 'rewound';
  // 'unknown' means that the database has already removed the WAL segment that would prove its history, which happens
  // under heavy load. That counts as a gap only if the database now runs in another task.
  return report.history === 'unknown' && status.task_id !== progress.task?.id ? 'gap' : undefined;
}

/** Returns the fields that a new chain begins with: it has no base backup, and no WAL was received or stored yet. */
export function startNewChain(
  { status, now, random }: ArchiveState,
  report: DatabaseReport,
  cause: ChainBreak,
): Partial<ArchiveStatus> {
  return {
    chain: generateBase36(random, 12),
    began_at: formatRfc3339(now),
    began_because: BREAK_REASONS[cause] ?? status.began_because,
    next_segment: report.segment,
    fingerprint: report.fingerprint,
    has_base: false,
    restorable_from: '',
    received_until: '',
    received_position: '',
    stored_until: '',
    stored_position: '',
    ...(cause === 'gap' && { gap_since: status.gap_since || status.stored_until || status.began_at, failure: '' }),
  };
}

/**
 * Returns the status fields which record that the volume contains a different database than before, or which clear that
 * record if the former database is back. `facts.system` is PostgreSQL's system identifier. This matters because a
 * PostgreSQL image creates an empty database whenever it finds no data, and backups of the empty database would look
 * healthy.
 */
export function detectDatabaseReplacement(
  { volume, status, now }: ArchiveState,
  task: Task,
  { facts }: DatabaseReport,
): Partial<ArchiveStatus> {
  const [former, current] = [status.facts['system'], facts['system']];
  const data_path = findDataPath(task, volume);
  if (current === status.replaced_system) return { data_path, replaced_at: '', replaced_system: '' };
  const isFirstReplacement = status.replaced_at === '' && volume.backup_status.last_good_at !== '';
  // A service gets another folder only with a user's consent, who has then chosen to leave the former database.
  const hasOtherFolder = data_path !== '' && status.data_path !== '' && data_path !== status.data_path;
  return former && former !== current && isFirstReplacement && !hasOtherFolder
    ? { data_path, replaced_at: formatRfc3339(now), replaced_system: former }
    : { data_path };
}

/** It is read from the specification, since a new image that has another folder asks nobody. */
function findDataPath(task: Task, { name }: Volume): string {
  const mount = listWritableMounts(task).find(({ volume }) => volume === name);
  return mount ? cleanPath(`${mount.path}/${mount.data_folder}`) : '';
}
