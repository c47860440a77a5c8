/** The records of volumes, and work on their data. */
export const volumes = {
  /**
   * A new task waits this long for the nodes to say who has its volume. A node that is slower counts as one without.
   */
  volume_survey_ms: 5000,
  /** The same after a recovery of the managers, if the task may start without its data. Others wait without a limit. */
  volume_recovery_ms: 120_000,
  /** A node reads a volume's folders for this long to find its size and its last change. The rest is left out. */
  volume_scan_ms: 2000,
  /** Records of volumes are compared with their nodes this often. An unused one is dropped with its volume. */
  volume_recheck_ms: 24 * 3600_000,
  /** The same for the true copy of a service while no task runs on it. */
  volume_watch_ms: 60_000,
  /** A task whose copy a user has replaced has this long to stop, besides its grace period. Later writes split it. */
  volume_stop_ms: 30_000,
  /** Of one operation. Each volume of a set stores those of all. */
  volume_warnings_max: 5,
  /** `swarm volume rm` waits this long for a node to delete the files of a volume. */
  volume_removal_ms: 3600_000,
  /** An anonymous volume that a task has written to is kept this long after its end: a loss is noticed within a week. */
  anonymous_kept_ms: 7 * 24 * 3600_000,
  /** Such volumes for one slot and path, so that a crash loop does not fill the disk. */
  anonymous_kept_per_slot_max: 3,
  /** The same for a node, whose services may come and go. */
  anonymous_kept_per_node_max: 200,
  /** A node reads its anonymous volumes for this long for a plan or a list. It is well within `findings_ms`. */
  anonymous_listing_ms: 1000,
  /** Anonymous volumes with data in one sample of a node. The smaller ones are left out. */
  sample_anonymous_volumes_max: 50,
  /** A plan waits this long for the nodes to say what their engines have. */
  findings_ms: 3000,
  /** The same if it gives no service new data or ports, as an unchanged deploy does. */
  findings_quick_ms: 750,
  /** Nodes that are asked that, each through a tunnel of its own. */
  findings_nodes_max: 100,
  /** Names of removed services that a volume remembers. */
  volume_former_services_max: 20,
  /** Ended operations in a volume's record. The command that has requested one reads its result there. */
  volume_history_max: 10,
  /** Leaders that may begin one operation. More would mean that the operation itself ends them. */
  volume_attempts_max: 3,
  /** Operations at a time in the cluster. Each may use a core and all the bandwidth of two nodes. */
  volume_operations_max: 4,
  /** Progress goes through the raft log, so it is written at most this often. */
  volume_progress_ms: 1000,
  /** A node that works for a manager sends a line this often. */
  node_call_beat_ms: 5000,
  /** After this silence, the manager gives up. */
  node_call_silence_ms: 30_000,
} as const;
