import { assert } from './assert.js';

/** Every limit of the system, with its reason. Reaching one is an error (LIMIT_REACHED), never silent growth. */
export const limits = {
  /** One gRPC message. Docker allows 4 MiB of raft payload. A full set of assignments for a large node must fit too. */
  message_bytes_max: 16 * 1024 * 1024,
  /**
   * One raft entry. A larger transaction is refused before it is proposed. swarmkit has the same limit (1.5 MB), which
   * keeps heartbeats prompt.
   */
  raft_entry_bytes_max: 1_500_000,
  /**
   * The text of an error over the network, where each byte may take three. Above 64 KiB on the wire, the caller gets no
   * error text at all.
   */
  error_bytes_max: 16 * 1024,
  /** Changes in one transaction. Limits how long the store applies changes without a pause. */
  transaction_changes_max: 200,
  /**
   * Buffer between two connections in one program. With the 16 KiB of Node.js, a file that is copied through several
   * programs stops at each of them after every piece.
   */
  stream_buffer_bytes: 256 * 1024,
  /**
   * Ids of programs in containers of other nodes that a manager remembers. Clients ask about a program until it has
   * ended.
   */
  programs_known_max: 10_000,
  /**
   * Tasks that the scheduler places at once. This takes some tens of milliseconds, in which the manager does nothing
   * else.
   */
  placements_per_pass_max: 5_000,
  /**
   * How often a schedule or the load may change a service while a user edits it. Each such change writes all these
   * versions to the log.
   */
  changes_while_editing_max: 100,
  /** Attempts to decide again after another write changed the state. More would mean that writers starve each other. */
  update_attempts_max: 20,
  /** Largest term or index accepted from others, since terms are stored in 48 bits. */
  raft_number_max: 2 ** 48 - 1,
  /**
   * Largest term that a member adopts from one message. Above it, a message raises the term by at most the second
   * number. So a broken member cannot use up all terms, which would prevent every later election.
   */
  raft_term_leap_max: 2 ** 47,
  raft_term_step_max: 1000,
  /** Bytes proposed and not yet committed. Proposers must wait instead of filling an unbounded queue. */
  raft_uncommitted_bytes_max: 64 * 1024 * 1024,
  /** Proposals of one manager that wait for the leader or its reply. More would mean that the leader cannot keep up. */
  raft_forwarded_max: 1000,
  /**
   * Bytes of these on their way to the leader. The replies to its heartbeats wait behind them, and a link of 1 MB/s
   * carries this much before the leader misses one.
   */
  raft_forward_bytes_max: 256 * 1024,
  /**
   * Results of applied entries, kept while a reply of the leader is pending. An entry may arrive some milliseconds
   * before the reply.
   */
  raft_results_kept_max: 10_000,
  /** Entries after which the log is compacted into a snapshot. Keeps the replay at a start to about a second. */
  raft_snapshot_entries: 10_000,
  /** The same in bytes of applied entries. The log is in memory, and a few large entries must not fill it. */
  raft_snapshot_bytes: 64 * 1024 * 1024,
  /**
   * Records that one key may seal before it is replaced. If two random nonces are equal, both records can be read. NIST
   * SP 800-38D (8.3) allows 2^32 records per key, and the change begins at half of that.
   */
  seals_per_key_max: 2 ** 31,
  /** Bytes sealed again in one write after a change of keys. Other writes wait no longer than for one such write. */
  reseal_batch_bytes: 1024 * 1024,
  /**
   * Entries kept in memory after a compaction. A follower that is slightly behind gets these instead of the whole
   * state.
   */
  raft_trailing_entries: 500,
  /** The same in bytes. Of large entries, only the last ones are kept. */
  raft_trailing_bytes: 16 * 1024 * 1024,
  /**
   * Bytes of entries in one append. Large enough to use a link fully, and small enough to leave room for heartbeats.
   */
  raft_append_bytes_max: 1024 * 1024,
  /** Unanswered appends to one follower. */
  raft_inflight_appends_max: 64,
  /** The same in bytes. Limits the memory used for a follower that does not read, besides the log itself. */
  raft_inflight_bytes_max: 16 * 1024 * 1024,
  /** A chunk of a snapshot. Heartbeats wait behind all chunks on their way, which take some milliseconds of a link. */
  raft_snapshot_chunk_bytes: 256 * 1024,
  /** Unanswered chunks to one follower. Enough to use a link of 20 MB/s with a delay of 50 ms. */
  raft_snapshot_chunks_max: 4,
  /**
   * A whole snapshot. A follower holds it in memory until it is complete. This is far more than any cluster's state,
   * and less than a machine's memory.
   */
  raft_snapshot_total_bytes_max: 512 * 1024 * 1024,
  /**
   * Raft's messages that wait for a connection to one member, which may be slow or down. Slightly more than all
   * unanswered appends together.
   */
  raft_queue_bytes_max: 20 * 1024 * 1024,
  /**
   * Messages sent to a member in one batch. Large enough to save calls, and small enough to be read without a pause.
   */
  raft_batch_bytes_max: 1024 * 1024,
  /**
   * Managers of one cluster. Each write waits for a majority of them. Above seven, the loss of speed outweighs the
   * safety.
   */
  managers_max: 7,
  /** Commits that a remote watcher may lag behind before it is disconnected and must start again. */
  watch_queue_max: 10_000,
  /** A certificate request. One for a P-256 key has about 400 bytes, and anybody may send one. */
  csr_bytes_max: 16 * 1024,
  /**
   * Connections to one manager's cluster port. Most belong to nodes, which hold two or three each. This and the other
   * limits of connections are lower in a process that may open few files (open-files.ts).
   */
  connections_max: 30_000,
  /**
   * Connections that have not shown a certificate yet, and those without a valid one. Joining needs such a connection
   * for a second. Each of the latter may have a few calls with a small message: a certificate request with a token, or
   * a request for the root.
   */
  handshakes_max: 2_000,
  strangers_max: 200,
  stranger_calls_max: 4,
  stranger_message_bytes_max: 64 * 1024,
  /** Lines per minute about such connections in the daemon's log. */
  stranger_log_lines_max: 20,
  /** Connections to the port of `--api` that have not shown a certificate yet. A client needs some milliseconds. */
  api_handshakes_max: 500,
  /** Connections of administrators to one socket or port. A panel follows each container with one or two. */
  admin_connections_max: 30_000,
  /** Connections to the port of `--metrics`. Each Prometheus server needs one. */
  metrics_connections_max: 100,
  /** Connections to the read-only socket without a request, and with one. A monitor may follow every container. */
  read_only_idle_max: 256,
  read_only_requests_max: 512,
  /** Path and headers of a request there. It needs no credentials, and a filter with a thousand ids fits. */
  read_only_header_bytes_max: 64 * 1024,
  /** Requests that wait behind another on one connection to these two. Usual clients wait for each answer. */
  pipelined_requests_max: 8,
  /** The same for administrators. */
  admin_pipelined_requests_max: 256,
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
  /** Sessions of one leader, one per node. The project aims at 100 machines. */
  sessions_max: 10_000,
  /**
   * Changes and messages that wait for an agent that does not read. Above that, a full set costs less than the backlog.
   */
  session_queue_max: 10_000,
  /**
   * Milliseconds that a task's stop order waits for all nodes to confirm that they send no more connections to the
   * task. Usually, this takes some hundredths of a second. A node that has failed is down before that. A busy node
   * needs the time: it still sends connections to the task, and their requests would fail.
   */
  endpoint_withdrawal_ms: 15_000,
  /**
   * Milliseconds between the last such confirmation and the stop order, at least. A connection that a node had just
   * started to forward is then accepted by the task. If the confirmations took longer, so does this wait.
   */
  endpoint_settle_ms: 200,
  /**
   * Milliseconds that a task behind Traefik continues to serve before it stops. Traefik polls every 15 seconds, and
   * applies changes at most every 2 seconds. The rest is a margin.
   */
  endpoint_linger_ms: 18_000,
  /**
   * Text of the differences that `network verify` reports for one node. Enough for a thousand differences, and a
   * hundred nodes fit into one answer.
   */
  network_differences_bytes_max: 128 * 1024,
  /**
   * DNS queries of containers that a node has forwarded to other name servers, in total and per container. Each holds a
   * socket for a few seconds at most, and a process has some thousands of them. A container that queries without end
   * leaves room for the others.
   */
  name_forwards_max: 1_000,
  name_forwards_per_asker_max: 100,
  /** TCP connections to the name server at all gateways. Only long answers need one, and only briefly. */
  name_connections_max: 1_000,
  /** One DNS query. A name has at most 255 bytes, and the optional rest is no longer. */
  name_query_bytes_max: 4 * 1024,
  /**
   * Bytes of a DNS answer over UDP. This size passes any link without fragments, as agreed for the DNS flag day of
   * 2020.
   */
  name_udp_bytes_max: 1_232,
  /**
   * Assignments in one message, unless a single object is larger. A node's tasks with their secrets and configs may
   * exceed one message. Pieces of this size leave room for heartbeats between them.
   */
  assignments_bytes_max: 4 * 1024 * 1024,
  /**
   * A node's description of itself, and of containers that were started there by hand. Its labels and plugins have some
   * hundred bytes, and a container slightly more. Both are stored with the node in one raft entry, which may also
   * contain reports of other nodes.
   */
  node_description_bytes_max: 128 * 1024,
  node_attached_bytes_max: 512 * 1024,
  /**
   * Root certificates of a node. It has one, two while the cluster's root is replaced, and three if another replacement
   * follows meanwhile.
   */
  node_roots_max: 8,
  /** Certificate and key of a root that a user provides. With RSA and 4096 bits, they have 6 KiB. */
  root_bytes_max: 32 * 1024,
  /** Endpoints of external CAs, which replace each other when one fails. */
  external_cas_max: 16,
  /** An external CA's answer. swarmkit has the same limit. */
  external_ca_answer_bytes_max: 128 * 1024,
  /** Kinds of access that a node's administrator allows to tasks. This version knows four. */
  node_allowed_max: 64,
  /** Problems that a host can report. `swarm check` tests about ten things. */
  node_shortcomings_max: 64,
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
  /**
   * Containers that an agent lets its engine create or start at the same time. A start costs the engine about 0.1 s of
   * CPU. With more at once, all finish no sooner, and the first ones later.
   */
  task_starts_concurrent_max: 8,
  /**
   * Milliseconds after which such an operation is no longer counted. An engine needs a second for this many together,
   * and a slow disk somewhat more.
   */
  task_start_usual_ms: 30_000,
  /**
   * Secrets and configs of one node's tasks, with a copy for each task that uses them. They are in memory, which tasks
   * need too. A hundred tasks can have about twice the largest config each.
   */
  task_files_bytes_max: 256 * 1024 * 1024,
  /**
   * Milliseconds that an engine may take to answer a query, and to carry out an operation. Under load, an answer takes
   * seconds. Creating a hundred containers on a slow disk takes minutes. After that, the agent checks the state again.
   */
  engine_look_ms: 60_000,
  engine_act_ms: 600_000,
  /** Milliseconds that disks may take to store what the memory holds: up to a fifth of it, and some disks are slow. */
  disk_flush_ms: 3_600_000,
  /**
   * Milliseconds without any progress of a pull. Pauses of registries and disks, and unpacking large layers, are
   * shorter.
   */
  engine_pull_silence_ms: 600_000,
  /** Milliseconds that a system program may take. A large batch takes some hundreds. */
  network_command_ms: 30_000,
  /** Output of such a program. A table of 10,000 services with 10 backends each has about 20 MB. */
  network_command_output_bytes_max: 256 * 1024 * 1024,
  /**
   * Milliseconds between two checks of the networks' state in the kernel. Each check is cheap, and repairs what
   * somebody has broken.
   */
  network_check_period_ms: 10_000,
  /**
   * Milliseconds for which the node closes connections to a container that has ended, as soon as they send something. A
   * connection that is silent for longer may not notice the end. The address is reused much later, except for
   * containers that are started by hand.
   */
  network_gone_ms: 600_000,
  /** Addresses remembered for that purpose: as many as a whole /16 network has. */
  network_gone_max: 65_536,
  /**
   * Connections removed from the connection table in one pass, at a few milliseconds each. The others expire by
   * themselves.
   */
  network_forgotten_max: 1_000,
  /**
   * Milliseconds that a container may wait for an address that a stopping container still uses. Longer than any stop
   * takes after its SIGKILL.
   */
  address_release_ms: 60_000,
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
  /** Log requests through one manager at the same time. Each holds the unread part of every task's lines in memory. */
  log_readers_max: 100,
  /** The same for the read-only socket and all workers together, counted apart from those of administrators. */
  reader_log_requests_max: 200,
  /** Tasks whose logs these requests read at the same time. Each has a connection. */
  reader_task_logs_max: 10_000,
  /**
   * Milliseconds that a container started by hand may wait until this node has created its network. The engine creates
   * one at a time, besides its other work.
   */
  attach_wait_ms: 60_000,
  /** The same on a worker, which cannot know whether the network will exist. */
  attach_guess_ms: 5_000,
  /**
   * Unread events that a client of the Docker API may leave in memory. Even a thousand sleeping clients must leave room
   * for the rest.
   */
  api_unread_bytes_max: 256 * 1024,
  /**
   * Headers of a request to the Docker API. Docker has the same limit: builds send all credentials of the user, and
   * arguments.
   */
  api_header_bytes_max: 1024 * 1024,
  /** Nesting of the JSON in a request. Code that walks through it could exhaust the stack. Real ones need ten levels. */
  json_depth_max: 64,
  /** Values of the JSON in a request. Three bytes, `{},`, can stand for a whole message with all its defaults. */
  json_values_max: 100_000,
  /** Mounts of the API's sockets in one container. Each is compared with all other mounts. Real ones have one or two. */
  socket_mounts_max: 16,
  /** Names and addresses of a manager that serves the Docker API over the network. */
  api_hosts_max: 100,
  /**
   * Longest delay of a restart in a crash loop, unless the service's own delay is longer. Docker Engine's restart
   * policies have the same limit.
   */
  restart_backoff_ms_max: 60_000,
  /**
   * Milliseconds that tasks of jobs, and tasks with local volumes, wait for a node that is down. Most virtual machines
   * boot in less. On another node, a job would run twice, and a volume would be empty.
   */
  node_patience_ms: 60_000,
  /**
   * Milliseconds without changes after a node has joined, before services are rebalanced. A node that joins and leaves
   * must not move anything.
   */
  rebalance_settling_ms: 30_000,
  /**
   * The daemon's own log in its state directory. The previous part has the same size. Both cover days of a busy
   * manager, on the disk that the raft log needs.
   */
  log_file_bytes_max: 32 * 1024 * 1024,
  /** Lines of the daemon's own log that wait while the disk is full. Later lines are dropped. */
  log_pending_bytes_max: 1024 * 1024,
  /**
   * Free bytes on the disk with the state directory: the level for a warning, and the level that a manager needs to
   * start again after the disk was full. Its log alone takes up to twice `raft_snapshot_bytes` before it is compacted.
   */
  disk_free_advised_bytes: 2e9,
  disk_free_least_bytes: 100e6,
  /**
   * Free space on the disk with the engine's images; the smaller value counts. Below that, a node removes images of
   * earlier versions. An update pulls an image of some gigabytes besides the old one, and a large disk with a tenth of
   * it free is not full.
   */
  images_free_share: 0.15,
  images_free_bytes: 20e9,
  /** A backup. It is held in memory while it is created and restored. 100,000 tasks take about 100 MiB. */
  backup_bytes_max: 512 * 1024 * 1024,
  /** A piece of a backup in one message. Well below the size of a message. */
  backup_chunk_bytes: 1024 * 1024,
  /**
   * Nesting of a template's actions and parentheses. Real ones need three or four. Without a limit, they could exhaust
   * the stack.
   */
  template_depth_max: 64,
  /**
   * Tokens of a whole template, and of one action. Managers parse templates before they store them, and do nothing else
   * meanwhile. Real actions have a handful.
   */
  template_tokens_max: 50_000,
  template_action_tokens_max: 1_000,
  /**
   * Values and loop entries that one expansion reads, and characters that it writes, intermediate ones included. Nested
   * loops over labels could grow without end.
   */
  template_steps_max: 100_000,
  template_output_max: 4 * 1024 * 1024,
  /** A name becomes a DNS label (RFC 1035, section 2.3.4). */
  name_length_max: 63,
  /** Name of a secret or config. Docker has the same limit, so names can be used in both. */
  payload_name_length_max: 64,
  /**
   * Data of a secret, and of a config. These are Docker's limits, and below the size of a raft entry. Data of exactly
   * this size is refused.
   */
  secret_bytes_max: 500 * 1024,
  config_bytes_max: 1000 * 1024,
  /** Labels of one object, keys and values. Together with the data of a config, they fit into one raft entry. */
  labels_bytes_max: 128 * 1024,
  /**
   * A service's specification. It is stored together with the previous one, for a rollback. Both must fit into one raft
   * entry with the data that the loops add.
   */
  service_spec_bytes_max: 700_000,
  /**
   * Tasks of one service. More than any cluster runs, and few enough that a typing error does not fill the managers'
   * memory.
   */
  service_tasks_max: 1_000_000,
  /** Placement constraints of one service. The scheduler compares each of them with each node. */
  constraints_max: 256,
  /**
   * Spread preferences of one service. Each divides the groups of the previous one, and a data centre has fewer levels.
   */
  preferences_max: 16,
  /**
   * Published ports of one service. Each is an entry in every node's maps, and the port range of a media server has
   * some thousands. They are stored in the specification and once more beside it, and so are their names and addresses,
   * whose total size is limited too.
   */
  service_ports_max: 3_000,
  service_port_words_max: 16 * 1024,
  /** Networks of one service. Each of its tasks has an interface in each of them. */
  service_networks_max: 64,
  /** Additional names of a service in one network. */
  network_aliases_max: 64,
  /** Networks of a cluster. Many times more than one host can have in the default address pool. */
  networks_max: 10_000,
  /** Services that one service may wait for. */
  dependencies_max: 100,
  /** Values of one stack file after its aliases are resolved. A few lines of nested aliases can stand for millions. */
  stack_file_nodes_max: 100_000,
  /**
   * YAML documents of one stack file. Each is merged into all before it, so the time grows with the square of their
   * number. Real files have a few, and those that tools write have hundreds.
   */
  stack_file_documents_max: 1000,
  /**
   * A user's text file, such as a stack file or an env file. Far more than anybody writes, and less than an endless
   * device returns.
   */
  text_file_bytes_max: 16 * 1024 * 1024,
  /**
   * The file of `swarm migrate save`. Secrets and configs have up to 1 MB each, and old ones accumulate. Node.js has no
   * strings above 512 MB.
   */
  saved_swarm_bytes_max: 500 * 1024 * 1024,
  /** Nesting of a stack file. An alias inside its own anchor would never end. Real files need about ten levels. */
  stack_file_depth_max: 64,
  /** Variables nested in each other's defaults in a stack file. Without a limit, they could exhaust the stack. */
  interpolation_depth_max: 64,
} as const;

