/** Limits of the logs of tasks. */
export const logs = {
  /** Bytes of a log line. A longer one is cut, and marked. */
  log_line_bytes_max: 1024 * 1024,
  /**
   * Log lines that an agent sends at once to a manager of an earlier version, their bytes, and the bytes of one line
   * before it is cut.
   */
  log_batch_lines_max: 500,
  log_batch_bytes_max: 256 * 1024,
  log_published_line_bytes_max: 64 * 1024,
  /**
   * One publication of log lines, as a manager accepts it. Agents of earlier versions count only the text, and send it
   * in the pieces that their engine returns.
   */
  log_publication_bytes_max: 4 * 1024 * 1024,
  /** Characters of a search's pattern, and the steps that it compiles to. Each byte of a line may visit each step. */
  log_pattern_length_max: 1000,
  log_pattern_steps_max: 10_000,
  /** Services and tasks that a search names, and the spans that it counts in. */
  log_search_names_max: 5000,
  log_search_spans_max: 1000,
  /** Tasks in one node's answer. A task that fails every five seconds makes half as many in two weeks. */
  log_search_tasks_max: 500_000,
  /** How long a search waits for the next match of a node that is still at work. The lines of all others wait too. */
  log_search_wait_ms: 10 * 60_000,
  /** For nodes of an older version, the manager matches lines itself, and holds the newest of each task. */
  log_match_on_manager_ms: 250,
  log_reversed_bytes_max: 4 * 1024 * 1024,
  /** Records of purged services. They are part of the cluster's object, which every node gets. */
  log_purges_max: 1000,
  /** How long a purge waits for a node to confirm it. */
  log_purge_wait_ms: 60_000,
  /** The settings of kept lines. A node has the list of all blocks in memory, and checks all files when it starts. */
  log_kept_days_max: 400,
  log_kept_bytes_min: 1024 * 1024,
  log_kept_bytes_max: 16 * 1024 * 1024 * 1024,
  /** A pattern may take this long for one block. An ordinary one takes milliseconds. */
  log_pattern_ms: 5_000,
  /** Searches with a pattern on one node at the same time. Each has a thread. */
  log_pattern_threads_max: 8,
  /** Lines of a task that are compressed together. Larger blocks save little, and make the first match wait. */
  log_block_bytes: 256 * 1024,
  /** Lines wait this long for their write. After a crash, they are read from the engine again. */
  log_write_ms: 10_000,
  /** Between two checks for a truncated log, which has no event. */
  log_check_ms: 5_000,
  /** What a node reads of one task's log in a second, about 25,000 lines. A flood must not take a whole core. */
  log_read_bytes_per_second: 4 * 1024 * 1024,
  /** A search says so if a node is further behind a task's log than this. */
  log_behind_ms: 10_000,
  /** The removal of a container waits this long for its last lines, and as long for their write. */
  log_last_lines_ms: 10_000,
  /** Removed tasks whose lines wait in memory while the disk is full. Each has about a block at most. */
  log_waiting_tasks_max: 20,
  /** Gaps that a node tells apart for one service and cause, and gaps in all. */
  log_gaps_of_service_max: 20,
  log_gaps_max: 2_000,
  /** Compressed matches of one search among lines that are not kept. They wait in memory. */
  log_unkept_bytes_max: 64 * 1024 * 1024,
  /** Log requests through one manager at the same time. Each holds the unread part of every task's lines in memory. */
  log_readers_max: 100,
  /** The same for the read-only socket and all workers together, counted apart from those of administrators. */
  reader_log_requests_max: 200,
  /** Tasks whose logs these requests read at the same time. Each has a connection. */
  reader_task_logs_max: 10_000,
} as const;
