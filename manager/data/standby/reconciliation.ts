/**
 * One reconciliation of a PostgreSQL database that has a synchronous standby. It queries ("examines") the primary, lets
 * `decideStandbyStep` decide the next step for the pair of servers, and executes that step. The state is kept in the
 * cluster store, in the record of the database's volume. The true copy is the volume of the primary, and a "clone" is
 * the volume of a standby. It contains an epoch, which rises with each new primary.
 *
 * The record has a `phase`. The primary is not examined while it stops for a switchover (`stopping`), while the standby
 * is promoted (`promoting`), after the managers were restored from a backup (`in_doubt`), or while its copy gets a
 * higher epoch (`reclaiming`). A `note` tells users what the pair is waiting for, and a `hold` is a temporary stop of
 * the volume's tasks.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { generateBase36 } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { markStale, withoutStandby } from '../../../model/volume/copies.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { isSameCopy, withEpoch } from '../../../model/volume/marks.js';
import {
  formatCloneVolumeName,
  listClonesWithData,
  formatStandbyName,
  isStandbyInSync,
  shouldHaveStandby,
} from '../../../model/volume/standby.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Task, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { explainVolumeCopyDenial } from '../../rules/objects/containers.js';
import { findLastPrimaryTask, findPrimaryService } from '../../rules/placement/takeover.js';
import { isRunningAsDesired } from '../../rules/tasks/task.js';
import { formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { withOperationEnded, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { getTaskContainerId } from '../backups/backup-plan.js';
import { isNodeUp } from '../backups/nodes.js';
import { isUnproven, findRemovableClone, withCloneKept, withDivergence, withoutClone } from './clones.js';
import { gatherPairInput, needsSwitchover } from './pair-input.js';
import { buildStandbyServiceChanges, findStandbyPassword } from './service.js';
import { describeStandbyWait, withNote, withObservation } from './status-notes.js';
import type { StandbyObserverOptions, StandbyObserver } from './observer.js';
import type { StandbyCallResult, StandbyCall, StandbyWaitReason } from './pair.js';
import * as server from './postgres/server.js';
import { findPrimaryTask, findStandbyTask, type StandbyObservation } from './placement.js';
import {
  toStandbyPair,
  getPromotedMark,
  getStandbyStatus,
  withPairResetForNewData,
  abandonFailingPromotion,
  withPair,
  withPromotion,
  withStandby,
  withSyncTime,
  type StandbyContext,
} from './record.js';
import { applyCallResult, decideStandbyStep } from './step.js';

export type StandbyReconcileOptions = StandbyObserverOptions & { callNode: CallNode };

/** When the next reconciliation is due: after this delay (0 means at once), or only when the stored state changes. */
type NextRun = Millis | 'on change';

const DEFAULT_PORT = 5432;

const createStandbyError = (reason: string): SwarmError => swarmError('STANDBY_FAILED', { why: reason });

/**
 * The fields of the volume's record that a decision depends on. `generation` rises whenever the volume's data is
 * replaced. `survey` is 'done' once the nodes have reported their copies.
 */
const pickDecisionFields = ({ generation, standby, survey, operation }: Volume) => ({
  generation,
  standby,
  survey,
  operation: operation?.id,
});

export class StandbyReconciliation {
  readonly #options: StandbyReconcileOptions;
  readonly #volume: Volume;
  readonly #view: StoreView;
  readonly #signal: AbortSignal;
  readonly #observer: StandbyObserver;

  constructor(options: StandbyReconcileOptions, volume: Volume, observer: StandbyObserver, signal: AbortSignal) {
    this.#observer = observer;
    this.#options = options;
    this.#volume = volume;
    this.#view = options.store.view;
    this.#signal = signal;
  }

  async run(): Promise<NextRun> {
    try {
      return await this.#step();
    } catch (error) {
      if (this.#signal.aborted) return 0;
      if (!(error instanceof SwarmError)) throw error;
      const note = { trouble: 'error', waits_for: error.message || 'a command in its container has failed' } as const;
      await this.#updateVolume((volume, context) =>
        abandonFailingPromotion(withNote(volume, note, context.now), context),
      );
      return limits.standby_look_ms;
    }
  }

