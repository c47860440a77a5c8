/**
 * Limits of volume moves. A move copies the files in incremental passes into a staging volume on the new node, and
 * stops the tasks only for the last pass.
 */
export const moveLimits = {
  /**
   * A staging volume that gets no call from the leader for this long is removed. Between two calls, an operation may
   * wait for a job that uses the volume.
   */
  staging_idle_ms: 3 * 3600_000,
  /**
   * The margin for comparing file times. The coarsest resolution of file systems is a second, and the kernel's clock
   * for them lags a little.
   */
  file_time_step_ms: 1100,
  /** Memory for the list of a volume's files at one pass. A node keeps two such lists, and the lists of the changes. */
  move_manifest_bytes_max: 128 * 2 ** 20,
  /** Data that may be buffered on the old node until the leader reads it. */
  move_buffer_bytes: 2 ** 20,
  /** Passes before the tasks are stopped. */
  move_passes_max: 6,
  /** If copying the changes takes less time than this, another pass while the tasks run gains nothing. */
  move_short_pass_ms: 500,
  /** Without --max-pause, a move may stop tasks for their grace period, and for at least this long after it. */
  move_pause_least_ms: 60_000,
} as const;
