/** Limits of revisions and deploys. */
export const releases = {
  /** Revisions that are kept of each service and each stack, as in Helm. The last good one stays beyond that. */
  revisions_kept: 10,
  /** How long a rollback can undo the removal of a stack: until the working day after a slip, with time to spare. */
  removal_kept_hours: 48,
  /** Clients remove a stack's services one by one. This is the longest pause, besides their wait for tasks to stop. */
  removal_pause_ms: 120_000,
  /** One revision of a stack. A transaction may contain three: one that ends, one that was found, and the new one. */
  stack_revision_bytes_max: 450_000,
  /** How long a rollback, or a deploy that would be rolled back, may go without progress. As in Nomad. */
  deploy_progress_ms: 600_000,
  /** How long a deploy whose tasks run waits for a verdict on the answers of its routes. */
  deploy_answers_ms: 60_000,
  /** Proxies that such a deploy asks at once. Each needs a tunnel. With more, it waits for their next samples. */
  proxies_asked_max: 50,
  /** How long after its deploy a failure counts against a release, unless `--rollback-within` is longer. */
  release_watch_ms: 600_000,
  /** The longest `--rollback-within`. Later failures have other causes too often. */
  rollback_within_ms_max: 3_600_000,
  /** The name of a release. A longer one is cut. */
  release_name_bytes_max: 100,
  /** The names of the files and the absent variables of a deploy. With more, its revision records none. */
  deploy_sources_bytes_max: 32_768,
  /** Stored variables of one stack. The env files of large apps have some hundreds. */
  stack_variables_max: 1_000,
  /** The value of a stored variable. Linux starts no program with a variable of 128 KiB. */
  variable_bytes_max: 64 * 1024,
  /** Shorter sealed values, such as "false" or "error", are in too many messages to be replaced wherever they appear. */
  sealed_value_length_min: 6,
  /** A part of a sealed value is replaced from this length on. Shorter ones are often words, such as "postgres://". */
  sealed_part_length_min: 12,
  /** The same, for the beginning or the end of a value where a text was cut off. */
  sealed_stub_length_min: 4,
  /** How long the removal of a stack's services waits for tasks to stop, beyond their grace period. */
  stop_wait_ms: 60_000,
  /** The name of who made a revision. A longer one is cut. */
  author_bytes_max: 100,
  /** The range for the times of a readiness check. A shorter one means that its unit is wrong. */
  ready_time_ms_min: 100,
  ready_time_ms_max: 24 * 3_600_000,
  /** How long a task that was no longer ready stays out. The time doubles while that happens again and again. */
  ready_rest_ms_min: 1_000,
  ready_rest_ms_max: 30_000,
  /** Least time between two reports of why a task is not ready, and before the first of a new task. */
  ready_reason_ms: 10_000,
  /** How long a deploy waits for the routed port of a task without a check: the start period of a readiness check. */
  port_wait_ms: 300_000,
  /** How long a task with one open routed port waits for its others. A dead route must not take down the rest. */
  further_ports_wait_ms: 10_000,
  /** A connection within the host takes no time. A new try is quicker than the kernel's repeat of a lost packet. */
  port_probe_ms: 300,
  /** How much of a failed check's answer or output is shown. */
  ready_said_bytes_max: 200,
  /**
   * The extra time of a task whose predecessor was never healthy. A task that hangs at its start is replaced only after
   * it, so it ends where the default start period of a readiness check does.
   */
  extra_start_ms_min: 30_000,
  extra_start_ms_max: 300_000,
  /** The least pause between two looks at a container's sockets. For each, the kernel walks through all of the host's. */
  listeners_pause_ms_min: 250,
  /** From a program's first port to its first quick check. The port may be a helper's, such as Erlang's epmd. */
  listener_settle_ms: 1_000,
  /** How long the node's checks in a start period wait for the program to listen: the engine's default interval. */
  listener_wait_ms: 30_000,
  /** Commands of quick checks that a node runs at once, so that 100 new tasks leave the engine time to start them. */
  quick_checks_concurrent_max: 2,
  /** How long a quick check may go on when its task or the daemon stops. Then it is killed. */
  quick_check_end_ms: 3_000,
  /** How long a task must have been healthy before others of its version take traffic early from older ones. */
  young_version_ms: 30_000,
  /** How long a prepared batch waits after its turn: about the time to place and create a task with a local image. */
  prepared_batch_margin_ms: 220,
  /** How long a head start prolongs the trial of a version: the default interval of the engine's health checks. */
  head_start_hold_ms_max: 30_000,
  /** How long after a deploy the next one may wait for its watch. An urgent fix must not wait for a long interval. */
  deploy_watch_wait_ms: 60_000,
  /** How long a canary may take to start, as in Nomad. Then it counts as failed. */
  canary_start_ms: 600_000,
} as const;
