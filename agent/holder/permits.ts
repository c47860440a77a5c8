/**
 * The repositories that this node may evict. Only the leader knows which of them may be the last copy of a lost host's
 * data, so its word counts for a limited time. It lasts for data that is on this node.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { MINUTE, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { EvictableRepository } from '../../model/volume/calls/holder.js';

/** The leader renews the permits once in each interval of default backups. */
const PERMIT_DURATION: Millis = 2 * limits.default_backup_minutes * MINUTE;

/** Has the permits that last, since a manager may be unable to start on a full disk. */
export interface PermitStorage {
  load: () => EvictableRepository[];
  /** If it throws, it has no permit that has been withdrawn. */
  save: (permits: EvictableRepository[]) => void;
}

export class EvictionPermits {
  readonly #storage: PermitStorage;
  readonly #clock: Clock;
  #permits: readonly EvictableRepository[];
  #expiresAt: Millis = -Infinity;

  constructor(storage: PermitStorage, clock: Clock) {
    this.#storage = storage;
    this.#clock = clock;
    this.#permits = storage.load();
  }

  list(): readonly EvictableRepository[] {
    return this.#clock.monotonic() < this.#expiresAt ? this.#permits : selectLasting(this.#permits);
  }

  /** Throws the errors of the storage, and is in effect even then. */
  renew(permits: readonly EvictableRepository[]): void {
    this.#permits = permits;
    this.#expiresAt = this.#clock.monotonic() + PERMIT_DURATION;
    const lasting = selectLasting(permits);
    if (!isDeepStrictEqual(lasting, this.#storage.load())) this.#storage.save(lasting);
  }
}

const selectLasting = (permits: readonly EvictableRepository[]): EvictableRepository[] =>
  permits.filter(({ isDataLocal }) => isDataLocal);

/** `folder` has the repositories, none of which can have the name of this file. */
export function createPermitFile(folder: string): PermitStorage {
  const path = join(folder, '.evictable.json');
  return {
    load: () => {
      try {
        return JSON.parse(readFileSync(path, 'utf8')) as EvictableRepository[];
      } catch {
        return []; // a missing or incomplete file permits nothing
      }
    },
    save: (permits) => {
      rmSync(path, { force: true });
      if (permits.length > 0) writeFileSync(path, JSON.stringify(permits), { mode: 0o600 });
    },
  };
}
