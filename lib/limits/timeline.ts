import { DAY } from '../clock.js';

const MIB = 2 ** 20;

/** Limits of the timeline, and of the databases for history. docs/internals/timeline.md explains them. */
export const timeline = {
  /** A history shrinks while less than this is free on its disk: twice what a manager needs to start. */
  history_leaves_free_bytes: 200e6,
  /** It keeps its newest part even then. That would not save the manager, and shows what led to the full disk. */
  history_kept_bytes: 4 * MIB,
  /** The two budgets of the timeline. Sizes are those on the disk. */
  timeline_changes_ms: 90 * DAY,
  timeline_changes_bytes: 64 * MIB,
  timeline_activity_ms: 14 * DAY,
  timeline_activity_bytes: 192 * MIB,
  /** Entries that are compressed and sealed together. Reading them takes one turn of the event loop. */
  timeline_page_bytes: 128 * 1024,
  /** Entries that wait in memory for the disk, or for a reader. */
  timeline_waiting_max: 20_000,
  /** Differences in one entry, and the length of a value or a fact. More is cut. */
  timeline_differences_max: 100,
  timeline_text_bytes_max: 500,
  /** The log lines of a failed task: how many are kept, how often for a service, and how long its node may take. */
  last_lines_max: 100,
  last_lines_bytes_max: 4096,
  last_lines_every_ms: 600_000,
  last_lines_within_ms: 5_000,
} as const;
