/**
 * The node surveyor: compares the stored volume records with the local volumes that a node actually has (a "survey"),
 * whenever those may have changed unnoticed. It asks each node that returns or joins, and a new leader asks all of
 * them.
 *
 * - Owns: `missing` of a volume ('present' while its node has the true copy); the marks and notices of copies that
 *   are not in use; `unsurveyed_nodes` of the cluster (the nodes not asked since the managers were restored).
 * - Watches: nodes; volumes; tasks with volumes.
 * - Writes: these fields; copies that are gone, newly found or written to; records for marked volumes that have none.
 * - Never: makes another copy the true copy; changes the files of a volume.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { mayBeReproducible } from '../../../model/project/mounts.js';
import { isTerminal } from '../../../model/task/state.js';
import { isRelocating } from '../../../model/volume/activity.js';
import type { NodeCallResult } from '../../../model/volume/calls/calls.js';
import { hasBoundServices } from '../../../model/volume/copies.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { isClone } from '../../../model/volume/standby.js';
import { parseNotice } from '../../../model/volume/successors.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { VolumeSurveyAnswer } from './survey-answer.js';
import type { SurveyNodeFunction } from './ask-node.js';
import { isIdleTrueCopyOn, buildSurveyQuery, buildAnswerWrites } from './node-survey.js';
import { buildNotice, listCopiesToUnmark, listMarkRequests, type MarkRequest } from './notices.js';
import { canBeSurveyed } from './survey.js';

/**
 * How long a new leader waits before its surveys. By then, the agents of a dead manager have reconnected to another
 * one.
 */
const AFTER_ELECTION_MS: Millis = 5000;
const RETRY_DELAY_MS: Millis = 5000;

