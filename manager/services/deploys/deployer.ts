/**
 * Runs the deploys of stacks on the leader, so that they do not depend on the command that began them. A deploy is
 * stored as a revision of its stack. The running result of a deploy is called its release. If the release's tasks crash
 * or answer with HTTP errors, that is recorded as the revision's `fault`. A folder conversion is a deploy that copies
 * host folders into volumes.
 *
 * - Owns: the state, fault and folders of each stack's last revision; which revisions of stacks are kept.
 * - Watches: revisions of stacks; services, tasks and nodes while a revision is in progress; removals in stacks;
 *   versions of services that fail or become stable; periodically, the tasks and HTTP error rates of a release in its
 *   first minutes.
 * - Writes: services as a revision specifies them; the revision's progress and result; the revision of an automatic
 *   rollback; removals; the stop of services and the new volumes for a folder conversion; the former routes of
 *   services; unchanged tasks, as a condition of a deploy's success.
 * - Never: rolls back a rollback; undoes what a user has changed meanwhile; changes a volume, secret, config or
 *   network.
 */
import { getErrorMessage } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isUpdateOnlyMonitoring } from '../../../model/service/update-state.js';
import type { RouteResponseStats } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { FolderConverter } from './converter.js';
import { decideDeploy, type DeployDecision } from './decide.js';
import { hasExternalCause, isMissingService, type ExternalCauses } from './faults.js';
import { DeployObserver, type DeployObservation } from './observer.js';
import type { QueryProxies, LatestRequestCounts } from './proxies.js';
import { getWatchEnd } from './revision.js';
import { listStackServices } from './stack.js';

/** Events are debounced, since they come in bursts and each check goes through all tasks of the stack. */
const DEBOUNCE_MS = 200;
/** For each stack. That is enough for two crashes in each slot of a large service. */
const REMOVED_FAILURES_MAX = 500;

/** The end of a service's update, or the exit of an old task after it, ends most deploys. So neither is debounced. */
const hasFinishedUpdate = (service: Service | undefined): boolean =>
  service !== undefined && (service.update_status?.reason_code === 'completed' || isUpdateOnlyMonitoring(service));

export interface DeployerOptions extends LoopOptions {
  /** The request and error counts of the services' routes. */
  requestStats: RouteResponseStats;
  /** Queries the proxies for their latest counts, which spares a deploy the wait for the nodes' next reports. */
  askProxies: QueryProxies;
  callNode: CallNode;
}

