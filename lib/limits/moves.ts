/**
 * Limits for moving a local volume to another node. A move copies the files in incremental passes into a staging volume
 * on the new node, and stops the tasks only for the last pass.
 */
export const moveLimits = {
  /**
   * A staging volume is removed if the leader sends its node no request about it for this long. The time is long
   * because a move sends no requests while it waits for the end of a job that uses the volume.
   */
  staging_idle_ms: 3 * 3600_000,
  /**
   * The margin for comparing modification times of files. Some file systems store only whole seconds, and the kernel's
   * clock for these times lags a little.
   */
  file_time_step_ms: 1100,
  /** Memory for the list of a volume's files at one pass. A node keeps two such lists, and the lists of the changes. */
  move_manifest_bytes_max: 128 * 2 ** 20,
  /** Data that may be buffered on the old node until the leader reads it. */
  move_buffer_bytes: 2 ** 20,
  /** The most copy passes that run before the tasks are stopped. */
  move_passes_max: 6,
  /** If copying the changes takes less time than this, another pass while the tasks run gains nothing. */
  move_short_pass_ms: 500,
  /**
   * Unless the user gives --max-pause, a move may keep tasks stopped for their stop grace period plus at least this
   * long.
   */
  move_pause_least_ms: 60_000,
} as const;
