const MIB = 2 ** 20;

/** Limits of the history of resource usage. docs/internals/usage.md explains them. */
export const usageLimits = {
  /**
   * The limit for the database's folder. The two budgets below, for data with a resolution of one minute and of half an
   * hour, leave a quarter of it to LevelDB, which frees space late.
   */
  usage_disk_bytes: 256 * MIB,
  usage_minutes_bytes: 112 * MIB,
  usage_minutes_days: 3,
  usage_half_hours_bytes: 80 * MIB,
  usage_half_hours_days: 60,
  /** Series (nodes and services) in the block for one hour or day. A block must fit into one message. */
  usage_series_max: 6_000,
  /** Points of one chart line, and of all lines in one response. */
  usage_line_points_max: 5_000,
  usage_answer_points_max: 150_000,
} as const;
