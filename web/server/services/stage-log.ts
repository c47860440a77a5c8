/**
 * Records when each task entered each stage of its startup, for the web UI's waterfall chart of an update. The cluster
 * store keeps only a task's creation, start and last change, so the other times are known only for tasks that this
 * server has watched. All times are by the managers' clocks.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Task, TaskState } from '../../../proto/types.js';
import type { StageSpan, TaskStage } from '../../protocol/services.js';

interface StageTransition {
  stage: TaskStage | 'ended';
  at: Millis;
}

const STAGE_BY_STATE: Partial<Record<TaskState, TaskStage>> = {
  new: 'waiting',
  pending: 'waiting',
  assigned: 'placed',
  accepted: 'placed',
  preparing: 'pulling',
  ready: 'queued',
  starting: 'starting',
  running: 'running',
};

/** The states that a task reaches only after its node has tried to start its container. */
const STATES_AFTER_START: readonly TaskState[] = ['running', 'complete', 'failed'];

function getStage({ status, desired_state }: Task): StageTransition['stage'] {
  // A node does not report the state `starting` if the start is quick. The start begins when the managers ask for it.
  if (status.state === 'ready' && desired_state === 'running') return 'starting';
  return STAGE_BY_STATE[status.state] ?? 'ended';
}

export class StageLog {
  /**
   * By task id. Only tasks that were first seen before they ran are recorded. For the others, the task object has all
   * that is known.
   */
  readonly #transitions = new Map<string, StageTransition[]>();

  /** Must be called with every version of a task. */
  set(id: string, task: Task): void {
    const [transitions, stage] = [this.#transitions.get(id), getStage(task)];
    if (!transitions && stage !== 'running' && stage !== 'ended') this.#transitions.set(id, inferTransitions(task));
    const last = transitions?.at(-1);
    if (!transitions || !last || last.stage === stage) return;
    // A node skips the reports of states that pass quickly. The last span then covers several stages.
    const hasSkippedStages =
      ['placed', 'pulling'].includes(last.stage) && STATES_AFTER_START.includes(task.status.state);
    if (hasSkippedStages) last.stage = 'unknown';
    transitions.push({ stage, at: parseTime(task.updated_at) });
  }
  delete(id: string): void {
    this.#transitions.delete(id);
  }

  /** Returns contiguous spans, beginning at the task's creation. */
  listSpans(task: Task): StageSpan[] {
    const transitions = this.#transitions.get(task.id) ?? inferTransitions(task);
    let latest = -Infinity;
    // Keep the times monotonic, since a new leader's clock may be behind.
    const times = transitions.map(({ at }) => (latest = Math.max(latest, at)));
    return transitions.flatMap(({ stage, at }, i) =>
      stage === 'ended' ? [] : [{ stage, from: times[i] ?? at, to: times[i + 1] ?? null }],
    );
  }
}

/**
 * Returns the transitions that can be inferred from the task object alone. The stage `unknown` stands for the startup
 * stages that were not observed.
 */
function inferTransitions(task: Task): StageTransition[] {
  const [stage, created, updated] = [getStage(task), parseTime(task.created_at), parseTime(task.updated_at)];
  // States only move forward, so a waiting task has never been in another stage.
  if (stage === 'waiting') return [{ stage, at: created }];
  const transitions: StageTransition[] = [{ stage: 'unknown', at: created }];
  if (task.running_since !== '') transitions.push({ stage: 'running', at: parseTime(task.running_since) });
  if (stage === 'running') return transitions;
  // The managers also update a task after it has terminated, so prefer the node's timestamp if that is earlier.
  const at = stage === 'ended' ? Math.min(updated, parseTime(task.status.timestamp) || updated) : updated;
  return [...transitions, { stage, at }];
}
