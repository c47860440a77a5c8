/**
 * A service may return to an earlier directory because nothing was written to the later one. That holds only until the
 * old task's last write, so the next task waits for the node's final record. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { computeWaitEnd } from '../tasks/wait.js';
import { isRecordOpen } from '../directories/node-writes.js';
import { findLeftDirectory } from '../directories/older-data.js';

/** Returns when to look again, or undefined if the task need not wait for the one that it follows. */
export function computeRecordWait(task: Task, service: Service, view: StoreView, now: Millis): Millis | undefined {
  const old = view.tasks.get(task.follows);
  if (!old || !isRecordOpen(view, old) || !findLeftDirectory(view, service, old)) return undefined;
  const deadline = computeWaitEnd(parseTime(old.updated_at), limits.write_record_wait_ms, now);
  return deadline > now ? Math.min(deadline, now + limits.write_check_first_ms) : undefined;
}
