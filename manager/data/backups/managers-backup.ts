/**
 * The leader's loop that backs up the managers' own state (the cluster's store) to each backup target that has a
 * schedule for it. A backup target is external storage, such as S3, that holds restic repositories.
 *
 * - Owns: `managers_status` of a target.
 * - Watches: targets.
 * - Writes: `managers_status`; also `password_known_to` (whether workers have got the target's password), if it is not
 *   recorded yet.
 * - Never: sends the state to a node other than the leader's own, since the state contains all secrets.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { BufferList } from '../../../lib/pieces.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { MANAGERS_VOLUME_ID } from '../../../model/volume/repository.js';
import { getPasswordExposure } from '../../../model/volume/target-passwords.js';
import type { BackupStatus, BackupTarget } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { withResticPool } from './pool.js';
import {
  checkRepository,
  isCheckDue,
  isNewRepository,
  getRetention,
  getOwnRepository,
  createBackupTimeLimit,
  withGoodBackup,
  withRepository,
} from './repository.js';
import { computeNextRunTime, computeWaitDuration } from './schedule.js';

export interface ManagersBackupOptions extends LoopOptions {
  callNode: CallNode;
  /** This manager's node, and a function that returns its state in the file format of `swarm manager backup`. */
  localManager: { nodeId: string; backup: () => Promise<BufferList> };
}

/** The agent of a new leader needs a moment to connect to it. */
const STARTUP_DELAY: Millis = 15_000;

/** The loop's keys are target ids. */
export class ManagersBackupLoop extends KeyedLoop<ManagersBackupOptions> {
  readonly name = 'managers-backup';
  /**
   * The failures of the last scheduled run and the time of the next retry, by target id. A new leader does not retry,
   * and waits for the next scheduled run.
   */
  readonly #retries = new Map<string, { failures: number; at: Millis }>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#retries.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store, clock, log } = this.options;
    const target = store.view.backupTargets.get(id);
    if (!target?.spec.managers_schedule) return void this.#retries.delete(id);
    const now = clock.now();
    // `last_turn` is the last scheduled time that was handled. The first backup is made at once, since it disturbs
    // nothing.
    const runAt = computeNextRunTime(target.spec.managers_schedule, target.managers_status.last_turn, now) ?? now;
    if (runAt <= now) this.#retries.delete(id);
    const { failures = 0, at: retryAt = Infinity } = this.#retries.get(id) ?? {};
    const wait = computeWaitDuration(Math.min(runAt, retryAt), now);
    if (wait === undefined) return;
    if (wait > 0) return this.enqueueAfter(id, wait);
    try {
      await withResticPool(this.options, `managers ${id}`, ({ callNode }) => this.#backUp(callNode, target, now));
      this.#retries.delete(id);
    } catch (error) {
      this.jobs.signal.throwIfAborted();
      const failure = getErrorMessage(error);
      log.warn({ loop: this.name, target: target.spec.name, reason: failure }, 'the backup of the managers has failed');
      this.#retries.set(id, {
        failures: failures + 1,
        at: clock.now() + (limits.backup_retry_ms[failures] ?? Infinity),
      });
      await this.#updateStatus(id, (status) => ({ ...status, failure, last_turn: formatRfc3339(now) }));
    }
  }
  protected enqueueAll(): void {
    for (const { id, spec } of this.options.store.view.backupTargets.values())
      if (spec.managers_schedule !== '') this.enqueueAfter(id, STARTUP_DELAY);
  }
  protected readonly watches: StoreEventHandlers = { backup_target: ({ object }) => this.enqueue(object.id) };

  /**
   * Uploads the state as a restic snapshot, confirms the snapshot so that it counts as a backup, and checks the
   * repository if that is due.
   */
  async #backUp(callNode: CallNode, target: BackupTarget, began: Millis): Promise<void> {
    const { store, clock, log, localManager } = this.options;
    const { id, spec, managers_status: previousStatus } = target;
    const repository = getOwnRepository(store.view, target, MANAGERS_VOLUME_ID);
    const caller = { callNode, clock, nodeId: localManager.nodeId, signal: this.jobs.signal };
    const limit = createBackupTimeLimit('backup', limits.backup_timeout_default_ms, caller.signal);
    const { backup, warnings } = await runWithTimeout(clock, limit, async (signal) => {
      const snapshot = await this.#uploadState(
        callNode,
        repository,
        isNewRepository(previousStatus, repository),
        signal,
      );
      const request = { repository, snapshot, keep: getRetention(spec.managers_keep, spec.managers_schedule) };
      return callNode(localManager.nodeId, 'backup-confirm', request, { signal });
    });
    await this.#updateStatus(id, (status) => ({
      ...withGoodBackup(withRepository(status, repository), backup, began),
      last_turn: formatRfc3339(began),
    }));
    if (isCheckDue(withRepository(previousStatus, repository), clock.now())) {
      const check = await checkRepository(caller, repository, previousStatus);
      warnings.push(...check.warnings);
      await this.#updateStatus(id, (status) => ({ ...status, ...check.found }));
    }
    log.info({ loop: this.name, target: spec.name, warnings }, 'the managers were backed up');
  }

  /**
   * Stores the state as a restic snapshot, and returns the snapshot's id. With `create`, the repository is created
   * first. `generation` has a meaning only for volumes, so it is 0.
   */
  async #uploadState(
    callNode: CallNode,
    repository: ResticRepository,
    create: boolean,
    signal: AbortSignal,
  ): Promise<string> {
    const { store, localManager } = this.options;
    const node = formatNodeName(store.view, localManager.nodeId);
    const request = { repository, create, source: { kind: 'upload' } as const, node, generation: 0 };
    return (
      await callNode(localManager.nodeId, 'backup-store', request, { signal, upload: await localManager.backup() })
    ).snapshot;
  }

  #updateStatus(id: string, change: (status: BackupStatus) => BackupStatus): Promise<void> {
    return this.options.store.update((view) => {
      const target = view.backupTargets.get(id);
      if (!target) return [];
      // Also records whether workers have got the target's password. While that is 'unrecorded', it is inferred from
      // the volumes that use the target, and those may change later.
      const password_known_to = getPasswordExposure(view, target);
      const object = { ...target, managers_status: change(target.managers_status), password_known_to };
      return [{ action: 'update', kind: 'backup_target', object }];
    });
  }
}
