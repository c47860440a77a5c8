const MIB = 2 ** 20;

/**
 * Limits of the stored history of the resource usage (metrics) of nodes and services. docs/internals/monitoring.md
 * explains them.
 */
export const usageLimits = {
  /**
   * The size and the retention of data with a resolution of one minute and of half an hour. The history's folder may
   * be a third larger than the two sizes together, since LevelDB frees space late.
   */
  usage_minutes_bytes: 112 * MIB,
  usage_minutes_days: 3,
  usage_half_hours_bytes: 80 * MIB,
  usage_half_hours_days: 60,
  /**
   * Time series (one for each node or service) in one block, which stores the data of one hour or one day. A block must
   * fit into one message.
   */
  usage_series_max: 6_000,
  /** Points of one chart line, and of all lines in one response. */
  usage_line_points_max: 5_000,
  usage_answer_points_max: 150_000,
} as const;
