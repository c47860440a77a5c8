/** The backup target. It keeps every backup. */
import { must } from '../../../lib/assert.js';
import { rfc3339, type Clock } from '../../../lib/clock.js';
import type { Repository, StoredBackup } from '../../../model/volume/calls/backup.js';
import type { RequestOf } from '../../../model/volume/calls/calls.js';
import type { Content } from './disk.js';
import { CLUSTER_ID } from './machine.js';

/** Of each backup, so that none is suspect. */
export const BYTES = 1_000_000;

interface Snapshot extends Content {
  volumeId: string;
  backup: StoredBackup;
  counts: boolean;
}

export class Vault {
  readonly #clock: Clock;
  /** By their ids, oldest first. */
  readonly #snapshots = new Map<string, Snapshot>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the id of a snapshot that does not count yet. */
  store({ repository: { volumeId }, node, generation }: RequestOf<'backup-store'>, content: Content): string {
    const snapshot = String(this.#snapshots.size).padStart(8, '0');
    const time = rfc3339(this.#clock.now());
    const backup = { snapshot, time, kind: 'files', bytes: BYTES, node, generation } as const;
    this.#snapshots.set(snapshot, { ...content, volumeId, backup, counts: false });
    return snapshot;
  }
  confirm(id: string): StoredBackup {
    return Object.assign(this.get(id), { counts: true }).backup;
  }
  get(id: string): Snapshot {
    return must(this.#snapshots.get(id), 'a snapshot');
  }
  list({ volumeId }: Repository): StoredBackup[] {
    return [...this.#snapshots.values()].flatMap((one) => (one.counts && one.volumeId === volumeId ? one.backup : []));
  }
  repositories(): Omit<Repository, 'target'>[] {
    const ids = new Set([...this.#snapshots.values()].map(({ volumeId }) => volumeId));
    return [...ids].map((volumeId) => ({ clusterId: CLUSTER_ID, volumeId }));
  }
}
