/** Brings the private copies of volumes with the method `freeze` to one moment. `VolumeBackup` then stores them. */
import { must } from '../../../lib/assert.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { formatMillis } from '../../../lib/units.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { FreezeVolume } from '../../../model/volume/calls/freeze.js';
import { writesToRecord } from '../../../model/volume/host-folder.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode, NodeCallOptions } from '../../access/tunnels/node-calls.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { SingleVolumeRun } from '../volumes/run.js';
import { freezeTogether } from './freeze-barrier.js';

/** A private copy that had the volume's files at `moment`. */
export interface CapturedCopy {
  id: string;
  moment: Millis;
  /** For how long the node has frozen the writers. 0 if it has not. */
  pause: Millis;
}

export interface FreezeLimit {
  duration: Millis;
  /** The name of the quorum group for whose sake the duration is shorter than configured. */
  group?: string;
}

interface RoundContext extends Pick<SingleVolumeRun, 'view' | 'clock' | 'signal'> {
  callNode: CallNode;
}

type MomentAction = (signal: AbortSignal) => Promise<void>;
type RefusalHandler = (volume: Volume, error: unknown) => void;
type CopyEntry = readonly [volumeId: string, copy: CapturedCopy];

/** Whether the error has only cost this round, so that the next one may well succeed. */
export const isRoundGivenUp = (error: unknown): boolean =>
  (['FREEZE_OVERTIME', 'FREEZE_MEMBER_OVERTIME', 'FREEZE_DISTURBED'] as const).some((code) => hasCode(error, code));

/** Returns the limit for volumes that one node freezes together. Even a single frozen member can start an election. */
export function computeFreezeLimit(view: StoreView, volumes: readonly Volume[], maxFreeze: Millis): FreezeLimit {
  const [group] = volumes
    .flatMap((volume) => listTasksOnTrueCopy(view, volume).filter((task) => writesToRecord(task, volume)))
    .flatMap(({ service_id }) => view.services.get(service_id) ?? [])
    .flatMap(({ spec }) => findQuorumGroup(spec) ?? []);
  return group && maxFreeze > limits.freeze_member_ms
    ? { duration: limits.freeze_member_ms, group: group.name }
    : { duration: maxFreeze };
}

export interface CaptureOptions {
  /** Its last run is at a time when all volumes equal their copies. */
  atMoment?: MomentAction | undefined;
  /** Whether other tasks are stopped until the capture ends. */
  isInHold?: boolean;
}

/**
 * A step that was disturbed is repeated after a few seconds. The usual causes are over by then: a task or a job that
 * has just started or exited, or a health check that writes to the volume.
 */
export class FreezeRound {
  readonly #context: RoundContext;
  readonly #maxFreeze: Millis;
  #volumes: readonly Volume[];
  /** Set if the last refresh has found all volumes equal to their private copies. */
  #unchangedCopies: Map<string, CapturedCopy> | undefined;

  constructor(context: RoundContext, volumes: readonly Volume[], maxFreeze: Millis) {
    this.#context = context;
    this.#volumes = volumes;
    this.#maxFreeze = maxFreeze;
  }

  get isEmpty(): boolean {
    return this.#volumes.length === 0;
  }

  /**
   * Updates the private copies while the tasks run, so that little is left for the freeze. If that fails for a volume,
   * and `onRefusal` returns, the round goes on without it.
   */
  prepare(onRefusal?: RefusalHandler): Promise<void> {
    return this.#repeatIfDisturbed(limits.freeze_retry_ms, () => this.#refresh(onRefusal));
  }