export class Deployer extends KeyedLoop<DeployerOptions> {
  readonly name = 'deployer';
  /** One observer for each stack whose last revision is in progress. */
  readonly #observers = new Map<string, DeployObserver>();
  /**
   * The request counts that the nodes' HTTP proxies have returned. They are queried once for each deploy. An entry with
   * the value undefined means that they were asked, and have not responded.
   */
  readonly #latestCounts = new WeakMap<DeployObserver, LatestRequestCounts | undefined>();
  /**
   * By stack: when its errors last had a cause other than its release. Only in memory, like the request counts to which
   * it applies.
   */
  readonly #externalCauses = new Map<string, ExternalCauses>();
  /** By stack: the failed tasks that were deleted while its release is watched. A short task history keeps no crash. */
  readonly #removedFailures = new Map<string, Task[]>();
  /**
   * The stacks whose services still have the HTTP routes from before a deploy (`former_routes`), until the new tasks
   * work. That may happen even after the deploy has failed.
   */
  readonly #stacksMovingRoutes = new Set<string>();

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock, random, requestStats } = this.options;
    const { index } = store.view;
    if (listStackServices(store.view, stack).some(({ former_routes }) => former_routes))
      this.#stacksMovingRoutes.add(stack);
    else this.#stacksMovingRoutes.delete(stack);
    const observation = this.#observe(stack);
    if (observation.againMs !== undefined) this.enqueueAfter(stack, observation.againMs);
    const observer = this.#observers.get(stack);
    const latestCounts = observer && this.#latestCounts.get(observer);
    if (!this.#isWatched(stack)) this.#removedFailures.delete(stack);
    const removedFailures = this.#removedFailures.get(stack);
    const evidence = { requestStats, latest: latestCounts, removedFailures, ...this.#trackExternalCauses(stack) };
    let decision: DeployDecision = { changes: [] };
    await store.update((view) => {
      // If the cluster store has changed since the observation, as after a rejected write, decide nothing.
      decision =
        view.index === index
          ? decideDeploy({ view, now: clock.now(), ...evidence, newId: () => generateId(random) }, stack, observation)
          : { changes: [], recheckAt: clock.now() };
      return decision.changes;
    });
    if (decision.recheckAt !== undefined) this.enqueueAfter(stack, decision.recheckAt - clock.now());
    if (decision.servicesToQuery && observer) this.#queryProxies(stack, observer, decision.servicesToQuery);
    if (decision.revisionToConvert) this.#startConversion(decision.revisionToConvert);
  }

  #startConversion(revision: StackRevision): void {
    const key = `folders of ${revision.stack}`;
    if (this.jobs.has(key)) return;
    const converter = new FolderConverter({ ...this.options, jobs: this.jobs }, revision);
    this.jobs.start(
      key,
      () => converter.run(),
      () => this.enqueue(revision.stack),
    );
  }

  #queryProxies(stack: string, observer: DeployObserver, serviceIds: string[]): void {
    const { askProxies, log } = this.options;
    if (this.#latestCounts.has(observer) || this.jobs.has(stack)) return;
    this.#latestCounts.set(observer, undefined);
    this.jobs.start(stack, async () => {
      try {
        this.#latestCounts.set(
          observer,
          await this.jobs.runWithTimeout(SAMPLE_INTERVAL, (signal) => askProxies(serviceIds, signal)),
        );
        this.enqueue(stack);
      } catch (error) {
        log.debug(
          { stack, reason: getErrorMessage(error) },
          'a proxy does not answer, so the deploy waits for its samples',
        );
      }
    });
  }

  /**
   * Records and returns when the stack's errors last had a cause other than its release, such as a lost node or a
   * stopped service.
   */
  #trackExternalCauses(stack: string): ExternalCauses | undefined {
    const [view, now] = [this.options.store.view, this.options.clock.now()];
    const last = view.stackRevisions.byStack(stack).at(-1);
    if (!last) return void this.#externalCauses.delete(stack);
    const causes = this.#externalCauses.get(stack) ?? {};
    if (hasExternalCause(view, last)) causes.externalCauseAt = now;
    if (isMissingService({ view, now }, last)) causes.serviceMissingAt = now;
    this.#externalCauses.set(stack, causes);
    return causes;
  }

  #isWatched(stack: string): boolean {
    const last = this.options.store.view.stackRevisions.byStack(stack).at(-1);
    return last !== undefined && this.options.clock.now() < getWatchEnd(last);
  }

  #noteRemoved(task: Task): void {
    const stack = task.service_labels[STACK_LABEL] ?? '';
    this.#observers.get(stack)?.noteRemoved(task);
    if (task.status.state === 'failed' && this.#isWatched(stack))
      this.#removedFailures.set(
        stack,
        [...(this.#removedFailures.get(stack) ?? []), task].slice(-REMOVED_FAILURES_MAX),
      );
  }

  #observe(stack: string): DeployObservation {
    const { store, clock } = this.options;
    const last = store.view.stackRevisions.byStack(stack).at(-1);
    if (!last || !isRevisionInProgress(last)) {
      this.#observers.delete(stack);
      return {};
    }
    const existing = this.#observers.get(stack);
    const observer = existing?.isObserving(last) ? existing : new DeployObserver(clock, last);
    this.#observers.set(stack, observer);
    return observer.observe(store.view, last);
  }

  protected enqueueAll(): void {
    this.#observers.clear();
    const { stackRevisions, removedObjects, stackDefinitions } = this.options.store.view;
    for (const table of [stackRevisions, removedObjects, stackDefinitions])
      for (const { stack } of table.values()) this.enqueue(stack);
  }

  /**
   * What triggers a reconciliation. A `removed_object` is an object of a stack that a user has removed, and that a
   * rollback may need. A service revision's outcome is 'untried' until its version has failed or become stable.
   */
  protected readonly watches: StoreEventHandlers = {
    stack_revision: ({ object }) => this.enqueue(object.stack),
    removed_object: ({ object }) => this.enqueue(object.stack),
    node: () => this.#observers.forEach((_, stack) => this.enqueueAfter(stack, DEBOUNCE_MS)),
    task: ({ action, object }) => {
      if (action === 'remove') this.#noteRemoved(object);
      const hasStopped = action === 'update' && object.status.state === 'shutdown';
      const service = this.options.store.view.services.get(object.service_id);
      this.#enqueueStack(object.service_labels, false, hasStopped && hasFinishedUpdate(service));
    },
    service: ({ action, object }) =>
      this.#enqueueStack(object.spec.labels, action === 'remove', hasFinishedUpdate(object)),
    service_revision: ({ object }) => this.#enqueueStack(object.spec.labels, object.outcome !== 'untried'),
    network: ({ action, object }) => this.#enqueueStack(object.spec.labels, action === 'remove'),
    secret: ({ action, object }) => this.#enqueueStack(object.spec.labels, action === 'remove'),
    config: ({ action, object }) => this.#enqueueStack(object.spec.labels, action === 'remove'),
  };
  #enqueueStack(labels: Record<string, string>, mayChangeHistory: boolean, isUrgent = false): void {
    const stack = labels[STACK_LABEL];
    if (stack !== undefined && (mayChangeHistory || this.#observers.has(stack) || this.#stacksMovingRoutes.has(stack)))
      this.enqueueAfter(stack, isUrgent ? 0 : DEBOUNCE_MS);
  }
}
