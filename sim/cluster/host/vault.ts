/** The backups in all targets. A user's target keeps every backup, and a held repository only those that it must. */
import { formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { listExpiredBackups } from '../../../manager/data/backups/testing/keep.js';
import type { ResticRepository, StoredBackup } from '../../../model/volume/calls/backup.js';
import type { NodeCallRequest } from '../../../model/volume/calls/calls.js';
import { measureLogs, type Content } from './disk.js';
import { CLUSTER_ID } from './machine.js';

/** Of each backup apart from its logs, so that only a truncated log makes one shrink. */
export const BYTES = 1_000_000;

/** The data of a volume, or the archive of a backup set. */
export interface Payload {
  content?: Content;
  upload?: Buffer;
}

interface Snapshot extends Payload {
  volumeId: string;
  /** The id of its held repository, or "". */
  heldId: string;
  backup: StoredBackup;
  counts: boolean;
}

export class Vault {
  /** Confirmed backups, by their kinds. */
  readonly counts = { files: 0, dump: 0, base: 0, set: 0, upload: 0 };
  readonly #clock: Clock;
  #count = 0;
  /** By their ids, oldest first. */
  readonly #snapshots = new Map<string, Snapshot>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the id of a snapshot that does not count yet. */
  store(
    { repository, source, node, generation, set }: NodeCallRequest<'backup-store'>,
    payload: Payload,
    began: Millis,
  ): string {
    const snapshot = String(this.#count++).padStart(8, '0');
    const backup: StoredBackup = {
      snapshot,
      time: formatRfc3339(began),
      kind: source.kind,
      bytes: BYTES + (payload.content ? measureLogs(payload.content) : 0),
      node,
      generation,
    };
    if (source.kind === 'base' && 'chain' in source.base)
      backup.base = { ...source.base, ended: formatRfc3339(this.#clock.now()) };
    if (set) backup.set = set;
    this.#snapshots.set(snapshot, {
      ...payload,
      volumeId: repository.volumeId,
      heldId: repository.held?.id ?? '',
      backup,
      counts: false,
    });
    return snapshot;
  }
  confirm(request: NodeCallRequest<'backup-confirm'>): StoredBackup {
    const { backup, heldId } = Object.assign(this.get(request.snapshot), { counts: true });
    if (request.suspect) backup.suspect = true;
    if (heldId === '') this.counts[backup.kind]++;
    else {
      const alike = this.#listHeld(heldId).filter((one) => one.counts && one.backup.suspect === backup.suspect);
      const expired = listExpiredBackups(
        alike.map((one) => one.backup),
        request,
      );
      this.forget(heldId, (old) => expired.includes(old));
    }
    return backup;
  }

  forget(heldId: string, isForgotten: (backup: StoredBackup) => boolean): void {
    for (const { backup } of this.#listHeld(heldId)) if (isForgotten(backup)) this.#snapshots.delete(backup.snapshot);
  }
  /** Returns the size of a held repository. */
  measure(heldId: string): number {
    return this.#listHeld(heldId).reduce((sum, { backup }) => sum + backup.bytes, 0);
  }
  #listHeld(heldId: string): Snapshot[] {
    return [...this.#snapshots.values()].filter((one) => one.heldId === heldId);
  }

  get(id: string): Snapshot {
    const snapshot = this.#snapshots.get(id);
    if (!snapshot) throw swarmError('BACKUP_NONE', { target: 'of the simulation', what: `backup ${id}` });
    return snapshot;
  }
  list({ volumeId, held }: ResticRepository): StoredBackup[] {
    return [...this.#snapshots.values()].flatMap((one) =>
      one.counts && one.volumeId === volumeId && one.heldId === (held?.id ?? '') ? one.backup : [],
    );
  }
  repositories(): Omit<ResticRepository, 'target'>[] {
    const ids = new Set(this.#listHeld('').map(({ volumeId }) => volumeId));
    return [...ids].map((volumeId) => ({ clusterId: CLUSTER_ID, volumeId }));
  }
}
