/**
 * Limits of deploys, of their rollbacks, and of the checks that decide when a new task gets traffic. A release is what
 * one deploy rolls out. A route sends HTTP requests to a port of a service (a "routed port"), through the reverse proxy
 * on each node.
 */
export const releaseLimits = {
  /** Revisions that are kept of each service and each stack, as in Helm. The last good revision is kept in addition. */
  revisions_kept: 10,
  /** How long a rollback can undo the removal of a stack: until the working day after a mistake, with time to spare. */
  removal_kept_hours: 48,
  /**
   * Clients remove a stack's services one by one. Removals that follow each other within this time count as one removal
   * of the stack. The client's wait for tasks to stop is not counted.
   */
  removal_pause_ms: 120_000,
  /**
   * The size of one stack revision. One raft transaction must have room for three: that of the deploy that is ending,
   * one that records changes made outside of deploys, and that of the new deploy.
   */
  stack_revision_bytes_max: 450_000,
  /** Steps of a deploy in one transaction. Each compares the whole stack, while the leader sends no heartbeat. */
  deploy_steps_max: 50,
  /** How long a rollback, or a deploy that would be rolled back, may go without progress. As in Nomad. */
  deploy_progress_ms: 600_000,
  /**
   * How long a deploy whose tasks are running waits for the proxies' response statistics, which show whether the new
   * tasks answer with errors.
   */
  deploy_answers_ms: 60_000,
  /**
   * Proxies that a deploy queries directly for response statistics. Each needs a connection to its node. With more
   * proxies, the deploy waits for their nodes' next periodic reports.
   */
  proxies_asked_max: 50,
  /** How long after its deploy a failure is still blamed on a release, unless `--rollback-within` is longer. */
  release_watch_ms: 600_000,
  /** The longest `--rollback-within`. Later failures have other causes too often. */
  rollback_within_ms_max: 3_600_000,
  /** The name of a release. A longer name is truncated. */
  release_name_bytes_max: 100,
  /**
   * The total size of the names that a revision records about its deploy: those of the stack files, and of the
   * variables that were not set. Above this size, it records no names.
   */
  deploy_sources_bytes_max: 32_768,
  /** The stack files that are stored with a deploy. Each revision may have its own, and managers hold them in memory. */
  stack_files_bytes_max: 256 * 1024,
  /**
   * The mounted text files that the editor shows: the size of one, their number, and their size together. The editor
   * sends them all with each check.
   */
  mounted_file_bytes_max: 64 * 1024,
  mounted_files_max: 50,
  mounted_files_bytes_max: 512 * 1024,
  /**
   * The most variables that the cluster stores for one stack, for use in its stack files. The env files of large apps
   * have some hundreds.
   */
  stack_variables_max: 1_000,
  /** The value of a stored variable. Linux starts no program with a variable of 128 KiB. */
  variable_bytes_max: 64 * 1024,
  /**
   * Sealed values are redacted from messages. Shorter values, such as "false" or "error", occur too often to be
   * redacted wherever they appear.
   */
  sealed_value_length_min: 6,
  /**
   * A fragment of a sealed value is redacted from this length on. Shorter fragments are often ordinary words, such as
   * "postgres://".
   */
  sealed_part_length_min: 12,
  /** The minimum length for redacting the beginning or the end of a sealed value where a text was truncated. */
  sealed_stub_length_min: 4,
  /** How long the removal of a stack's services waits for tasks to stop, beyond their stop grace period. */
  stop_wait_ms: 60_000,
  /** The name of a revision's author. A longer name is truncated. */
  author_bytes_max: 100,
  /**
   * The allowed range for the durations of a readiness check. A shorter duration means that the user got the unit
   * wrong.
   */
  ready_time_ms_min: 100,
  ready_time_ms_max: 24 * 3_600_000,
  /**
   * How long a task that failed its readiness check gets no traffic. The time doubles while the task keeps flapping.
   */
  ready_rest_ms_min: 1_000,
  ready_rest_ms_max: 30_000,
  /** The minimum time between two reports of why a task is not ready, and before a new task's first report. */
  ready_reason_ms: 10_000,
  /**
   * How long a deploy waits for a task without a health or readiness check to open its routed port. Equals the start
   * period of a readiness check.
   */
  port_wait_ms: 300_000,
  /**
   * How long a task with one open routed port waits for its other routed ports. After that it gets traffic, so that one
   * port that never opens does not block the routes to the others.
   */
  further_ports_wait_ms: 10_000,
  /**
   * The timeout of a port probe. A connection within the host is instant, and a new attempt is faster than the kernel's
   * retransmission of a lost packet.
   */
  port_probe_ms: 300,
  /** How much of a failed check's response or output is shown. */
  ready_said_bytes_max: 200,
  /**
   * If a task never became healthy, its replacement gets extra time to start, within this range. A task that hangs at
   * startup is replaced only after this time, so the maximum equals the default start period of a readiness check.
   */
  extra_start_ms_min: 30_000,
  extra_start_ms_max: 300_000,
  /**
   * How long no check stops the first start of an upgrade. Apps convert their data then, some for well over ten
   * minutes, and many cannot resume an interrupted conversion.
   */
  first_start_ms: 3600_000,
  /**
   * The minimum interval between two checks of a container's listening sockets. For each check, the kernel walks
   * through all sockets of the host.
   */
  listeners_pause_ms_min: 250,
  /**
   * The delay between a program's first open port and its first quick check. The delay is needed because that port may
   * belong to a helper process, such as Erlang's epmd.
   */
  listener_settle_ms: 1_000,
  /** Milliseconds for which a prepared task lets its dependencies start first, after a planned stop. */
  restart_order_wait_ms: 120_000,
  /** The same in a rollback, whose service may be down meanwhile. */
  rollback_order_wait_ms: 30_000,
  /**
   * How long a node waits for a starting task's program to listen on a port, before it runs checks anyway. Equals the
   * engine's default health check interval.
   */
  listener_wait_ms: 30_000,
  /** Commands of quick checks that a node runs at once, so that 100 new tasks leave the engine time to start them. */
  quick_checks_concurrent_max: 2,
  /** How long a quick check may keep running when its task or the daemon stops. Then it is killed. */
  quick_check_end_ms: 3_000,
  /**
   * One task of a service's new version must have been healthy for this long. Only then may the version's other tasks
   * take traffic from older tasks as soon as they pass a quick check.
   */
  young_version_ms: 30_000,
  /**
   * A rolling update may create the containers of its next batch in advance. It then delays that batch by this much,
   * which is about the time that placing and creating a task with a local image would have taken.
   */
  prepared_batch_margin_ms: 220,
  /**
   * A task that passes a quick check counts as running before the engine's first health check has passed. A rolling
   * update makes up for that head start by waiting as much longer, up to this limit, which is the engine's default
   * health check interval.
   */
  head_start_hold_ms_max: 30_000,
  /**
   * A finished deploy is monitored for failures for a while, and the next deploy waits for that. It waits at most until
   * this long after the earlier deploy, since an urgent fix must not wait for a long check interval.
   */
  deploy_watch_wait_ms: 60_000,
  /** How long a canary may take to start, as in Nomad. Then it counts as failed. */
  canary_start_ms: 600_000,
} as const;
