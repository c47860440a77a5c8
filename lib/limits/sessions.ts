/**
 * Limits of nodes and their sessions with the managers. A session is an agent's stream to a manager, which relays it to
 * the leader: heartbeats and statuses go up, and assignments come down. Before a task stops, it is "withdrawn": all
 * nodes stop sending new connections to it.
 */
export const sessionLimits = {
  /**
   * Tasks in one resource usage report of a node: far more containers than a host runs, and a message of under 1 MB.
   */
  sample_tasks_max: 5_000,
  /**
   * Nodes of one cluster, including those that are down. Anybody with a join token can create nodes, and every manager
   * stores each of them.
   */
  nodes_max: 10_000,
  /**
   * Removed nodes that a manager remembers, so that it does not mistake them for new nodes. Enough for some weeks of
   * the busiest cluster.
   */
  departed_nodes_max: 10_000,
  /** Sessions of one manager. It may have to serve all nodes. */
  sessions_max: 10_000,
  /**
   * Changes and messages that wait for an agent that does not read. Above that, a full set of assignments costs less
   * than the backlog.
   */
  session_queue_max: 10_000,
  /**
   * The size of one batch of messages between a manager and the leader, unless a single message is larger. A batch is
   * processed without yielding.
   */
  relay_batch_bytes_max: 64 * 1024,
  /**
   * Messages between a manager and the leader that are queued for the other side. Above that, the stream is closed and
   * reopened.
   */
  relay_queue_bytes_max: 128 * 1024 * 1024,
  /** The size of a node's answer to a check of its networks. It must fit into a message to the leader. */
  network_report_bytes_max: 15 * 1024 * 1024,
  /**
   * Milliseconds that the leader waits, before it tells a task to stop, for all nodes to confirm that they send no more
   * connections to the task. Usually, this takes some hundredths of a second. A failed node is marked down before the
   * timeout. The timeout is long for the sake of busy nodes: they still send connections to the task, whose requests
   * would fail if it stopped.
   */
  endpoint_withdrawal_ms: 15_000,
  /**
   * The maximum to which `endpoint_withdrawal_ms` grows in a large cluster, including the wait after the last
   * confirmation. Together with `backlog_wait_ms_max`, it must be less than `stop_wait_ms`, the time that a stack's
   * removal waits for tasks beyond their grace period.
   */
  endpoint_withdrawal_ms_max: 30_000,
  /**
   * The minimum milliseconds between the last confirmation of a task's withdrawal and the instruction to stop it. In
   * that time, the task accepts connections that a node had just started to forward. If the confirmations took longer,
   * so does this wait.
   */
  endpoint_settle_ms: 200,
  /**
   * A node delays a task's stop signal while the task's program is still reading its queued connections.
   * `backlog_wait_ms_max` limits that delay in total, and `backlog_stall_ms` limits the time without progress, unless
   * the task's grace period is shorter. The total is less than the margin of each wait for a task's exit, such as
   * `stop_wait_ms`.
   */
  backlog_wait_ms_max: 25_000,
  backlog_stall_ms: 5_000,
  /**
   * Milliseconds that a stopping host or engine waits until its tasks get no more traffic. A working leader answers
   * earlier, even if some node confirms nothing.
   */
  node_withdrawal_ms: 20_000,
  /**
   * Milliseconds that systemd waits for swarmd to withdraw the node's tasks, before it stops the engine anyway. Only a
   * swarmd that hangs causes the full wait.
   */
  engine_stop_delay_ms: 30_000,
  /**
   * Milliseconds that a task behind Traefik continues to serve before it stops. Traefik polls every 15 seconds, and
   * applies changes at most every 2 seconds. The rest is a margin.
   */
  endpoint_linger_ms: 18_000,
  /**
   * Assignments in one message, unless a single object is larger. A node's tasks with their secrets and configs may
   * exceed one message. Messages of this size leave room for heartbeats between them.
   */
  assignments_bytes_max: 4 * 1024 * 1024,
  /**
   * Network records for agents are compressed with a dictionary of shared values: one for each node, and one for each
   * service in each of its networks. A manager and its agents also keep the values of removed objects. At this many
   * values, they reset the dictionary.
   */
  packed_words_max: 32_768,
  /**
   * A node's description of itself, and of its standalone containers. Its labels and plugins have some hundred bytes,
   * and a container slightly more. Both are stored with the node in one raft entry, which may also contain reports of
   * other nodes.
   */
  node_description_bytes_max: 128 * 1024,
  node_attached_bytes_max: 512 * 1024,
  /** Extra privileges for tasks (`swarmd --allow`) in a node's description. This version knows four. */
  node_allowed_max: 64,
  /** Problems of its host's setup that a node can report. `swarm check` tests about ten things. */
  node_shortcomings_max: 64,
  /**
   * Persistent faults that a node reports, such as flushed firewall rules. If there are more than a few, they have a
   * common cause.
   */
  node_faults_max: 12,
  /** A node reports a fault only if it still finds the fault after this time. The reload of a firewall is shorter. */
  node_fault_confirm_ms: 10_000,
  /** Subnets that a host reports as its own. Most have fewer than ten, and a VPN adds one for each site or peer. */
  node_subnets_max: 256,
  /**
   * Of the subnets that a host reports, those that it knows only from its connections. Each new one is a write to the
   * cluster store.
   */
  node_contacts_max: 32,
  /** The longest `--down-after`. A node's tasks count as running meanwhile, and updates wait for them to stop. */
  node_down_after_max_ms: 3_600_000,
  /**
   * Text in a task's status. Longer text is truncated, since engines put whole pages into their errors, and `service
   * ps` shows thousands of tasks.
   */
  status_text_bytes_max: 4 * 1024,
  /**
   * Milliseconds for which a node is refused after it sent invalid data. Otherwise, it would reconnect at once, and get
   * tasks meanwhile.
   */
  refused_node_ms: 30_000,
  /** Status updates in one report of an agent. */
  status_batch_max: 500,
} as const;
