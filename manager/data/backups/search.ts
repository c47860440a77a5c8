/**
 * Searches the backup target for the backup that a restore asks for. For PostgreSQL, that is a "base backup", the full
 * copy of the database, and the WAL to replay on it. A "receiver" on another node collects the WAL, and uploads it in
 * "parts". A "chain" is one unbroken history of WAL, and a "span" is the period to which a base backup and its WAL can
 * restore.
 */
import { parseTime } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { toArchiveRepository, listReplayableParts, listPartsSinceBase } from '../../../model/volume/archive.js';
import type { ArchivePart } from '../../../model/volume/calls/archive.js';
import type { BaseBackup, WalReplay, ResticRepository, StoredBackup } from '../../../model/volume/calls/backup.js';
import {
  computeArchivedUntil,
  spanCovers,
  pickEarlierTime,
  computeRestorableSpan,
  listRestorableSpans,
  formatSpans,
  truncateToSecond,
  withStoredUntil,
} from '../../../model/volume/spans.js';
import { pickFurtherPosition } from '../../../model/volume/wal.js';
import type { Volume } from '../../../proto/types.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { flushArchive, type ArchiveCaller } from './archive/flush.js';
import { chooseBackup, findBackupOrigin, resolveRepository, type ChosenBackup, type RestoreRequest } from './choice.js';
import { isNodeUp } from './nodes.js';
import { isNewRepository } from './repository.js';

export interface FoundBackup extends ChosenBackup {
  repository: ResticRepository;
  log?: FoundWal;
}

export interface FoundWal {
  replay: WalReplay;
  /** An RFC 3339 time up to which the parts have all commits, or "" if unknown. */
  until: string;
  /** The WAL position that the archive has recorded for the parts, or "" if it has none. */
  position: string;
  /** The segment after which WAL is missing although the chain has later parts, or "" if there is no such hole. */
  holeAfter: string;
  /** The RFC 3339 time at which the database began another chain that has no base backup, or "" if it has not. */
  leftAt: string;
  /** Why the target may lack some WAL that the receiver has, or "" if it has all of it. */
  unflushed: string;
}

/**
 * `at` in the request is the point in time to restore to, or "" for the latest state. A "suspect" backup is one that
 * was empty or had shrunk. Throws BACKUP_NONE, BACKUP_SUSPECT, RESTORE_NO_MOMENT, and the errors of the target.
 */
export async function searchBackup(
  caller: ArchiveCaller,
  volume: Volume,
  request: RestoreRequest,
): Promise<FoundBackup> {
  const { view, callNode, signal } = caller;
  const repository = resolveRepository(view, volume, request.backup);
  const { backups } = await callNode(request.node_id, 'backup-list', { repository, withSuspect: true }, { signal });
  const found = { ...chooseBackup(view, volume, request, backups), repository };
  const { base } = found.backup;
  // No WAL is needed for a backup that is not a base backup, or for a request that names a snapshot but no time (`at`).
  // Only the restore of a whole stack's backup names both.
  if (!base || (request.backup.snapshot !== '' && request.backup.at === '')) return found;
  return { ...found, log: await new WalSearch(caller, { volume, request, repository, backups, base }).run() };
}

interface WalSearchQuery {
  volume: Volume;
  request: RestoreRequest;
  repository: ResticRepository;
  backups: readonly StoredBackup[];
  base: BaseBackup;
}

class WalSearch {
  readonly #caller: ArchiveCaller;
  readonly #query: WalSearchQuery;
  /** The volume whose receiver writes to this repository. */
  readonly #archivedVolume: Volume | undefined;

  constructor(caller: ArchiveCaller, query: WalSearchQuery) {
    this.#caller = caller;
    this.#query = query;
    const origin = findBackupOrigin(caller.view, query.volume, query.request.backup);
    this.#archivedVolume = origin && !isNewRepository(origin.backup_status, query.repository) ? origin : undefined;
  }

