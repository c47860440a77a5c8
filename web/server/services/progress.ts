/**
 * Computes, for the web UI, the progress of a service's update or of a job's run, with a waterfall chart of the time
 * that each task spent in each stage. Whether the service has converged is decided by model/convergence, whose result
 * is a `verdict`. In the state `holding`, canaries are up and wait for a user to promote them. `MirrorState` is the
 * server's cache of the cluster state.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { formatCount, pluralize } from '../../../lib/format.js';
import { evaluateConvergence, listSlotErrors } from '../../../model/convergence/converge.js';
import { createObservedState, type ConvergenceVerdict } from '../../../model/convergence/observed.js';
import { hasFailed } from '../../../model/health/slots.js';
import { getUpdateReason } from '../../../model/reasons.js';
import { getCanaryPhase, isInCanaryTrial } from '../../../model/service/canary.js';
import { isJobService, isInCurrentRun } from '../../../model/service/job-runs.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { WaterfallBar, ServiceRolloutProgress, StageSpan } from '../../protocol/services.js';
import type { MirrorState } from '../mirror.js';
import { getEndKind, formatTaskLabel, listTasksByAge } from './tasks.js';

/** A completed update is shown for this long. */
const SHOW_COMPLETED_MS: Millis = 30 * 60_000;
const BARS_MAX = 24;
const ERRORS_MAX = 3;
const SENTENCE_BYTES_MAX = 600;

export function computeProgress(service: Service, state: MirrorState, now: Millis): ServiceRolloutProgress | null {
  if (service.stopped) return null;
  return isJobService(service) ? computeJobProgress(service, state) : computeUpdateProgress(service, state, now);
}

function computeUpdateProgress(service: Service, state: MirrorState, now: Millis): ServiceRolloutProgress | null {
  const { update_status: status } = service;
  if (!status || status.state === 'none') return null;
  const { state: progressState, until } = getUpdateState(service);
  if (progressState === 'completed' && now - parseTime(status.completed_at) > SHOW_COMPLETED_MS) return null;
  const tasks = listTasksByAge(service, state);
  const verdict = assessConvergence(service, tasks, state);
  const since = parseTime(status.started_at);
  const of = status.state.startsWith('rollback') ? 'rollback' : 'update';
  const [noun, verb] = verdict.ofCanaries
    ? [pluralize(verdict.wanted, 'canary', 'canaries'), 'up']
    : [pluralize(verdict.wanted, 'task'), `on the ${of === 'update' ? 'new' : 'earlier'} version`];
  const updateTasks = tasks.filter(({ created_at }) => parseTime(created_at) >= since);
  return {
    of,
    state: progressState,
    done: verdict.running,
    wanted: verdict.wanted,
    count: `${verdict.running} of ${verdict.wanted} ${noun} ${verb}`,
    sentences: normalizeMessages(
      findNotableMessage(service, updateTasks),
      verdict.pause,
      ...(progressState === 'completed' ? [] : listObstacles(verdict)),
    ),
    since,
    ...buildWaterfall(updateTasks, state, until),
  };
}

/** Returns the update's status message, unless it only says that the update is in progress or has completed. */
function findNotableMessage(service: Service, tasks: readonly Task[]): string | undefined {
  const reason = getUpdateReason(service.update_status);
  const isRoutine =
    reason === 'in_progress' ? !isInCanaryTrial(service) : reason === 'completed' && !tasks.some(hasFailed);
  return isRoutine ? undefined : service.update_status?.message;
}

function getUpdateState(service: Service): Pick<ServiceRolloutProgress, 'state' | 'until'> {
  const { update_status: status, updated_at } = service;
  // An update is paused when its tasks have failed. The time of the pause is not stored, so the time of the service's
  // last change is used.
  if (isUpdatePaused(service)) return { state: 'failed', until: parseTime(updated_at) };
  if (!isUpdating(service)) return { state: 'completed', until: parseTime(status?.completed_at || updated_at) };
  if (getCanaryPhase(service) !== 'holding') return { state: 'under_way', until: null };
  return { state: 'holding', until: parseTime(status?.canary?.since ?? updated_at) };
}

