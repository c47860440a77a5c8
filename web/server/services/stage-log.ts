/**
 * Records when each task entered each stage of its startup, for the waterfall chart. The store keeps only a task's
 * creation, start and last change, so the other times are known only for tasks that this server has watched. All times
 * are by the managers' clocks.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Task, TaskState } from '../../../proto/types.js';
import type { Span, Stage } from '../../protocol/services.js';

interface Mark {
  stage: Stage | 'ended';
  at: Millis;
}

const STAGES: Partial<Record<TaskState, Stage>> = {
  new: 'waiting',
  pending: 'waiting',
  assigned: 'placed',
  accepted: 'placed',
  preparing: 'pulling',
  ready: 'queued',
  starting: 'starting',
  running: 'running',
};

const stageOf = ({ status }: Task): Mark['stage'] => STAGES[status.state] ?? 'ended';

export class StageLog {
  /**
   * By task id. Only tasks that were first seen before they ran are recorded. For the others, the task object has all
   * that is known.
   */
  readonly #marks = new Map<string, Mark[]>();

  /** Must be called with every version of a task. */
  set(id: string, task: Task): void {
    const [marks, stage] = [this.#marks.get(id), stageOf(task)];
    if (!marks && stage !== 'running' && stage !== 'ended') this.#marks.set(id, storedMarks(task));
    if (marks && marks.at(-1)?.stage !== stage) marks.push({ stage, at: parseTime(task.updated_at) });
  }
  delete(id: string): void {
    this.#marks.delete(id);
  }

  /** Returns contiguous spans, beginning at the task's creation. */
  spansOf(task: Task): Span[] {
    const marks = this.#marks.get(task.id) ?? storedMarks(task);
    let reached = -Infinity;
    // Keep the times monotonic, since a new leader's clock may be behind.
    const times = marks.map(({ at }) => (reached = Math.max(reached, at)));
    return marks.flatMap(({ stage, at }, i) =>
      stage === 'ended' ? [] : [{ stage, from: times[i] ?? at, to: times[i + 1] ?? null }],
    );
  }
}

/** Returns the transitions that can be inferred from the task object alone. */
function storedMarks(task: Task): Mark[] {
  const [stage, created, updated] = [stageOf(task), parseTime(task.created_at), parseTime(task.updated_at)];
  // States only move forward, so a waiting task has never been in another stage.
  if (stage === 'waiting') return [{ stage, at: created }];
  const marks: Mark[] = [{ stage: 'unknown', at: created }];
  if (task.running_since !== '') marks.push({ stage: 'running', at: parseTime(task.running_since) });
  if (stage === 'running') return marks;
  // The managers also update a task after it has terminated, so prefer the node's timestamp if that is earlier.
  const at = stage === 'ended' ? Math.min(updated, parseTime(task.status.timestamp) || updated) : updated;
  return [...marks, { stage, at }];
}
