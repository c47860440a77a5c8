/**
 * The procedure that moves a volume to another node. It copies the files to a staging volume in passes while the tasks
 * run, then stops the tasks (a "hold") for a last pass. The new node "adopts" the staging volume by renaming it into
 * place, and the old copy becomes stale. docs/internals/volumes.md has the reasons for each step.
 */
import { millisToNanos, nanosToMillis, rfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatBytes, formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { loginFor } from '../../../model/image/registry-login.js';
import { stopTimeOf } from '../../../model/route/drain.js';
import type { Changes } from '../../../model/volume/calls/transfer.js';
import { copyOn, stale, withCopy, withFilledCopy } from '../../../model/volume/copies.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { PullOrCopy } from '../../rules/tasks/pulled-image.js';
import { isLost } from '../../rules/tasks/task.js';
import { withSameChain } from '../../rules/volumes/archive-status.js';
import { shownNode, tasksOn } from '../../rules/volumes/find.js';
import { MemberGate } from './member-gate.js';
import { Pace } from './move-pace.js';
import { planMove, type MovePlan } from '../../rules/placement/move-plan.js';
import type { Outcome, Procedure, Run } from './run.js';
import { onNode, VolumeTransfer, type Adopted } from './transfer.js';

/** Without --max-pause, the tasks may be stopped for this many times the expected pause. */
const LEEWAY = 4;

export const moveProcedure = (callNode: CallNode, pullOrCopy?: PullOrCopy): Procedure => ({
  run: (run) => new Move(run, callNode, pullOrCopy).carryOut(),
  cleanUp: async (run, signal) => {
    await Promise.all(run.volumes.map((volume) => new VolumeTransfer(volume, run, callNode).close(signal)));
  },
});

class Move {
  readonly #run: Run;
  readonly #callNode: CallNode;
  readonly #pullOrCopy: PullOrCopy | undefined;
  readonly #transfers: VolumeTransfer[];
  readonly #members: MemberGate;
  readonly #nodeId: string;
  readonly #node: string;
  /** The images that the new node has. */
  readonly #images = new Set<string>();

  constructor(run: Run, callNode: CallNode, pullOrCopy: PullOrCopy | undefined) {
    this.#pullOrCopy = pullOrCopy;
    this.#run = run;
    this.#callNode = callNode;
    this.#transfers = run.volumes.map((volume) => new VolumeTransfer(volume, run, callNode));
    this.#members = new MemberGate(run);
    this.#nodeId = run.operation.node_id;
    this.#node = shownNode(run.view, this.#nodeId);
  }

  async carryOut(): Promise<Outcome> {
    const run = this.#run;
    await this.#prepareImages();
    const expected = await this.#copyWhileRunning();
    await this.#prepareImages(); // a deploy may have changed the images
    const limit = this.#limitFor(expected);
    run.report({ step: `stopping its tasks, for at most ${formatWait(limit)}` });
    await run.hold(limit, run.volumes, this.#members);
    await this.#copy(await this.#scan(true), true, `copying the rest to ${this.#node}`);
    this.#plan();
    // If the move ends between the adoption and its commit, the new node has a copy that no task may use.
    await run.update((volume) => this.#withStaleCopy(volume));
    const adopted = new Map<string, Adopted>();
    for (const transfer of this.#transfers) adopted.set(transfer.volume.id, await transfer.adopt(run.mark));
    return {
      message: this.#summary([...adopted.values()].flatMap(({ setAside }) => setAside || [])),
      change: (volume, view) => {
        if (tasksOn(view, volume).some((task) => !isLost(task, view))) throw this.#refused('a task has started on it');
        const now = rfc3339(run.clock.now());
        const succession = {
          nodeId: this.#nodeId,
          ...adopted.get(volume.id),
          leaves: stale(now),
          clones: 'redundant',
          now,
        } as const;
        return withSameChain(volume, withFilledCopy(this.#withoutStaleCopy(volume), succession));
      },
    };
  }

  /** Returns the expected pause. */
  async #copyWhileRunning(): Promise<Millis> {
    const { clock } = this.#run;
    this.#run.report({ step: 'reading the list of files' });
    const free = Math.min(...(await Promise.all(this.#transfers.map((transfer) => transfer.open()))));
    const pace = new Pace();
    for (;;) {
      const began = clock.monotonic();
      const changes = await this.#scan(false);
      const scanned = clock.monotonic();
      if (pace.passes > 0) {
        const expected = pace.pauseFor(changes, scanned - began);
        this.#run.report({ expected_pause: millisToNanos(Math.round(expected)) });
        if (!pace.isWorthAPass(changes)) {
          // The tasks keep writing during a wait, so the estimate must be made again.
          if (await this.#members.wait()) continue;
          return expected;
        }
      } else if (changes.bytes > free) {
        const facts = { needed: formatBytes(changes.bytes), node: this.#node, free: formatBytes(free) };
        throw swarmError('MOVE_NO_SPACE', facts);
      }
      const what = pace.passes === 0 ? '' : ` changes, pass ${pace.passes + 1},`;
      await this.#copy(changes, false, `copying${what} to ${this.#node} while its tasks run`);
      pace.notePass(changes, clock.monotonic() - scanned);
    }
  }

  async #scan(last: boolean): Promise<Changes> {
    const all = await Promise.all(this.#transfers.map((transfer) => transfer.scan(last)));
    const sum = (key: keyof Changes): number => all.reduce((total, changes) => total + changes[key], 0);
    return { bytes: sum('bytes'), files: sum('files'), others: sum('others') };
  }

  async #copy({ bytes: total_bytes }: Changes, last: boolean, step: string): Promise<void> {
    let bytes = 0;
    this.#run.report({ step, total_bytes });
    for (const transfer of this.#transfers)
      await transfer.copy(last, (count) => this.#run.report({ bytes: (bytes += count) }));
  }

  async #prepareImages(): Promise<void> {
    for (const { task } of this.#plan().slots) {
      const { container_spec: spec } = task.spec;
      if (this.#images.has(spec.image)) continue;
      this.#run.report({ step: `getting the image of ${task.service_name} on ${this.#node}` });
      const request = { image: spec.image, login: loginFor(spec.image, spec), neverPull: spec.never_pull };
      const { signal } = this.#run;
      if (!(await this.#pullOrCopy?.(task, this.#nodeId, signal)))
        await onNode(this.#node, this.#callNode(this.#nodeId, 'image-prepare', request, { signal }));
      this.#images.add(spec.image);
    }
  }

  /**
   * Returns how long the tasks may be stopped. Throws MOVE_PAUSE_TOO_LONG, since tasks should not stop for a pass that
   * will be too slow.
   */
  #limitFor(expected: Millis): Millis {
    const asked = nanosToMillis(this.#run.operation.max_pause);
    if (asked > 0 && expected > asked)
      throw swarmError('MOVE_PAUSE_TOO_LONG', { expected: formatWait(expected), limit: formatWait(asked) });
    const grace = stopTimeOf(this.#plan().slots.map(({ task }) => task));
    return asked || grace + Math.max(limits.move_pause_least_ms, 1000 * Math.ceil((LEEWAY * expected) / 1000));
  }

  /** Returns the plan for the current state of the store. Throws if the move is no longer valid. */
  #plan(): MovePlan {
    const { view, volume, volumes } = this.#run;
    const plan = planMove(view, view.volumes.get(volume.id) ?? volume, this.#nodeId);
    const added = plan.volumes.find(({ id }) => !volumes.some((each) => each.id === id));
    if (added) throw this.#refused(`its tasks have begun to use the volume ${added.name} too. Run the command again`);
    return plan;
  }

  #refused(why: string): Error {
    return swarmError('MOVE_REFUSED', { name: this.#run.volume.name, why });
  }

  #withStaleCopy(volume: Volume): Volume {
    if (copyOn(volume, this.#nodeId)) return volume;
    const since = rfc3339(this.#run.clock.now());
    return withCopy(volume, { node_id: this.#nodeId, since, mark: this.#run.mark, ...stale(since) });
  }
  /**
   * Removes the provisional stale copy again. Data that the new node has set aside is only stale if it was so before
   * this move.
   */
  #withoutStaleCopy(volume: Volume): Volume {
    return { ...volume, copies: volume.copies.filter(({ mark }) => mark !== this.#run.mark) };
  }

  #summary(asides: readonly string[]): string {
    const { view, volume, volumes } = this.#run;
    const others = volumes.slice(1).map(({ name }) => name);
    const together = others.length > 0 ? `, together with ${others.join(', ')}` : '';
    const kept = asides.length > 0 ? `. What ${this.#node} had before is now in ${asides.join(', ')}` : '';
    return `moved to ${this.#node}${together}. The copy on ${shownNode(view, volume.node_id)} is stale${kept}`;
  }
}
