/**
 * The loss restorer: when a volume's node stays down, restores the volume from its backup on another node, if the stack
 * file asks for that (`x-on-loss: restore`). A database may have a standby. If that standby lags, but has newer data
 * than the backup, this loop requests a forced failover to it instead.
 *
 * - Owns: `restore_failure`, `is_too_old` and `lost_at` of a volume.
 * - Watches: volumes; nodes that go down, come back or are removed.
 * - Writes: those fields; the request for an automatic restore, and its cancellation if the node returns.
 * - Never: counts towards the wait the time of a planned reboot, or time during which this manager was not the leader.
 *   After a power cut, nodes would otherwise seem to have been down for hours.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import { getVolumeActivity } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { findStandbyFallback } from '../../../model/volume/fallbacks.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Volume } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { withOperationEnded, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import {
  chooseLossAction,
  mustFollowRestoredCompanion,
  computeLossWait,
  computeNextAttemptTime,
  explainRestoreCancellation,
  findLossTime,
  haveWritesEnded,
  isHostSilent,
  withLossOperation,
  withoutRestoreFailure,
} from './loss.js';
import { isNodeGone } from './nodes.js';
import { withBackupStatus } from './repository.js';

/**
 * Nodes, tasks, backup targets and other volumes can all block a restore, so the loop polls instead of watching them.
 */
const RECHECK_INTERVAL: Millis = 30_000;

const hasSameLiveness = ({ status: a }: Node, { status: b }: Node): boolean =>
  a.state === b.state && a.host_reachable === b.host_reachable;

/** A reconcile loop whose queue keys are volume ids. */
export class LossRestorer extends KeyedLoop {
  readonly name = 'loss-restorer';
  /** Since when each node has been down, by node id, in monotonic time. */
  readonly #downSince = new Map<string, Millis>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#downSince.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    await this.options.store.update((view) => {
      const volume = view.volumes.get(id);
      const next = volume && this.#decide(volume);
      return next && !isSameMessage(volume, next) ? [buildVolumeUpdate(next)] : [];
    });
  }
  protected enqueueAll(): void {
    for (const volume of this.options.store.view.volumes.values()) this.#enqueueVolume(volume);
  }
  protected readonly watches: StoreEventHandlers = {
    volume: ({ action, object }) => action !== 'remove' && this.#enqueueVolume(object),
    node: (event) => {
      if (event.action === 'update' && hasSameLiveness(event.old, event.object)) return;
      const { view } = this.options.store;
      if (!isNodeGone(view, event.object.id)) this.#downSince.delete(event.object.id);
      for (const volume of view.volumes.values())
        if ([volume.node_id, findStandbyFallback(volume)?.nodeId].includes(event.object.id))
          this.#enqueueVolume(volume);
    },
  };
  #enqueueVolume({ id, policy, backup_status }: Volume): void {
    const { restore_failure, lost_at } = backup_status;
    if (policy.on_loss === 'restore' || restore_failure !== '' || lost_at !== '') this.enqueue(id);
  }

  /**
   * Returns the volume's next state. An ordinary failover is left to the standby's own loop. Nothing begins until the
   * nodes have reported which of them have the volume (`survey`).
   */
  #decide(stored: Volume): Volume {
    const { store, clock, random } = this.options;
    const { view } = store;
    const action = chooseLossAction(view, stored);
    const now = clock.now();
    const volume = withLossTime(view, this.#cancelIfUnneeded(stored), action !== undefined, now);
    if (action === undefined || action === 'failover') return withoutRestoreFailure(volume);
    const silence = this.#measureSilence(volume.node_id);
    const remainingGrace = computeRemainingGrace(view, volume, silence);
    if (!volumeAllows(view, volume, action)) return volume;
    const wait = Math.max(remainingGrace, computeNextAttemptTime(volume, action, now) - now);
    this.enqueueAfter(volume.id, wait > 0 ? wait : RECHECK_INTERVAL);
    if (wait > 0 || volume.survey !== 'done') return volume;
    const lostAt = (volume.backup_status.lost_at !== '' && findLossTime(view, volume)) || now - (silence ?? 0);
    return withLossOperation({ view, now, newId: () => generateId(random) }, volume, lostAt);
  }

  /**
   * Cancels an automatic restore that is no longer needed. Does nothing once the restore has stopped the volume's tasks
   * (`hold` is set). The running restore then cancels itself, since only it knows what it has left on the other node.
   */
  #cancelIfUnneeded(volume: Volume): Volume {
    const { store, clock } = this.options;
    if (getVolumeActivity(volume, store.view) !== 'automatic restore' || volume.hold) return volume;
    const reason = explainRestoreCancellation(store.view, volume);
    return reason === undefined
      ? volume
      : withOperationEnded(volume, { state: 'cancelled', message: reason }, clock.now());
  }

  /** Returns for how long the node's host has been silent, or undefined if it is not. */
  #measureSilence(nodeId: string): Millis | undefined {
    const { store, clock } = this.options;
    if (!isHostSilent(store.view, nodeId)) {
      this.#downSince.delete(nodeId);
      return undefined;
    }
    const now = clock.monotonic();
    const since = this.#downSince.getOrInsert(nodeId, now);
    return now - since;
  }
}

/** Stores when the writes of a lost host have ended, so that the data does not look older to each new leader. */
function withLossTime(view: StoreView, volume: Volume, isLost: boolean, now: Millis): Volume {
  const hasEnded = isLost && (haveWritesEnded(view, volume.node_id) || mustFollowRestoredCompanion(view, volume));
  return withBackupStatus(volume, { lost_at: hasEnded ? volume.backup_status.lost_at || formatRfc3339(now) : '' });
}

/** Returns how much longer to wait for the volume's node. */
function computeRemainingGrace(view: StoreView, volume: Volume, silence: Millis | undefined): Millis {
  if (mustFollowRestoredCompanion(view, volume)) return 0;
  return silence === undefined ? RECHECK_INTERVAL : computeLossWait(view, volume) - silence;
}
