/** Limits of incidents and silences. docs/internals/alerts.md explains them. */
export const incidents = {
  /** Open incidents. Further causes wait until one has ended, and `swarm status` still shows them. */
  incidents_max: 100,
  /** Problems that one incident remembers. Further ones belong to it only as long as they have its cause. */
  incident_problems_max: 2_000,
  /** Incidents that change in one transaction. The others follow at the next look. */
  incident_changes_max: 10,
  /** Messages that wait for a channel. Beyond that, the oldest is dropped. */
  notices_max: 200,
  /** Every channel takes texts of these sizes. */
  notice_title_bytes_max: 200,
  notice_text_bytes_max: 1_000,
  silences_max: 100,
  /** What should be quiet for longer needs a label, which stays in sight in its stack file. */
  silence_ms_max: 90 * 24 * 3_600_000,
  silence_comment_bytes_max: 200,
} as const;