  /** Returns the copies by volume id, and freezes the writers unless all volumes are unchanged. Call `prepare` first. */
  capture({ atMoment, isInHold = false }: CaptureOptions = {}): Promise<Map<string, CapturedCopy>> {
    // A wait would prolong the stop. One attempt at once still costs less than a second stop.
    return this.#repeatIfDisturbed(isInHold ? [0] : limits.freeze_retry_ms, async (isRepeat) => {
      if (isRepeat) await this.#refresh();
      return this.#captureOnce(atMoment);
    });
  }

  async #repeatIfDisturbed<Result>(
    delays: readonly Millis[],
    step: (isRepeat: boolean) => Promise<Result>,
  ): Promise<Result> {
    for (let attempt = 0; ; attempt++) {
      try {
        return await step(attempt > 0);
      } catch (error) {
        const delay = delays[attempt];
        if (delay === undefined || !hasCode(error, 'FREEZE_DISTURBED')) throw error;
        await sleep(this.#context.clock, delay, this.#context.signal);
      }
    }
  }

  /** A volume that is found unchanged was so at `moment`, which must follow the last change of its private copy. */
  async #refresh(onRefusal?: RefusalHandler, moment = this.#context.clock.now()): Promise<void> {
    const { callNode, signal } = this.#context;
    const unchanged = new Map<string, CapturedCopy>();
    await mapConcurrently(this.#volumes, limits.set_copies_max, async (volume) => {
      try {
        const { unchanged: id } = await this.#callWithLimit(volume.node_id, (maxFreeze) =>
          callNode(volume.node_id, 'freeze-refresh', { volume: toFreezeVolume(volume), maxFreeze }, { signal }),
        );
        if (id !== undefined) unchanged.set(volume.id, { id, moment, pause: 0 });
      } catch (error) {
        if (!onRefusal || isRoundGivenUp(error)) throw error;
        onRefusal(volume, error);
        this.#volumes = this.#volumes.filter((other) => other !== volume);
      }
    });
    this.#unchangedCopies = unchanged.size === this.#volumes.length ? unchanged : undefined;
  }

  async #captureOnce(atMoment: MomentAction | undefined): Promise<Map<string, CapturedCopy>> {
    if (this.#unchangedCopies && atMoment) {
      // Databases are replayed up to the time of `atMoment`, so a later moment would promise commits that they lack.
      const moment = this.#context.clock.now();
      await atMoment(this.#context.signal);
      await this.#refresh(undefined, moment);
    }
    return this.#unchangedCopies ?? new Map((await this.#freeze(atMoment)).flat());
  }

  #freeze(atMoment: MomentAction | undefined): Promise<CopyEntry[][]> {
    const { callNode, clock, signal } = this.#context;
    const moment = clock.now();
    const volumesByNode = Map.groupBy(this.#volumes, ({ node_id }) => node_id);
    const coordinated = volumesByNode.size > 1 || atMoment !== undefined;
    const calls = [...volumesByNode].map(([nodeId, volumes]) => async (options: NodeCallOptions) => {
      const { copies, pause } = await this.#callWithLimit(nodeId, (maxFreeze) =>
        callNode(nodeId, 'freeze-copy', { volumes: volumes.map(toFreezeVolume), maxFreeze, coordinated }, options),
      );
      return volumes.map(({ id }, index): CopyEntry => [id, { id: must(copies[index], 'a copy').id, moment, pause }]);
    });
    return coordinated
      ? freezeTogether(this.#context, calls, atMoment ?? (() => Promise.resolve()))
      : Promise.all(calls.map((call) => call({ signal })));
  }

  /** Replaces the node's advice to raise `max_freeze` where that would not help. */
  async #callWithLimit<Result>(nodeId: string, call: (maxFreeze: Millis) => Promise<Result>): Promise<Result> {
    const volumes = this.#volumes.filter(({ node_id }) => node_id === nodeId);
    const { duration, group } = computeFreezeLimit(this.#context.view, volumes, this.#maxFreeze);
    try {
      return await call(duration);
    } catch (error) {
      if (group === undefined || !(hasCode(error, 'FREEZE_OVERTIME') || hasCode(error, 'FREEZE_TOO_LARGE')))
        throw error;
      throw swarmError('FREEZE_MEMBER_OVERTIME', { group, limit: formatMillis(duration) }, { cause: error });
    }
  }
}

const toFreezeVolume = ({ policy, name, mark, host_folder }: Volume): FreezeVolume => ({
  ...(host_folder && { folder: host_folder.path }),
  ...(isBuiltIn(policy.backup) && { isBudgeted: true }),
  name,
  mark,
});
