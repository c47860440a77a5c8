/**
 * Limits and timeouts for host paths, which are the sources of bind mounts, and for their conversion to volumes (a
 * deploy that copies the folders into volumes). A plan is the dry run that precedes a deploy.
 */
export const hostPathLimits = {
  /** The number of host paths in one request to a node. The node starts a process for each path. */
  host_paths_asked_max: 200,
  /** A node's timeout for inspecting its paths. A disk needs milliseconds, and a dead network mount never answers. */
  host_path_look_ms: 2000,
  /**
   * A manager waits this long for a node's answer about its host paths. Plans and new tasks may be delayed by this
   * long.
   */
  host_path_answer_ms: 3000,
  /**
   * Before a stack that was restored under another name may mount host folders, a node searches them for Unix sockets.
   * This is the timeout of that search. The search lists every file.
   */
  host_socket_search_ms: 20_000,
  /** Nodes that a manager queries concurrently. Each needs a connection of its own. */
  host_path_nodes_at_once_max: 100,
  /**
   * No event reports that a user has created a folder. So nodes are polled, at first this often, while a task waits for
   * a folder.
   */
  host_path_poll_first_ms: 2000,
  /** The poll interval grows to this. A deploy resets it. */
  host_path_poll_max_ms: 15_000,
  /**
   * A deploy fails when a task has waited this long for a missing host path. That is enough time for one poll and its
   * answer.
   */
  host_path_patience_ms: 6000,
  /**
   * The managers record the host folders that tasks have written to, and check this often whether these still exist.
   * The record of a deleted folder is then dropped.
   */
  host_path_recheck_ms: 300_000,
  /**
   * For each node, the managers record at most this many folders that tasks have written to, but that no task mounts
   * any more. Without a record, the scheduler finds such a folder only by seeing that it is not empty.
   */
  host_paths_unused_max: 1000,
  /**
   * A node keeps this many "write records", which say which service has written to which directory. It drops the oldest
   * unused records.
   */
  write_records_max: 500,
  /**
   * The size of the write records' values as JSON. They are part of the node's description, which is stored whenever it
   * changes.
   */
  write_records_bytes_max: 96 * 1024,
  /**
   * A service's data epoch is a number that rises when the service gets other data directories, and so tells newer
   * directories from older ones. It is a timestamp in milliseconds. Managers neither accept nor issue a higher value
   * than this.
   */
  data_epoch_max: 2 ** 52,
  /** No event reports that a user has removed a volume, so a node checks its unused write records this often. */
  write_records_prune_ms: 60_000,
  /** A node that cannot store its write records, as on a full disk, tries again this often. */
  write_records_retry_ms: 10_000,
  /** A node looks for changed files this long after a task has started or become ready. The delay then doubles. */
  write_check_first_ms: 500,
  /** The delay grows to this while nothing changes. A last look follows when the task ends. */
  write_check_max_ms: 300_000,
  /** An automatic rollback waits this long for the node's report on what the failed task has written. */
  write_record_wait_ms: 10_000,
  /** A plan waits this long for the size of a folder, which may have millions of files. */
  conversion_measure_ms: 600_000,
  /** A conversion waits this long for a busy or restarting node that may have the folder, and then fails. */
  conversion_answer_ms: 30_000,
  /**
   * A conversion waits this long for a node to connect, or to clean up. The services whose folders are converted run
   * meanwhile.
   */
  conversion_node_wait_ms: 30_000,
} as const;
