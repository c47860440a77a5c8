/**
 * Searches the backup target for the backup that a restore asks for, and for the write-ahead log (WAL) that follows it.
 * The WAL is stored in "parts", which a "receiver" on another node has collected. A "chain" is one unbroken history of
 * WAL.
 */
import { parseTime } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { archiveOf, partsFor, partsSince } from '../../../model/volume/archive.js';
import type { ArchivePart } from '../../../model/volume/calls/archive.js';
import type { Base, Replay, Repository, StoredBackup } from '../../../model/volume/calls/backup.js';
import {
  archivedUntil,
  covers,
  earlier,
  spanOf,
  spansOf,
  spansText,
  toSecond,
  withStoredUntil,
} from '../../../model/volume/spans.js';
import { furtherOf } from '../../../model/volume/wal.js';
import type { Volume } from '../../../proto/types.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { shownNode } from '../../rules/volumes/find.js';
import { flushArchive, type ArchiveCaller } from './archive/flush.js';
import { chooseBackup, originOf, repositoryOf, withPolicyFor, type Chosen, type RestoreRequest } from './choice.js';
import { isUp, whyUnreadable } from './nodes.js';
import { isNew } from './repository.js';

export interface Found extends Chosen {
  repository: Repository;
  log?: FoundLog;
}

export interface FoundLog {
  replay: Replay;
  /** An RFC 3339 time up to which the parts have all commits, or "" if unknown. */
  until: string;
  /** The WAL position that the archive has recorded for the parts, or "" if an older version wrote them. */
  position: string;
  /** The segment after which WAL is missing although the chain has later parts, or "" if there is no such hole. */
  holeAfter: string;
  /** The RFC 3339 time at which the database began another chain that has no base backup, or "" if it has not. */
  leftAt: string;
  /** Why the target may lack some WAL that the receiver has, or "" if it has all of it. */
  unflushed: string;
}

/** Throws BACKUP_NONE, BACKUP_SUSPECT, RESTORE_NO_MOMENT, RESTORE_IMPOSSIBLE, and the errors of the target. */
export async function searchBackup(caller: ArchiveCaller, volume: Volume, request: RestoreRequest): Promise<Found> {
  const { view, callNode, signal } = caller;
  const repository = repositoryOf(view, volume, request.backup);
  const why = whyUnreadable(withPolicyFor(view, volume, request.backup), resolveNode(view, request.node_id));
  if (why !== undefined) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why });
  const { backups } = await callNode(request.node_id, 'backup-list', { repository, withSuspect: true }, { signal });
  const found = { ...chooseBackup(view, volume, request, backups), repository };
  const { base } = found.backup;
  // Naming a snapshot means that backup without WAL. Only a backup set (the backup of a stack) names both a snapshot
  // and a time.
  if (!base || (request.backup.snapshot !== '' && request.backup.at === '')) return found;
  return { ...found, log: await new LogSearch(caller, { volume, request, repository, backups, base }).run() };
}

interface Sought {
  volume: Volume;
  request: RestoreRequest;
  repository: Repository;
  backups: readonly StoredBackup[];
  base: Base;
}

class LogSearch {
  readonly #caller: ArchiveCaller;
  readonly #sought: Sought;
  /** The record whose receiver writes to this repository. */
  readonly #origin: Volume | undefined;

  constructor(caller: ArchiveCaller, sought: Sought) {
    this.#caller = caller;
    this.#sought = sought;
    const origin = originOf(caller.view, sought.volume, sought.request.backup);
    this.#origin = origin && !isNew(origin.backup_status, sought.repository) ? origin : undefined;
  }

