/** Brings the private copies of volumes with the method `freeze` to one moment. `VolumeBackup` then stores them. */
import { must } from '../../../lib/assert.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { formatMillis } from '../../../lib/units.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { FreezeVolume } from '../../../model/volume/calls/freeze.js';
import { VolumeCallError } from '../../../model/volume/calls/volume-error.js';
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

export interface RoundContext extends Pick<SingleVolumeRun, 'view' | 'clock' | 'signal'> {
  callNode: CallNode;
}

type MomentAction = (signal: AbortSignal) => Promise<void>;
/** The round goes on without the volume, unless this throws. */
type RefusalHandler = (volume: Volume, error: SwarmError) => void;
type CopyEntry = readonly [volumeId: string, copy: CapturedCopy];

/** Whether the error has only cost this round, so that the next one may well succeed. */
export const isRoundGivenUp = (error: unknown): boolean =>
  (['FREEZE_OVERTIME', 'FREEZE_MEMBER_OVERTIME', 'FREEZE_DISTURBED'] as const).some((code) => hasCode(error, code)) ||
  (error instanceof SwarmError && error.code === 'STACK_OPERATION_FAILED' && isRoundGivenUp(error.cause));

/** A node's failure, with the volumes that have caused it. */
class RoundFailure extends SwarmError {
  readonly volumes: readonly Volume[];

  constructor(volumes: readonly Volume[], cause: SwarmError) {
    super(cause.code, cause.message, { cause });
    this.volumes = volumes;
  }
}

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
  readonly #onRefusal: RefusalHandler | undefined;
  #volumes: readonly Volume[];
  /** Set if the last refresh has found all volumes equal to their private copies. */
  #unchangedCopies: Map<string, CapturedCopy> | undefined;

  constructor(context: RoundContext, volumes: readonly Volume[], maxFreeze: Millis, onRefusal?: RefusalHandler) {
    this.#context = context;
    this.#volumes = volumes;
    this.#maxFreeze = maxFreeze;
    this.#onRefusal = onRefusal;
  }

  get isEmpty(): boolean {
    return this.#volumes.length === 0;
  }

  /** Updates the private copies while the tasks run, so that little is left for the freeze. */
  prepare(): Promise<void> {
    return this.#runStep(limits.freeze_retry_ms, () => this.#refresh());
  }

  /**
   * Returns the copies by volume id, without those that were refused. Freezes the writers unless all volumes are
   * unchanged. Call `prepare` first.
   */
  capture({ atMoment, isInHold = false }: CaptureOptions = {}): Promise<Map<string, CapturedCopy>> {
    // A wait would prolong the stop. One attempt at once still costs less than a second stop.
    return this.#runStep(isInHold ? [0] : limits.freeze_retry_ms, async (isRepeat) => {
      if (isRepeat) await this.#refresh();
      return this.#captureOnce(atMoment);
    });
  }

  /** Repeats the step without the volumes that have made it fail. */
  async #runStep<Result>(delays: readonly Millis[], step: (isRepeat: boolean) => Promise<Result>): Promise<Result> {
    for (let attempt = 0; ; attempt++) {
      try {
        return await this.#repeatIfDisturbed(delays, (isRepeat) => step(isRepeat || attempt > 0));
      } catch (error) {
        this.#leaveOut(error);
      }
    }
  }

  #leaveOut(error: unknown): void {
    if (!this.#onRefusal || !(error instanceof RoundFailure)) throw error;
    for (const volume of error.volumes) this.#onRefusal(volume, error);
    this.#volumes = this.#volumes.filter((volume) => !error.volumes.includes(volume));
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
  async #refresh(moment = this.#context.clock.now()): Promise<void> {
    const { callNode, signal } = this.#context;
    const unchanged = new Map<string, CapturedCopy>();
    await mapConcurrently(this.#volumes, limits.set_copies_max, async (volume) => {
      try {
        const { unchanged: id } = await this.#callAbout([volume], (nodeId, maxFreeze) =>
          callNode(nodeId, 'freeze-refresh', { volume: toFreezeVolume(volume), maxFreeze }, { signal }),
        );
        if (id !== undefined) unchanged.set(volume.id, { id, moment, pause: 0 });
      } catch (error) {
        if (hasCode(error, 'FREEZE_DISTURBED')) throw error;
        this.#leaveOut(error);
      }
    });
    this.#unchangedCopies = unchanged.size === this.#volumes.length ? unchanged : undefined;
  }

  async #captureOnce(atMoment: MomentAction | undefined): Promise<Map<string, CapturedCopy>> {
    if (this.#unchangedCopies && atMoment) {
      // Databases are replayed up to the time of `atMoment`, so a later moment would promise commits that they lack.
      const moment = this.#context.clock.now();
      await atMoment(this.#context.signal);
      await this.#refresh(moment);
    }
    return this.#unchangedCopies ?? new Map((await this.#freeze(atMoment)).flat());
  }

  #freeze(atMoment: MomentAction | undefined): Promise<CopyEntry[][]> {
    const { callNode, clock, signal } = this.#context;
    const moment = clock.now();
    const volumesByNode = Map.groupBy(this.#volumes, ({ node_id }) => node_id);
    const coordinated = volumesByNode.size > 1 || atMoment !== undefined;
    const calls = [...volumesByNode.values()].map((volumes) => async (options: NodeCallOptions) => {
      const { copies, pause } = await this.#callAbout(volumes, (nodeId, maxFreeze) =>
        callNode(nodeId, 'freeze-copy', { volumes: volumes.map(toFreezeVolume), maxFreeze, coordinated }, options),
      );
      return volumes.map(({ id }, index): CopyEntry => [id, { id: must(copies[index], 'a copy').id, moment, pause }]);
    });
    return coordinated
      ? freezeTogether(this.#context, calls, atMoment ?? (() => Promise.resolve()))
      : Promise.all(calls.map((call) => call({ signal })));
  }

  /**
   * Calls the node of the volumes, and finds those at fault if it fails. Replaces the node's advice to raise
   * `max_freeze` where that would not help.
   */
  async #callAbout<Result>(
    volumes: readonly Volume[],
    call: (nodeId: string, maxFreeze: Millis) => Promise<Result>,
  ): Promise<Result> {
    const { node_id: nodeId } = must(volumes[0], 'a volume');
    const onNode = this.#volumes.filter(({ node_id }) => node_id === nodeId);
    const { duration, group } = computeFreezeLimit(this.#context.view, onNode, this.#maxFreeze);
    try {
      return await call(nodeId, duration);
    } catch (error) {
      if (this.#context.signal.aborted || !(error instanceof SwarmError)) throw error;
      const named = volumes.filter(({ name }) => error instanceof VolumeCallError && name === error.volume);
      const isTooSlow = error.code === 'FREEZE_OVERTIME' || error.code === 'FREEZE_TOO_LARGE';
      throw new RoundFailure(
        named.length > 0 ? named : volumes,
        group !== undefined && isTooSlow
          ? swarmError('FREEZE_MEMBER_OVERTIME', { group, limit: formatMillis(duration) }, { cause: error })
          : error,
      );
    }
  }
}

export const toFreezeVolume = ({ policy, name, mark, host_folder }: Volume): FreezeVolume => ({
  ...(host_folder && { folder: host_folder.path }),
  ...(isBuiltIn(policy.backup) && { isBudgeted: true }),
  name,
  mark,
});
