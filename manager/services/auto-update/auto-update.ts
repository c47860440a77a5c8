/**
 * The auto-updater: checks on each service's schedule whether its image tag refers to a newer image, and updates the
 * service.
 *
 * - Owns: `auto_update_status` of services. Its `settled` is the time up to which scheduled checks are done.
 * - Watches: services with `auto_update`, and the ends of their updates.
 * - Writes: the image and platforms of these services, as `service update --image` does.
 * - Never: begins an update while another automatic update is in progress, unless that takes very long; returns to an
 *   image that was rolled back, or that a restore of the stack has replaced; updates a stopped service; makes an
 *   update about which a user would be asked.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { formatLoginSteps } from '../../../model/image/pull-failure.js';
import { getImageDigest, withoutDigest } from '../../../model/image/reference.js';
import { selectRegistryLogin } from '../../../model/image/registry-login.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { mergeQuestions, type Question } from '../../../model/questions/question.js';
import { isJob } from '../../../model/service/mode.js';
import { isUpdating } from '../../../model/service/update-state.js';
import { makePlacement } from '../../../proto/blank.js';
import type { AutoUpdateStatus } from '../../../proto/gen/swarm/v1/AutoUpdateStatus.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { CLEARED_VERSION_HISTORY } from '../../rules/objects/versions.js';
import { createUpdateStatus, computeUpdate } from '../../rules/specs/service-changes.js';
import { buildRevisionedWrites } from '../../rules/specs/service-history.js';
import {
  isTooLate,
  SCHEDULE_RECHECK_INTERVAL,
  computeNextDue,
  computeUpdateRetryTime,
  findSettledTime,
} from '../../rules/tasks/due-times.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { EventOf } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { TagChecker, type ImageTag, type TagCheckResult, type TagCheckOptions } from './tag-checker.js';

/**
 * How long one automatic update may block the others, since an update that finds no node with enough resources may
 * never end. After this time, the next service can still begin within an hour of its scheduled time.
 */
const BLOCKING_TIME_MAX: Millis = 2_700_000;
const MISSED_CHECK_MESSAGE =
  'the check did not start within an hour: no manager was available, or other services were being updated';
const describeRolledBack = (image: string, name: string): string =>
  `the newest image was rolled back, and is not tried again. To try it, use "swarm service update --image ${image} ${name}"`;
const describeQuestions = (questions: readonly Question[], image: string, name: string): string =>
  `the newest image needs your consent: use "swarm service update --image ${withoutDigest(image)} ${name}". ` +
  mergeQuestions(questions)
    .map(({ text }) => text)
    .join('. ');
const describeRateLimit = (until: Millis, reason: string): string =>
  `the registry has had too many requests, and is not asked before ${formatRfc3339(until)} (${reason})`;

function describeLoginFailure({ image, login }: ImageTag, name: string, reason: string): string {
  const what = login === '' ? 'asks for a login' : 'refuses the stored login, which may have expired';
  return `the registry ${what}. Use ${formatLoginSteps(image, name)} (${reason})`;
}

type NewerImage = Extract<TagCheckResult, { kind: 'new' }>;

export interface AutoUpdaterOptions extends LoopOptions, TagCheckOptions {
  /** Returns the questions that a user would get for this update. Throws the error with which it would be refused. */
  previewQuestions: (spec: ServiceSpec, signal: AbortSignal) => Promise<readonly Question[]>;
}

