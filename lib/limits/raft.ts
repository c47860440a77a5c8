/** Limits of raft, its log, and the cluster store that it replicates. */
export const raftLimits = {
  /**
   * The size of one raft entry. A larger transaction is refused before it is proposed. swarmkit has the same limit (1.5
   * MB), which keeps heartbeats prompt.
   */
  raft_entry_bytes_max: 1_500_000,
  /** Changes in one transaction. Limits how long the store applies changes without a pause. */
  transaction_changes_max: 200,
  /** Attempts of an optimistic update after conflicting writes. More would mean that writers starve each other. */
  update_attempts_max: 20,
  /** Largest term or index accepted from others, since terms are stored in 48 bits. */
  raft_number_max: 2 ** 48 - 1,
  /**
   * Largest term that a member adopts from one message. Above it, a message raises the term by at most
   * `raft_term_step_max`. So a broken member cannot use up all terms, which would prevent every later election.
   */
  raft_term_leap_max: 2 ** 47,
  raft_term_step_max: 1000,
  /** Bytes proposed and not yet committed. Proposers must wait instead of filling an unbounded queue. */
  raft_uncommitted_bytes_max: 64 * 1024 * 1024,
  /** Proposals of one manager that wait for the leader or its reply. More would mean that the leader cannot keep up. */
  raft_forwarded_max: 1000,
  /**
   * Bytes of forwarded proposals in flight to the leader. A follower's replies to heartbeats queue behind them. On a
   * link of 1 MB/s, this much is sent before the leader considers a reply late.
   */
  raft_forward_bytes_max: 256 * 1024,
  /**
   * Results of applied entries, kept while a reply of the leader is pending. An entry may arrive some milliseconds
   * before the reply.
   */
  raft_results_kept_max: 10_000,
  /** Entries after which the log is compacted into a snapshot. Keeps the replay at a start to about a second. */
  raft_snapshot_entries: 10_000,
  /**
   * Bytes of applied entries after which the log is compacted. The log is in memory, and a few large entries must not
   * fill it.
   */
  raft_snapshot_bytes: 64 * 1024 * 1024,
  /**
   * Records on disk that one key may encrypt ("seal") before it is replaced. If two random nonces are equal, both
   * records can be read. NIST SP 800-38D (8.3) allows 2^32 records per key, and the change begins at half of that.
   */
  seals_per_key_max: 2 ** 31,
  /** Bytes that are re-encrypted in one write after a key rotation. Other writes wait for at most one such write. */
  reseal_batch_bytes: 1024 * 1024,
  /**
   * Entries kept in memory after a compaction. A follower that is slightly behind gets these instead of the whole
   * state.
   */
  raft_trailing_entries: 500,
  /** Bytes of the entries kept after a compaction. If entries are large, only the last ones are kept. */
  raft_trailing_bytes: 16 * 1024 * 1024,
  /**
   * Bytes of entries in one append. Large enough to use a link fully, and small enough to leave room for heartbeats.
   */
  raft_append_bytes_max: 1024 * 1024,
  /**
   * Bytes of entries that a member applies in one go, before it goes back to writing its log and answering messages.
   * That is about a thousand changes of tasks.
   */
  raft_apply_bytes_max: 256 * 1024,
  /** Unacknowledged appends to one follower. */
  raft_inflight_appends_max: 64,
  /**
   * Bytes of unacknowledged appends to one follower. Limits the memory used for a follower that does not read, besides
   * the log itself.
   */
  raft_inflight_bytes_max: 16 * 1024 * 1024,
  /** A chunk of a snapshot. Heartbeats queue behind all chunks in flight, which occupy a link for some milliseconds. */
  raft_snapshot_chunk_bytes: 256 * 1024,
  /**
   * A larger snapshot is stored in parts of this size, each of which the database copies in one turn of the event loop.
   */
  raft_snapshot_part_bytes: 8 * 1024 * 1024,
  /** Unacknowledged chunks to one follower. Enough to use a link of 20 MB/s with a delay of 50 ms. */
  raft_snapshot_chunks_max: 4,
  /**
   * A whole snapshot. A follower holds it in memory until it is complete. This is far more than any cluster's state,
   * and less than a machine's memory.
   */
  raft_snapshot_total_bytes_max: 512 * 1024 * 1024,
  /**
   * Raft's messages that wait for a connection to one member, which may be slow or down. Slightly more than all
   * unacknowledged appends together.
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
  /**
   * The size of a backup of the managers' state, which is held in memory while it is created and restored. 100,000
   * tasks take about 100 MiB.
   */
  backup_bytes_max: 512 * 1024 * 1024,
  /** A chunk of such a backup in one message. Well below the size limit of a message. */
  backup_chunk_bytes: 1024 * 1024,
  /** The workers that get a copy of the only manager's backup. Their addresses must fit into its header. */
  worker_copies_max: 50,
  /** What all these copies may take of the manager's network on average. A large state is copied less often. */
  worker_copy_bytes_per_second: 256 * 1024,
} as const;
