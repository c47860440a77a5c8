/** Limits of the files that users pass to commands. */
export const fileLimits = {
  /** Values of one stack file after its aliases are resolved. A few lines of nested aliases can expand to millions. */
  stack_file_nodes_max: 100_000,
  /**
   * YAML documents of one stack file. Each is merged into all before it, so the time grows with the square of their
   * number. Real files have a few, and generated files have hundreds.
   */
  stack_file_documents_max: 1000,
  /**
   * A user's text file, such as a stack file or an env file. This is far more than anybody writes, and stops the
   * reading of an endless device.
   */
  text_file_bytes_max: 16 * 1024 * 1024,
  /**
   * The file of `swarm migrate save`. Secrets and configs have up to 1 MB each, and old ones accumulate. Node.js has no
   * strings above 512 MB.
   */
  saved_swarm_bytes_max: 500 * 1024 * 1024,
  /**
   * Nesting depth of a stack file. An alias inside its own anchor would recurse forever. Real files need about ten
   * levels.
   */
  stack_file_depth_max: 64,
  /** Variables nested in each other's defaults in a stack file. Without a limit, they could overflow the call stack. */
  interpolation_depth_max: 64,
  /** The text that variables add to one env file, or to the files of a stack. The same as the size limit of a file. */
  expansion_characters_max: 16 * 1024 * 1024,
} as const;
