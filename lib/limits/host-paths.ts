/** The sources of bind mounts. */
export const hostPaths = {
  /** Paths in one question to a node, which starts a process for each. */
  host_paths_asked_max: 200,
  /** A node looks at its paths for this long. A disk needs milliseconds, and a dead network mount never answers. */
  host_path_look_ms: 2000,
  /** A manager waits this long for a node's answer. Plans and new tasks wait with it. */
  host_path_answer_ms: 3000,
  /** Nodes that a manager asks at a time. Each needs a connection of its own. */
  host_path_nodes_at_once_max: 100,
} as const;
