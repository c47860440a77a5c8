/** Limits of the engine, the tasks and the disk of a node. */
export const hostLimits = {
  /**
   * Hosts that one CLI command inspects or prepares concurrently. They share the network connection of the machine that
   * runs the command, and each needs a few processes there.
   */
  hosts_at_once_max: 16,
  /** Milliseconds to wait while another program uses a host's package manager. A first boot may install many updates. */
  package_manager_wait_ms: 900_000,
  /** Milliseconds to wait for the answer to an optional prompt. Some scripts run with a terminal, and never answer. */
  optional_question_ms: 60_000,
  /**
   * Containers that an agent lets its engine create or start at the same time. A start costs the engine about 0.1 s of
   * CPU. With more at once, the last ones finish no sooner, and the first ones finish later.
   */
  task_starts_concurrent_max: 8,
  /**
   * A host with fewer cores than `task_starts_concurrent_max` creates or starts one container per core, but at least
   * this many, since a start also waits for the disk.
   */
  task_starts_concurrent_min: 2,
  /**
   * The available memory that each helper program, such as restic or a build, needs before another one starts beside it.
   * So a host with 1 GB runs one at a time.
   */
  helper_memory_bytes: 256 * 1024 ** 2,
  /** A helper for which somebody waits starts after this time, even if memory is short. */
  helper_wait_ms: 10_000,
  /** Milliseconds for which creating or starting a container counts as occupying a core. */
  task_start_busy_ms: 3_000,
  /** The most volumes with a driver or options that the status of one task may list. */
  task_driver_volumes_max: 100,
  /**
   * Milliseconds after which a slow create or start no longer counts toward `task_starts_concurrent_max`. An engine
   * needs a second for that many containers, and somewhat more with a slow disk.
   */
  task_start_usual_ms: 30_000,
  /**
   * The total size of the secrets and configs of one node's tasks, counting a copy for each task that uses them. They
   * are held in memory, which tasks also need. A hundred tasks can have about twice the largest config each.
   */
  task_files_bytes_max: 256 * 1024 * 1024,
  /**
   * Milliseconds that an engine may take to answer a query (`look`), and to carry out an operation (`act`). Under load,
   * an answer takes seconds, and creating a hundred containers on a slow disk takes minutes. After a timeout, the agent
   * checks the state again.
   */
  engine_look_ms: 60_000,
  engine_act_ms: 600_000,
  /**
   * Milliseconds that a flush of the page cache may take. Up to a fifth of the memory may be dirty, and some disks are
   * slow.
   */
  disk_flush_ms: 3_600_000,
  /**
   * The daemon's own log in its state directory. The rotated file has the same size. Together they cover days of a busy
   * manager, and they share the disk with the raft log.
   */
  log_file_bytes_max: 32 * 1024 * 1024,
  /**
   * The size and number of a container's log files, unless its service or the engine sets a size. Docker's `local`
   * driver has the same defaults. The files hold 40 seconds of output at 2 MB/s, so swarmd, which copies the logs for
   * searches, misses no lines while it restarts.
   */
  container_log_file_mb: 20,
  container_log_files: 5,
  /**
   * A container's soft and hard limit of open files, unless its service or the engine sets one. Without it, a container
   * would inherit containerd's limit, which is 1,024, this number, or a billion, depending on the host. A lower value
   * might break a service that inherits this number today. With a billion, programs that close or allocate for every
   * possible descriptor hang, or run out of memory.
   */
  container_open_files: 1_048_576,
  /**
   * `node clear-logs` spares the newest file of a running task's log up to this size, which is a bit more than
   * `container_log_file_mb`.
   */
  log_part_kept_bytes: 25e6,
  /** How many bytes of the daemon's own log are buffered while the disk is full. Later lines are dropped. */
  log_pending_bytes_max: 1024 * 1024,
  /**
   * Free bytes on the disk with the state directory: the threshold for a warning, and the minimum that a manager needs
   * to start again after the disk was full. Its raft log alone takes up to twice `raft_snapshot_bytes` before it is
   * compacted.
   */
  disk_free_advised_bytes: 2e9,
  /** Each copy of data leaves this share of the disk free, or `disk_free_advised_bytes` if that is less. */
  disk_reserve_share: 0.1,
  /** How often it checks the free space. A fast disk writes a few hundred megabytes in that time. */
  disk_reserve_check_ms: 250,
  disk_free_least_bytes: 100e6,
  /**
   * The size of a Node.js download, and of its executable: twice that of release 24. The limit keeps a wrong file from
   * filling the memory.
   */
  nodejs_bytes_max: 256 * 1024 * 1024,
  /**
   * Lines of the daemon's log in `swarm report`, which collects diagnostics. By default, a report fits into the body of
   * a bug report.
   */
  report_log_lines: 100,
  /**
   * The most lines and bytes of the daemon's log that `swarm report` reads. With stack traces, a line has up to a
   * kilobyte, and a helper such as journalctl may print a megabyte.
   */
  report_log_lines_max: 1_000,
  report_log_bytes_max: 1024 * 1024,
  /** Milliseconds that `swarm report` waits for a daemon's first answer, which needs neither disk nor quorum. */
  report_answer_ms: 15_000,
  /** The largest consumers of disk space that a node lists in its periodic usage report. A message shows three. */
  disk_fillers_max: 8,
  /**
   * A container log without a size limit is reported once it reaches this size, or a tenth of the disk if that is less.
   * Smaller logs do no harm.
   */
  unlimited_log_bytes: 1e9,
} as const;
