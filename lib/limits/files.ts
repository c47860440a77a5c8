/** Limits of the files that users pass to commands. */
export const files = {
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
  /** The text that variables add to one env file, or to the files of a stack. As much as a file may have itself. */
  expansion_characters_max: 16 * 1024 * 1024,
} as const;
