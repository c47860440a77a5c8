import { DAY } from '../clock.js';

const MIB = 2 ** 20;

/**
 * Limits of the timeline, and of the databases in which a manager keeps such history. docs/internals/monitoring.md
 * explains them.
 */
export const timelineLimits = {
  /**
   * A history database deletes old data while less than this is free on its disk. The value is twice the free space
   * that a manager needs to start.
   */
  history_leaves_free_bytes: 200e6,
  /**
   * A history database keeps this much of its newest data even on a full disk. Deleting so little would not free enough
   * space for the manager, and the data shows what led to the full disk.
   */
  history_kept_bytes: 4 * MIB,
  /**
   * The retention of the timeline's two kinds of entries (changes, and routine activity), by age and by size on the
   * disk.
   */
  timeline_changes_ms: 90 * DAY,
  timeline_changes_bytes: 64 * MIB,
  timeline_activity_ms: 14 * DAY,
  timeline_activity_bytes: 192 * MIB,
  /**
   * The size of a page: a batch of entries that are compressed and encrypted together. Reading a page takes one turn of
   * the event loop.
   */
  timeline_page_bytes: 128 * 1024,
  /**
   * Entries that are buffered in memory until they are written to the disk, or sent to a client that follows the
   * timeline.
   */
  timeline_waiting_max: 20_000,
  /** Changed fields that one entry lists, and the length of each text in it. Anything more is truncated. */
  timeline_differences_max: 100,
  timeline_text_bytes_max: 500,
  /**
   * The timeline keeps the last log lines of a failed task. These limits say how many lines and bytes it keeps, how
   * often it fetches them for one service, and how long it waits for the task's node.
   */
  last_lines_max: 100,
  last_lines_bytes_max: 4096,
  last_lines_every_ms: 600_000,
  last_lines_within_ms: 5_000,
} as const;
