/** When backups and restores of volumes run, and for how long. */
export const backupRuns = {
  /** Default of `max_pause`. Enough for a database to stop, and for a second pass over some gigabytes. */
  backup_pause_default_ms: 2 * 60_000,
  /** Default of `timeout`. Enough for a first backup of 100 GB at 5 MB/s. */
  backup_timeout_default_ms: 6 * 3600_000,
  /** The pauses before a failed scheduled backup is tried again. After the last one, it waits for its schedule. */
  backup_retry_ms: [60_000, 5 * 60_000, 30 * 60_000],
  /** A repository is pruned and checked this often, after a good backup. */
  backup_check_ms: 7 * 24 * 3600_000,
  /** A scheduled backup that has not begun this long after its time is overdue. */
  backup_overdue_ms: 3600_000,
  /**
   * A backup below this share of the last good one is suspect. Cleaning up or compacting a database often halves it,
   * but seldom leaves less than a quarter.
   */
  backup_suspect_share: 0.25,
  /** A dump up to this size is empty. Without any input, gzip prints 20 bytes, xz 32, and `openssl enc` 32. */
  backup_empty_dump_bytes: 64,
  /** Repositories that one request reads at a time. Each needs a container with restic. */
  backup_lists_max: 4,
  /** Commands wait this long for a node to read a target. The node may have to pull restic's image first. */
  backup_answer_ms: 15 * 60_000,
  backup_targets_max: 100,
  /** All fields of a target together. The largest are a private key and a chain of certificates. */
  backup_target_bytes_max: 128 * 1024,
  /** A restore may be much slower than a backup, since it reads everything and may load a dump. */
  restore_timeout_ms: 24 * 3600_000,
  /**
   * A restore stops tasks only to exchange two folders. But a new leader repeats the whole restore within this time.
   */
  restore_pause_ms: 15 * 60_000,
  /** With `x-on-loss: restore`, a leader must have seen the node down for this long. A host restarts in less time. */
  restore_after_loss_ms: 10 * 60_000,
  /** The pauses before a failed automatic restore is tried again. The last one repeats. */
  restore_retry_ms: [60_000, 5 * 60_000, 15 * 60_000],
  /** The pauses before a scheduled test that has not succeeded is tried again. Few, since each reads the whole backup. */
  restore_test_retry_ms: [5 * 60_000, 3600_000],
  /** After this time, a scheduled test gives way to a backup. So that is not overdue because of a test. */
  restore_test_undisturbed_ms: 30 * 60_000,
  /** A test is overdue this long after its time. The tests of a node take turns, and each may be tried again. */
  restore_test_overdue_ms: 12 * 3600_000,
  /** A test leaves this share of the disk free, or `disk_free_advised_bytes` if that is less. */
  restore_test_free_share: 0.1,
  /** How often it looks. A fast disk takes some hundred megabytes meanwhile. */
  restore_test_disk_ms: 250,
  /** Of `test_query`. It is an argument of a command. */
  restore_test_query_bytes_max: 16 * 1024,
  /** Default of `max_log_size`. Days of a small shop's writes, and four times what PostgreSQL keeps anyway. */
  archive_log_default_bytes: 4 * 2 ** 30,
  /** The least `max_log_size`: four segments of the usual size. */
  archive_log_bytes_min: 64 * 2 ** 20,
  /** The log goes to the target this often. With the time that it takes, the target is less than a minute behind. */
  archive_interval_ms: 30_000,
  /** The pause while a database or its receiver starts. */
  archive_look_ms: 2_000,
  /** After this time, one that has not started, or has not caught up, is a failure. */
  archive_patience_ms: 60_000,
  /** For a command in the database's task, which waits some seconds for the receiver. */
  archive_command_ms: 30_000,
  /** For a command in the receiver's volume, which reads one segment at most. */
  archive_spool_ms: 2 * 60_000,
  /** A part is complete at this size. A restore runs restic once for each, and until then the receiver keeps it. */
  archive_part_bytes: 256 * 2 ** 20,
  /** Parts that are repeated or expired are removed this often. */
  archive_tidy_ms: 3600_000,
  /** Volumes whose logs go to their targets at the same time. Each needs a container with restic. */
  archive_reconciliations_max: 16,
  /** A receiver pauses if its disk has less room. */
  archive_free_bytes_min: 256 * 2 ** 20,
  /** How often the leader asks a primary about its standby: at rest, and while that catches up. */
  standby_interval_ms: 5_000,
  standby_look_ms: 1_000,
  /** After this silence, a primary and its standby give up their connection. */
  standby_silence_ms: 5_000,
  /** Commits begin to wait for a standby only when it lacks no more WAL than this. */
  standby_join_lag_bytes: 16 * 2 ** 20,
  /**
   * The WAL that each reconciliation hashes, to notice a primary that has gone back in time. Stored histories depend on
   * it.
   */
  standby_fingerprint_bytes: 256 * 1024,
  /** For the names of a primary's logical slots. Its whole answer must fit into `backup_detail_bytes_max`. */
  standby_slot_names_bytes_max: 80,
  /** For a checkpoint or a promotion. It is then tried again. */
  standby_call_ms: 10 * 60_000,
  /** A switchover that cannot begin within this time fails, so that it does not stop the primary when nobody expects that. */
  switchover_wait_ms: 20_000,
  /** The same for a forced failover, whose standby may have to start first. */
  forced_failover_wait_ms: 3 * 60_000,
  /** A promotion that fails for this long is given up, if there is another way. A host boots within that time. */
  promotion_retry_ms: 60_000,
  /** A standby moves to another node after so many failed tasks, or if it runs for this long without streaming. */
  standby_failures_max: 3,
  standby_stall_ms: 3 * 60_000,
  /** A trouble of a standby is shown after this time, which a restart or a change of the leader does not take. */
  standby_trouble_ms: 10_000,
  /** How often the primary's history is written to raft. In between, only the leader knows it. */
  standby_history_ms: 60_000,
  /** A node gets a clone only with so many times the database's size free, since WAL arrives meanwhile. */
  standby_room_factor: 1.2,
  /** So many stale copies of a database are a problem. One round of reboots leaves up to three. */
  standby_stale_copies: 3,
} as const;
