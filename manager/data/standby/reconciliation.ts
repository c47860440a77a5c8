/**
 * One reconciliation of a database with a synchronous standby: examines the primary, and executes the step that step.ts
 * decides. The "true copy" is the primary's volume, and a "clone" is a standby's. A "mark" is an id beside a copy's
 * files, with an epoch that rises with each new primary.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { randomBase36 } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { inTime } from '../../../lib/within.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import type { CallName, RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import { stale, withoutStandby } from '../../../model/volume/copies.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { isSameCopy, withEpoch } from '../../../model/volume/marks.js';
import { cloneVolume, filledClones, standbyName, isInSync, wantsStandby } from '../../../model/volume/standby.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Task, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { whyVolumeClosed } from '../../rules/objects/containers.js';
import { lastPrimaryTask, primaryService } from '../../rules/placement/takeover.js';
import { serves } from '../../rules/tasks/task.js';
import { shownNode, tasksOn } from '../../rules/volumes/find.js';
import { ended, updated } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { containerOf } from '../backups/backup-plan.js';
import { isUp } from '../backups/nodes.js';
import { isUnproven, needlessClone, withCloneKept, withDivergence, withoutClone } from './clones.js';
import { factsOf, needsSwitchover } from './facts.js';
import { serviceUpkeep, passwordOf } from './service.js';
import { noteOn, withNote, withObservation } from './notes.js';
import type { ObserverOptions, PairObserver } from './observer.js';
import type { Answer, Call, Wait } from './pair.js';
import * as server from './postgres/server.js';
import { primaryTask, standbyTask, type Observation } from './placement.js';
import {
  pairOf,
  promotedMark,
  standbyOf,
  withNewData,
  withoutHopelessPromotion,
  withPair,
  withPromotion,
  withStandby,
  withSyncTime,
  type Context,
} from './record.js';
import { afterAnswer, nextStep } from './step.js';

export type ReconcileOptions = ObserverOptions & { callNode: CallNode };

/** When the next reconciliation is due. */
type Next = Millis | 'on change';

const DEFAULT_PORT = 5432;

const failed = (why: string): SwarmError => swarmError('STANDBY_FAILED', { why });

/** The fields of the record that a decision depends on. */
const basisOf = ({ generation, standby, survey, operation }: Volume) => ({
  generation,
  standby,
  survey,
  operation: operation?.id,
});

export class Reconciliation {
  readonly #options: ReconcileOptions;
  readonly #volume: Volume;
  readonly #view: StoreView;
  readonly #signal: AbortSignal;
  readonly #observer: PairObserver;

  constructor(options: ReconcileOptions, volume: Volume, observer: PairObserver, signal: AbortSignal) {
    this.#observer = observer;
    this.#options = options;
    this.#volume = volume;
    this.#view = options.store.view;
    this.#signal = signal;
  }

