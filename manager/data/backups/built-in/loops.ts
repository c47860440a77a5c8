/** The leader's loops for held repositories. Neither sets a timer while there is none. */
import { isDeepStrictEqual } from 'node:util';
import { HOUR, MINUTE, SECOND, type Millis } from '../../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import type { HealthSamples } from '../../../../model/health/problem.js';
import { formatBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import type { BackupBudget, EvictableRepository } from '../../../../model/volume/calls/holder.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../../loops/keyed-loop.js';
import { toDefaultBackupStore } from '../../../rules/volumes/default-backup-view.js';
import { fitTransaction } from '../../../store/transaction.js';
import type { StoreEventHandlers } from '../../../store/watches.js';
import { isNodeUp } from '../nodes.js';
import { mayAdopt } from './adoption.js';
import { giveWay } from './give-way.js';
import { findLaterBackups, planSearchEnd } from './identify.js';
import type { HolderCaller } from './list.js';
import { measureHolder } from './measure.js';
import { buildFullnessWrites, findSubjectStatus, isHolderUp, NO_HOLDER } from './records.js';
import { isDiscarded, listEvictable, planUpkeep } from './upkeep.js';

/**
 * Retires the repositories that get no more backups, and discards them when they have expired. Its keys are subjects.
 *
 * - Watches: held repositories, their volumes and stacks, and nodes that go down, return or are removed.
 * - Writes: held repositories, and which of them a status names as its last good backup.
 */
export class RepositoryUpkeepLoop extends KeyedLoop {
  readonly name = 'repository-upkeep';

  constructor(options: LoopOptions) {
    super({ ...options, store: toDefaultBackupStore(options.store) });
  }

  protected async reconcile(subject: string): Promise<void> {
    const { store, clock } = this.options;
    await store.update((view) => fitTransaction(planUpkeep(view, subject, clock.now())));
    if (store.view.heldRepositories.byVolume(subject).some(({ retired_at }) => retired_at !== ''))
      this.enqueueAfter(subject, HOUR);
  }

  protected enqueueAll(): void {
    for (const { volume_id } of this.options.store.view.heldRepositories.values()) this.enqueue(volume_id);
  }

  protected readonly watches: StoreEventHandlers = {
    held_repository: ({ object }) => this.enqueue(object.volume_id),
    volume: ({ object }) => this.#enqueueIfHeld(object.id),
    stack_backup: ({ object }) => this.#enqueueIfHeld(formatBackupSetRepositoryId(object.id)),
    service: ({ object }) => this.#enqueueIfHeld(formatBackupSetRepositoryId(object.spec.labels[STACK_LABEL] ?? '')),
    cluster: (event) =>
      event.action === 'update' &&
      event.old.spec.default_backups_off !== event.object.spec.default_backups_off &&
      this.enqueueAll(),
    node: (event) => {
      if (event.action === 'update' && event.old.status.state === event.object.status.state) return;
      for (const { volume_id } of this.options.store.view.heldRepositories.byNode(event.object.id))
        this.enqueue(volume_id);
    },
  };

  #enqueueIfHeld(subject: string): void {
    const { view } = this.options.store;
    if (view.heldRepositories.byVolume(subject).length > 0 || findSubjectStatus(view, subject)?.holder_ids.length)
      this.enqueue(subject);
  }
}

interface HolderLoopOptions extends LoopOptions {
  callNode: CallNode;
  samples: Pick<HealthSamples, 'getHostSample'>;
}

/** How often a holder's latest sample is read. That costs no call. */
const SAMPLE_INTERVAL: Millis = MINUTE;
/** How long a holder may be over its budget before it loses backups. A peak passes, and a new holder can take over. */
const EXCESS_GRACE: Millis = 20 * MINUTE;

const isOverBudget = ({ excessBytes, excessInodes = 0 }: BackupBudget): boolean => excessBytes > 0 || excessInodes > 0;

/**
 * Has holders remove the folders of discarded repositories, tells them what they may evict, frees room on those that lack it, and looks for the folders
 * that have lost their holder. Its keys are node ids, and `NO_HOLDER` for that search.
 *
 * - Watches: held repositories and their volumes; nodes that join, go down, return or evict; the samples of the holders' disks.
 * - Never: removes what may be the only copy of a volume.
 */
