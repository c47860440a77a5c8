/**
 * The volume surveyor: asks the nodes what they have under a volume's name (a "survey") before tasks use it. So the
 * store learns about volumes that are older than their record, or that somebody has created or removed by hand.
 *
 * - Owns: `survey`, `awaited_nodes` and `has_driver` of a volume.
 * - Watches: volumes; nodes that go down, come back or are removed.
 * - Writes: these fields; what the answers show about the volume's copies; the true (authoritative) copy of a record
 *   that has none, or after the managers were restored from a backup (a "recovery").
 * - Never: changes a node's volumes; lets a task wait for a node without saying so in the record.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { admits } from '../../../model/volume/arbiter.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Volume } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { updated } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/kinds.js';
import type { EventOf } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { isAsAsked, namesOn, type Answer } from './answer.js';
import type { AskNode } from './ask-node.js';
import { canBeAsked, nodesToAsk, surveyed } from './survey.js';

/**
 * The loop has only two keys. Each stands for all volumes in that state, so that a node is asked once for a whole
 * stack.
 */
const DUE = 'due';
const UNUSED = 'unused';
const ASK_AGAIN_MS = 2000;

export interface SurveyorOptions extends LoopOptions {
  ask: AskNode;
  /** Called for each node whose answer a completed survey did not wait for. */
  onSkipped: (nodeId: string) => void;
}

export class VolumeSurveyor extends KeyedLoop<SurveyorOptions> {
  readonly name = 'volume-surveyor';
  /** When this leader first noticed a recovery, by the monotonic clock. */
  #recoveredAt: Millis | undefined;

  override stop(): Promise<void> {
    this.#recoveredAt = undefined;
    return super.stop();
  }

  protected async reconcile(key: string): Promise<void> {
    const { store, clock, onSkipped } = this.options;
    const volumes = [...store.view.volumes.values()].filter((volume) => keyOf(this.options.store.view, volume) === key);
    if (volumes.length === 0) return;
    if (volumes.some(({ survey }) => survey === 'after_recovery')) this.#recoveredAt ??= clock.monotonic();
    const answersFor = await this.jobs.run((signal) => this.#ask(volumes, signal));
    // Each volume gets its own transaction, because a copy that one record claims is not a candidate for the next.
    for (const asked of volumes) {
      const answers = answersFor(asked);
      await store.update((view) => {
        const volume = view.volumes.get(asked.id);
        if (!volume || !answers.every(({ nodeId }) => isAsAsked(volume, asked, nodeId))) return [];
        if (volume.survey !== asked.survey) return [];
        const next = surveyed(view, volume, { answers, now: rfc3339(clock.now()), isLate: this.#patience <= 0 });
        return sameMessage(volume, next) ? [] : [updated(next)];
      });
      const volume = store.view.volumes.get(asked.id);
      if (!volume) continue;
      const silent = nodesToAsk(store.view, { ...volume, survey: asked.survey }).filter(
        (id) => !answers.some(({ nodeId }) => nodeId === id),
      );
      if (volume.survey === 'done') silent.forEach(onSkipped);
      else if (silent.length > 0) this.enqueueAfter(DUE, ASK_AGAIN_MS);
      else if (this.#patience > 0) this.enqueueAfter(DUE, this.#patience);
    }
    if (key === UNUSED) this.enqueueAfter(UNUSED, limits.volume_recheck_ms);
  }
  protected enqueueAll(): void {
    for (const volume of this.options.store.view.volumes.values()) this.#enqueueFor(volume);
  }
  protected readonly watches: Watches = {
    volume: ({ action, object }) => action !== 'remove' && this.#enqueueFor(object),
    cluster: () => this.enqueue(DUE),
    node: (event) => hasComeOrGone(event) && this.enqueue(DUE),
  };
  #enqueueFor(volume: Volume): void {
    const key = keyOf(this.options.store.view, volume);
    if (key === DUE) this.enqueue(DUE);
    else if (key === UNUSED) this.enqueueAfter(UNUSED, limits.volume_recheck_ms);
  }

  /** How much longer nodes may take to reconnect to the manager after a recovery. */
  get #patience(): Millis {
    return (this.#recoveredAt ?? -Infinity) + limits.volume_recovery_ms - this.options.clock.monotonic();
  }

  /** Queries the nodes, and returns a function that gives the answers that concern one volume. */
  async #ask(volumes: readonly Volume[], signal: AbortSignal): Promise<(volume: Volume) => Answer[]> {
    const { store, log, ask } = this.options;
    const nodes = new Map(volumes.map((volume) => [volume, nodesToAsk(store.view, volume)]));
    const questions = [...nodes].flatMap(([volume, ids]) => ids.map((nodeId) => ({ nodeId, volume })));
    const answers = new Map<string, Answer>();
    await Promise.all(
      [...groupBy(questions, ({ nodeId }) => nodeId)].map(([nodeId, own]) =>
        ask(nodeId, { names: [...new Set(own.flatMap(({ volume }) => namesOn(volume, nodeId)))] }, signal).then(
          (answer) => answers.set(nodeId, answer),
          (error: unknown) =>
            log.info({ loop: this.name, node: nodeId, reason: messageOf(error) }, 'a node has not told its volumes'),
        ),
      ),
    );
    signal.throwIfAborted();
    return (volume) => (nodes.get(volume) ?? []).flatMap((nodeId) => answers.get(nodeId) ?? []);
  }
}

const hasComeOrGone = (event: EventOf<'node'>): boolean =>
  event.action !== 'update' ||
  event.old.status.state !== event.object.status.state ||
  canBeAsked(event.old) !== canBeAsked(event.object);

function keyOf(view: StoreView, volume: Volume): string | undefined {
  if (volume.survey !== 'done') return DUE;
  return volume.in_use || !admits(view, volume, 'change of records') ? undefined : UNUSED;
}
