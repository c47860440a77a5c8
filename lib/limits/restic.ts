/** restic on a node, and the commands that run with it. */
export const restic = {
  /** restic keeps a repository's index in memory. */
  restic_memory_bytes: 2 * 1024 ** 3,
  /** restic has this long to remove its lock when it is stopped. */
  restic_stop_ms: 10_000,
  /** A container waits this long for the next call of its operation. Most tasks stop within that time. */
  restic_pool_idle_ms: 30_000,
  /** An operation waits this long for the removal of its idle containers. */
  restic_pool_close_ms: 5_000,
  /** A command that moves data fails after this time without progress. restic itself would try for 15 minutes. */
  restic_stall_ms: 2 * 60_000,
  /** The same for a command that reads or writes a few small files. Somebody may be waiting for it. */
  restic_short_stall_ms: 30_000,
  /** A target that fails from the first request on is tried for this long. */
  restic_opening_ms: 10_000,
  /** Less than this between two looks at restic is no progress: an idle program reads a few bytes too. */
  restic_idle_bytes: 4096,
  /** restic renews its lock every five minutes, and is stopped when it stalls. So an older lock has no living run. */
  restic_lock_dead_ms: 8 * 60_000,
  /** A backup that waits for the lock of another run looks at it this often. */
  restic_lock_poll_ms: 10_000,
  /** A check reads a tenth of a backup's size, but at least this much. */
  restic_check_bytes_min: 1024 ** 3,
  /** What an error repeats of a program's output. */
  backup_detail_bytes_max: 600,
  /** For each of `before` and `after`. `after` also runs when nobody waits for it any more. */
  backup_hook_ms: 10 * 60_000,
  /** A database has this long to set itself up in an empty volume. */
  loader_ready_ms: 10 * 60_000,
  loader_ready_poll_ms: 1000,
  /** Checks in a row that must succeed. Some images start their server for a moment to set it up, and then again. */
  loader_ready_checks: 3,
  /** The least time for a database to write what it has loaded, and to end. */
  loader_stop_ms: 2 * 60_000,
  /** Output of a command that waits in memory for a slow reader. agent/backups/exec-output.ts has the reason. */
  exec_output_bytes_max: 64 * 1024 ** 2,
} as const;
