/** Limits of the loops that create, place and restart tasks. */
export const orchestrationLimits = {
  /**
   * How many tasks the scheduler places in one pass. It then stores the placements, and reads what has changed in the
   * cluster.
   */
  placements_per_pass_max: 5_000,
  /**
   * How many additional replicas the dry run of one deploy simulates, since each costs memory. If some of a service's
   * simulated replicas fit on no node, its replicas beyond this limit are assumed to fit nowhere either.
   */
  preview_replicas_max: 20_000,
  /**
   * How many times a schedule or the autoscaler may change a service while a user edits it, before the edit is refused
   * as outdated. The service remembers that many of its version numbers, and each such change writes them all to the
   * raft log.
   */
  changes_while_editing_max: 100,
  /**
   * Longest delay of a restart in a crash loop, unless the service's own delay is longer. Docker Engine's restart
   * policies have the same limit.
   */
  restart_backoff_ms_max: 60_000,
  /**
   * Milliseconds that a task must run on another node before its move counts as successful. A failed start shows within
   * that time.
   */
  move_trial_ms: 5_000,
  /**
   * Milliseconds that a member of a clustered database (such as etcd) must run after passing its health or readiness
   * check, before another member may stop.
   */
  member_checked_ms: 5_000,
  /**
   * The same delay for a member without a check. In that time, the member must also open its data and reach its peers.
   */
  member_unchecked_ms: 10_000,
  /** Milliseconds that the move of a volume waits for an unavailable member of a clustered database. */
  member_wait_ms: 10 * 60_000,
  /**
   * Milliseconds between two reports of a task's OOM kills. Each is a raft write, and a server's process pool may lose
   * workers all day.
   */
  oom_report_ms: 60_000,
  /**
   * Milliseconds that tasks of jobs, and tasks with local volumes, wait for a node that is down. Most virtual machines
   * boot faster. On another node, a job would run twice, and a volume would be empty.
   */
  node_patience_ms: 60_000,
  /**
   * Milliseconds that a planned reboot may take. For that long, the loss of its node is not reported, and its tasks are
   * not replaced.
   */
  reboot_ms_max: 6 * 3_600_000,
  /**
   * Milliseconds without changes after a node has joined, before services are rebalanced. A node that joins and leaves
   * again must not cause any moves.
   */
  rebalance_settling_ms: 30_000,
  /**
   * Milliseconds after which the leader stops a `swarm run` task whose client has not renewed its lease. A short outage
   * must not abort a script.
   */
  run_lease_ms: 60_000,
  /** Milliseconds between two renewals of that lease. Each is an entry in the raft log. */
  run_renewal_ms: 10_000,
  /**
   * How many one-off tasks of `swarm run` one service may have at a time. They reserve no resources, so a script in a
   * loop could fill the nodes.
   */
  runs_per_service_max: 50,
} as const;
