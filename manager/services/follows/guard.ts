/**
 * Keeps users and commits from undoing each other's work. All API calls write through this guard, so it covers the
 * command, the Docker API and the web UI:
 * - A user's change of a followed stack pauses the following, in the same transaction. A start ends the pause of its stop.
 * - The client that deploys a commit can write only while its attempt is wanted. The transaction that stores its
 *   revision also records that in the attempt, so no later leader deploys the commit again.
 */
import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { ClusterCall, ClusterMethod, MethodRequest } from '../../../model/cluster-api.js';
import { isAttemptInProgress } from '../../../model/follow/state.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { FollowPause, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { checkReleaseIsNew } from './failed-releases.js';
import { planFollowUpdate, withPause, withStoppedServices } from './record.js';

interface GuardedWrite {
  method: ClusterMethod;
  request: object;
  call: ClusterCall;
}

/** What a user has done to a stack. */
type Intervention = readonly [stack: string | undefined, action: FollowPause['cause'] | 'start'];

type ChangedService = Pick<Service, 'id' | 'stopped'> & { isStop: boolean };

const listChangedServices = (view: StoreView, changes: readonly StoreChange[]): ChangedService[] =>
  changes
    .flatMap(({ kind, object }) => (kind === 'service' ? object : []))
    .map(({ id, stopped }) => ({ id, stopped, isStop: stopped && !view.services.get(id)?.stopped }));

export function withFollowGuard(store: Store, clock: Clock, write: GuardedWrite): Store {
  const { caller, author = '' } = write.call;
  const followAttempt = caller.kind === 'user' ? caller.holder.followAttempt : undefined;
  const planPauses = (
    view: StoreView,
    interventions: readonly Intervention[],
    changed: readonly ChangedService[],
  ): StoreChange[] =>
    [...new Map(interventions)].flatMap(([stack = '', action]) => {
      const follow = view.stackFollows.get(stack);
      if (!follow) return [];
      const paused = action === 'start' ? follow : withPause(follow, { cause: action, author }, clock.now());
      const stopped = listStackServices(view, stack)
        .filter((service) => (changed.find(({ id }) => id === service.id) ?? service).stopped)
        .map(({ id }) => id);
      const newlyStopped = changed.filter(({ isStop }) => isStop).map(({ id }) => id);
      return planFollowUpdate(view, withStoppedServices(paused, newlyStopped, stopped));
    });
  return {
    view: store.view,
    watch: (listener) => store.watch(listener),
    update: async (decide, options) => {
      /** Those whose pauses did not fit into a full transaction. */
      let postponed: readonly Intervention[] = [];
      let changed: readonly ChangedService[] = [];
      await store.update((view) => {
        const changes = decide(view);
        if (followAttempt) return [...changes, ...planAttemptProgress(view, followAttempt, changes)];
        if (view.stackFollows.size === 0) return changes;
        const interventions = listInterventions(view, write, changes);
        changed = listChangedServices(view, changes);
        const all = [...changes, ...planPauses(view, interventions, changed)];
        const fits = all.length === changes.length || fitTransaction(all).length === all.length;
        postponed = fits ? [] : interventions;
        return fits ? all : changes;
      }, options);
      if (postponed.length > 0) await store.update((view) => planPauses(view, postponed, changed), options);
    },
  };
}

const findRequestedRevision = (changes: readonly StoreChange[]): StackRevision | undefined =>
  changes
    .flatMap(({ kind, action, object }) => (kind === 'stack_revision' && action === 'create' ? object : []))
    .find(({ request_id }) => request_id !== '');

/** Throws FOLLOW_CANCELLED and FOLLOW_RELEASE_FAILED. */
function planAttemptProgress(
  view: StoreView,
  { stack, attemptId }: { stack: string; attemptId: string },
  changes: readonly StoreChange[],
): StoreChange[] {
  const follow = view.stackFollows.get(stack);
  const attempt = follow?.attempt;
  if (!follow || follow.pause || attempt?.id !== attemptId || !isAttemptInProgress(attempt))
    throw swarmError('FOLLOW_CANCELLED', { stack });
  const revision = findRequestedRevision(changes);
  if (!revision) return [];
  checkReleaseIsNew(view, follow, revision);
  const deploying = { ...attempt, state: 'deploying', revision: revision.number } as const;
  return planFollowUpdate(view, { ...follow, approval: null, pulls_images: false, attempt: deploying });
}

/** A later entry for a stack replaces an earlier one. */
function listInterventions(
  view: StoreView,
  { method, request }: GuardedWrite,
  changes: readonly StoreChange[],
): Intervention[] {
  if (method === 'deployStack') {
    // A request without sources only rolls out stored variables, which the deploys of commits use too.
    const { stack, restores, sources } = request as MethodRequest<'deployStack'>;
    // An edit of the stored files counts even if it changes no service.
    const hasEffect = sources?.is_from_web_ui ? changes.length > 0 : findRequestedRevision(changes) !== undefined;
    if (!hasEffect || (restores === 0 && !sources)) return [];
    return [[stack, restores > 0 ? 'rollback' : 'edit']];
  }
  const isRestore = method === 'restoreStack' || method === 'restoreVolume';
  if (isRestore && (request as MethodRequest<'restoreStack' | 'restoreVolume'>).test) return [];
  const isRollback = method === 'updateService' && (request as MethodRequest<'updateService'>).rollback;
  return changes
    .flatMap(({ kind, action, object }): Intervention[] => {
      if (kind === 'stack_backup' && method === 'restoreStack') return [[object.id, 'restore']];
      if (kind === 'volume' && method === 'restoreVolume')
        return [object.creator, ...object.stacks].map((stack) => [stack, 'restore']);
      if (kind === 'stack_revision' && action === 'create' && object.removal) return [[object.stack, 'removal']];
      if (kind !== 'service') return [];
      const before = action === 'update' ? view.services.get(object.id) : undefined;
      const stack = (before ?? object).spec.labels[STACK_LABEL];
      if (before && object.stopped && !before.stopped) return [[stack, 'stop']];
      if (method === 'setStopped') return [[stack, 'start']];
      if (before && isSameMessage(withoutRestarts(before.spec), withoutRestarts(object.spec))) return [];
      return [[stack, isRollback ? 'rollback' : 'edit']];
    })
    .sort(([, a], [, b]) => Number(a === 'removal') - Number(b === 'removal'));
}

/** A forced restart and a new registry login are nothing that a commit would undo. */
const withoutRestarts = ({ task_template: task, ...spec }: ServiceSpec): ServiceSpec => ({
  ...spec,
  task_template: { ...task, force_update: 0, container_spec: { ...task.container_spec, pull_options: null } },
});

/** Returns the part of a preview that tells a user of the pause. A request changes the services of one stack. */
export function warnAboutPause(
  view: StoreView,
  { caller }: ClusterCall,
  { specs, remove_services: [removed = ''] }: MethodRequest<'preview'>,
): { follow_warning?: string } {
  const stack = (specs[0] ?? view.services.byName(removed)?.spec)?.labels[STACK_LABEL] ?? '';
  const follow = view.stackFollows.get(stack);
  // The pause of a stop would end with the start, but no longer after this change.
  const isPaused = follow?.pause && follow.pause.cause !== 'stop';
  if (!follow || isPaused || (caller.kind === 'user' && caller.holder.followAttempt)) return {};
  return {
    follow_warning: `stack ${stack} follows branch ${follow.spec.branch}. A change by hand pauses that until "swarm stack follow ${stack} --resume"`,
  };
}
