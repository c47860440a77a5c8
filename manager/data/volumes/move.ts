/**
 * The procedure that moves a volume to another node. It copies the files to a staging volume while the tasks run, stops
 * the tasks for a last pass, and renames the staging volume into place. docs/internals/volumes.md has the reasons for
 * each step.
 */
import { millisToNanos, nanosToMillis, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatBytes, formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { selectRegistryLogin } from '../../../model/image/registry-login.js';
import { computeMaxStopTime } from '../../../model/route/drain.js';
import type { TransferChanges } from '../../../model/volume/calls/transfer.js';
import { findCopyOnNode, markStale, withCopy, withFilledCopy } from '../../../model/volume/copies.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { PullOrCopy } from '../../rules/tasks/pulled-image.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { withSameChain } from '../../rules/volumes/archive-status.js';
import { formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { QuorumGate } from './quorum-gate.js';
import { MovePacer } from './move-pace.js';
import { planMove, type VolumeMovePlan } from '../../rules/placement/move-plan.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from './run.js';
import { withNodeContext, VolumeTransfer, type AdoptionResult } from './transfer.js';

/**
 * Without --max-pause, the tasks may be stopped for this many times the expected pause (the estimated duration of the
 * last pass).
 */
const PAUSE_SAFETY_FACTOR = 4;

export const createMoveProcedure = (callNode: CallNode, pullOrCopy: PullOrCopy): VolumeProcedure => ({
  run: (run) => new VolumeMove(run, callNode, pullOrCopy).execute(),
  cleanUp: async (run, signal) => {
    await Promise.all(run.volumes.map((volume) => new VolumeTransfer(volume, run, callNode).close(signal)));
  },
});

class VolumeMove {
  /**
   * The operation in progress: its volumes, and the means to report progress, to stop tasks and to update the stored
   * records.
   */
  readonly #run: VolumeOperationRun;
  readonly #callNode: CallNode;
  /** Gets a task's image onto a node, from a registry or from another node. */
  readonly #pullOrCopy: PullOrCopy;
  readonly #transfers: VolumeTransfer[];
  /**
   * Keeps the move from stopping a member of a clustered database, such as etcd, while another member is unavailable.
   */
  readonly #quorumGate: QuorumGate;
  readonly #nodeId: string;
  readonly #nodeName: string;
  /** The images that the new node has. */
  readonly #images = new Set<string>();

  constructor(run: VolumeOperationRun, callNode: CallNode, pullOrCopy: PullOrCopy) {
    this.#pullOrCopy = pullOrCopy;
    this.#run = run;
    this.#callNode = callNode;
    this.#transfers = run.volumes.map((volume) => new VolumeTransfer(volume, run, callNode));
    this.#quorumGate = new QuorumGate(run);
    this.#nodeId = run.operation.node_id;
    this.#nodeName = formatNodeName(run.view, this.#nodeId);
  }

  async execute(): Promise<ProcedureResult> {
    const run = this.#run;
    await this.#prepareImages();
    const expectedPause = await this.#copyWhileRunning();
    await this.#prepareImages(); // a deploy may have changed the images
    const limit = this.#computePauseLimit(expectedPause);
    run.report({ step: `stopping its tasks, for at most ${formatWait(limit)}` });
    await run.hold(limit, run.volumes, this.#quorumGate);
    await this.#copy(await this.#scan(true), true, `copying the rest to ${this.#nodeName}`);
    this.#replan();
    // Record the new node's copy as stale first. If the move is interrupted after the adoption but before the final
    // commit, no task may use that copy.
    await run.update((volume) => this.#withStaleCopy(volume));
    const adopted = new Map<string, AdoptionResult>();
    for (const transfer of this.#transfers) adopted.set(transfer.volume.id, await transfer.adopt(run.mark));
    await Promise.all(
      this.#transfers.map((transfer) => transfer.writeNotice(adopted.get(transfer.volume.id)?.mark ?? '')),
    );
    return {
      message: this.#summarize([...adopted.values()].flatMap(({ setAside }) => setAside || [])),
      change: (volume, view) => {
        if (listTasksOnTrueCopy(view, volume).some((task) => !isOnLostNode(task, view)))
          throw this.#createError('a task has started on it');
        const now = formatRfc3339(run.clock.now());
        /**
         * If the volume is a PostgreSQL database, the volumes of its standby servers (`clones`) are now redundant,
         * since the moved data has everything that they have. The move leaves no gap in the database's archived WAL, so
         * `withSameChain` continues the same series of WAL backups.
         */
        const trueCopyChange = {
          nodeId: this.#nodeId,
          ...adopted.get(volume.id),
          oldCopy: markStale(now),
          clones: 'redundant',
          now,
        } as const;
        return withSameChain(volume, withFilledCopy(this.#withoutStaleCopy(volume), trueCopyChange));
      },
    };
  }

  /**
   * Copies the files in passes while the tasks run, until another pass would not help. Returns the expected duration of
   * the last pass, for which the tasks are stopped.
   */
  async #copyWhileRunning(): Promise<Millis> {
    const { clock } = this.#run;
    this.#run.report({ step: 'reading the list of files' });
    const spare = Math.min(...(await Promise.all(this.#transfers.map((transfer) => transfer.open()))));
    const pacer = new MovePacer();
    for (;;) {
      const began = clock.monotonic();
      const changes = await this.#scan(false);
      const scanned = clock.monotonic();
      if (pacer.passes > 0) {
        const expectedPause = pacer.estimatePause(changes, scanned - began);
        this.#run.report({ expected_pause: millisToNanos(Math.round(expectedPause)) });
        if (!pacer.isAnotherPassUseful(changes)) {
          // `wait` returns true if it had to wait for other members. The tasks have kept writing meanwhile, so the
          // estimate must be made again.
          if (await this.#quorumGate.wait()) continue;
          return expectedPause;
        }
      } else if (changes.bytes > spare) {
        const details = { needed: formatBytes(changes.bytes), node: this.#nodeName, spare: formatBytes(spare) };
        throw swarmError('MOVE_NO_SPACE', details);
      }
      const passLabel = pacer.passes === 0 ? '' : ` changes, pass ${pacer.passes + 1},`;
      await this.#copy(changes, false, `copying${passLabel} to ${this.#nodeName} while its tasks run`);
      pacer.recordPass(changes, clock.monotonic() - scanned);
    }
  }

  async #scan(isLastPass: boolean): Promise<TransferChanges> {
    const all = await Promise.all(this.#transfers.map((transfer) => transfer.scan(isLastPass)));
    const sum = (key: keyof TransferChanges): number => all.reduce((total, changes) => total + changes[key], 0);
    return { bytes: sum('bytes'), files: sum('files'), others: sum('others') };
  }

  async #copy({ bytes: total_bytes }: TransferChanges, isLastPass: boolean, step: string): Promise<void> {
    let bytes = 0;
    this.#run.report({ step, total_bytes });
    for (const transfer of this.#transfers)
      await transfer.copy(isLastPass, (count) => this.#run.report({ bytes: (bytes += count) }));
  }

  async #prepareImages(): Promise<void> {
    for (const { task } of this.#replan().slots) {
      const { container_spec: spec } = task.spec;
      if (this.#images.has(spec.image)) continue;
      this.#run.report({ step: `getting the image of ${task.service_name} on ${this.#nodeName}` });
      const request = { image: spec.image, login: selectRegistryLogin(spec.image, spec), neverPull: spec.never_pull };
      const { signal } = this.#run;
      if (!(await this.#pullOrCopy(task, this.#nodeId, signal)))
        await withNodeContext(this.#nodeName, this.#callNode(this.#nodeId, 'image-prepare', request, { signal }));
      this.#images.add(spec.image);
    }
  }

  /**
   * Returns how long the tasks may be stopped. Throws MOVE_PAUSE_TOO_LONG, since tasks should not stop for a pass that
   * will be too slow.
   */
  #computePauseLimit(expectedPause: Millis): Millis {
    const requested = nanosToMillis(this.#run.operation.max_pause);
    if (requested > 0 && expectedPause > requested)
      throw swarmError('MOVE_PAUSE_TOO_LONG', { expected: formatWait(expectedPause), limit: formatWait(requested) });
    const grace = computeMaxStopTime(this.#replan().slots.map(({ task }) => task));
    return (
      requested ||
      grace + Math.max(limits.move_pause_least_ms, 1000 * Math.ceil((PAUSE_SAFETY_FACTOR * expectedPause) / 1000))
    );
  }

  /** Returns the plan for the current state of the store. Throws if the move is no longer valid. */
  #replan(): VolumeMovePlan {
    const { view, volume, volumes } = this.#run;
    const plan = planMove(view, view.volumes.get(volume.id) ?? volume, this.#nodeId);
    const added = plan.volumes.find(({ id }) => !volumes.some((each) => each.id === id));
    if (added)
      throw this.#createError(`its tasks have begun to use the volume ${added.name} too. Run the command again`);
    return plan;
  }

  #createError(why: string): Error {
    return swarmError('MOVE_REFUSED', { name: this.#run.volume.name, why });
  }

  /** Records a stale copy on the new node, unless a copy is recorded there already. */
  #withStaleCopy(volume: Volume): Volume {
    if (findCopyOnNode(volume, this.#nodeId)) return volume;
    const since = formatRfc3339(this.#run.clock.now());
    return withCopy(volume, { node_id: this.#nodeId, since, mark: this.#run.mark, ...markStale(since) });
  }
  /** Removes the record that `#withStaleCopy` has added, which has this move's mark. */
  #withoutStaleCopy(volume: Volume): Volume {
    return { ...volume, copies: volume.copies.filter(({ mark }) => mark !== this.#run.mark) };
  }

  #summarize(setAsideNames: readonly string[]): string {
    const { view, volume, volumes } = this.#run;
    const others = volumes.slice(1).map(({ name }) => name);
    const together = others.length > 0 ? `, together with ${others.join(', ')}` : '';
    const setAsideNote =
      setAsideNames.length > 0 ? `. What ${this.#nodeName} had before is now in ${setAsideNames.join(', ')}` : '';
    return `moved to ${this.#nodeName}${together}. The copy on ${formatNodeName(view, volume.node_id)} is stale${setAsideNote}`;
  }
}