  async #step(): Promise<NextRun> {
    const [volume, view] = [this.#volume, this.#view];
    const [status, pair, task] = [getStandbyStatus(volume), toStandbyPair(volume), findPrimaryTask(view, volume)];
    if (!volume.in_use && !isPromoting(volume)) return this.#retireStandby();
    // The volume's data was replaced, for example by a restore. Recording that in the standby's status gives the mark a
    // new epoch. A task that is about to start still expects the current mark, so wait until a task runs.
    if (status.generation !== volume.generation)
      return listTasksOnTrueCopy(view, volume).some((each) => isRunningAsDesired(each, view)) &&
        volume.survey === 'done'
        ? this.#updateVolume(withPairResetForNewData)
        : 'on change';
    if (task && shouldHaveStandby(volume) && status.service !== task.service_name)
      return this.#updateVolume((stored) => withStandby(stored, { service: task.service_name }));

    if (isForcingFailover(volume) && !volume.hold && !isTrueCopyLost(volume, view))
      return this.#updateVolume((stored, { now }) =>
        withOperationEnded(stored, { state: 'cancelled', message: 'its primary is back' }, now),
      );
    const shouldExamine = task && !['stopping', 'promoting', 'in_doubt', 'reclaiming'].includes(status.phase);
    const examination = await this.#examine(Boolean(shouldExamine));
    if (examination?.hasDiverged) return this.#updateVolume(withDivergence);
    const observation = await this.#observer.observe(volume, examination, this.#signal);
    const input = gatherPairInput(volume, observation, this.#createContext());
    const step = decideStandbyStep(pair, input);
    if ('record' in step)
      return this.#updateVolume((stored, context) =>
        withPair(withObservation(view, stored, observation), step.record, context),
      );
    if (needsSwitchover(view, volume, input))
      return this.#updateVolume((stored, context) => withPromotion(stored, 'switchover', context));
    if ('wait' in step)
      return (await this.#maintainStandby(examination)) ?? (await this.#recordWait(step.wait, observation));
    const { answer, setAside } = await this.#performCall(step.call);
    return this.#updateVolume((stored, context) => withPair(stored, applyCallResult(pair, answer), context, setAside));
  }