  async run(): Promise<FoundLog> {
    const { volume, request, backups, base } = this.#sought;
    const { at, allow_partial } = request.backup;
    const stored = at === '' ? [] : await this.#parts();
    if (at !== '' && covers(spanOf(base, stored), at)) return this.#logOf(stored, '');
    const unflushed = await this.#flush();
    const parts = await this.#parts();
    const span = spanOf(base, parts);
    const isAfterSpan = parseTime(at) > parseTime(span.until);
    if (at !== '' && !covers(span, at) && !(isAfterSpan && allow_partial)) {
      const values = { name: volume.name, at: toSecond(at), spans: spansText(spansOf(backups, parts)) };
      const advice = isAfterSpan ? '. For all that they have from before that moment, add --allow-partial' : '';
      throw swarmError('RESTORE_NO_MOMENT', values, { suggestion: (unflushed && `. ${unflushed}`) + advice });
    }
    if (at === '' && unflushed !== '' && !allow_partial && this.#isWorthWaiting()) {
      const why = `${unflushed}. Try again, or give that up with --allow-partial`;
      throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why });
    }
    return this.#logOf(parts, unflushed);
  }

  async #parts(): Promise<ArchivePart[]> {
    const { callNode, signal } = this.#caller;
    const { request, repository } = this.#sought;
    const { parts } = await callNode(
      request.node_id,
      'archive-list',
      { repository: archiveOf(repository) },
      { signal },
    );
    return withStoredUntil(parts, this.#origin?.backup_status.archive);
  }

  /** Has the receiver store its WAL. Returns the text for `FoundWal.unflushed`. */
  async #flush(): Promise<string> {
    const { view, signal } = this.#caller;
    const nodeId = this.#origin?.backup_status.archive?.node_id;
    if (!this.#origin || !nodeId) return '';
    const lacks = `The receiver on ${shownNode(view, nodeId)} may have later commits`;
    if (!isUp(view, nodeId)) return `${lacks}, but its node is down`;
    try {
      await flushArchive(this.#caller, this.#origin);
      return '';
    } catch (error) {
      signal.throwIfAborted();
      return `${lacks}, but cannot store them: ${messageOf(error)}`;
    }
  }

  /**
   * Whether to fail rather than restore without the receiver's commits, which cannot be added later. An automatic
   * restore gives them up on its second attempt.
   */
  #isWorthWaiting(): boolean {
    const { volume, request } = this.#sought;
    const isRepeated = request.automatic && volume.backup_status.restore_failure !== '';
    const nodeId = this.#origin?.backup_status.archive?.node_id ?? '';
    return request.kind === 'restore' && !isRepeated && isUp(this.#caller.view, nodeId);
  }

  #logOf(all: readonly ArchivePart[], unflushed: string): FoundLog {
    const { request, base } = this.#sought;
    const { at } = request.backup;
    const { archive } = this.#origin?.backup_status ?? {};
    const parts = partsFor(base, all);
    const enough = parts.findIndex(({ until }) => parseTime(until) >= parseTime(at));
    const needed = enough < 0 ? parts : parts.slice(0, enough + 1);
    const isPresent = archive?.chain === base.chain;
    const recorded = [
      ...all.filter(({ chain }) => chain === base.chain),
      { position: isPresent ? archive.stored_position : '' },
    ];
    const hasHole = enough < 0 && partsSince(base, all).length > parts.length;
    return {
      replay: { parts: needed.map(({ snapshot }) => snapshot), at },
      until: archivedUntil(base, all),
      position: (enough < 0 ? recorded : needed).map(({ position = '' }) => position).reduce(furtherOf, ''),
      holeAfter: hasHole ? (parts.at(-1)?.last ?? base.first) : '',
      unflushed,
      leftAt: this.#leftAt(),
    };
  }

  /**
   * Returns the time for `FoundWal.leftAt`. A promotion counts if it is earlier, because a promoted standby confirms
   * commits before the leader has begun its chain.
   */
  #leftAt(): string {
    const [origin, { base }] = [this.#origin, this.#sought];
    const archive = origin?.backup_status.archive;
    if (!origin || !archive) return '';
    const isPresent = archive.chain === base.chain;
    if (isPresent ? archive.generation === origin.generation : archive.has_base) return '';
    const promoted = origin.history.find(
      ({ promotion, state, ended_at }) =>
        promotion !== 'none' && state === 'succeeded' && parseTime(ended_at) > parseTime(base.ended),
    );
    return earlier(promoted?.ended_at ?? '', isPresent ? '' : archive.began_at);
  }
}
