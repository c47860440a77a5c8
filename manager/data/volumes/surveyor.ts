/**
 * The volume surveyor: before tasks use a volume, asks the nodes whether they have a volume of that name (a "survey").
 * So the cluster store learns about volumes that are older than their record, or that somebody has created or removed
 * by hand. After the managers were restored from a backup (a "recovery"), volumes are surveyed again.
 *
 * - Owns: a volume's `survey` (whether one is due or 'done'), `awaited_nodes` (whose answers the survey still needs)
 *   and `has_driver` (whether a node has reported a volume driver for it).
 * - Watches: volumes; nodes that go down, come back or are removed.
 * - Writes: these fields; what the answers show about the volume's copies; which copy is the true copy, if the record
 *   names none or after a recovery.
 * - Never: changes a node's volumes; lets a task wait for a node without saying so in the record.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Volume } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/kinds.js';
import type { EventOf } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { isUnchangedSinceQuery, listNamesOnNode, type VolumeSurveyAnswer } from './survey-answer.js';
import type { SurveyNodeFunction } from './ask-node.js';
import { canBeSurveyed, listNodesToSurvey, applySurveyRound } from './survey.js';

/**
 * The loop's work queue has only two keys. One stands for all volumes whose survey is due, and one for all unused
 * volumes, which are rechecked periodically. So a node is asked once for a whole stack.
 */
const DUE_KEY = 'due';
const UNUSED_KEY = 'unused';
const RETRY_DELAY_MS = 2000;
/**
 * Each call costs the leader a TLS handshake. Hundreds at once would delay raft's heartbeats, and would time out while
 * they wait for each other, so that their nodes would count as not having the volume.
 */
const CONCURRENT_CALLS = 32;
/**
 * The pause after a round, for each node that it has asked beyond those of a small swarm. A round costs about the same
 * for any number of volumes, and those that become due in the pause share the next one.
 */
const PAUSE_PER_NODE_MS = 20;

export interface VolumeSurveyorOptions extends LoopOptions {
  surveyNode: SurveyNodeFunction;
  /** Called for each node whose answer a completed survey did not wait for. */
  onSkipped: (nodeId: string) => void;
}

export class VolumeSurveyor extends KeyedLoop<VolumeSurveyorOptions> {
  readonly name = 'volume-surveyor';
  /** When this leader first noticed a recovery, by the monotonic clock. */
  #recoveredAt: Millis | undefined;
  /** When the pause after the last round ends, by the monotonic clock. */
  #nextRoundAt: Millis = -Infinity;

  override stop(): Promise<void> {
    this.#recoveredAt = undefined;
    return super.stop();
  }