/** The loop's keys are node ids. */
export class NodeSurveyor extends KeyedLoop<LoopOptions & { ask: SurveyNodeFunction; callNode: CallNode }> {
  readonly name = 'node-surveyor';
  protected override readonly concurrency = 8;
  /**
   * When each node last scanned the files of its stale copies, by the monotonic clock. Without an entry, a scan is due.
   */
  readonly #scannedAt = new Map<string, Millis>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#scannedAt.clear();
  }

  /** Surveys the node soon, including the files of its stale copies. */
  survey(nodeId: string): void {
    this.#scannedAt.delete(nodeId);
    this.enqueue(nodeId);
  }

  protected async reconcile(nodeId: string): Promise<void> {
    const { store, clock, log } = this.options;
    const node = store.view.nodes.get(nodeId);
    if (!node || !canBeSurveyed(node) || !isSurveyNeeded(store.view)) return void this.#scannedAt.delete(nodeId);
    const scansStaleCopies = clock.monotonic() - (this.#scannedAt.get(nodeId) ?? -Infinity) >= limits.volume_recheck_ms;
    if (scansStaleCopies) this.#scannedAt.set(nodeId, clock.monotonic());
    try {
      if (!(await this.#surveyAndApply(nodeId, scansStaleCopies))) this.#retryLater(nodeId);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      if (this.jobs.signal.aborted) return;
      log.debug({ loop: this.name, node: nodeId, reason: getErrorMessage(error) }, 'a node has not told its volumes');
      this.#retryLater(nodeId);
    }
    // Check more often if the node has a true copy that no container uses: anybody could remove that volume, and no
    // task would notice.
    const hasIdleTrueCopy = [...store.view.volumes.values()].some((volume) =>
      isIdleTrueCopyOn(store.view, volume, nodeId),
    );
    this.enqueueAfter(nodeId, hasIdleTrueCopy ? limits.volume_watch_ms : limits.volume_recheck_ms);
  }
  #retryLater(nodeId: string): void {
    this.#scannedAt.delete(nodeId);
    this.enqueueAfter(nodeId, RETRY_DELAY_MS);
  }

  /**
   * Asks the node, and updates the records. Returns false if a record has changed since the question, so that the
   * answer is outdated.
   */
  async #surveyAndApply(nodeId: string, scansStaleCopies: boolean): Promise<boolean> {
    const { store, clock, ask } = this.options;
    const queried = new Map(
      [...store.view.volumes.values()].filter(({ host_folder }) => !host_folder).map((volume) => [volume.id, volume]),
    );
    const query = buildSurveyQuery([...queried.values()], nodeId, { reads: scansStaleCopies });
    const answer = await this.#updateMarks(await ask(nodeId, query, this.jobs.signal), [...queried.values()]);
    const outdated = new Set<string>();
    for (const name of new Set([...[...queried.values()].map((volume) => volume.name), ...answer.found.keys()])) {
      const buildWrites = (view: StoreView) =>
        buildAnswerWrites(view, name, { answer, volumesAtRequest: queried, now: formatRfc3339(clock.now()) });
      if (buildWrites(store.view)?.length === 0) continue;
      await store.update((view) => {
        const changes = buildWrites(view);
        if (!changes) outdated.add(name);
        return changes ?? [];
      });
    }
    const isComplete = outdated.size === 0;
    if (isComplete && store.view.cluster()?.unsurveyed_nodes.includes(nodeId))
      await store.update((view) => planRemovalFromUnsurveyedNodes(view, nodeId));
    return isComplete;
  }

  /**
   * Marks true copies that have no mark, and gives replaced copies a notice in place of their marks. Returns the answer
   * with these changes.
   */
  async #updateMarks(answer: VolumeSurveyAnswer, volumes: readonly Volume[]): Promise<VolumeSurveyAnswer> {
    const found = new Map(answer.found);
    const { store, random } = this.options;
    for (const request of listMarkRequests(store.view, volumes, answer, () => generateId(random))) {
      const finding = found.get(request.name);
      // A move that has begun since the question may have written this notice.
      if (finding?.notice && !request.notice && hasMovedOn(store.view, volumes, request.name)) continue;
      const result = await this.#setMark(answer.nodeId, request);
      if (!finding || result?.mark === undefined) continue;
      const { notice: _, ...withoutNotice } = finding;
      const notice = result.notice && parseNotice(result.notice);
      found.set(request.name, { ...withoutNotice, mark: result.mark, ...(notice && { notice }) });
    }
    return { ...answer, found };
  }
  async #setMark(nodeId: string, request: MarkRequest): Promise<NodeCallResult<'volume-mark'> | undefined> {
    const { callNode, log } = this.options;
    try {
      return await callNode(nodeId, 'volume-mark', request, { signal: this.jobs.signal });
    } catch (error) {
      // The node's answer about its other volumes still counts if its disk is full.
      if (!hasCode(error, 'FILE_UNWRITABLE')) throw error;
      log.warn({ node: nodeId, volume: request.name, reason: getErrorMessage(error) }, 'cannot mark a volume');
      return undefined;
    }
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    if (isSurveyNeeded(view)) for (const { id } of view.nodes.values()) this.enqueueAfter(id, AFTER_ELECTION_MS);
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) => {
      const old = event.action === 'update' ? event.old : undefined;
      if (event.action !== 'remove' && needsNewSurvey(event.object, old)) this.survey(event.object.id);
    },
    task: (event) => {
      if (event.action !== 'update') return;
      const [{ status, node_id }, before] = [event.object, event.old.status];
      if (before.state !== status.state) this.#handleTaskChange(event.object);
      // The task has written to a volume that so far only held files uploaded by a deploy, so the volume now has data
      // of its own. If the task's service is gone, only a survey creates a record for that volume.
      if (before.written_volumes.length < status.written_volumes.length) this.enqueue(node_id);
    },
    volume: (event) => event.action === 'update' && this.#handleVolumeChange(event.object, event.old),
  };

  /**
   * A task that terminates may have found its volume missing, or have written to a copy other than the true copy. An
   * empty `running_since` means that it never ran. Only volumes whose true copy some service needs (`hasBoundServices`)
   * matter.
   */
  #handleTaskChange(task: Task): void {
    const { view } = this.options.store;
    const { node_id: nodeId, status } = task;
    const volumes = listNodeIndependentVolumeNames(task).flatMap((name) =>
      [...view.volumes.byName(name)].filter(hasBoundServices),
    );
    const onTaskNode = volumes.filter(({ node_id }) => node_id === nodeId);
    if (nodeId === '' || volumes.length === 0) return;
    if (!isTerminal(status.state))
      return void (onTaskNode.some(({ missing }) => missing !== 'present') && this.enqueue(nodeId));
    if (onTaskNode.length < volumes.length) this.survey(nodeId);
    else if (task.running_since === '') this.enqueue(nodeId);
    else this.enqueueAfter(nodeId, limits.volume_watch_ms);
  }

  #handleVolumeChange(volume: Volume, old: Volume): void {
    const { view } = this.options.store;
    const { node_id, survey, operation, history } = volume;
    const lacksMark = (each: Volume): boolean =>
      each.mark === '' && each.has_data && hasBoundServices(each) && each.survey === 'done';
    // The volume was waiting for some nodes to say whether they have a copy (`awaited_nodes`), and a user has ended
    // that wait (`survey` is 'done'). So some nodes may never have been asked.
    if (old.awaited_nodes.length > 0 && survey === 'done') for (const { id } of view.nodes.values()) this.survey(id);
    if (old.node_id !== node_id && old.node_id !== '') this.survey(old.node_id);
    if (lacksMark(volume) && (!lacksMark(old) || old.node_id !== node_id)) this.enqueue(node_id);
    if (old.operation && !operation && history.at(-1)?.state !== 'succeeded')
      for (const id of [node_id, old.operation.node_id]) this.survey(id);
    // If the volume of a database's former standby (a "clone" of the primary's data) was just recorded as a copy,
    // survey its node: the standby may have stopped before it had any data.
    for (const copy of volume.copies.filter(isClone))
      if (!old.copies.some(({ name }) => name === copy.name)) this.survey(copy.node_id);
    const before = listCopiesToUnmark(old);
    for (const copy of listCopiesToUnmark(volume)) {
      const former = before.find(({ node_id }) => node_id === copy.node_id);
      const isSettled =
        former &&
        [former.mark, ''].includes(copy.mark) &&
        isSameMessage(buildNotice(view, old, former), buildNotice(view, volume, copy));
      if (!isSettled) this.enqueue(copy.node_id);
    }
  }
}

