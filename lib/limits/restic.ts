/** Limits and timeouts of the backup program restic on a node, and of the commands that run with it. */
export const resticLimits = {
  /** restic keeps a repository's index in memory. */
  restic_memory_bytes: 2 * 1024 ** 3,
  /** It also gets at most this share of its host's memory, and less for the built-in target, which nobody has asked for. */
  restic_memory_share: 0.75,
  held_restic_memory_share: 0.5,
  /** Below this, Go would collect garbage all the time, and free nothing. */
  restic_heap_bytes_min: 128 * 1024 ** 2,
  /** restic has this long to remove its lock when it is stopped. */
  restic_stop_ms: 10_000,
  /**
   * An operation, such as a backup, reuses its restic container: an idle container is kept this long for the
   * operation's next restic command. That covers the time in which most tasks stop for a backup.
   */
  restic_pool_idle_ms: 30_000,
  /** An operation waits this long for the removal of its idle containers. */
  restic_pool_close_ms: 5_000,
  /** A command that moves data fails after this time without progress. restic itself would try for 15 minutes. */
  restic_stall_ms: 2 * 60_000,
  /** The same timeout for a command that reads or writes a few small files. Somebody may be waiting for it. */
  restic_short_stall_ms: 30_000,
  /**
   * The time in which restic computes, or waits for a CPU, does not count for those timeouts, but has this limit. It is
   * below the 22 minutes after which restic gives up a lock that it could not renew.
   */
  restic_starved_ms: 20 * 60_000,
  /**
   * On a host without idle CPUs, the timeouts of a backup's other commands are up to this many times as long. A command
   * that hangs there is then still ended.
   */
  backup_slowdown_max: 10,
  /** A backup target that fails from the first request on is retried for this long. */
  restic_opening_ms: 10_000,
  /**
   * Less I/O than this between two checks of restic does not count as progress: an idle program also reads a few bytes.
   */
  restic_idle_bytes: 4096,
  /** restic renews its lock every five minutes, and is stopped when it stalls. So an older lock is stale. */
  restic_lock_dead_ms: 8 * 60_000,
  /** A backup that waits for the lock of another restic process checks the lock this often. */
  restic_lock_poll_ms: 10_000,
  /** The timeline gets one failure of a repository at most this often, since the WAL archive retries every few seconds. */
  target_error_repeat_ms: 10 * 60_000,
  /** The key files of a folder's repository are read and opened within this time, or else left to restic. */
  restic_link_ms: 5_000,
  /** A node remembers this many opened key files. */
  restic_keys_max: 1024,
  /** An integrity check of a repository reads a tenth of a backup's size, but at least this much. */
  restic_check_bytes_min: 1024 ** 3,
  /** The repositories of the built-in target and their private copies together take at most this share of a disk. */
  held_disk_share: 0.2,
  /** They leave this share of the disk free, and give way if other data takes it. */
  held_free_share: 0.15,
  /**
   * Backups leave this share of the budget free, or the bytes below if that is less. restic must write before it can
   * free space, and may use this much even on a disk that is over its budget.
   */
  held_headroom_share: 0.1,
  held_headroom_bytes_max: 512 * 1024 ** 2,
  /** How often a node with private copies for the built-in target checks whether its disk fills. */
  held_disk_check_ms: 5_000,
  /** The connections that restic uses for a held repository. It buffers a pack of 16 MiB for each. */
  held_restic_connections: 3,
  /** The connections that a manager relays for one call. Those of a restic that has exited may still be closing. */
  held_connections_max: 16,
  /** A holder keeps the locks of a call in memory. restic has one or two, of about 200 bytes. */
  held_locks_max: 16,
  held_lock_bytes_max: 4096,
  /** A removed node deletes its private copies when the managers have refused it for this long. */
  held_removal_wait_ms: 10 * 60_000,
  /** A node remembers the snapshots of this many held repositories. */
  held_listings_max: 1024,
  /** A holder with little room is pruned in rounds, each of which frees room for the next one. */
  held_prune_rounds_max: 20,
  /** How much of a program's output an error message quotes. */
  backup_detail_bytes_max: 600,
  /**
   * The timeout of each hook that runs `before` or `after` a backup. The `after` hook runs even if the caller has
   * stopped waiting for the backup.
   */
  backup_hook_ms: 10 * 60_000,
  /**
   * A database dump is restored by a temporary database server, the "loader". It has this long to initialize itself in
   * an empty volume.
   */
  loader_ready_ms: 10 * 60_000,
  loader_ready_poll_ms: 1000,
  /**
   * How many readiness checks of the loader must succeed in a row. One is not enough, because some images start their
   * server briefly to set it up, and then restart it.
   */
  loader_ready_checks: 3,
  /** The minimum time that a database gets to write the loaded data, and to exit. */
  loader_stop_ms: 2 * 60_000,
  /**
   * Output of a command that is buffered in memory for a slow reader. The engine may drop the end of output that is not
   * read in time.
   */
  exec_output_bytes_max: 64 * 1024 ** 2,
} as const;
