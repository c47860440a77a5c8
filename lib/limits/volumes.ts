/**
 * Limits and timeouts for the cluster store's records of local volumes, and for operations on their data (moves,
 * backups and restores). A plan is the dry run that precedes a deploy.
 */
export const volumeLimits = {
  /** A new task waits this long for the nodes to report who has its volume. A slower node counts as not having it. */
  volume_survey_ms: 5000,
  /**
   * Replaces `volume_survey_ms` after a disaster recovery of the managers, for a task that is allowed to start without
   * its data. All other tasks then wait for the reports without a time limit.
   */
  volume_recovery_ms: 120_000,
  /**
   * A node scans a volume's folders for this long to find its size and its last change. The remaining files are
   * skipped.
   */
  volume_scan_ms: 2000,
  /**
   * Records of volumes are compared with their nodes this often. An unused record is dropped when its volume is gone.
   */
  volume_recheck_ms: 24 * 3600_000,
  /** How often the true copy of a service's volume is checked while no task runs on it. */
  volume_watch_ms: 60_000,
  /**
   * When a user chooses another copy of a volume, a task on the old copy has this long to stop, besides its grace
   * period. If it writes later, the old copy counts as diverged.
   */
  volume_stop_ms: 30_000,
  /**
   * Warnings that one operation stores. The limit is low, because in a backup of a whole stack, every volume stores the
   * warnings of all volumes.
   */
  volume_warnings_max: 5,
  /** `swarm volume rm` waits this long for a node to delete the files of a volume. */
  volume_removal_ms: 3600_000,
  /**
   * A written anonymous volume that no slot keeps stays this long after the task exits, so that a user has a week to
   * notice that data is missing.
   */
  anonymous_kept_ms: 7 * 24 * 3600_000,
  /** Retained anonymous volumes for one slot and mount path, so that a crash loop does not fill the disk. */
  anonymous_kept_per_slot_max: 3,
  /** Retained anonymous volumes on one node, whose services may come and go. */
  anonymous_kept_per_node_max: 200,
  /**
   * How long a node scans its anonymous volumes when a plan or a list asks for them. It is well below `findings_ms`, so
   * that the node answers in time.
   */
  anonymous_listing_ms: 1000,
  /** Written anonymous volumes in the status of one task. Images declare a few. */
  task_anonymous_volumes_max: 50,
  /**
   * A plan waits this long for the nodes' "findings": their reports of the volumes, ports and other things that already
   * exist on their engines.
   */
  findings_ms: 3000,
  /**
   * Replaces `findings_ms` if the plan adds no service, volume, folder or port, as in an unchanged deploy, or if a wider
   * search follows.
   */
  findings_quick_ms: 750,
  /** Nodes that a plan queries, each through a connection of its own. */
  findings_nodes_max: 100,
  /** Up to this many nodes are cheap enough to ask that a question never waits to share its calls with others. */
  small_swarm_nodes_max: 10,
  /**
   * Unused records of data on removed nodes. No node can report that such data is gone, so the oldest are dropped,
   * unless a stored specification mounts them.
   */
  lost_volumes_max: 200,
  /** Names of removed services that a volume remembers. */
  volume_former_services_max: 20,
  /** Finished operations in a volume's record. The command that requested an operation reads the result there. */
  volume_history_max: 10,
  /**
   * How often one operation may be started, each time by a new leader. More attempts would suggest that the operation
   * itself crashes the leader.
   */
  volume_attempts_max: 3,
  /** Concurrent operations in the cluster. Each may use a core and all the bandwidth of two nodes. */
  volume_operations_max: 4,
  /** Progress goes through the raft log, so it is written at most this often. */
  volume_progress_ms: 1000,
  /** While a node works on a long request from a manager, it sends a heartbeat line this often. */
  node_call_beat_ms: 5000,
  /** The manager aborts such a request if the node has sent no line for this long. */
  node_call_silence_ms: 30_000,
} as const;
