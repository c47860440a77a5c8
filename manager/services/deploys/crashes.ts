/**
 * Decides whether the tasks that a release has changed crash by its fault, after its deploy has ended. Pure.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getSlotKey } from '../../../model/convergence/observed.js';
import { recognizeContainerServer } from '../../../model/directories/servers.js';
import { usesService } from '../../../model/disruption/dependents.js';
import { isDuringStop } from '../../../model/health/planned-stops.js';
import { assessServiceHealth, hasFailed } from '../../../model/health/slots.js';
import { describeTaskFailure } from '../../../model/health/tasks.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getTaskReason } from '../../../model/reasons.js';
import { findLastTaskChange } from '../../../model/revision/service-history.js';
import { isTaskUp } from '../../../model/service/canary.js';
import { isJob } from '../../../model/service/mode.js';
import { FAILURE_FREE_MS } from '../../../model/service/monitor.js';
import { shouldHaveNoTasks, wasTakenDown } from '../../../model/service/stopped.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { hasCurrentContainerSpec } from '../../../model/task/up-to-date.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { listStopsAfterRelease, toHealthContext, type ReleaseEvidence, type ReleaseFault } from './faults.js';
import { listStackServices } from './stack.js';

/** A task's failure is not transient if the task has no successor after this time. */
const RESTART_GRACE_MS = 60_000;
/** Crashes must go on for longer than a database needs to restart, or the managers to notice a lost node. */
const CRASH_LOOP_MIN_MS = 30_000;

export interface CrashVerdict {
  fault: ReleaseFault;
  /** Whether the crashes are certain enough for a rollback: there are several, and they have not ended by themselves. */
  isCrashLoop: boolean;
}

/** Returns undefined unless a slot has crashed recently, and has done so before or has not been restarted. */
export function judgeCrashes(evidence: ReleaseEvidence, revision: StackRevision): CrashVerdict | undefined {
  const verdicts = listStackServices(evidence.view, revision.stack)
    .filter((service) => !isJob(service.spec) && !shouldHaveNoTasks(service))
    .flatMap((service) => judgeSlots(evidence, revision, service));
  return verdicts.find(({ isCrashLoop }) => isCrashLoop) ?? verdicts[0];
}

function judgeSlots(evidence: ReleaseEvidence, revision: StackRevision, service: Service): CrashVerdict[] {
  const { view, now, removedFailures = [], serviceMissingAt = -Infinity } = evidence;
  const { name } = service.spec;
  const tasks = [...removedFailures, ...view.tasks.byService(service.id)].filter(
    (task) => task.service_id === service.id && hasCurrentContainerSpec(task, service),
  );
  if (!tasks.some(hasCrashed) || !isChangedByRelease(view, revision, service)) return [];
  const outageEnd = Math.max(serviceMissingAt, findDependencyOutageEnd(evidence, revision, service));
  const since = Math.max(parseTime(revision.ended_at), outageEnd + RESTART_GRACE_MS);
  const otherStops = listStopsAfterRelease(evidence, revision, service).filter(
    (stop) => stop.service.id !== service.id,
  );
  const isOwnFailure = (time: Millis): boolean => time > since && !otherStops.some((stop) => isDuringStop(time, stop));
  const crashed = tasks
    .filter((task) => hasCrashed(task) && isOwnFailure(getEndTime(task)))
    .sort((a, b) => getEndTime(a) - getEndTime(b));
  // A new leader may lack the first tasks of a crash loop, but the recorded fault keeps their time.
  const { fault: recorded } = revision;
  const recordedAt = recorded?.kind === 'crashes' && recorded.service === name ? parseTime(recorded.at) : Infinity;
  return [...Map.groupBy(crashed, getSlotKey).values()].flatMap((failed) => {
    const last = failed.at(-1);
    if (!last || now >= getEndTime(last) + FAILURE_FREE_MS) return [];
    const isRepeated = failed.length > 1 || last.crashes > 0;
    const isGivenUp = isAbandoned(last, tasks, now);
    if (!isRepeated && !isGivenUp) return [];
    const beganAt = Math.min(...failed.map(getEndTime), isOwnFailure(recordedAt) ? recordedAt : Infinity);
    const text = `the tasks of service ${name} fail: ${describeTaskFailure(last)}`;
    return {
      fault: { kind: 'crashes', service: name, text, at: formatRfc3339(now) },
      isCrashLoop: isGivenUp ? isRepeated || crashed.length > 1 : getEndTime(last) - beganAt >= CRASH_LOOP_MIN_MS,
    };
  });
}

const isChangedByRelease = (view: StoreView, { stack, number }: StackRevision, { id, spec }: Service): boolean =>
  spec.labels[STACK_LABEL] === stack &&
  findLastTaskChange(view.serviceRevisions.byService(id))?.stack_revision === number;

/**
 * Returns when a dependency of the service was last down since the deploy, or -Infinity. Its address may be in a secret,
 * so each database of the stack counts. One that the release has changed, or that uses the service in turn, may be down
 * because of the release, and excuses nothing.
 */
function findDependencyOutageEnd(moment: StoreMoment, revision: StackRevision, { id, spec }: Service): Millis {
  const { view } = moment;
  const isDatabase = ({ spec: { labels, task_template: task } }: Service): boolean =>
    labels[STACK_LABEL] === revision.stack && recognizeContainerServer(task.container_spec) !== undefined;
  const ends = [...view.services.values()]
    .filter((other) => other.id !== id && !isJob(other.spec))
    .filter((other) => isDatabase(other) || usesService(spec, other.spec, view.services))
    .filter((other) => !isChangedByRelease(view, revision, other) && !usesService(other.spec, spec, view.services))
    .map((other) => findOutageEnd(moment, other));
  return Math.max(...ends.filter((end) => end > parseTime(revision.ended_at)));
}

/** Returns the present if the service is down, and otherwise the start of its oldest task that serves. */
function findOutageEnd(moment: StoreMoment, service: Service): Millis {
  const { up, wanted } = assessServiceHealth(service, toHealthContext(moment));
  if (up === 0) return wanted > 0 || wasTakenDown(service) ? moment.now : -Infinity;
  const serving = [...moment.view.tasks.byService(service.id)].filter((task) => isDesiredToRun(task) && isTaskUp(task));
  return Math.min(...serving.map(({ running_since }) => parseTime(running_since)));
}

const getEndTime = ({ updated_at }: Task): Millis => parseTime(updated_at);

/**
 * A failure to start is not a crash: all tasks of the release have started once, so the node must lack something, such
 * as data or space.
 */
const hasCrashed = (task: Task): boolean =>
  hasFailed(task) && task.status.state !== 'rejected' && getTaskReason(task.status) !== 'start_failed';

/** Whether the restart policy has given up on the slot: its last failed task has got no successor in time. */
const isAbandoned = (last: Task, tasks: readonly Task[], now: Millis): boolean =>
  last.desired_state !== 'remove' &&
  now >= getEndTime(last) + RESTART_GRACE_MS &&
  !tasks.some((task) => getSlotKey(task) === getSlotKey(last) && task.created_at > last.created_at);