export class AutoUpdater extends KeyedLoop<AutoUpdaterOptions> {
  readonly name = 'auto-updater';
  readonly #checks = new TagChecker(this.options);

  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.services.values(), (service) => this.#enqueueService(service));
  }
  protected readonly watches: StoreEventHandlers = {
    service: (event) => (isEndOfUpdate(event) ? this.enqueueAll() : this.#enqueueService(event.object)),
  };
  #enqueueService({ id, spec }: Service): void {
    if (spec.auto_update !== '') this.enqueue(id);
  }

  protected async reconcile(id: string): Promise<void> {
    const { store, clock } = this.options;
    const service = store.view.services.get(id);
    if (!service || service.spec.auto_update === '') return;
    const { auto_update: schedule } = service.spec;
    const now = clock.now();
    /** Undefined if the status has no usable time for this schedule yet. The schedule then counts from now. */
    const checkedUpTo = findSettledTime(service.auto_update_status, schedule, now);
    if (checkedUpTo === undefined) return this.#writeStatus(service, {}, now);
    const { problem = '', retry_at = '' } = service.auto_update_status ?? {};
    const retryTime = retry_at === '' ? Infinity : parseTime(retry_at);
    /**
     * If no check is due yet, `lookAgain` is when to evaluate the schedule again. Otherwise `due` is the check's
     * scheduled time, or undefined if that time was missed.
     */
    const scheduled = computeNextDue(schedule, checkedUpTo, now);
    const next = Math.min(scheduled.lookAgain ?? now, retryTime);
    if (next > now) return this.enqueueAfter(id, next - now);
    if (service.stopped) return this.#writeStatus(service, {}, now);
    const due = scheduled.lookAgain === undefined ? scheduled.due : checkedUpTo;
    if (due === undefined) return this.#writeStatus(service, { problem: MISSED_CHECK_MESSAGE }, now);
    // The retry is too late, because other updates were in progress when it was due. Give it up, and keep the earlier
    // problem in the status.
    if (isTooLate(due, now)) return this.#writeStatus(service, { problem }, due);
    // Waits while another automatic update is in progress. The end of that update enqueues all services, so this check
    // may run before the delay is over.
    if ([...store.view.services.values()].some((other) => blocksOtherUpdates(other, now)))
      return this.enqueueAfter(id, SCHEDULE_RECHECK_INTERVAL);
    await this.#checkAndUpdate(service, due, scheduled.lookAgain === undefined ? due : retryTime);
  }

  /**
   * Asks the registry for a newer image, and applies it. A registry's response that was cached for another service is
   * reused if it is from `freshSince` or later.
   */
  async #checkAndUpdate(service: Service, due: Millis, freshSince: Millis): Promise<void> {
    const { name, labels, auto_update: schedule, task_template: task } = service.spec;
    const tag = getServiceTag(service);
    const currentDigest = getImageDigest(task.container_spec.image);
    /**
     * The current image, and the image of the last automatic update. If the latter is not the current one, it was
     * rolled back.
     */
    const knownDigests = [currentDigest, getImageDigest(service.auto_update_status?.image ?? '')];
    const revertedImage = this.options.store.view.stackBackups.get(labels[STACK_LABEL] ?? '')?.reverted_images[name];
    if (revertedImage !== undefined) knownDigests.push(getImageDigest(revertedImage));
    // A registry may take a minute to respond. A stopping manager does not wait for that.
    const result = await this.jobs.run((signal) =>
      raceWithAbort(this.#checks.check(tag, freshSince, knownDigests, signal), signal),
    );
    switch (result.kind) {
      case 'known':
        return this.#writeStatus(
          service,
          result.digest === currentDigest ? {} : { problem: describeRolledBack(tag.image, name) },
          due,
        );
      case 'new':
        return this.#updateUnlessAsked(service, result, due);
      case 'rate-limited':
        return this.#recordFailure(service, { problem: describeRateLimit(result.until, result.reason) }, due);
      case 'login-refused':
        return this.#recordFailure(service, { problem: describeLoginFailure(tag, name, result.reason) }, due);
      case 'failed':
        return this.#recordFailure(
          service,
          { problem: result.reason, retry_at: computeUpdateRetryTime(schedule, due, result.at) },
          due,
        );
    }
  }

  async #updateUnlessAsked(service: Service, newer: NewerImage, due: Millis): Promise<void> {
    const { previewQuestions, log, clock } = this.options;
    const { name, auto_update: schedule } = service.spec;
    const { image } = newer;
    const questions = await this.jobs.run((signal) =>
      previewQuestions(withImage(service.spec, newer), signal).catch((error: unknown) => {
        if (error instanceof SwarmError) return error;
        throw error;
      }),
    );
    if (questions instanceof SwarmError) {
      const retry_at = computeUpdateRetryTime(schedule, due, clock.now());
      return this.#recordFailure(service, { problem: questions.message, retry_at }, due);
    }
    if (questions.length > 0)
      return this.#writeStatus(service, { problem: describeQuestions(questions, image, name) }, due);
    log.info({ service: name, image }, 'updating a service to a newer image');
    return this.#writeStatus(service, { image }, due, newer);
  }

  #recordFailure(service: Service, status: { problem: string; retry_at?: string }, due: Millis): Promise<void> {
    const { problem } = status;
    if (problem !== service.auto_update_status?.problem)
      this.options.log.warn({ service: service.spec.name, problem }, 'cannot check for a newer image');
    return this.#writeStatus(service, status, due);
  }

  /**
   * Marks the scheduled checks up to `checkedUpTo` as done, and sets the newer image in the same write. Writes nothing
   * if a user has changed the service meanwhile.
   */
  async #writeStatus(
    { id, version }: Service,
    status: Partial<AutoUpdateStatus>,
    checkedUpTo: Millis,
    newerImage?: NewerImage,
  ): Promise<void> {
    const { store, clock } = this.options;
    await store.update((view) => {
      const stored = view.services.get(id);
      if (stored?.version.index !== version.index) return []; // the user's change has enqueued the service again
      const { auto_update: schedule } = stored.spec;
      const { image = '' } = stored.auto_update_status ?? {};
      const auto_update_status = {
        schedule,
        settled: formatRfc3339(checkedUpTo),
        image,
        problem: '',
        retry_at: '',
        ...status,
      };
      auto_update_status.problem = truncateToBytes(auto_update_status.problem, limits.status_text_bytes_max);
      const updateContext = { view, now: clock.now() };
      const change = newerImage && computeUpdate(updateContext, stored, withImage(stored.spec, newerImage));
      const update_status = isJob(stored.spec)
        ? null
        : createUpdateStatus(updateContext, 'updating', 'update to a newer image in progress');
      const updated = change && { ...change, update_status, ...CLEARED_VERSION_HISTORY };
      const object = { ...stored, ...updated, auto_update_status };
      return buildRevisionedWrites(updateContext, stored, object, { cause: 'auto_updated' });
    });
  }
}

