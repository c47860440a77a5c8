/**
 * Limits and timing of the backups and restores of volumes, which use restic and a backup target. For PostgreSQL, they
 * also cover standby servers and the WAL archive: a service (the "WAL receiver") streams the WAL to another node, from
 * where it is uploaded to the target. A restore test restores a backup only to check it. Names such as `max_pause` are
 * backup settings in a stack file.
 */
export const backupRunLimits = {
  /**
   * Default of `max_pause`, the longest time for which a backup may stop tasks. Enough for a database to stop, and for
   * a second, incremental pass over some gigabytes.
   */
  backup_pause_default_ms: 2 * 60_000,
  /** Default of `max_freeze`. Enough to copy a gigabyte, and shorter than the usual timeouts of clients. */
  freeze_default_ms: 2_000,
  /** The range of `max_freeze`. A shorter freeze cannot copy anything, and a longer one is an outage. */
  freeze_min_ms: 100,
  freeze_max_ms: 10_000,
  /**
   * The longest freeze of a member of a quorum group. By default, etcd holds an election 1 s after the last heartbeat,
   * which may be 100 ms old when the freeze begins. The rest is for a late thaw. The other known stores wait longer:
   * CockroachDB 2 s, Galera 5 s, MongoDB 10 s, and Redis Cluster 15 s.
   */
  freeze_member_ms: 750,
  /**
   * The delays before a disturbed freeze is repeated. The writers serve the clients that have waited meanwhile, and a
   * short job ends.
   */
  freeze_retry_ms: [2_000, 3_000, 5_000],
  /** What even a slow host manages in a freeze, unless it is overloaded: files listed twice, and bytes compared. */
  freeze_files_per_second_min: 20_000,
  freeze_bytes_per_second_min: 2e8,
  /**
   * A PostgreSQL with more in changing files gets default backups as base backups. A freeze compares this much in about
   * half a second, for which all commits wait.
   */
  freeze_database_bytes_max: 256 * 2 ** 20,
  /** Default of `timeout`. Enough for a first backup of 100 GB at 5 MB/s. */
  backup_timeout_default_ms: 6 * 3600_000,
  /**
   * The delays before the retries of a failed scheduled backup. After the last retry, the backup waits for its next
   * scheduled time.
   */
  backup_retry_ms: [60_000, 5 * 60_000, 30 * 60_000],
  /** The same after a round of `freeze` that was given up, whose cause is usually over within seconds. */
  backup_round_retry_ms: [10_000, 60_000, 30 * 60_000],
  /**
   * The least time between two scheduled backups of a volume or a stack. Backups that outlast their interval would
   * otherwise leave no moment for what waits for them, such as a user's command, a reboot or a restore test.
   */
  backup_gap_ms: 10_000,
  /** A repository is pruned and checked this often, after a good backup. */
  backup_check_ms: 7 * 24 * 3600_000,
  /**
   * It is pruned sooner once this multiple of a backup's size has been uploaded, and at least the bytes below. A busy
   * database is uploaded nearly whole, so a week of frequent backups would leave 2,000 times its size.
   */
  backup_prune_factor: 50,
  backup_prune_bytes_min: 2 ** 30,
  /** A scheduled backup that has not begun this long after its time is overdue. */
  backup_overdue_ms: 3600_000,
  /**
   * Backups with at most this interval are frequent. They are overdue after this time too, and a failure raises no alert
   * before that, since the next backup soon makes up for it.
   */
  backup_frequent_ms: 15 * 60_000,
  /** The upload per day is estimated only from backups that span this time. */
  backup_upload_span_min_ms: 15 * 60_000,
  /**
   * A backup below this fraction of the last good backup's size is "suspect" of having lost data, and does not count as
   * good. Cleaning up or compacting a database often halves it, but seldom leaves less than a quarter.
   */
  backup_suspect_share: 0.25,
  /**
   * Beside its logs, a volume needs more than this to count as compacted rather than emptied. An empty Redis writes
   * about 270 bytes.
   */
  backup_empty_files_bytes: 512,
  /** A dump up to this size counts as empty. Without any input, gzip prints 20 bytes, xz 32, and `openssl enc` 32. */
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
   * The longest time for which a restore stops tasks. It normally only swaps two folders, but a new leader must repeat
   * the whole restore within this time.
   */
  restore_pause_ms: 15 * 60_000,
  /** Default of `after` in `x-on-loss`. Even a physical server restarts in less time. */
  restore_after_loss_ms: 10 * 60_000,
  /** The least `after`. With less, the reboot of a virtual machine would cost the writes since its last backup. */
  restore_after_loss_min_ms: 3 * 60_000,
  /** The delays before the retries of a failed automatic restore. The last delay repeats. */
  restore_retry_ms: [60_000, 5 * 60_000, 15 * 60_000],
  /** The delays before the retries of a scheduled restore test. There are few, since each reads the whole backup. */
  restore_test_retry_ms: [5 * 60_000, 3600_000],
  /** After this time, a backup may preempt a scheduled restore test, so that the backup does not become overdue. */
  restore_test_undisturbed_ms: 30 * 60_000,
  /**
   * A restore test is overdue this long after its scheduled time. The tests of a node run one at a time, and each may
   * be retried.
   */
  restore_test_overdue_ms: 12 * 3600_000,
  /** The size of `test_query`, which is passed as an argument of a command. */
  restore_test_query_bytes_max: 16 * 1024,
  /**
   * Default of `max_log_size`, the most WAL that may wait to be archived. That is several days of writes for a small
   * online shop, and four times what PostgreSQL keeps anyway.
   */
  archive_log_default_bytes: 4 * 2 ** 30,
  /** The minimum of `max_log_size`: four WAL segments of the usual size. */
  archive_log_bytes_min: 64 * 2 ** 20,
  /**
   * The WAL is shipped to the backup target this often. Including the time for shipping, the target lags by less than a
   * minute.
   */
  archive_interval_ms: 30_000,
  /** The poll interval while a database or its WAL receiver starts. */
  archive_look_ms: 2_000,
  /** A database or WAL receiver that has not started, or has not caught up, after this time counts as failed. */
  archive_patience_ms: 60_000,
  /** The timeout of a command in the database's task, which waits a few seconds for the WAL receiver. */
  archive_command_ms: 30_000,
  /** The timeout of a command in the WAL receiver's volume, which reads at most one segment. */
  archive_spool_ms: 2 * 60_000,
  /**
   * A part (one snapshot of the WAL archive) is complete at this size. A restore runs restic once for each part, and
   * the receiver keeps a part's segments until it is complete.
   */
  archive_part_bytes: 256 * 2 ** 20,
  /** Superseded and expired snapshots of the WAL archive are removed this often. */
  archive_tidy_ms: 3600_000,
  /** Volumes whose WAL is shipped concurrently. Each needs a container with restic. */
  archive_reconciliations_max: 16,
  /** A WAL receiver pauses if its disk has less free space than this. */
  archive_free_bytes_min: 256 * 2 ** 20,
  /** How often the leader queries a primary about its standby: normally, and while the standby catches up. */
  standby_interval_ms: 5_000,
  standby_look_ms: 1_000,
  /** A primary and its standby close their connection after this time without a message. */
  standby_silence_ms: 5_000,
  /** Replication becomes synchronous only when the standby lags by at most this much WAL. */
  standby_join_lag_bytes: 16 * 2 ** 20,
  /**
   * The leader hashes this much of the primary's WAL in each reconciliation (its "fingerprint"), to notice a primary
   * that has been reset to an earlier state. Fingerprints that are already stored depend on this size.
   */
  standby_fingerprint_bytes: 256 * 1024,
  /**
   * The total size of the names of logical replication slots that a primary reports. Its whole report must fit into
   * `backup_detail_bytes_max`.
   */
  standby_slot_names_bytes_max: 80,
  /** The timeout of a checkpoint or a promotion, after which it is retried. */
  standby_call_ms: 10 * 60_000,
  /**
   * A switchover fails if it cannot begin within this time. Otherwise it could stop the primary much later, when nobody
   * expects that.
   */
  switchover_wait_ms: 20_000,
  /** The same timeout for a forced failover, whose standby may have to start first. */
  forced_failover_wait_ms: 3 * 60_000,
  /**
   * A promotion that keeps failing for this long is abandoned, if there is an alternative. A host boots within that
   * time.
   */
  promotion_retry_ms: 60_000,
  /** A standby moves to another node after this many failed tasks, or if it runs for this long without streaming. */
  standby_failures_max: 3,
  standby_stall_ms: 3 * 60_000,
  /**
   * A problem with a standby is reported after this time, which is longer than a restart or a leader election takes.
   */
  standby_trouble_ms: 10_000,
  /** How often the fingerprint of the primary's WAL is written to raft. In between, only the leader knows it. */
  standby_history_ms: 60_000,
  /**
   * A node gets a standby only if its free space is this multiple of the database's size, since more WAL arrives during
   * the copy.
   */
  standby_room_factor: 1.2,
  /**
   * This many stale copies of a database's volume (left on nodes where another copy has replaced them) are reported as
   * a problem. One round of reboots leaves up to three.
   */
  standby_stale_copies: 3,
} as const;
