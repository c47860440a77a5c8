/**
 * Limits of the logs of tasks. Each node copies its tasks' logs from the engine into a store of compressed blocks,
 * where they outlive the containers and can be searched. A purge deletes a service's stored logs.
 */
export const logLimits = {
  /** Bytes of a log line. A longer line is truncated, and marked as such. */
  log_line_bytes_max: 1024 * 1024,
  /** The lines and bytes in one batch of a search's response. */
  log_batch_lines_max: 500,
  log_batch_bytes_max: 256 * 1024,
  /**
   * The size of one batch of log lines that a manager accepts from a node. A batch may end with a line of full length.
   */
  log_frame_bytes_max: 4 * 1024 * 1024,
  /**
   * Characters of a search's pattern, and the instructions that it compiles to. Each byte of a line may run each
   * instruction.
   */
  log_pattern_length_max: 1000,
  log_pattern_steps_max: 10_000,
  /** Services and tasks that a search names, and the time buckets in which it counts matches. */
  log_search_names_max: 5000,
  log_search_spans_max: 1000,
  /**
   * Tasks in one node's answer to a search. For scale: a slot whose task fails every five seconds produces half this
   * many tasks in two weeks.
   */
  log_search_tasks_max: 500_000,
  /**
   * How long a search waits for the next match from a node that is still searching. This wait also delays the results
   * of all other nodes.
   */
  log_search_wait_ms: 10 * 60_000,
  /** Records of purged services. They are part of the cluster's object, which every node gets. */
  log_purges_max: 1000,
  /** How long a purge waits for a node to confirm it. */
  log_purge_wait_ms: 60_000,
  /**
   * The allowed range of the log retention settings. A node holds the list of all log blocks in memory, and checks all
   * files when it starts.
   */
  log_kept_days_max: 400,
  log_kept_bytes_min: 1024 * 1024,
  log_kept_bytes_max: 16 * 1024 * 1024 * 1024,
  /** The timeout for matching a pattern against one block of lines. An ordinary pattern takes milliseconds. */
  log_pattern_ms: 5_000,
  /** Searches with a pattern on one node at the same time. Each has a thread. */
  log_pattern_threads_max: 8,
  /**
   * The size of a block: the lines of a task that are compressed together. Larger blocks save little, and delay the
   * first match.
   */
  log_block_bytes: 256 * 1024,
  /** Lines are buffered this long before they are written. After a crash, they are read from the engine again. */
  log_write_ms: 10_000,
  /** The interval between checks for a truncated log, for which there is no event. */
  log_check_ms: 5_000,
  /** What a node reads of one task's log in a second, about 25,000 lines. A flood must not take a whole core. */
  log_read_bytes_per_second: 4 * 1024 * 1024,
  /** If a node's copy of a task's log lags further behind than this, searches say so. */
  log_behind_ms: 10_000,
  /** The removal of a container waits this long for its last lines, and as long again until they are written. */
  log_last_lines_ms: 10_000,
  /** Removed tasks whose lines are buffered in memory while the disk is full. Each has about a block at most. */
  log_waiting_tasks_max: 20,
  /** Gaps (periods of lost lines) that a node records separately: for one service and cause, and in total. */
  log_gaps_of_service_max: 20,
  log_gaps_max: 2_000,
  /**
   * The memory in which one search buffers its compressed matches among "unkept" lines: lines that the node has not
   * stored, and so reads from the engine.
   */
  log_unkept_bytes_max: 64 * 1024 * 1024,
  /**
   * Log requests through one manager at the same time, by any caller that is not read-only. Each holds the unread part
   * of every task's lines in memory.
   */
  log_readers_max: 100,
  /**
   * Concurrent log requests of callers with read-only access ("readers"): the clients of the read-only socket and all
   * workers together. They are counted separately from those of administrators.
   */
  reader_log_requests_max: 200,
  /** Tasks whose logs the requests of read-only callers read at the same time. Each task has a connection. */
  reader_task_logs_max: 10_000,
} as const;
