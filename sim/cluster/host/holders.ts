/** The repositories of the built-in target: where they are, who can reach them, and the room that they have. */
import { swarmError } from '../../../lib/errors.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import type { BackupBudget } from '../../../model/volume/calls/holder.js';
import type { Cluster } from '../cluster.js';
import type { Handlers } from './handlers.js';
import type { Host } from './host.js';
import type { Vault } from './vault.js';

export class Holders {
  readonly #cluster: Cluster;
  readonly #vault: Vault;

  constructor(cluster: Cluster, vault: Vault) {
    this.#cluster = cluster;
    this.#vault = vault;
  }

  readonly calls = {
    'holder-open': () => Promise.reject(new Error('simulated calls need no relay')),
    'holder-measure': (_request, host) => ({
      repositories: [...host.disk.repositories.keys()].map((id) => ({ id, bytes: this.#vault.measure(id) })),
      budget: this.#computeBudget(host),
    }),
    'holder-remove': ({ id }, { disk }) => {
      disk.repositories.delete(id);
      this.#vault.forget(id, () => true);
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
    if (addedBytes > this.#computeBudget(holder).roomBytes)
      throw swarmError('HOLDER_FULL', { node: holder.hostname, detail: 'its disk is nearly full' });
    const known = create
      ? holder.disk.repositories.getOrInsert(held.id, password)
      : holder.disk.repositories.get(held.id);
    if (known === undefined) throw swarmError('REPOSITORY_MISSING', { address: held.id });
    // The managers try their password on a folder without a subject, which may be another swarm's.
    if (known !== password && volumeId === held.id) throw swarmError('REPOSITORY_PASSWORD', { address: held.id });
    if (known !== password || password === '') throw new Error(`the repository ${held.id} has got a wrong password`);
  }

  #computeBudget({ disk }: Host): BackupBudget {
    const repositoryBytes = disk.repositories.keys().reduce((sum, id) => sum + this.#vault.measure(id), 0);
    const left = disk.backupLimit - repositoryBytes;
    return {
      ...{ limitBytes: disk.backupLimit, repositoryBytes, privateCopyBytes: 0 },
      ...{ roomBytes: Math.max(0, left), excessBytes: Math.max(0, -left) },
    };
  }
}