function getServiceTag({ spec }: Service): ImageTag {
  const { container_spec: container } = spec.task_template;
  return { image: withoutDigest(container.image), login: selectRegistryLogin(container.image, container) };
}

function withImage(spec: ServiceSpec, { image, platforms }: NewerImage): ServiceSpec {
  const { container_spec, placement } = spec.task_template;
  const task_template = { ...spec.task_template, container_spec: { ...container_spec, image } };
  if (platforms.length > 0 || placement) task_template.placement = { ...(placement ?? makePlacement()), platforms };
  return { ...spec, task_template };
}

const isAutoUpdating = (service: Service): boolean =>
  service.spec.auto_update !== '' && isUpdating(service) && !service.stopped;

/** Whether other services must wait for the automatic update of this service. */
function blocksOtherUpdates(service: Service, now: Millis): boolean {
  const startedAt = parseTime(service.update_status?.started_at ?? '');
  return isAutoUpdating(service) && computeWaitEnd(startedAt, BLOCKING_TIME_MAX, now) > now;
}

function isEndOfUpdate(event: EventOf<'service'>): boolean {
  if (event.action === 'create') return false;
  if (event.action === 'remove') return isAutoUpdating(event.object);
  return isAutoUpdating(event.old) && !isAutoUpdating(event.object);
}
