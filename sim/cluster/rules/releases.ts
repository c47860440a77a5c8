/** The rules for releases of the shop. They judge by what tasks have done, and not by the outcomes in revisions. */
import { must } from '../../../lib/assert.js';
import type { Commit, StoreEvent, StoreView } from '../../../manager/store/types.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isAfter, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import { rule } from '../../context.js';
import { MIGRATE, releaseOf, STACK, WEB, WORKER } from '../users/shop.js';

const isSound = ({ spec }: Task): boolean => ['good:1', 'slow:1'].includes(spec.container_spec.image);

export class ReleaseRules {
  /** What has happened, so that a test can see that the rules had something to check. */
  readonly counts = { succeeded: 0, failed: 0, rollbacks: 0, canaries: 0 };
  readonly #trace: (line: string) => void;
  /** The newest release whose migration has ended well. */
  #schema = 0;
  /** The newest release that the web service has had. */
  #newest = 0;
  /** The release of the web service that may run only as canaries, since no user has promoted it. */
  #unpromoted: number | undefined;
  /** Whether the web service has a version that served in all slots when a deploy succeeded. */
  #hasGoodVersion = false;
  /** Whether a version that crashes has been seen running. It may then count as good. */
  #hasDoubtfulVersion = false;
  #hasChangesByHand = false;
  /** The releases that a user has returned to, although the plan has warned of a missing migration. */
  readonly #warned = new Set<number>();

  constructor(trace: (line: string) => void) {
    this.#trace = trace;
  }

  notePromotion(release: number): void {
    if (release === this.#unpromoted) this.#unpromoted = undefined;
  }
  noteWarning(release: number): void {
    this.#warned.add(release);
  }
  noteChangeByHand(): void {
    this.#hasChangesByHand = true;
  }

  noteCommit({ events }: Commit, view: StoreView): void {
    for (const event of events) {
      if (event.kind === 'task' && event.action !== 'remove') this.#noteTask(event, view);
      else if (event.kind === 'service' && event.object.spec.name === WEB) this.#noteWeb(event, view);
      else if (event.kind === 'stack_revision' && event.action !== 'remove') this.#noteRevision(event, view);
    }
  }

  #noteTask({ action, object: task }: StoreEvent & { kind: 'task' }, view: StoreView): void {
    const { service_name: name, status } = task;
    const release = releaseOf(task.spec);
    if (name === MIGRATE) {
      if (status.state === 'complete') this.#schema = Math.max(this.#schema, release);
      if (action === 'create' && !this.#hasChangesByHand) checkRun(release, view);
    }
    if (name !== WEB && name !== WORKER) return;
    const isMigrated = release <= this.#schema || this.#warned.has(release) || !isAfter(status.state, 'new');
    rule(isMigrated, 'dependencies first', () => `${name} starts release ${release}; the schema is ${this.#schema}`);
    if (name !== WEB) return;
    if (status.state === 'running' && !isSound(task)) this.#hasDoubtfulVersion = true;
    if (action !== 'create') return;
    if (task.canary) this.counts.canaries++;
    rule(task.canary || release !== this.#unpromoted, 'only canaries', () => `release ${release} was not promoted`);
  }

  #noteWeb(event: StoreEvent & { kind: 'service' }, view: StoreView): void {
    const { id, spec, update_status: status } = event.object;
    if (event.action === 'remove') this.#hasGoodVersion = false;
    const release = releaseOf(spec.task_template);
    if (event.action === 'update' && releaseOf(event.old.spec.task_template) === release) return;
    const isNew = release > this.#newest && status?.state !== 'rollback_started';
    // If all tasks of a version have failed soon after their start, nothing is left to keep beside canaries.
    const isStable = (task: Task): boolean =>
      isDesiredToRun(task) && !task.canary && (task.running_since !== '' || task.ran_well);
    const serves = [...view.tasks.byService(id)].some(isStable);
    this.#newest = Math.max(this.#newest, release);
    this.#unpromoted =
      isNew && serves && this.#hasGoodVersion && spec.canary?.promote_after === 0 ? release : undefined;
  }

  #noteRevision(event: StoreEvent & { kind: 'stack_revision' }, view: StoreView): void {
    const { number, cause, restores, state, message } = event.object;
    if (event.action === 'update' && event.old.state === state) return;
    this.#trace(`revision ${number} (${cause}${restores ? ` to ${restores}` : ''}) is ${state} ${message}`);
    if (event.action === 'create' && cause === 'rolled_back') this.counts.rollbacks++;
    if (state === 'failed' || state === 'succeeded') this.counts[state]++;
    const web = view.services.byName(WEB);
    if (state === 'succeeded' && web && servesFully(web, view)) this.#hasGoodVersion = true;
  }