  async run(): Promise<FoundWal> {
    const { volume, request, backups, base } = this.#query;
    const { at, allow_partial } = request.backup;
    const storedParts = at === '' ? [] : await this.#listParts();
    if (at !== '' && spanCovers(computeRestorableSpan(base, storedParts), at))
      return this.#buildResult(storedParts, '');
    const unflushed = await this.#flushReceiver();
    const parts = await this.#listParts();
    const span = computeRestorableSpan(base, parts);
    const isAfterSpan = parseTime(at) > parseTime(span.until);
    if (at !== '' && !spanCovers(span, at) && !(isAfterSpan && allow_partial)) {
      const values = {
        name: volume.name,
        at: truncateToSecond(at),
        spans: formatSpans(listRestorableSpans(backups, parts)),
      };
      const advice = isAfterSpan ? '. For all that they have from before that moment, add --allow-partial' : '';
      throw swarmError('RESTORE_NO_MOMENT', values, { suggestion: (unflushed && `. ${unflushed}`) + advice });
    }
    if (at === '' && unflushed !== '' && !allow_partial && this.#shouldFailWithoutLatestWal()) {
      const reason = `${unflushed}. Try again, or give that up with --allow-partial`;
      throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: reason });
    }
    return this.#buildResult(parts, unflushed);
  }

  async #listParts(): Promise<ArchivePart[]> {
    const { callNode, signal } = this.#caller;
    const { request, repository } = this.#query;
    const { parts } = await callNode(
      request.node_id,
      'archive-list',
      { repository: toArchiveRepository(repository) },
      { signal },
    );
    return withStoredUntil(parts, this.#archivedVolume?.backup_status.archive);
  }

  /** Makes the receiver upload the WAL that it still has. Returns why that was not possible, or "". */
  async #flushReceiver(): Promise<string> {
    const { view, signal } = this.#caller;
    const nodeId = this.#archivedVolume?.backup_status.archive?.node_id;
    if (!this.#archivedVolume || !nodeId) return '';
    const warning = `The receiver on ${formatNodeName(view, nodeId)} may have later commits`;
    if (!isNodeUp(view, nodeId)) return `${warning}, but its node is down`;
    try {
      await flushArchive(this.#caller, this.#archivedVolume);
      return '';
    } catch (error) {
      signal.throwIfAborted();
      return `${warning}, but cannot store them: ${getErrorMessage(error)}`;
    }
  }

  /**
   * Whether the restore should fail, so that it can be tried again, instead of continuing without the commits that only
   * the receiver has. Those commits cannot be added later. An automatic restore gives them up on its second attempt.
   */
  #shouldFailWithoutLatestWal(): boolean {
    const { volume, request } = this.#query;
    const isRetry = request.automatic && volume.backup_status.restore_failure !== '';
    const nodeId = this.#archivedVolume?.backup_status.archive?.node_id ?? '';
    return request.kind === 'restore' && !isRetry && isNodeUp(this.#caller.view, nodeId);
  }

  #buildResult(allParts: readonly ArchivePart[], unflushed: string): FoundWal {
    const { request, base } = this.#query;
    const { at } = request.backup;
    const { archive } = this.#archivedVolume?.backup_status ?? {};
    const parts = listReplayableParts(base, allParts);
    const lastNeededIndex = parts.findIndex(({ until }) => parseTime(until) >= parseTime(at));
    const needed = lastNeededIndex < 0 ? parts : parts.slice(0, lastNeededIndex + 1);
    const isCurrentChain = archive?.chain === base.chain;
    const recordedPositions = [
      ...allParts.filter(({ chain }) => chain === base.chain),
      { position: isCurrentChain ? archive.stored_position : '' },
    ];
    const hasHole = lastNeededIndex < 0 && listPartsSinceBase(base, allParts).length > parts.length;
    return {
      replay: { parts: needed.map(({ snapshot }) => snapshot), at },
      until: computeArchivedUntil(base, allParts),
      position: (lastNeededIndex < 0 ? recordedPositions : needed)
        .map(({ position }) => position)
        .reduce(pickFurtherPosition, ''),
      holeAfter: hasHole ? (parts.at(-1)?.last ?? base.first) : '',
      unflushed,
      leftAt: this.#findChainEndTime(),
    };
  }

  /**
   * Returns the time for `FoundWal.leftAt`. A volume's `generation` rises when its data is replaced, which ends the
   * chain. If a standby was promoted before the new chain began, the time of the promotion is returned, because the
   * promoted standby confirms commits before the leader has begun that chain.
   */
  #findChainEndTime(): string {
    const [origin, { base }] = [this.#archivedVolume, this.#query];
    const archive = origin?.backup_status.archive;
    if (!origin || !archive) return '';
    const isCurrentChain = archive.chain === base.chain;
    if (isCurrentChain ? archive.generation === origin.generation : archive.has_base) return '';
    const promoted = origin.history.find(
      ({ promotion, state, ended_at }) =>
        promotion !== 'none' && state === 'succeeded' && parseTime(ended_at) > parseTime(base.ended),
    );
    return pickEarlierTime(promoted?.ended_at ?? '', isCurrentChain ? '' : archive.began_at);
  }
}
