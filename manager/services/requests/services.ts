import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { mapLazily } from '../../../lib/listing.js';
import type { Random } from '../../../lib/random.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { decodeConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import type { QuestionFinder } from '../../../model/questions/proposal.js';
import { checkAnswered } from '../../../model/questions/question.js';
import { countServiceTasks, type TaskCounts } from '../../../model/service/task-counts.js';
import { isUpdating } from '../../../model/service/update-state.js';
import { ensureStackAllows } from '../../../model/volume/arbiter.js';
import type { CreateServiceRequestInput } from '../../../proto/gen/swarm/v1/CreateServiceRequest.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { PromoteRequest } from '../../../proto/gen/swarm/v1/PromoteRequest.js';
import type { RemoveServiceRequest } from '../../../proto/gen/swarm/v1/RemoveServiceRequest.js';
import type { UpdateServiceRequest } from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { makeService } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import { filterServices } from '../../rules/objects/filters.js';
import { redactService, redactServiceRevision } from '../../rules/objects/redact.js';
import { resolveService } from '../../rules/objects/resolve.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import { withRegistryCredentials } from '../../rules/specs/registry-auth.js';
import {
  buildServiceCreation,
  toValidatedSpec,
  buildServiceRollback,
  buildRevisionRollback,
  buildServiceUpdate,
} from '../../rules/specs/service-writes.js';
import { keepStoredPaths } from '../../data/host-paths/preview.js';
import { checkClusterRoutes } from '../../rules/validate/routes.js';
import { checkClusterForStandby } from '../../rules/validate/standby.js';
import type { Store, StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { planServiceRemoval } from '../deploys/removal.js';
import { planPromotion } from './promotion.js';

interface ServiceWrite {
  consent: ConsentOptions;
  findQuestions: QuestionFinder | undefined;
  hasDockerSemantics?: boolean;
  isRollback: boolean;
  skipsBackup: boolean;
}

/**
 * Serves the users' requests for services. It only writes specs, and the leader's loops do the rest. No response
 * contains credentials.
 */
export class ServiceApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #clock: Clock;

  constructor(options: { store: Store; random: Random; clock: Clock }) {
    this.#store = options.store;
    this.#random = options.random;
    this.#clock = options.clock;
  }

  get(ref: string): Service {
    return redactService(resolveService(this.#store.view, ref));
  }

  async create(
    request: CreateServiceRequestInput,
    author = '',
    refresh = keepStoredPaths,
    findQuestions?: QuestionFinder,
  ): Promise<Service> {
    const spec = toValidatedSpec(request.spec);
    const id = generateId(this.#random);
    const consent = decodeConsent(request);
    const hasDockerSemantics = request.docker_semantics ?? false;
    await this.#write({ consent, findQuestions, hasDockerSemantics, isRollback: false, skipsBackup: false }, (view) => {
      const snapshot = { view: refresh(view), now: this.#clock.now() };
      checkClusterForStandby(view, spec);
      return withRoutesChecked(
        snapshot,
        buildServiceCreation(snapshot, id, spec, {
          author,
          ...consent,
          hasDockerSemantics,
        }),
      );
    });
    return this.get(id);
  }

  /**
   * Replaces the whole specification, which must be based on `request.version`. If it equals the stored one, nothing
   * changes, so that a stack file can be deployed repeatedly. Only a paused update is resumed in that case. A request
   * with `rollback` or `ignore_quorum` needs no specification. Throws open questions.
   */
  async update(
    request: UpdateServiceRequest,
    author = '',
    refresh = keepStoredPaths,
    findQuestions?: QuestionFinder,
  ): Promise<Service> {
    const { rollback: isRollback, skip_backup: skipsBackup = false, to_revision: revisionNumber } = request;
    const requested = isRollback || request.ignore_quorum ? undefined : toValidatedSpec(request.spec);
    const { id } = this.get(request.ref);
    const consent = decodeConsent(request);
    const attribution = { author, ...consent, skipsBackup };
    await this.#write({ consent, findQuestions, isRollback, skipsBackup }, (view) => {
      const stored = resolveService(view, id);
      const { current } = assertServiceVersion(stored, request.version);
      if (request.ignore_quorum) return [ignoreQuorum(stored)];
      const snapshot = { view: refresh(view), now: this.#clock.now() };
      if (!requested) {
        return revisionNumber
          ? buildRevisionRollback(snapshot, stored, revisionNumber, attribution)
          : buildServiceRollback(snapshot, stored, attribution);
      }
      const desired = withRegistryCredentials(current(requested), stored, request.registry_auth_from);
      checkClusterForStandby(view, desired, stored.spec);
      const changes = buildServiceUpdate(snapshot, stored, desired, attribution);
      return changes.length > 0 ? withRoutesChecked(snapshot, changes) : markReapplied(stored, request);
    });
    return this.get(id);
  }

  /** Decides twice: the rules for questions need the new specification, and may have to wait for nodes. */
  async #write(
    { consent, findQuestions, ...intent }: ServiceWrite,
    decide: (view: StoreView) => StoreChange[],
  ): Promise<void> {
    const { view } = this.#store;
    const services = listChangedSpecs(decide(view)).map((spec) => ({
      spec,
      before: view.services.byName(spec.name)?.spec ?? null,
    }));
    if (findQuestions && services.length > 0)
      checkAnswered(await findQuestions({ services, removed: [], ...intent }), consent);
    await this.#store.update(decide);
  }

  /** Promotes the canary tasks (trial tasks of a new version) of services, so that their updates continue. */
  async promote({ promotions }: PromoteRequest): Promise<void> {
    await this.#store.update((view) =>
      promotions.map((requested) => planPromotion({ view, now: this.#clock.now() }, requested)),
    );
  }

  /** Returns the service's revisions, oldest first. Throws FEATURE_UNAVAILABLE. */
  listRevisions(ref: string): ServiceRevision[] {
    const { view } = this.#store;
    const { id } = resolveService(view, ref);
    return view.serviceRevisions.byService(id).map(redactServiceRevision);
  }

  async remove(request: RemoveServiceRequest, author = ''): Promise<void> {
    const { id } = this.get(request.ref);
    await this.#store.update((view) => {
      const object = resolveService(view, id);
      ensureStackAllows(view.stackBackups.get(object.spec.labels[STACK_LABEL] ?? ''), 'removal of a service');
      return planServiceRemoval({ view, now: this.#clock.now() }, object, author);
    });
  }

  list(request: ListRequest): Iterable<{ service: Service } & TaskCounts> {
    const { view } = this.#store;
    return mapLazily(filterServices(view.services.values(), request), (service) => ({
      service: redactService(service),
      ...countServiceTasks(view, service),
    }));
  }
}

/**
 * Lets the update in progress stop members of a quorum group even while others are unavailable. This ends with that
 * update, and does not apply to drains, reboots and restores.
 */
function ignoreQuorum(stored: Service): StoreChange {
  const { spec, update_status: status } = stored;
  if (!status || !isUpdating(stored))
    throw swarmError('USAGE', { why: `--ignore-quorum applies to an update in progress, and ${spec.name} has none` });
  return {
    action: 'update',
    kind: 'service',
    object: { ...stored, update_status: { ...status, ignores_quorum: true } },
  };
}

/** Returns the changes. Throws if the cluster's HTTP routes would be invalid after them. */
function withRoutesChecked({ view, now }: StoreMoment, changes: StoreChange[]): StoreChange[] {
  checkClusterRoutes(view, { specs: listChangedSpecs(changes) }, now);
  return changes;
}

/**
 * Sets the service's `reapplied` flag after an update that changed nothing, if the request asks for that
 * (`note_reapplied`): clients of the Docker API look for a sign of their update. The flag is written only once, so that
 * the same file can be deployed repeatedly.
 */
function markReapplied(stored: Service, { note_reapplied }: UpdateServiceRequest): StoreChange[] {
  if (!note_reapplied || stored.reapplied) return [];
  return [{ action: 'update', kind: 'service', object: makeService({ ...stored, reapplied: true }) }];
}

const listChangedSpecs = (changes: readonly StoreChange[]): ServiceSpec[] =>
  changes.flatMap((change) => (change.kind === 'service' ? change.object.spec : []));
