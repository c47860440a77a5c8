import type { Clock } from '../../../lib/clock.js';
import { newId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { knownFeatures } from '../../../model/features/features.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { checkStackAdmits } from '../../../model/volume/arbiter.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { ListStackRevisionsRequest } from '../../../proto/gen/swarm/v1/ListStackRevisionsRequest.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { StackRevision } from '../../../proto/types.js';
import { checkAvailable } from '../../rules/objects/levels.js';
import { shownStackRevision, stackRevisionSummary } from '../../rules/objects/redact.js';
import type { Store, StoreView } from '../../store/types.js';
import { accept } from './request.js';
import type { Step } from './revision.js';
import { changesOf, isChange } from './steps.js';
import { planVariableUpdate } from './variables.js';

/** Serves the users' requests for stacks. A deploy is only stored as a revision here; the leader's deployer runs it. */
export class StackApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #clock: Clock;

  constructor(options: { store: Store; random: Random; clock: Clock }) {
    this.#store = options.store;
    this.#random = options.random;
    this.#clock = options.clock;
  }

  revisions({ stack, with_services }: ListStackRevisionsRequest): StackRevision[] {
    return historyOf(this.#store.view, stack).map(with_services ? shownStackRevision : stackRevisionSummary);
  }

  /**
   * Returns the revision that implements the request, without its specifications, or null if there is nothing to do. A
   * repeated request is recognized by its id.
   */
  async deploy(request: DeployStackRequest, author = '', holder?: Holder): Promise<StackRevision | null> {
    const history = (): StackRevision[] => historyOf(this.#store.view, request.stack);
    const own = (): StackRevision | undefined =>
      history().find(({ request_id }) => request_id !== '' && request_id === request.id);
    let needless: StackRevision | undefined;
    await this.#store.update((view) => {
      if (own()) return [];
      checkStackAdmits(view.stackBackups.get(request.stack), 'deploy');
      const update = planVariableUpdate(view, request, { random: this.#random, author });
      const { changes, asked } = accept({ view, now: this.#clock.now() }, request, { author, holder }, update);
      needless = changes.length === 0 ? asked : undefined;
      return changes;
    });
    const revision = own() ?? history().find(isUnderWay);
    if (needless) await this.#storeUnshown(needless);
    return revision ? stackRevisionSummary(revision) : null;
  }

  /**
   * For a deploy that changes no service, stores new registry logins, confinements (the restrictions of the role
   * `deploy`) and consent to older data. These appear in no plan, so only the managers can tell whether they have
   * changed.
   */
  async #storeUnshown(asked: StackRevision): Promise<void> {
    const isNew = ({ service }: Step): boolean => {
      const live = this.#store.view.services.byName(service);
      if (asked.accept_older_data || service in asked.logins || live?.unapproved_hosts.length) return true;
      return !sameMessage(live?.confinement, asked.confinements[service]);
    };
    for (const step of asked.steps.filter(isNew)) {
      await this.#store.update((view) => {
        const occasion = { view, now: this.#clock.now(), newId: () => newId(this.#random) };
        return isChange(occasion, asked, step) ? [] : changesOf(occasion, asked, step);
      });
    }
  }
}

/** Throws FEATURE_UNAVAILABLE. */
function historyOf(view: StoreView, stack: string): StackRevision[] {
  checkAvailable(knownFeatures, view, 'Change', { stack_revision: {} });
  return view.stackRevisions.byStack(stack);
}