  protected async reconcile(key: string): Promise<void> {
    const { store, clock, onSkipped } = this.options;
    const volumes = [...store.view.volumes.values()].filter(
      (volume) => getQueueKey(this.options.store.view, volume) === key,
    );
    if (volumes.length === 0) return;
    const pauseLeft = this.#nextRoundAt - clock.monotonic();
    if (pauseLeft > 0) return this.enqueueAfter(key, pauseLeft);
    if (volumes.some(({ survey }) => survey === 'after_recovery')) this.#recoveredAt ??= clock.monotonic();
    const getAnswers = await this.jobs.run((signal) => this.#queryNodes(volumes, signal));
    // Each volume gets its own transaction, so that it sees the results for the previous volumes. Otherwise, two volume
    // records could both take the same copy on a node as theirs.
    for (const queried of volumes) {
      const answers = getAnswers(queried);
      await store.update((view) => {
        const volume = view.volumes.get(queried.id);
        if (!volume || !answers.every(({ nodeId }) => isUnchangedSinceQuery(volume, queried, nodeId))) return [];
        if (volume.survey !== queried.survey) return [];
        const next = applySurveyRound(view, volume, {
          answers,
          now: formatRfc3339(clock.now()),
          isLate: this.#reconnectTimeLeft <= 0,
        });
        return isSameMessage(volume, next) ? [] : [buildVolumeUpdate(next)];
      });
      const volume = store.view.volumes.get(queried.id);
      if (!volume) continue;
      const unanswered = listNodesToSurvey(store.view, { ...volume, survey: queried.survey }).filter(
        (id) => !answers.some(({ nodeId }) => nodeId === id),
      );
      if (volume.survey === 'done') unanswered.forEach(onSkipped);
      else if (unanswered.length > 0) this.enqueueAfter(DUE_KEY, RETRY_DELAY_MS);
      else if (this.#reconnectTimeLeft > 0) this.enqueueAfter(DUE_KEY, this.#reconnectTimeLeft);
    }
    if (key === UNUSED_KEY) this.enqueueAfter(UNUSED_KEY, limits.volume_recheck_ms);
  }
  protected enqueueAll(): void {
    for (const volume of this.options.store.view.volumes.values()) this.#enqueueVolume(volume);
  }
  protected readonly watches: StoreEventHandlers = {
    volume: ({ action, object }) => action !== 'remove' && this.#enqueueVolume(object),
    cluster: () => this.enqueue(DUE_KEY),
    node: (event) => hasAvailabilityChanged(event) && this.enqueue(DUE_KEY),
  };
  #enqueueVolume(volume: Volume): void {
    const key = getQueueKey(this.options.store.view, volume);
    if (key === DUE_KEY) this.enqueue(DUE_KEY);
    else if (key === UNUSED_KEY) this.enqueueAfter(UNUSED_KEY, limits.volume_recheck_ms);
  }

  /** How much longer nodes may take to reconnect to the manager after a recovery. */
  get #reconnectTimeLeft(): Millis {
    return (this.#recoveredAt ?? -Infinity) + limits.volume_recovery_ms - this.options.clock.monotonic();
  }

  /** Queries the nodes, and returns a function that gives the answers that concern one volume. */
  async #queryNodes(
    volumes: readonly Volume[],
    signal: AbortSignal,
  ): Promise<(volume: Volume) => VolumeSurveyAnswer[]> {
    const { store, clock, log } = this.options;
    const nodes = new Map(volumes.map((volume) => [volume, listNodesToSurvey(store.view, volume)]));
    const questions = [...nodes].flatMap(([volume, ids]) => ids.map((nodeId) => ({ nodeId, volume })));
    const answers = new Map<string, VolumeSurveyAnswer>();
    const byNode = [...Map.groupBy(questions, ({ nodeId }) => nodeId)];
    await mapConcurrently(byNode, CONCURRENT_CALLS, async ([nodeId, nodeQuestions]) => {
      const nodeVolumes = nodeQuestions.map(({ volume }) => volume);
      try {
        answers.set(nodeId, await this.#queryNode(nodeId, nodeVolumes, signal));
      } catch (error) {
        log.info({ loop: this.name, node: nodeId, reason: getErrorMessage(error) }, 'a node has not told its volumes');
      }
    });
    this.#nextRoundAt = clock.monotonic() + PAUSE_PER_NODE_MS * (byNode.length - limits.small_swarm_nodes_max);
    signal.throwIfAborted();
    return (volume) => (nodes.get(volume) ?? []).flatMap((nodeId) => answers.get(nodeId) ?? []);
  }

  /**
   * The scan of a large volume takes seconds, for which its tasks wait. The last write to a true copy matters only if
   * another copy may take its place: after a recovery, or if it has a notice.
   */
  async #queryNode(nodeId: string, volumes: readonly Volume[], signal: AbortSignal): Promise<VolumeSurveyAnswer> {
    const { surveyNode } = this.options;
    const names = [...new Set(volumes.flatMap((volume) => listNamesOnNode(volume, nodeId)))];
    const scanned = volumes.flatMap((volume) => {
      const isUndisputed = volume.node_id === nodeId && volume.survey !== 'after_recovery';
      return listNamesOnNode(volume, nodeId).filter((name) => !isUndisputed || name !== volume.name);
    });
    const unread = names.filter((name) => !scanned.includes(name));
    const answer = await surveyNode(nodeId, { names, unread }, signal);
    return unread.some((name) => answer.found.get(name)?.notice) ? surveyNode(nodeId, { names }, signal) : answer;
  }
}

const hasAvailabilityChanged = (event: EventOf<'node'>): boolean =>
  event.action !== 'update' ||
  event.old.status.state !== event.object.status.state ||
  canBeSurveyed(event.old) !== canBeSurveyed(event.object);

/**
 * Returns the key under which the volume is surveyed. Returns undefined if it needs no survey: it is in use, or other
 * work on its data currently forbids changes to its record.
 */
function getQueueKey(view: StoreView, volume: Volume): string | undefined {
  if (volume.host_folder) return undefined;
  if (volume.survey !== 'done') return DUE_KEY;
  return volume.in_use || !volumeAllows(view, volume, 'change of records') ? undefined : UNUSED_KEY;
}
