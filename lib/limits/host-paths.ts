/**
 * Limits and timeouts for host paths, which are the sources of bind mounts, and for their conversion to volumes (a
 * deploy that copies the folders into volumes). A plan is the dry run that precedes a deploy.
 */
export const hostPathLimits = {
  /** Paths in one request to a node, which starts a process for each. */
  host_paths_asked_max: 200,
  /** A node's timeout for inspecting its paths. A disk needs milliseconds, and a dead network mount never answers. */
  host_path_look_ms: 2000,
  /** A manager waits this long for a node's answer. Plans and new tasks are delayed by as much. */
  host_path_answer_ms: 3000,
  /**
   * A node searches folders for sockets for this long, before a copy of a stack may mount those folders. The search
   * lists every file.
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
  /** A deploy fails when a task has waited this long for a path. That is time for a poll and its answer. */
  host_path_patience_ms: 6000,
  /** Folders that tasks have written to are checked this often. The record of a deleted folder is then dropped. */
  host_path_recheck_ms: 300_000,
  /**
   * Folders that no task mounts any more, in the record of one node. Folders beyond this limit are found again by their
   * content.
   */
  host_paths_unused_max: 1000,
  /**
   * A node keeps this many "write records", which say which service has written to which directory. It drops the oldest
   * unused records.
   */
  write_records_max: 500,
  /**
   * The size of the write records as JSON. They are part of the node's description, which is stored whenever it
   * changes.
   */
  write_records_bytes_max: 96 * 1024,
  /**
   * A service's data epoch is a number that rises when the service gets other data directories, and so tells newer
   * directories from older ones. It is a time in milliseconds. Managers neither accept nor issue a higher value than
   * this.
   */
  data_epoch_max: 2 ** 52,
  /** No event reports that a user has removed a volume, so a node checks its unused write records this often. */
  write_records_prune_ms: 60_000,
  /** The conversion of a folder to a volume leaves this much of the disk to the tasks and the raft log. */
  conversion_free_bytes_min: 256 * 2 ** 20,
  /** A plan waits this long for the size of a folder, which may have millions of files. */
  conversion_measure_ms: 600_000,
  /** A conversion waits this long for a busy or restarting node that may have the folder, and then fails. */
  conversion_answer_ms: 30_000,
  /** A conversion waits this long for a node to connect, or to clean up. Its services run meanwhile. */
  conversion_node_wait_ms: 30_000,
} as const;
