/**
 * Limits for alerting. An incident groups the health problems that have one cause, and a silence suppresses alerts for
 * a time, as in Alertmanager. docs/internals/monitoring.md explains them.
 */
export const incidentLimits = {
  /**
   * Open incidents. A further cause gets its incident only when another is resolved, but `swarm status` still shows its
   * problems.
   */
  incidents_max: 100,
  /** Problems that one incident remembers. Further problems belong to it only while they have the same cause. */
  incident_problems_max: 2_000,
  /** Incidents that change in one transaction. The others follow in the next reconciliation. */
  incident_changes_max: 10,
  /** Alert messages ("notices") that are queued for delivery. Beyond that, the oldest is dropped. */
  notices_max: 200,
  /** The title and the text of an alert message. Every alert channel, such as a webhook, accepts these sizes. */
  notice_title_bytes_max: 200,
  notice_text_bytes_max: 1_000,
  silences_max: 100,
  /**
   * The longest silence. To turn alerts off for longer, a user must set a label, which stays visible in the stack file.
   */
  silence_ms_max: 90 * 24 * 3_600_000,
  silence_comment_bytes_max: 200,
} as const;
