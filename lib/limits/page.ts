/** Limits of the page. */
export const page = {
  /** Calls that one tab has open at once. A view needs a few, and each terminal one. */
  page_calls_max: 64,
  /** Tabs that one server has open at once. */
  page_tabs_max: 200,
  /** One message of a tab. The largest are stack files with the files that they name. */
  page_message_bytes_max: 8 * 1024 * 1024,
  /** How long the link for a sign-in works. */
  page_link_ms: 600_000,
  /** Items of the timeline that one view holds, and the entries that one reading takes to make them. */
  page_happenings_max: 1_000,
  page_entries_max: 5_000,
} as const;
