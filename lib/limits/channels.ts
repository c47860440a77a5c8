/** Limits of alert channels: the destinations, such as webhooks, to which alerts are sent. */
export const channelLimits = {
  alert_channels_max: 20,
  /** Stacks whose deploys one channel takes. Its status has a key for each of their kept revisions. */
  channel_stacks_max: 20,
  channel_url_bytes_max: 2_048,
  channel_ca_bytes_max: 16 * 1024,
  /** The timeout of one delivery attempt, from the DNS lookup to the end of the response. */
  channel_attempt_ms: 15_000,
  /** Only this much of a response is read. */
  channel_answer_bytes_max: 4_096,
  /** The longest Retry-After that a receiver can request. */
  channel_retry_after_ms_max: 3_600_000,
  /** Messages that are queued for one channel. Beyond that, the oldest are dropped. */
  channel_queue_max: 100,
  /** A message that is still undelivered after this long is dropped. */
  notice_age_ms_max: 24 * 3_600_000,
} as const;