  /** Checks that the shop serves without any user's help, whatever has become of the last release. */
  checkHealed(view: StoreView): void {
    const web = view.services.byName(WEB);
    if (!this.#hasGoodVersion || this.#hasDoubtfulVersion || !web) return;
    rule(servesFully(web, view), 'the last good version heals', () => told(web, view));
  }

  /** Checks that the last deploy has ended, and that it was rolled back or is wholly in force. */
  checkEnded(view: StoreView): void {
    const last = view.stackRevisions.byStack(STACK).at(-1);
    if (!last) return;
    const mustEnd = last.rollback_on_failure || last.timeout > 0 || last.cause === 'rolled_back';
    rule(!mustEnd || !isRevisionInProgress(last), 'deploys end', () => `revision ${last.number} is ${last.state}`);
    if (this.#hasChangesByHand) return;
    const isGivenUp = last.rollback_on_failure && last.state !== 'succeeded';
    rule(!isGivenUp, 'wholly new or old', () => `revision ${last.number} is ${last.state}, and was not rolled back`);
    if (last.state === 'succeeded') checkWhole(last, view);
  }
}

/** Checks that a migration does not run for a return to a release that had succeeded. */
function checkRun(release: number, view: StoreView): void {
  const history = view.stackRevisions.byStack(STACK);
  const last = history.at(-1);
  const target = history.find(({ number }) => number === last?.restores);
  const job = target?.services.find(({ name }) => name === MIGRATE);
  const isOld = target?.state === 'succeeded' && job !== undefined && releaseOf(job.task_template) === release;
  rule(!isOld, 'no old migration', () => `the migration of release ${release} runs again`);
}

/** Checks that the stack has the services of the revision, and that each wants only tasks of its version there. */
function checkWhole({ number, services }: StackRevision, view: StoreView): void {
  const live = [...view.services.values()].filter(({ spec }) => spec.name.startsWith(`${STACK}_`));
  const names = (specs: readonly { name: string }[]): string =>
    specs
      .map(({ name }) => name)
      .sort()
      .join();
  const has = names(live.map(({ spec }) => spec));
  rule(has === names(services), 'wholly new or old', () => `the stack has ${has} after revision ${number}`);
  for (const service of live) {
    const release = releaseOf(
      must(
        services.find(({ name }) => name === service.spec.name),
        'its part',
      ).task_template,
    );
    const templates = [...view.tasks.byService(service.id)].filter(isDesiredToRun).map(({ spec }) => spec);
    const isOfRelease = [service.spec.task_template, ...templates].every((one) => releaseOf(one) === release);
    rule(isOfRelease, 'wholly new or old', () => `revision ${number} has release ${release}; ${told(service, view)}`);
  }
}

function servesFully({ id, spec }: Service, view: StoreView): boolean {
  const serving = [...view.tasks.byService(id)].filter(
    (task) => isDesiredToRun(task) && task.status.state === 'running' && isSound(task),
  );
  return new Set(serving.map(({ slot }) => slot)).size === spec.mode.replicated?.replicas;
}

function told({ id, spec, update_status: status }: Service, view: StoreView): string {
  const tasks = [...view.tasks.byService(id)].map(
    (task) =>
      `slot ${task.slot}${task.canary ? ' canary' : ''} release ${releaseOf(task.spec)} wanted ${task.desired_state} is ${task.status.state}`,
  );
  return `${spec.name} has release ${releaseOf(spec.task_template)} (${status?.state} ${status?.message}): ${tasks.join('; ')}`;
}
