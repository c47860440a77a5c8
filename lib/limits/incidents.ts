/**
 * Limits of incidents and silences. An incident groups the problems with one cause, for alerts.
 * docs/internals/alerts.md explains them.
 */
export const incidentLimits = {
  /** Open incidents. Further causes wait until an incident is resolved, but `swarm status` still shows them. */
  incidents_max: 100,
  /** Problems that one incident remembers. Further problems belong to it only while they have the same cause. */
  incident_problems_max: 2_000,
  /** Incidents that change in one transaction. The others follow in the next reconciliation. */
  incident_changes_max: 10,
  /** Messages that are queued for delivery. Beyond that, the oldest is dropped. */
  notices_max: 200,
  /** Every channel accepts texts of these sizes. */
  notice_title_bytes_max: 200,
  notice_text_bytes_max: 1_000,
  silences_max: 100,
  /**
   * The longest silence. Anything that should be silenced for longer needs a label, which stays visible in the stack
   * file.
   */
  silence_ms_max: 90 * 24 * 3_600_000,
  silence_comment_bytes_max: 200,
} as const;
