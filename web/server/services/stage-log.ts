/**
 * When each task has entered each stage. The store keeps only its creation, its start and its last change, so the rest is
 * known only for tasks that the mirror has watched. All times are the managers'.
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
  /** Only of tasks that were seen before they ran. The others tell all that is known of them. */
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

  /** The spans have no gaps, and begin with the task's creation. */
  spansOf(task: Task): Span[] {
    const marks = this.#marks.get(task.id) ?? storedMarks(task);
    let reached = -Infinity;
    // A new leader's clock may be behind.
    const times = marks.map(({ at }) => (reached = Math.max(reached, at)));
    return marks.flatMap(({ stage, at }, i) =>
      stage === 'ended' ? [] : [{ stage, from: times[i] ?? at, to: times[i + 1] ?? null }],
    );
  }
}

/** Returns what the task itself tells about its past. */
function storedMarks(task: Task): Mark[] {
  const [stage, created, updated] = [stageOf(task), parseTime(task.created_at), parseTime(task.updated_at)];
  // States only move forward, so a task that waits has never done anything else.
  if (stage === 'waiting') return [{ stage, at: created }];
  const marks: Mark[] = [{ stage: 'unknown', at: created }];
  if (task.running_since !== '') marks.push({ stage: 'running', at: parseTime(task.running_since) });
  if (stage === 'running') return marks;
  // The managers also change a task after its end, so its node's time is better if that is earlier.
  const at = stage === 'ended' ? Math.min(updated, parseTime(task.status.timestamp) || updated) : updated;
  return [...marks, { stage, at }];
}
