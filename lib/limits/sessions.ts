/** Limits of nodes and their sessions with the managers. */
export const sessions = {
  /** Tasks in one sample of a node: far more containers than a host runs, and a message of under 1 MB. */
  sample_tasks_max: 5_000,
  /**
   * Nodes of one cluster, including those that are down. Anybody with a join token can create nodes, and every manager
   * stores each of them.
   */
  nodes_max: 10_000,
  /**
   * Removed nodes that a manager remembers, so that it does not take one for a new node. Enough for some weeks of the
   * busiest cluster.
   */
  departed_nodes_max: 10_000,
  /** Sessions of one manager. It may have to serve all nodes. */
  sessions_max: 10_000,
  /**
   * Changes and messages that wait for an agent that does not read. Above that, a full set costs less than the backlog.
   */
  session_queue_max: 10_000,
  /** Messages between a manager and the leader in one batch, unless one is larger. They are read without a pause. */
  relay_batch_bytes_max: 64 * 1024,
  /** Such messages that wait for the other side to read. Above that, the stream ends, and a new one begins. */
  relay_queue_bytes_max: 128 * 1024 * 1024,
  /** The facts and notes in a node's answer to a check of its networks. It must fit into a message to the leader. */
  network_report_bytes_max: 15 * 1024 * 1024,
  /**
   * Milliseconds that a task's stop order waits for all nodes to confirm that they send no more connections to the
   * task. Usually, this takes some hundredths of a second. A node that has failed is down before that. A busy node
   * needs the time: it still sends connections to the task, and their requests would fail.
   */
  endpoint_withdrawal_ms: 15_000,
  /**
   * The same in a large cluster, including the wait after the last confirmation. Together with `backlog_wait_ms_max`, it
   * must be less than `stop_wait_ms`.
   */
  endpoint_withdrawal_ms_max: 30_000,
  /**
   * Milliseconds between the last such confirmation and the stop order, at least. A connection that a node had just
   * started to forward is then accepted by the task. If the confirmations took longer, so does this wait.
   */
  endpoint_settle_ms: 200,
  /**
   * Milliseconds that a node delays a task's stop signal while a busy program reads its queued connections: in total,
   * and without progress. A shorter grace period of the task replaces the second. The total is less than the margin of
   * each wait for a task's end, such as `stop_wait_ms`.
   */
  backlog_wait_ms_max: 25_000,
  backlog_stall_ms: 5_000,
  /**
   * Milliseconds that a stopping host or engine waits until its tasks are withdrawn. A leader that works answers
   * earlier, even if some node confirms nothing.
   */
  node_withdrawal_ms: 20_000,
  /**
   * Milliseconds after which systemd stops the engine without swarmd's consent. Only a swarmd that hangs needs them.
   */
  engine_stop_delay_ms: 30_000,
  /**
   * Milliseconds that a task behind Traefik continues to serve before it stops. Traefik polls every 15 seconds, and
   * applies changes at most every 2 seconds. The rest is a margin.
   */
  endpoint_linger_ms: 18_000,
  /**
   * Assignments in one message, unless a single object is larger. A node's tasks with their secrets and configs may
   * exceed one message. Pieces of this size leave room for heartbeats between them.
   */
  assignments_bytes_max: 4 * 1024 * 1024,
  /**
   * Values that packed network records share: one for each node, and one for each service in each of its networks. A
   * manager and its agents keep them, also those of removed objects. At this number, they begin again.
   */
  packed_words_max: 32_768,
  /**
   * A node's description of itself, and of containers that were started there by hand. Its labels and plugins have some
   * hundred bytes, and a container slightly more. Both are stored with the node in one raft entry, which may also
   * contain reports of other nodes.
   */
  node_description_bytes_max: 128 * 1024,
  node_attached_bytes_max: 512 * 1024,
  /** Kinds of access that a node's administrator allows to tasks. This version knows four. */
  node_allowed_max: 64,
  /** Problems that a host can report. `swarm check` tests about ten things. */
  node_shortcomings_max: 64,
  /** Lasting faults that a node reports. More than a few have a common cause. */
  node_faults_max: 12,
  /** A node reports a fault that it finds again after this time. The reload of a firewall is shorter. */
  node_fault_confirm_ms: 10_000,
  /** Subnets that a host reports as its own. Most have fewer than ten, and a VPN adds one for each site or peer. */
  node_subnets_max: 256,
  /** Those of them that it knows only from connections. Each new one is a write to the store. */
  node_contacts_max: 32,
  /** The longest `--down-after` of a node. Its tasks count as running meanwhile, and updates wait for them to stop. */
  node_down_after_max_ms: 3_600_000,
  /**
   * Text in a task's status. Longer text is cut, since engines put whole pages into their errors, and `service ps`
   * shows thousands of tasks.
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
