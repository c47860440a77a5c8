/**
 * Computes the progress of a service's update or of a job's run, with a waterfall of the time that each task spent in
 * each stage. Whether the service has converged is decided by model/convergence.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { counted, plural } from '../../../lib/format.js';
import { groupBy } from '../../../lib/group-by.js';
import { assess, slotErrors } from '../../../model/convergence/converge.js';
import { emptyObserved, type Verdict } from '../../../model/convergence/observed.js';
import { hasFailed } from '../../../model/health/slots.js';
import { updateReason } from '../../../model/reasons.js';
import { canaryPhase, isOnTrial } from '../../../model/service/canary.js';
import { isJob, isOfCurrentRun } from '../../../model/service/job-runs.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Bar, Progress, Span } from '../../protocol/services.js';
import type { State } from '../mirror.js';
import { endOf, labelOf, tasksOf } from './tasks.js';

/** A completed update is shown for this long. */
const RECENT: Millis = 30 * 60_000;
const BARS_MAX = 24;
const ERRORS_MAX = 3;
const SENTENCE_BYTES_MAX = 600;

export function progressOf(service: Service, state: State, now: Millis): Progress | null {
  if (service.stopped) return null;
  return isJob(service) ? runOf(service, state) : updateOf(service, state, now);
}

function updateOf(service: Service, state: State, now: Millis): Progress | null {
  const { update_status: status } = service;
  if (!status || status.state === 'none') return null;
  const { state: stands, until } = standingOf(service);
  if (stands === 'completed' && now - parseTime(status.completed_at) > RECENT) return null;
  const all = tasksOf(service, state);
  const verdict = verdictOf(service, all, state);
  const since = parseTime(status.started_at);
  const of = status.state.startsWith('rollback') ? 'rollback' : 'update';
  const [noun, verb] = verdict.ofCanaries
    ? [plural(verdict.wanted, 'canary', 'canaries'), 'up']
    : [plural(verdict.wanted, 'task'), `on the ${of === 'update' ? 'new' : 'earlier'} version`];
  const own = all.filter(({ created_at }) => parseTime(created_at) >= since);
  return {
    of,
    state: stands,
    done: verdict.running,
    wanted: verdict.wanted,
    count: `${verdict.running} of ${verdict.wanted} ${noun} ${verb}`,
    sentences: sentencesOf(
      newsOf(service, own),
      verdict.pause,
      ...(stands === 'completed' ? [] : obstaclesOf(verdict)),
    ),
    since,
    ...waterfallOf(own, state, until),
  };
}

/** Returns the update's status message, unless it only says that the update is in progress or has completed. */
function newsOf(service: Service, tasks: readonly Task[]): string | undefined {
  const reason = updateReason(service.update_status);
  const isUsual = reason === 'in_progress' ? !isOnTrial(service) : reason === 'completed' && !tasks.some(hasFailed);
  return isUsual ? undefined : service.update_status?.message;
}

function standingOf(service: Service): Pick<Progress, 'state' | 'until'> {
  const { update_status: status, updated_at } = service;
  // The time of a pause is not stored, so the service's last change stands in for it.
  if (isUpdatePaused(service)) return { state: 'failed', until: parseTime(updated_at) };
  if (!isUpdating(service)) return { state: 'completed', until: parseTime(status?.completed_at || updated_at) };
  if (canaryPhase(service) !== 'holding') return { state: 'under_way', until: null };
  return { state: 'holding', until: parseTime(status?.canary?.since ?? updated_at) };
}

function runOf(service: Service, state: State): Progress | null {
  const run = tasksOf(service, state).filter((task) => isOfCurrentRun(task, service));
  const verdict = verdictOf(service, run, state);
  if (!service.job_status || verdict.wanted === 0) return null;
  const since = parseTime(service.job_status.last_execution);
  const isOver = verdict.phase !== 'waiting';
  const ends = run.map((task) => state.stages.spansOf(task).at(-1)?.to ?? since);
  return {
    of: 'run',
    state: !isOver ? 'under_way' : verdict.phase === 'failed' ? 'failed' : 'completed',
    done: verdict.running,
    wanted: verdict.wanted,
    count: `${verdict.running} of ${counted(verdict.wanted, 'task')} done`,
    sentences: sentencesOf(...(isOver ? [verdict.message] : obstaclesOf(verdict))),
    since,
    ...waterfallOf(run, state, isOver ? ends.reduce((a, b) => Math.max(a, b), since) : null),
  };
}

function verdictOf(service: Service, tasks: readonly Task[], { nodes }: State): Verdict {
  const seen = { ...emptyObserved(), nodes, synced: true };
  seen.services.set(service.id, service);
  seen.tasks.set(service.id, new Map(tasks.map((task) => [task.id, task])));
  return assess(seen, service.id);
}

const obstaclesOf = (verdict: Verdict): string[] =>
  verdict.loop === undefined ? slotErrors(verdict).slice(0, ERRORS_MAX) : [verdict.loop];

const sentencesOf = (...texts: (string | undefined)[]): string[] =>
  [...new Set(texts)].flatMap((text) =>
    text ? [cut(text.replace(/^task: /, 'a task has failed: '), SENTENCE_BYTES_MAX)] : [],
  );

type Waterfall = Pick<Progress, 'until' | 'bars' | 'moreBars' | 'means'>;

function waterfallOf(tasks: readonly Task[], state: State, until: Millis | null): Waterfall {
  const all = tasks.map((task) => barOf(task, state, until ?? Infinity)).filter(({ spans }) => spans.length > 0);
  const isFailed = ({ end }: Bar): boolean => end === 'failed' || end === 'rejected';
  const chosen = new Set(all.toSorted((a, b) => Number(isFailed(a)) - Number(isFailed(b))).slice(-BARS_MAX));
  const closed = all.flatMap(({ spans }) => spans).filter(({ to }) => to !== null);
  return {
    until,
    bars: all.filter((bar) => chosen.has(bar)),
    moreBars: all.length - chosen.size,
    means: [...groupBy(closed, ({ stage }) => stage)].map(([stage, spans]) => ({
      stage,
      span: Math.round(spans.reduce((sum, { from, to }) => sum + (to ?? from) - from, 0) / spans.length),
    })),
  };
}

/** Returns the task's bar as it was at the time `until`. */
function barOf(task: Task, state: State, until: Millis): Bar {
  const spans = state.stages
    .spansOf(task)
    .filter(({ from }) => from <= until)
    .map((span): Span => (span.to !== null && span.to > until ? { ...span, to: null } : span));
  return {
    id: task.id,
    label: labelOf(task, state),
    spans,
    end: spans.at(-1)?.to === null ? null : endOf(task),
  };
}
