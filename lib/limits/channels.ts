/** Limits of the channels for alerts. */
export const channels = {
  alert_channels_max: 20,
  channel_url_bytes_max: 2_048,
  channel_ca_bytes_max: 16 * 1024,
  /** One attempt, from the lookup of the name to the end of the answer. */
  channel_attempt_ms: 15_000,
  /** Only the start of an answer is read. */
  channel_answer_bytes_max: 4_096,
  /** The longest pause that a receiver can ask for. */
  channel_retry_after_ms_max: 3_600_000,
  /** Messages that wait for one channel. Beyond that, the oldest are given up. */
  channel_queue_max: 100,
  /** A message that has waited this long is given up. */
  notice_age_ms_max: 24 * 3_600_000,
} as const;
