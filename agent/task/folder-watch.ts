/**
 * Explains why the creation or start of a container takes long. The engine looks at the source of each bind mount, and
 * on a dead network mount it then waits without a word.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import { listHostBinds } from '../../model/host-paths/binds.js';
import type { Task } from '../../proto/types.js';

/** Each look costs a process, and nearly all calls of the engine end sooner. */
const LOOK_PERIOD: Millis = 5_000;

export interface FolderWatchDeps {
  clock: Clock;
  /** Returns the host paths whose file system does not respond. Never rejects. */
  listUnresponsivePaths: (paths: readonly string[]) => Promise<string[]>;
}

/** Calls `report` after each look until it is cancelled: with an error, or with "" if all of the task's paths respond. */
export function watchHostFolders(deps: FolderWatchDeps, task: Task, report: (err: string) => void): Cancel {
  const paths = listHostBinds(task).map(({ path }) => path);
  let cancelTimer: Cancel | undefined;
  const scheduleLook = (): void => {
    cancelTimer = deps.clock.after(LOOK_PERIOD, () => void look());
  };
  const look = async (): Promise<void> => {
    const hanging = await deps.listUnresponsivePaths(paths);
    if (!cancelTimer) return;
    report(hanging.length > 0 ? `the file system of ${formatShortList(hanging)} does not respond on its node` : '');
    scheduleLook();
  };
  if (paths.length > 0) scheduleLook();
  return () => {
    cancelTimer?.();
    cancelTimer = undefined;
  };
}
