import type { Clock } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import type { Question } from '../../../model/questions/question.js';
import { isRevisionInProgress, listUndoableRemovals } from '../../../model/revision/stack-history.js';
import { ensureStackAllows } from '../../../model/volume/arbiter.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { ListStackRevisionsRequest } from '../../../proto/gen/swarm/v1/ListStackRevisionsRequest.js';
import type { RemovedStack } from '../../../proto/gen/swarm/v1/RemovedStack.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { StackRevision } from '../../../proto/types.js';
import { keepStoredPaths } from '../../data/host-paths/preview.js';
import { redactStackRevision, summarizeStackRevision } from '../../rules/objects/redact.js';
import { hasStack } from '../../rules/objects/tombstones.js';
import type { Store } from '../../store/types.js';
import { acceptDeploy } from './request.js';
import type { RevisionStep } from './revision.js';
import { applyStep, isChangingStep } from './steps.js';
import { planVariableUpdate } from './variables.js';

/**
 * Serves the users' API requests for stacks. It does not carry out a deploy: it only stores it as a revision, which a
 * loop on the leader then executes.
 */
export class StackApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #clock: Clock;

  constructor(options: { store: Store; random: Random; clock: Clock }) {
    this.#store = options.store;
    this.#random = options.random;
    this.#clock = options.clock;
  }

  listRevisions({ stack, with_services }: ListStackRevisionsRequest): StackRevision[] {
    return this.#store.view.stackRevisions
      .byStack(stack)
      .map(with_services ? redactStackRevision : summarizeStackRevision);
  }

  listRemoved(): RemovedStack[] {
    const { view } = this.#store;
    const stacks = new Set(listUndoableRemovals(view.stackRevisions).map(({ stack }) => stack));
    return [...stacks].flatMap((name) => {
      const removal = view.stackRevisions.byStack(name).at(-1)?.removal;
      return removal && !hasStack(view, name) ? { name, hours_left: removal.hours_left } : [];
    });
  }

  /**
   * Returns the revision that implements the request, without its specifications, or null if there is nothing to do. A
   * repeated request is recognized by its id. `user` has the caller's name, role and allowed stacks.
   */
  async deploy(
    request: DeployStackRequest,
    author = '',
    user?: GrantHolder,
    refresh = keepStoredPaths,
    questions: readonly Question[] = [],
  ): Promise<StackRevision | null> {
    const getHistory = (): StackRevision[] => this.#store.view.stackRevisions.byStack(request.stack);
    const findOwnRevision = (): StackRevision | undefined =>
      getHistory().find(({ request_id }) => request_id !== '' && request_id === request.id);
    let unstoredRevision: StackRevision | undefined;
    await this.#store.update((view) => {
      if (findOwnRevision()) return [];
      ensureStackAllows(view.stackBackups.get(request.stack), 'deploy');
      const variableUpdate = planVariableUpdate(view, request, { random: this.#random, author });
      const { changes, isStored, requested } = acceptDeploy(
        { view: refresh(view), now: this.#clock.now() },
        request,
        { author, holder: user, questions },
        variableUpdate,
      );
      unstoredRevision = isStored ? undefined : requested;
      return changes;
    });
    const revision = findOwnRevision() ?? getHistory().find(isRevisionInProgress);
    if (unstoredRevision) await this.#storeUnplannedChanges(unstoredRevision);
    return revision ? summarizeStackRevision(revision) : null;
  }

  /**
   * A deploy that changes no service stores no revision, but it may still bring changes, which this method stores:
   * - new registry logins;
   * - `confinements`: the restrictions on services that a user with the limited role `deploy` has deployed;
   * - `consents`: the user lets a waiting service start on older data;
   * - `skips_backup`: an update of a service no longer waits for its backup;
   * - an administrator's approval of the host names that only such a limited user had asked for (`unapproved_hosts`).
   *
   * The list of changes that the client computes before a deploy (its plan) shows none of these, so only the managers
   * can tell whether they have changed.
   */
  async #storeUnplannedChanges(requested: StackRevision): Promise<void> {
    const mayHaveChanged = ({ service }: RevisionStep): boolean => {
      const live = this.#store.view.services.byName(service);
      if (requested.skips_backup) return true;
      if (requested.consents.length > 0 || service in requested.logins || live?.unapproved_hosts.length) return true;
      return !isSameMessage(live?.confinement, requested.confinements[service]);
    };
    for (const step of requested.steps.filter(mayHaveChanged)) {
      await this.#store.update((view) => {
        const context = { view, now: this.#clock.now(), newId: () => generateId(this.#random) };
        return isChangingStep(context, requested, step) ? [] : applyStep(context, requested, step);
      });
    }
  }
}