assert(limits.raft_entry_bytes_max < limits.message_bytes_max, 'a raft entry fits into one message');
assert(limits.raft_entry_bytes_max < limits.raft_uncommitted_bytes_max, 'at least one entry may be in flight');
assert(limits.raft_inflight_bytes_max < limits.raft_queue_bytes_max, 'what raft has under way to a member finds room');
assert(
  limits.raft_batch_bytes_max + limits.raft_append_bytes_max + limits.raft_entry_bytes_max < limits.message_bytes_max,
  'a batch, which may end with the largest append, fits into one message',
);
assert(2 * limits.service_spec_bytes_max + 64 * 1024 < limits.raft_entry_bytes_max, 'a service can be updated');
assert(
  limits.config_bytes_max + limits.labels_bytes_max < limits.raft_entry_bytes_max,
  'the largest config fits into one raft entry',
);
assert(
  limits.assignments_bytes_max + limits.raft_entry_bytes_max < limits.message_bytes_max,
  'assignments, be it the largest object, fit into one message',
);
assert(
  2 * limits.status_batch_max * limits.status_text_bytes_max < limits.message_bytes_max / 2,
  'a report of an agent fits into one message',
);
assert(limits.log_published_line_bytes_max < limits.log_batch_bytes_max, 'a line fits into a publication');
assert(limits.backup_chunk_bytes < limits.message_bytes_max, 'a piece of a backup fits into one message');
assert(
  limits.handshakes_max + limits.strangers_max < limits.connections_max / 10,
  'strangers take no noticeable part of the connections',
);
assert(
  limits.csr_bytes_max < limits.stranger_message_bytes_max,
  'a certificate request fits into a stranger’s message',
);
assert(limits.sessions_max * 3 <= limits.connections_max, 'every session of a full cluster gets its connections');