function computeJobProgress(service: Service, state: MirrorState): ServiceRolloutProgress | null {
  const runTasks = listTasksByAge(service, state).filter((task) => isInCurrentRun(task, service));
  const verdict = assessConvergence(service, runTasks, state);
  if (!service.job_status || verdict.wanted === 0) return null;
  const since = parseTime(service.job_status.last_execution);
  const isFinished = verdict.phase !== 'waiting';
  const endTimes = runTasks.map((task) => state.stages.listSpans(task).at(-1)?.to ?? since);
  return {
    of: 'run',
    state: !isFinished ? 'under_way' : verdict.phase === 'failed' ? 'failed' : 'completed',
    done: verdict.running,
    wanted: verdict.wanted,
    count: `${verdict.running} of ${formatCount(verdict.wanted, 'task')} done`,
    sentences: normalizeMessages(...(isFinished ? [verdict.message] : listObstacles(verdict))),
    since,
    ...buildWaterfall(runTasks, state, isFinished ? endTimes.reduce((a, b) => Math.max(a, b), since) : null),
  };
}

function assessConvergence(service: Service, tasks: readonly Task[], { nodes }: MirrorState): ConvergenceVerdict {
  const observed = { ...createObservedState(), nodes, synced: true };
  observed.services.set(service.id, service);
  observed.tasks.set(service.id, new Map(tasks.map((task) => [task.id, task])));
  return evaluateConvergence(observed, service.id);
}

/**
 * Returns what keeps the service from converging. `loop` is the message about a crash loop, if the service waits only
 * for that.
 */
const listObstacles = (verdict: ConvergenceVerdict): string[] =>
  verdict.loop === undefined ? listSlotErrors(verdict).slice(0, ERRORS_MAX) : [verdict.loop];

const normalizeMessages = (...texts: (string | undefined)[]): string[] =>
  [...new Set(texts)].flatMap((text) =>
    text ? [truncateToBytes(text.replace(/^task: /, 'a task has failed: '), SENTENCE_BYTES_MAX)] : [],
  );

type Waterfall = Pick<ServiceRolloutProgress, 'until' | 'bars' | 'moreBars' | 'means'>;

function buildWaterfall(tasks: readonly Task[], state: MirrorState, until: Millis | null): Waterfall {
  const allBars = tasks.map((task) => buildBar(task, state, until ?? Infinity)).filter(({ spans }) => spans.length > 0);
  const isFailed = ({ end }: WaterfallBar): boolean => end === 'failed' || end === 'rejected';
  const shownBars = new Set(allBars.toSorted((a, b) => Number(isFailed(a)) - Number(isFailed(b))).slice(-BARS_MAX));
  const finishedSpans = allBars.flatMap(({ spans }) => spans).filter(({ to }) => to !== null);
  return {
    until,
    bars: allBars.filter((bar) => shownBars.has(bar)),
    moreBars: allBars.length - shownBars.size,
    means: [...Map.groupBy(finishedSpans, ({ stage }) => stage)].map(([stage, spans]) => ({
      stage,
      span: Math.round(spans.reduce((sum, { from, to }) => sum + (to ?? from) - from, 0) / spans.length),
    })),
  };
}

/** Returns the task's bar as it was at the time `until`. */
function buildBar(task: Task, state: MirrorState, until: Millis): WaterfallBar {
  const spans = state.stages
    .listSpans(task)
    .filter(({ from }) => from <= until)
    .map((span): StageSpan => (span.to !== null && span.to > until ? { ...span, to: null } : span));
  return {
    id: task.id,
    label: formatTaskLabel(task, state),
    spans,
    end: spans.at(-1)?.to === null ? null : getEndKind(task),
  };
}