  async run(): Promise<Next> {
    try {
      return await this.#step();
    } catch (error) {
      if (this.#signal.aborted) return 0;
      if (!(error instanceof SwarmError)) throw error;
      const note = { trouble: 'error', waits_for: error.message || 'a command in its container has failed' } as const;
      await this.#commit((volume, context) => withoutHopelessPromotion(withNote(volume, note, context.now), context));
      return limits.standby_look_ms;
    }
  }

  async #step(): Promise<Next> {
    const [volume, view] = [this.#volume, this.#view];
    const [status, pair, task] = [standbyOf(volume), pairOf(volume), primaryTask(view, volume)];
    if (!volume.in_use && !isPromoting(volume)) return this.#retire();
    // A task that is about to start expects the current mark, so only change it once a task runs.
    if (status.generation !== volume.generation)
      return tasksOn(view, volume).some((each) => serves(each, view)) && volume.survey === 'done'
        ? this.#commit(withNewData)
        : 'on change';
    if (task && wantsStandby(volume) && status.service !== task.service_name)
      return this.#commit((stored) => withStandby(stored, { service: task.service_name }));

    if (isForcingFailover(volume) && !volume.hold && !isTrueCopyLost(volume, view))
      return this.#commit((stored, { now }) =>
        ended(stored, { state: 'cancelled', message: 'its primary is back' }, now),
      );
    const isAsked = task && !['stopping', 'promoting', 'in_doubt', 'reclaiming'].includes(status.phase);
    const found = await this.#examine(Boolean(isAsked));
    if (found?.hasDiverged) return this.#commit(withDivergence);
    const seen = await this.#observer.observe(volume, found, this.#signal);
    const facts = factsOf(volume, seen, this.#context());
    const step = nextStep(pair, facts);
    if ('record' in step)
      return this.#commit((stored, context) => withPair(withObservation(view, stored, seen), step.record, context));
    if (needsSwitchover(view, volume, facts))
      return this.#commit((stored, context) => withPromotion(stored, 'switchover', context));
    if ('wait' in step) return (await this.#upkeep(found)) ?? (await this.#rest(step.wait, seen));
    const { answer, setAside } = await this.#perform(step.call);
    return this.#commit((stored, context) => withPair(stored, afterAnswer(pair, answer), context, setAside));
  }

  async #examine(isAsked: boolean): Promise<server.Examination | undefined> {
    const observer = this.#observer;
    let found: server.Examination | undefined;
    try {
      if (isAsked)
        found = await server.examine(
          this.#exec(limits.archive_command_ms),
          standbyOf(this.#volume).id,
          observer.history,
        );
      return found;
    } finally {
      // A primary that stops because its service was removed has not failed.
      if (primaryService(this.#view, this.#volume)) observer.isProven = Boolean(found?.history) && !found?.hasDiverged;
    }
  }

  /**
   * Removes the standby of a volume that is no longer used, since the database's service and networks are being
   * removed. A later primary stops waiting for the standby as it would for any lost one.
   */
  async #retire(): Promise<Next> {
    const [volume, pair] = [this.#volume, pairOf(this.#volume)];
    if (pair.standby)
      return this.#commit((stored, context) =>
        withPair(stored, { ...pair, standby: undefined, phase: { is: 'async' } }, context),
      );
    if (isTrueCopyLost(volume, this.#view) || volume.survey !== 'done') return 'on change';
    // Keep the clones: a user may remove a stack because its database is broken.
    if (!this.#observer.isProven && filledClones(volume).length > 0)
      return this.#commit((stored, { now }) => withoutStandby(stored, stale(rfc3339(now)), rfc3339(now)));
    return (await this.#removeClone()) ?? 'on change';
  }

  /** Does the maintenance that no database commit waits for. Returns undefined if there is none. */
  async #upkeep(found: server.Examination | undefined): Promise<Next | undefined> {
    const [volume, view] = [this.#volume, this.#view];
    if (isForcingFailover(volume) || (isInSync(volume) && isTrueCopyLost(volume, view))) return this.#restartStandby();
    const primary = primaryTask(view, volume);
    if (!found || !primary) return undefined;
    const { id } = standbyOf(volume);
    const password = found.replica ? undefined : passwordOf(view, id);
    if (password) await server.admitStandby(this.#exec(limits.archive_command_ms), id, password);
    if (await this.#runStandby(primary, found.port)) return 0;
    if (wantsStandby(volume)) return undefined;
    await server.dismissStandby(this.#exec(limits.archive_command_ms));
    this.#observer.history = '';
    return this.#commit((stored) =>
      withStandby(stored, { service: '', waits_for: '', history: '', logical_slots: [] }),
    );
  }

  /** Only a running server can be promoted, but an update or a long absence may have removed the standby's service. */
  async #restartStandby(): Promise<Next | undefined> {
    const primary = lastPrimaryTask(this.#view, this.#volume);
    if (!primary || this.#view.services.byName(standbyName(standbyOf(this.#volume).id))) return undefined;
    return (await this.#runStandby(primary, DEFAULT_PORT)) ? 0 : undefined;
  }

  /** Returns whether anything was changed. */
  async #runStandby(primary: Task, port: number): Promise<boolean> {
    const { store, clock, random } = this.#options;
    const changes = (view: StoreView) =>
      serviceUpkeep(view, { volume: this.#volume, primary, port }, clock.now(), random);
    return changes(this.#view).length > 0 && store.update(changes).then(() => true);
  }

  async #rest(wait: Wait, seen: Observation): Promise<Next> {
    const [volume, view, { found }] = [this.#volume, this.#view, seen];
    // A primary that has not proven its WAL history may have gone back in time, behind a former standby.

    const isProven = this.#observer.isProven || standbyOf(volume).service === '';
    const removed = isProven && !isPromoting(volume) ? await this.#removeClone() : undefined;
    if (removed !== undefined) return removed;
    const note = noteOn(view, volume, wait, seen);
    const history = this.#observer.historyToStore(standbyOf(volume), seen);
    await this.#commit((stored, { now }) => {
      const observed = withObservation(view, stored, seen);
      const dated =
        history === standbyOf(stored).history ? observed : withSyncTime(withStandby(observed, { history }), now);
      return withNote(dated, note, now);
    });
    if (wait === 'standby catches up' || isPromoting(volume)) return limits.standby_look_ms;
    return found || note.trouble === 'cannot_take_over' ? limits.standby_interval_ms : 'on change';
  }

  async #removeClone(): Promise<Next | undefined> {
    const [id, nodeId] = needlessClone(this.#view, this.#volume) ?? [];
    if (id === undefined || nodeId === undefined) return undefined;
    if (this.#view.nodes.get(nodeId)) {
      if (!(await this.#hasTrueCopy())) return undefined;
      if (isUnproven(this.#volume, id))
        return this.#commit((stored, context) => withCloneKept(stored, id, nodeId, context));
      await this.#call(nodeId, 'volume-remove', { name: cloneVolume(id, nodeId) }, limits.standby_interval_ms);
    }
    return this.#commit((stored) => withoutClone(stored, id));
  }

  /**
   * Asks the primary's node whether it still has the true copy. The record may not know yet that the node is lost, or
   * that somebody has removed the volume.
   */
  async #hasTrueCopy(): Promise<boolean> {
    const { id, name, node_id, mark, generation } = this.#volume;
    const { found } = await this.#call(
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

  async #perform(call: Call): Promise<{ answer: Answer; setAside?: string }> {
    const { name, mark } = this.#volume;
    switch (call.kind) {
      case 'require':
        await this.#checkMarks();
        return { answer: await server.requireStandby(this.#exec(limits.standby_call_ms), call.rule) };
      case 'release':
        return { answer: await server.releaseStandby(this.#exec(limits.archive_command_ms), call.rule) };
      case 'promote':
        return this.#promote(call);
      case 'reclaim': {
        const request = { name, mark: withEpoch(mark, call.epoch), replaces: withEpoch(mark, call.found) };
        const result = await this.#call(call.node, 'volume-mark', request, limits.archive_command_ms);
        return { answer: (result.mark ?? request.mark) === request.mark ? 'done' : 'refused' };
      }
    }
  }

  /**
   * Throws unless the standby's node can reach the volume's folder. Otherwise it could store no epoch, and rename no
   * folder.
   */
  async #checkMarks(): Promise<void> {
    const { id, node_id: nodeId } = standbyOf(this.#volume);
    const names = [cloneVolume(id, nodeId)];
    const { found } = await this.#call(nodeId, 'volume-survey', { names, unread: names }, limits.standby_interval_ms);
    if (found[0]?.[1].mark === undefined)
      throw failed(`swarmd on ${shownNode(this.#view, nodeId)} cannot reach the folder of the standby's volume`);
  }

  async #promote({ node, clone, epoch }: Call & { kind: 'promote' }): Promise<{ answer: Answer; setAside?: string }> {
    const [volume, view] = [this.#volume, this.#view];
    // The node was removed, so no task has run on its copy, and none will.
    if (!view.nodes.get(node)) return { answer: 'refused' };
    const name = shellQuote(shownNode(view, node));
    if (!isUp(view, node))
      throw failed(
        `the standby's node went down during its promotion. Bring it back, or keep the former primary with "swarm node rm --force ${name}"`,
      );
    const [{ id }, task] = [standbyOf(volume), standbyTask(view, volume)];
    const { mounts = [] } = primaryService(view, volume)?.spec.task_template.container_spec ?? {};
    const request = {
      volume: volume.name,
      labels: mounts.find(({ source }) => source === volume.name)?.volume_options?.labels ?? {},
      clone: cloneVolume(id, node),
      mark: promotedMark(volume, epoch),
      promotion: { containerId: task ? containerOf(task) : '', command: server.promotionCommand(id, clone) },
    };
    const result = await this.#call(node, 'standby-promote', request, limits.standby_call_ms);
    return 'refused' in result ? { answer: 'refused' } : { answer: 'done', setAside: String(result.setAside) };
  }

  #exec(ms: Millis): server.Exec {
    const [task, closed] = [primaryTask(this.#view, this.#volume), whyVolumeClosed(this.#view, this.#volume.name)];
    if (closed) throw failed(`a standby needs commands in a container, but ${closed}`);
    if (!task) throw failed('its primary does not run');
    return (command, input) =>
      this.#call(task.node_id, 'archive-command', { containerId: containerOf(task), command, input }, ms);
  }

  #call<Name extends CallName>(
    nodeId: string,
    name: Name,
    request: RequestOf<Name>,
    ms: Millis,
  ): Promise<ResultOf<Name>> {
    const { clock, callNode } = this.#options;
    const late = (): SwarmError => failed('a node has not answered in time');
    return inTime(clock, { ms, late, signal: this.#signal }, (signal) => callNode(nodeId, name, request, { signal }));
  }

  /** Writes nothing if the record has changed since the reconciliation began. The next one then decides again. */
  async #commit(change: (stored: Volume, context: Context) => Volume): Promise<Next> {
    await this.#options.store.update((view) => {
      const stored = view.volumes.get(this.#volume.id);
      if (!stored || !sameMessage(basisOf(stored), basisOf(this.#volume))) return [];
      const next = change(stored, { ...this.#context(), view });
      return sameMessage(stored, next) ? [] : [updated(next)];
    });
    return 0;
  }

  #context(): Context {
    const { clock, random } = this.#options;
    return { view: this.#view, now: clock.now(), unusedId: randomBase36(random, 12) };
  }
}
