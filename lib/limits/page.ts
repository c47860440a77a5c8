/** Limits of the page. */
export const page = {
  /** Calls that one tab has open at once. A view needs a few, and each terminal one. */
  page_calls_max: 64,
  /** Tabs that one server has open at once. */
  page_tabs_max: 200,
  /** One message of a tab. The largest are stack files with the files that they name. */
  page_message_bytes_max: 8 * 1024 * 1024,
  /** The files of one deploy together. In base64, they must fit into one message. */
  page_upload_bytes_max: 4 * 1024 * 1024,
  page_upload_files_max: 200,
  /** Characters of the path of one of them. */
  page_path_max: 1_024,
  /** The time and the memory of the process that reads them. */
  page_reading_ms: 20_000,
  page_reading_mib: 256,
  /**
   * The stack that these files describe. Its plan is made in the server's own process, which may be a manager's. Objects
   * are services, networks, secrets and configs. The bytes are those of their specifications, without data.
   */
  page_stack_objects_max: 200,
  page_stack_bytes_max: 256 * 1024,
  /** The scheduler places each of them for the plan. */
  page_stack_replicas_max: 5_000,
  /** `swarm ui` checks this often that its port is its own, and waits this long for its connection to itself. */
  page_probe_ms: 3_000,
  /** How long the link for a sign-in works. */
  page_link_ms: 600_000,
  /** Items of the timeline that one view holds, and the entries that one reading takes to make them. */
  page_happenings_max: 1_000,
  page_entries_max: 5_000,
  /** Connections to the page that have shown no sign-in. A browser opens up to six for the page's files. */
  page_strangers_max: 256,
  /** The time for a TLS handshake, and then for a request. */
  page_request_ms: 10_000,
} as const;