/** Whether a record with this name has got another true copy since `queried`, or is about to. */
const hasMovedOn = (view: StoreView, queried: readonly Volume[], name: string): boolean =>
  [...view.volumes.byName(name)].some(
    (volume) => isRelocating(volume) || volume.generation !== queried.find(({ id }) => id === volume.id)?.generation,
  );

/**
 * A cluster without volumes needs no surveys. Writable folders that were uploaded with a stack (`project_mounts`)
 * count, since they are kept in volumes.
 */
function isSurveyNeeded(view: StoreView): boolean {
  if (view.volumes.size > 0 || (view.cluster()?.unsurveyed_nodes.length ?? 0) > 0) return true;
  return [...view.tasks.values()].some(({ spec }) => spec.container_spec.project_mounts.some(mayBeReproducible));
}

/** Whether the node has returned or joined. */
const needsNewSurvey = (node: Node, old: Node | undefined): boolean =>
  canBeSurveyed(node) && (!old || !canBeSurveyed(old));

function planRemovalFromUnsurveyedNodes(view: StoreView, nodeId: string): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster?.unsurveyed_nodes.includes(nodeId)) return [];
  const unsurveyed_nodes = cluster.unsurveyed_nodes.filter((id) => id !== nodeId && view.nodes.get(id));
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, unsurveyed_nodes } }];
}