export class HolderLoop extends KeyedLoop<HolderLoopOptions> {
  readonly name = 'holders';
  /** When this leader has last measured each holder, in monotonic time, and what it has let it evict. */
  readonly #measurements = new Map<string, { at: Millis; evictable: EvictableRepository[]; evictedAt: string }>();
  /** Since when each holder is over its budget, in monotonic time. */
  readonly #excessSince = new Map<string, Millis>();
  /** The holders that were enqueued while their job ran. */
  readonly #missed = new Set<string>();
  /** The repositories in which this leader has looked for backups that restored managers do not know. */
  readonly #readIds = new Set<string>();
  /** The nodes whose last or running measurement may have begun before the former holder of their folders was down. */
  readonly #adopters = new Set<string>();

  constructor(options: HolderLoopOptions) {
    super({ ...options, store: toDefaultBackupStore(options.store) });
  }

  protected reconcile(nodeId: string): Promise<void> {
    const { store, callNode, clock, log } = this.options;
    if (nodeId === NO_HOLDER) this.#enqueueAdopters();
    else if (store.view.heldRepositories.byNode(nodeId).length === 0 && !this.#mayHaveFolders(nodeId)) {
      this.#measurements.delete(nodeId);
      this.#excessSince.delete(nodeId);
    } else if (isNodeUp(store.view, nodeId)) {
      this.enqueueAfter(nodeId, SAMPLE_INTERVAL);
      if (this.jobs.has(nodeId)) this.#missed.add(nodeId);
      else
        this.jobs.start(
          nodeId,
          (signal) =>
            this.#tend({ store, callNode, clock, signal }, nodeId).catch((error: unknown) => {
              if (!(error instanceof SwarmError)) throw error;
              log.info(
                { loop: this.name, node: nodeId, reason: getErrorMessage(error) },
                'cannot clean up the backups of a node',
              );
            }),
          () => this.#missed.delete(nodeId) && this.enqueueAfter(nodeId, SECOND),
        );
    }
    return Promise.resolve();
  }

  #enqueueAdopters(): void {
    const { view } = this.options.store;
    if (Iterator.from(view.heldRepositories.values()).every((record) => isHolderUp(view, record))) return;
    this.enqueueEach(view.nodes.values(), ({ id }) => {
      if (!this.#mayHaveFolders(id)) return;
      this.#adopters.add(id);
      this.enqueue(id);
    });
  }

  /** Whether the node may have brought repositories back, whose records name another holder or none, or are lost. */
  #mayHaveFolders(nodeId: string): boolean {
    const { view } = this.options.store;
    const node = view.nodes.get(nodeId);
    if (!node) return false;
    if (this.#mayLackRecords && !this.#measurements.has(nodeId)) return true;
    return Iterator.from(view.heldRepositories.values()).some((record) => mayAdopt(view, node, record));
  }

  /** Managers that have continued from a backup know no repository that was begun after it. */
  get #mayLackRecords(): boolean {
    return Boolean(this.options.store.view.cluster()?.recovered_at);
  }

  async #tend(caller: HolderCaller, nodeId: string): Promise<void> {
    await removeDiscarded(caller, nodeId);
    if (this.#adopters.delete(nodeId)) this.#measurements.delete(nodeId);
    if (!this.#isMeasurementDue(nodeId)) return;
    const measurement = { at: caller.clock.monotonic(), ...this.#readEvictionState(nodeId) };
    await this.#keepToBudget(caller, nodeId);
    if (this.#mayLackRecords) {
      await findLaterBackups(caller, nodeId, this.#readIds);
      await caller.store.update((view) => planSearchEnd(view, nodeId));
    }
    this.#measurements.set(nodeId, measurement);
  }

  /** Takes at most one step. A holder that stays over its budget is measured again within a minute. */
  async #keepToBudget(caller: HolderCaller, nodeId: string): Promise<void> {
    const { store, clock } = caller;
    const hasRefused = this.#isFull(nodeId) && !this.#excessSince.has(nodeId);
    const { repositories, budget } = await measureHolder(caller, nodeId);
    const isDiskFilling = isOverBudget(budget);
    const now = clock.monotonic();
    const isDue = isDiskFilling ? now - this.#excessSince.getOrInsert(nodeId, now) >= EXCESS_GRACE : hasRefused;
    if (isDue) await giveWay(caller, { nodeId, repositories, isDiskFilling });
    if (isDiskFilling || hasRefused || this.#excessSince.has(nodeId))
      await store.update((view) => fitTransaction(buildFullnessWrites(view, nodeId, isDiskFilling)));
    if (!isDiskFilling) this.#excessSince.delete(nodeId);
  }

  #isFull(nodeId: string): boolean {
    return this.options.store.view.heldRepositories.byNode(nodeId).some(({ is_full }) => is_full);
  }

  #readEvictionState(nodeId: string): { evictable: EvictableRepository[]; evictedAt: string } {
    const { view } = this.options.store;
    const evictedAt = view.nodes.get(nodeId)?.description?.backups_evicted_at ?? '';
    return { evictable: listEvictable(view, nodeId), evictedAt };
  }

  /** A node may send no samples, and a repository may vanish without any backup noticing it. */
  #isMeasurementDue(nodeId: string): boolean {
    const { samples, clock } = this.options;
    const { at = -Infinity, ...known } = this.#measurements.get(nodeId) ?? {};
    if (!isDeepStrictEqual(known, this.#readEvictionState(nodeId))) return true;
    const hasExcess = this.#excessSince.has(nodeId);
    if (this.#isFull(nodeId) && !hasExcess) return true;
    const disk = samples.getHostSample(nodeId)?.engine_disk;
    const isFilling = hasExcess || (disk ? disk.used > (1 - limits.held_free_share) * disk.total : false);
    return clock.monotonic() - at >= (isFilling ? SAMPLE_INTERVAL / 2 : limits.default_backup_minutes * MINUTE);
  }

  protected enqueueAll(): void {
    const { heldRepositories, nodes } = this.options.store.view;
    for (const { node_id } of heldRepositories.values()) this.enqueue(node_id);
    this.#measurements.clear();
    this.#excessSince.clear();
    this.#readIds.clear();
    if (this.#mayLackRecords) this.enqueueEach(nodes.values(), ({ id }) => this.enqueue(id));
    if (heldRepositories.size > 0) this.enqueue(NO_HOLDER);
  }

  protected readonly watches: StoreEventHandlers = {
    held_repository: ({ action, object }) => action !== 'remove' && this.enqueue(object.node_id),
    volume: ({ object }) => {
      for (const { node_id } of this.options.store.view.heldRepositories.byVolume(object.id)) this.enqueue(node_id);
    },
    cluster: (event) =>
      event.action === 'update' && event.old.recovered_at !== event.object.recovered_at && this.enqueueAll(),
    node: (event) => {
      const { id, status, description } = event.object;
      const { heldRepositories, volumes } = this.options.store.view;
      const old = event.action === 'update' ? event.old.status : undefined;
      if (heldRepositories.size === 0 && !this.#mayLackRecords) return;
      if (event.action === 'update' && event.old.description?.backups_evicted_at !== description?.backups_evicted_at)
        this.enqueue(id);
      if (old?.state === status.state && old.has_left === status.has_left) return;
      this.#measurements.delete(id);
      this.enqueue(id);
      // The backups of its volumes may now be their only copies.
      for (const { volume_id, node_id } of heldRepositories.values())
        if (volumes.get(volume_id)?.node_id === id) this.enqueue(node_id);
      if (status.state === 'down' && heldRepositories.byNode(id).length > 0) this.enqueue(NO_HOLDER);
    },
  };
}

async function removeDiscarded({ store, callNode, signal }: HolderCaller, nodeId: string): Promise<void> {
  for (let next; (next = store.view.heldRepositories.byNode(nodeId).find(isDiscarded));) {
    const { id } = next;
    await callNode(nodeId, 'holder-remove', { id }, { signal });
    await store.update(({ heldRepositories }) => {
      const object = heldRepositories.get(id);
      return object?.node_id === nodeId ? [{ action: 'remove', kind: 'held_repository', object }] : [];
    });
  }
}