  async #examine(shouldExamine: boolean): Promise<server.PrimaryExamination | undefined> {
    const observer = this.#observer;
    let examination: server.PrimaryExamination | undefined;
    try {
      if (shouldExamine)
        examination = await server.examinePrimary(
          this.#createExec(limits.archive_command_ms),
          getStandbyStatus(this.#volume).id,
          observer.history,
        );
      return examination;
    } finally {
      // `isProven` says that the last examination has found the primary with all its earlier WAL. The flag is left
      // unchanged if the primary's service was removed, since a primary that stops for that reason has not failed.
      if (findPrimaryService(this.#view, this.#volume))
        observer.isProven = Boolean(examination?.history) && !examination?.hasDiverged;
    }
  }

  /**
   * Removes the standby of a volume that is no longer used, since the database's service and networks are being
   * removed. If a primary starts again later, it treats the standby as lost, and stops waiting for it.
   */
  async #retireStandby(): Promise<NextRun> {
    const [volume, pair] = [this.#volume, toStandbyPair(this.#volume)];
    if (pair.standby)
      return this.#updateVolume((stored, context) =>
        withPair(stored, { ...pair, standby: undefined, phase: { is: 'async' } }, context),
      );
    if (isTrueCopyLost(volume, this.#view) || volume.survey !== 'done') return 'on change';
    // The primary is not known to have all its data, so keep the clones, and only mark them as stale. The user may have
    // removed the stack because its database is broken.
    if (!this.#observer.isProven && listClonesWithData(volume).length > 0)
      return this.#updateVolume((stored, { now }) =>
        withoutStandby(stored, markStale(formatRfc3339(now)), formatRfc3339(now)),
      );
    return (await this.#removeClone()) ?? 'on change';
  }

  /**
   * Does the less urgent work, which blocks no database transaction: sets up the standby's access and service, or
   * dismisses a standby that is no longer wanted. Returns undefined if there is nothing to do.
   */
  async #maintainStandby(examination: server.PrimaryExamination | undefined): Promise<NextRun | undefined> {
    const [volume, view] = [this.#volume, this.#view];
    if (isForcingFailover(volume) || (isStandbyInSync(volume) && isTrueCopyLost(volume, view)))
      return this.#restartStandby();
    const primary = findPrimaryTask(view, volume);
    if (!examination || !primary) return undefined;
    const { id } = getStandbyStatus(volume);
    const password = examination.replica ? undefined : findStandbyPassword(view, id);
    if (password) await server.admitStandby(this.#createExec(limits.archive_command_ms), id, password);
    if (await this.#ensureStandbyService(primary, examination.port)) return 0;
    if (shouldHaveStandby(volume)) return undefined;
    await server.dismissStandby(this.#createExec(limits.archive_command_ms));
    this.#observer.history = '';
    return this.#updateVolume((stored) =>
      withStandby(stored, { service: '', waits_for: '', history: '', logical_slots: [] }),
    );
  }

  /** Only a running server can be promoted, but an update or a long absence may have removed the standby's service. */
  async #restartStandby(): Promise<NextRun | undefined> {
    const primary = findLastPrimaryTask(this.#view, this.#volume);
    if (!primary || this.#view.services.byName(formatStandbyName(getStandbyStatus(this.#volume).id))) return undefined;
    return (await this.#ensureStandbyService(primary, DEFAULT_PORT)) ? 0 : undefined;
  }

  /** Returns whether anything was changed. */
  async #ensureStandbyService(primary: Task, port: number): Promise<boolean> {
    const { store, clock, random } = this.#options;
    const changes = (view: StoreView) =>
      buildStandbyServiceChanges(view, { volume: this.#volume, primary, port }, clock.now(), random);
    return changes(this.#view).length > 0 && store.update(changes).then(() => true);
  }

  /**
   * Stores why the pair cannot take a next step, for users to see. First deletes a former standby's clone, if that is
   * safe.
   */
  async #recordWait(wait: StandbyWaitReason, observation: StandbyObservation): Promise<NextRun> {
    const [volume, view, { examination }] = [this.#volume, this.#view, observation];
    // A former standby's clone is only deleted once an examination has shown that the primary still has its earlier
    // WAL. Otherwise the primary may have lost commits that only the clone has.

    const isProven = this.#observer.isProven || getStandbyStatus(volume).service === '';
    const removed = isProven && !isPromoting(volume) ? await this.#removeClone() : undefined;
    if (removed !== undefined) return removed;
    const note = describeStandbyWait(view, volume, wait, observation);
    const history = this.#observer.chooseHistoryToStore(getStandbyStatus(volume), observation);
    await this.#updateVolume((stored, { now }) => {
      const observed = withObservation(view, stored, observation);
      const withHistory =
        history === getStandbyStatus(stored).history ? observed : withSyncTime(withStandby(observed, { history }), now);
      return withNote(withHistory, note, now);
    });
    if (wait === 'standby catches up' || isPromoting(volume)) return limits.standby_look_ms;
    return examination || note.trouble === 'cannot_take_over' ? limits.standby_interval_ms : 'on change';
  }

  /**
   * Deletes a former standby's clone. The clone is kept if its standby has not replicated since the primary restarted
   * (`isUnproven`), since it may have commits that the primary has lost. Returns undefined if there is nothing to do.
   */
  async #removeClone(): Promise<NextRun | undefined> {
    const [id, nodeId] = findRemovableClone(this.#view, this.#volume) ?? [];
    if (id === undefined || nodeId === undefined) return undefined;
    if (this.#view.nodes.get(nodeId)) {
      if (!(await this.#hasTrueCopy())) return undefined;
      if (isUnproven(this.#volume, id))
        return this.#updateVolume((stored, context) => withCloneKept(stored, id, nodeId, context));
      await this.#callNode(
        nodeId,
        'volume-remove',
        { name: formatCloneVolumeName(id, nodeId) },
        limits.standby_interval_ms,
      );
    }
    return this.#updateVolume((stored) => withoutClone(stored, id));
  }

  /**
   * Asks the primary's node whether it still has the true copy. The record may not know yet that the node is lost, or
   * that somebody has removed the volume. The call 'volume-survey' reports the existence and the mark of each named
   * volume.
   */
  async #hasTrueCopy(): Promise<boolean> {
    const { id, name, node_id, mark, generation } = this.#volume;
    const { found } = await this.#callNode(
      node_id,
      'volume-survey',
      { names: [name], unread: [name] },
      limits.standby_interval_ms,
    );
    const finding = found[0]?.[1];
    return (
      finding?.empty === false && isSameCopy(finding, mark) && this.#view.volumes.get(id)?.generation === generation
    );
  }

  /**
   * `require` makes database commits wait for the standby, `release` undoes that, `promote` makes the standby the
   * primary, and `reclaim` raises the epoch of the primary's copy. `setAside` is the new name of a volume that a
   * promotion has moved out of the way.
   */
  async #performCall(call: StandbyCall): Promise<{ answer: StandbyCallResult; setAside?: string }> {
    const { name, mark } = this.#volume;
    switch (call.kind) {
      case 'require':
        await this.#checkStandbyFolderReachable();
        return { answer: await server.requireStandby(this.#createExec(limits.standby_call_ms), call.rule) };
      case 'release':
        return { answer: await server.releaseStandby(this.#createExec(limits.archive_command_ms), call.rule) };
      case 'promote':
        return this.#promote(call);
      case 'reclaim': {
        const request = { name, mark: withEpoch(mark, call.epoch), replaces: withEpoch(mark, call.found) };
        const result = await this.#callNode(call.node, 'volume-mark', request, limits.archive_command_ms);
        return { answer: (result.mark ?? request.mark) === request.mark ? 'done' : 'refused' };
      }
    }
  }

  /**
   * Throws unless the standby's node can access the folder of its volume. A promotion needs that access, to store the
   * new epoch and to rename the folder.
   */
  async #checkStandbyFolderReachable(): Promise<void> {
    const { id, node_id: nodeId } = getStandbyStatus(this.#volume);
    const names = [formatCloneVolumeName(id, nodeId)];
    const { found } = await this.#callNode(
      nodeId,
      'volume-survey',
      { names, unread: names },
      limits.standby_interval_ms,
    );
    if (found[0]?.[1].mark === undefined)
      throw createStandbyError(
        `swarmd on ${formatNodeName(this.#view, nodeId)} cannot reach the folder of the standby's volume`,
      );
  }

  async #promote({
    node,
    clone,
    epoch,
  }: StandbyCall & { kind: 'promote' }): Promise<{ answer: StandbyCallResult; setAside?: string }> {
    const [volume, view] = [this.#volume, this.#view];
    // The node was removed, so no task has run on its copy, and none will.
    if (!view.nodes.get(node)) return { answer: 'refused' };
    const name = shellQuote(formatNodeName(view, node));
    if (!isNodeUp(view, node))
      throw createStandbyError(
        `the standby's node went down during its promotion. Bring it back, or keep the former primary with "swarm node rm --force ${name}"`,
      );
    const [{ id }, task] = [getStandbyStatus(volume), findStandbyTask(view, volume)];
    const { mounts = [] } = findPrimaryService(view, volume)?.spec.task_template.container_spec ?? {};
    const request = {
      volume: volume.name,
      labels: mounts.find(({ source }) => source === volume.name)?.volume_options?.labels ?? {},
      clone: formatCloneVolumeName(id, node),
      mark: getPromotedMark(volume, epoch),
      promotion: {
        containerId: task ? getTaskContainerId(task) : '',
        command: server.buildPromotionCommand(id, clone),
      },
    };
    const result = await this.#callNode(node, 'standby-promote', request, limits.standby_call_ms);
    return 'refused' in result ? { answer: 'refused' } : { answer: 'done', setAside: String(result.setAside) };
  }

  #createExec(ms: Millis): server.PrimaryExec {
    const [task, denial] = [
      findPrimaryTask(this.#view, this.#volume),
      explainVolumeCopyDenial(this.#view, this.#volume.name),
    ];
    if (denial) throw createStandbyError(`a standby needs commands in a container, but ${denial}`);
    if (!task) throw createStandbyError('its primary does not run');
    return (command, input) =>
      this.#callNode(task.node_id, 'archive-command', { containerId: getTaskContainerId(task), command, input }, ms);
  }

  #callNode<Name extends NodeCallName>(
    nodeId: string,
    name: Name,
    request: NodeCallRequest<Name>,
    ms: Millis,
  ): Promise<NodeCallResult<Name>> {
    const { clock, callNode } = this.#options;
    const createTimeoutError = (): SwarmError => createStandbyError('a node has not answered in time');
    return runWithTimeout(clock, { ms, createTimeoutError, signal: this.#signal }, (signal) =>
      callNode(nodeId, name, request, { signal }),
    );
  }

  /**
   * Applies `change` to the volume's record in the cluster store. Writes nothing if the record has changed since the
   * reconciliation began. The next reconciliation then decides again.
   */
  async #updateVolume(change: (stored: Volume, context: StandbyContext) => Volume): Promise<NextRun> {
    await this.#options.store.update((view) => {
      const stored = view.volumes.get(this.#volume.id);
      if (!stored || !isSameMessage(pickDecisionFields(stored), pickDecisionFields(this.#volume))) return [];
      const next = change(stored, { ...this.#createContext(), view });
      return isSameMessage(stored, next) ? [] : [buildVolumeUpdate(next)];
    });
    return 0;
  }

  #createContext(): StandbyContext {
    const { clock, random } = this.#options;
    return { view: this.#view, now: clock.now(), unusedId: generateBase36(random, 12) };
  }
}
