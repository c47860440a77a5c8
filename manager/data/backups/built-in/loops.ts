/** The leader's loops for held repositories. Neither sets a timer while there is none. */
import { HOUR, MINUTE, type Millis } from '../../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import type { HealthSamples } from '../../../../model/health/problem.js';
import { formatBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../../loops/keyed-loop.js';
import { fitTransaction } from '../../../store/transaction.js';
import type { StoreEventHandlers } from '../../../store/watches.js';
import { isNodeUp } from '../nodes.js';
import { mayAdopt } from './adoption.js';
import { giveWay } from './give-way.js';
import { findLaterBackups, planSearchEnd } from './identify.js';
import type { HolderCaller } from './list.js';
import { measureHolder } from './measure.js';
import { findSubjectStatus, isHolderUp, NO_HOLDER } from './records.js';
import { isDiscarded, planUpkeep } from './upkeep.js';

/**
 * Retires the repositories that get no more backups, and discards them when they have expired. Its keys are subjects.
 *
 * - Watches: held repositories, their volumes and stacks, and nodes that go down, return or are removed.
 * - Writes: held repositories, and which of them a status names as its last good backup.
 */
export class RepositoryUpkeepLoop extends KeyedLoop {
  readonly name = 'repository-upkeep';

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

/**
 * Has holders remove the folders of discarded repositories, frees room on those that lack it, and looks for the folders
 * that have lost their holder. Its keys are node ids, and `NO_HOLDER` for that search.
 *
 * - Watches: held repositories; nodes that join, go down or return; the samples of the holders' disks.
 * - Never: removes what may be the only copy of a volume.
 */
export class HolderLoop extends KeyedLoop<HolderLoopOptions> {
  readonly name = 'holders';
  /** When this leader has last measured each holder, in monotonic time. */
  readonly #measuredAt = new Map<string, Millis>();
  /** The repositories in which this leader has looked for backups that restored managers do not know. */
  readonly #readIds = new Set<string>();

  protected reconcile(nodeId: string): Promise<void> {
    const { store, callNode, clock, log } = this.options;
    if (nodeId === NO_HOLDER) this.#enqueueAdopters();
    else if (store.view.heldRepositories.byNode(nodeId).length === 0 && !this.#mayHaveFolders(nodeId))
      this.#measuredAt.delete(nodeId);
    else if (isNodeUp(store.view, nodeId)) {
      this.enqueueAfter(nodeId, SAMPLE_INTERVAL);
      if (!this.jobs.has(nodeId))
        this.jobs.start(nodeId, (signal) =>
          this.#tend({ store, callNode, clock, signal }, nodeId).catch((error: unknown) => {
            if (!(error instanceof SwarmError)) throw error;
            log.info(
              { loop: this.name, node: nodeId, reason: getErrorMessage(error) },
              'cannot clean up the backups of a node',
            );
          }),
        );
    }
    return Promise.resolve();
  }

  #enqueueAdopters(): void {
    const { view } = this.options.store;
    if (Iterator.from(view.heldRepositories.values()).every((record) => isHolderUp(view, record))) return;
    this.enqueueEach(view.nodes.values(), ({ id }) => {
      if (!this.#mayHaveFolders(id)) return;
      // Its last measurement may have been before the former holder was down.
      this.#measuredAt.delete(id);
      this.enqueue(id);
    });
  }

  /** Whether the node may have brought repositories back, whose records name another holder or none, or are lost. */
  #mayHaveFolders(nodeId: string): boolean {
    const { view } = this.options.store;
    const node = view.nodes.get(nodeId);
    if (!node) return false;
    if (this.#mayLackRecords && !this.#measuredAt.has(nodeId)) return true;
    return Iterator.from(view.heldRepositories.values()).some((record) => mayAdopt(view, node, record));
  }

  /** Managers that have continued from a backup know no repository that was begun after it. */
  get #mayLackRecords(): boolean {
    return Boolean(this.options.store.view.cluster()?.recovered_at);
  }

  async #tend(caller: HolderCaller, nodeId: string): Promise<void> {
    const { store, clock } = caller;
    const refused = store.view.heldRepositories.byNode(nodeId).filter(({ is_full }) => is_full);
    if (refused.length > 0) await giveWay(caller, nodeId, { isDiskFilling: false });
    for (const { id } of refused)
      await store.update(({ heldRepositories }) => {
        const record = heldRepositories.get(id);
        return record ? [{ action: 'update', kind: 'held_repository', object: { ...record, is_full: false } }] : [];
      });
    await removeDiscarded(caller, nodeId);
    if (!this.#isMeasurementDue(nodeId)) return;
    while (
      (await measureHolder(caller, nodeId)).excessBytes > 0 &&
      (await giveWay(caller, nodeId, { isDiskFilling: true }))
    )
      await removeDiscarded(caller, nodeId);
    if (this.#mayLackRecords) {
      await findLaterBackups(caller, nodeId, this.#readIds);
      await caller.store.update((view) => planSearchEnd(view, nodeId));
    }
    this.#measuredAt.set(nodeId, clock.monotonic());
  }

  /** A node may send no samples, and a repository may vanish without any backup noticing it. */
  #isMeasurementDue(nodeId: string): boolean {
    const { samples, clock } = this.options;
    const disk = samples.getHostSample(nodeId)?.engine_disk;
    const isFilling = disk ? disk.used > (1 - limits.held_free_share) * disk.total : false;
    const interval = isFilling ? SAMPLE_INTERVAL / 2 : limits.default_backup_minutes * MINUTE;
    return clock.monotonic() - (this.#measuredAt.get(nodeId) ?? -Infinity) >= interval;
  }

  protected enqueueAll(): void {
    const { heldRepositories, nodes } = this.options.store.view;
    for (const { node_id } of heldRepositories.values()) this.enqueueAfter(node_id, SAMPLE_INTERVAL);
    this.#measuredAt.clear();
    this.#readIds.clear();
    if (this.#mayLackRecords) this.enqueueEach(nodes.values(), ({ id }) => this.enqueue(id));
    if (heldRepositories.size > 0) this.enqueue(NO_HOLDER);
  }

  protected readonly watches: StoreEventHandlers = {
    held_repository: ({ action, object }) =>
      action !== 'remove' &&
      this.enqueueAfter(
        object.node_id,
        object.is_full || isDiscarded(object) || object.node_id === NO_HOLDER ? 0 : SAMPLE_INTERVAL,
      ),
    cluster: (event) =>
      event.action === 'update' && event.old.recovered_at !== event.object.recovered_at && this.enqueueAll(),
    node: (event) => {
      const { id, status } = event.object;
      const { heldRepositories } = this.options.store.view;
      const old = event.action === 'update' ? event.old.status : undefined;
      if (heldRepositories.size === 0 && !this.#mayLackRecords) return;
      if (old?.state === status.state && old.has_left === status.has_left) return;
      this.#measuredAt.delete(id);
      this.enqueue(id);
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
