/**
 * Limits of the web UI. In the names of these limits, "page" means the web UI. A user can deploy a stack there by
 * uploading its files.
 */
export const webUiLimits = {
  /** Calls that one browser tab has open at once. A screen of the UI needs a few, and each open terminal needs one. */
  page_calls_max: 64,
  /** Tabs that one server has open at once. */
  page_tabs_max: 200,
  /** The size of one message from a tab. The largest are stack files with the files that they name. */
  page_message_bytes_max: 8 * 1024 * 1024,
  /** The files of one deploy together. In base64, they must fit into one message. */
  page_upload_bytes_max: 4 * 1024 * 1024,
  /** Its Compose files, with the files that they read. */
  page_upload_files_max: 200,
  /** All its files and folders, with those that only tasks mount. */
  page_upload_entries_max: 2_000,
  /** Characters in the path of one uploaded file. */
  page_path_max: 1_024,
  /** The time and memory limits of the process that parses the uploaded files. */
  page_reading_ms: 20_000,
  page_reading_mib: 256,
  /**
   * The size of the stack that the uploaded files describe. Its deploy is planned (a dry run) in the server's own
   * process, which may be a manager's. Objects are services, networks, secrets and configs. The bytes are those of
   * their specifications, without data.
   */
  page_stack_objects_max: 200,
  page_stack_bytes_max: 1024 * 1024,
  /** Paths of the project that a stack mounts. The server compares each with all others. */
  page_stack_paths_max: 100,
  /** Replicas of an uploaded stack. The scheduler places each replica for the plan. */
  page_stack_replicas_max: 5_000,
  /** `swarm ui` checks this often that it still owns its port, and waits this long for its connection to itself. */
  page_probe_ms: 3_000,
  /** How long the link for a sign-in works. */
  page_link_ms: 600_000,
  /**
   * Items of the event history that one screen of the UI holds, and the stored entries that one query reads to build
   * them.
   */
  page_happenings_max: 1_000,
  page_entries_max: 5_000,
  /** Unauthenticated connections to the web UI. A browser opens up to six for the static files. */
  page_strangers_max: 256,
  /** The timeout for a TLS handshake, and then for a request. */
  page_request_ms: 10_000,
} as const;
