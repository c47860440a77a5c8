/** The repositories of the built-in target: where they are, who can reach them, and the room that they have. */
import { DiskBudget } from '../../../agent/holder/budget.js';
import { DiskEvictor } from '../../../agent/holder/evictor.js';
import { EvictionPermits } from '../../../agent/holder/permits.js';
import { must } from '../../../lib/assert.js';
import { UNLIMITED_INODES, type DiskUse } from '../../../lib/disk.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import type { Cluster } from '../cluster.js';
import type { Daemon } from './daemon.js';
import type { Disk } from './disk.js';
import type { Handlers } from './handlers.js';
import type { Host } from './host.js';
import type { Vault } from './vault.js';

/** The real budget asks the file system only which folders share a disk. */
const FOLDER = '/';

/** The real code with which a daemon watches its disk. */
interface HolderParts {
  budget: DiskBudget;
  permits: EvictionPermits;
  evictor: DiskEvictor;
}

export class Holders {
  readonly #cluster: Cluster;
  readonly #vault: Vault;
  readonly #parts = new WeakMap<Daemon, HolderParts>();

  constructor(cluster: Cluster, vault: Vault) {
    this.#cluster = cluster;
    this.#vault = vault;
  }

  readonly calls = {
    'holder-open': () => Promise.reject(new Error('simulated calls need no relay')),
    'holder-measure': async ({ evictable = [] }, host) => {
      const { budget, permits, evictor } = this.watch(host);
      permits.renew(evictable);
      await evictor.check();
      const repositories = evictor.describe(this.#list(host.disk));
      return { repositories, evicted: [...host.disk.evicted], budget: budget.describe() };
    },
    'holder-remove': ({ id }, { disk }) => {
      this.#remove(disk, id);
      disk.evicted.delete(id);
      return {};
    },
    'backup-prune': ({ repository, forget }, host) => {
      this.open(repository, host);
      this.#vault.forget(repository.held?.id ?? '', ({ snapshot }) => forget.includes(snapshot));
      return {};
    },
  } satisfies Partial<Handlers>;

  /** Throws what restic on `client` would. A repository of a user's target is always there. */
  open({ held, target, volumeId }: ResticRepository, client: Host, { create = false, addedBytes = 0 } = {}): void {
    if (!held) return;
    const { members, network } = this.#cluster;
    const holder = members.find(({ id }) => id === held.nodeId);
    const { password = '' } = target.credentials ?? {};
    if (!holder?.daemon || holder.isStalled || network.isCut(holder.ip, client.ip))
      throw swarmError('HOLDER_AWAY', { node: held.nodeId, detail: 'it does not answer' });
    if (addedBytes > this.watch(holder).budget.describe().roomBytes)
      throw swarmError('HOLDER_FULL', { node: holder.hostname, detail: 'its disk is nearly full' });
    const known = create
      ? holder.disk.repositories.getOrInsert(held.id, password)
      : holder.disk.repositories.get(held.id);
    if (known === undefined) throw swarmError('REPOSITORY_MISSING', { address: held.id });
    // The managers try their password on a folder without a subject, which may be another swarm's.
    if (known !== password && volumeId === held.id) throw swarmError('REPOSITORY_PASSWORD', { address: held.id });
    if (known !== password || password === '') throw new Error(`the repository ${held.id} has got a wrong password`);
  }

  /** Returns what the host's repositories take. */
  measure(disk: Disk): number {
    return this.#list(disk).reduce((sum, { bytes }) => sum + bytes, 0);
  }
  computeFree(disk: Disk): number {
    return disk.size - disk.otherBytes - this.measure(disk);
  }

  /** Lets the host's daemon watch its disk, unless it does. */
  watch({ daemon, disk }: Host): HolderParts {
    return this.#parts.getOrInsertComputed(must(daemon, 'the daemon of a holder'), (each) => this.#start(each, disk));
  }

  #start(daemon: Daemon, disk: Disk): HolderParts {
    const { clock } = daemon;
    const sources = {
      listPrivateCopies: () => [],
      readCapacity: () => ({ bytes: { size: disk.size, free: this.computeFree(disk) }, inodes: UNLIMITED_INODES }),
    };
    const readRepositories = () => ({ folder: FOLDER, bytes: this.measure(disk), inodes: 0 });
    const budget = new DiskBudget({ ...sources, readRepositories });
    const permits = new EvictionPermits(
      { load: () => disk.evictionPermits, save: (lasting) => void (disk.evictionPermits = lasting) },
      clock,
    );
    const listCandidates = () =>
      this.#list(disk).flatMap((use) =>
        permits.list().flatMap((permit) => (permit.id === use.id ? { ...permit, ...use } : [])),
      );
    const evictor = new DiskEvictor({
      ...{ ...sources, budget, clock, log: silentLog },
      listRepositories: () => ({ folder: FOLDER, candidates: listCandidates() }),
      evictRepository: (id) => {
        this.#remove(disk, id);
        disk.evicted.add(id);
        return Promise.resolve(daemon.reportEviction());
      },
    });
    return { budget, permits, evictor };
  }

  #list({ repositories }: Disk): ({ id: string } & DiskUse)[] {
    return [...repositories.keys()].map((id) => ({ id, bytes: this.#vault.measure(id), inodes: 0 }));
  }

  #remove({ repositories }: Disk, id: string): void {
    repositories.delete(id);
    this.#vault.forget(id, () => true);
  }
}
