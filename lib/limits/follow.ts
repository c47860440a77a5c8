/** Limits of stacks that follow a git branch. */
export const followLimits = {
  /** With more, the limits on polls would leave a push unnoticed for over a minute. */
  followed_stacks_max: 100,
  follow_interval_ms_min: 2_000,
  follow_interval_ms_max: 24 * 3_600_000,
  /** The settings and credentials are written to the raft log again with each attempt. */
  follow_settings_bytes_max: 32 * 1024,
  /** For the same reason, only the end of a deploy's output is stored. */
  follow_log_bytes_max: 12 * 1024,
  follow_message_bytes_max: 2_000,
  /** What the leader keeps in memory of each stack's running deploy, in characters. Readers ask twice a second. */
  follow_live_log_length_max: 64 * 1024,
  /** Polls at a time, since a new leader begins with those of all stacks. */
  follow_polls_max: 8,
  follow_poll_ms: 30_000,
  /** The size of one commit, both as it is downloaded and as its files. It shares a disk with the raft log. */
  follow_repository_bytes_max: 512 * 1024 * 1024,
  follow_repository_files_max: 100_000,
  /**
   * Commits that are fetched and built at once. Each has a client of its own, and three of them fit a host of 1 GB.
   * Their builds share `build_memory_ratio`.
   */
  follow_builds_max: 3,
  /** A commit waits this long for the one before it to end, so that a burst of quick commits runs one at a time. */
  follow_build_turn_ms: 5_000,
  /** Builds in a row that a newer commit ends at once. Without a limit, frequent pushes would never be deployed. */
  follow_superseded_builds_max: 3,
  /** The time that the next build gets to finish. It doubles for each further one, until it suffices. */
  follow_build_grace_ms: 300_000,
  /** A wait that ends by itself, such as for a rollout, is a problem only after this time. */
  follow_wait_ms: 600_000,
  /** The commits before the last attempt whose verdicts are kept. */
  follow_earlier_commits_max: 10,
  /** A fetch and a build keep their place among `follow_builds_max` for no longer. */
  follow_fetch_ms: 600_000,
  follow_deploy_ms: 3_600_000,
  /** A commit may itself be what has ended its attempts, such as by a build that takes the leader's host down. */
  follow_interruptions_max: 3,
  /** One try to post a commit's status, with the search for the server's API. */
  commit_status_try_ms: 30_000,
  /** The pauses between them double from 5 seconds, so the tries last for about two and a half hours. */
  commit_status_tries_max: 12,
  /** The longest pause between tries, also if the server asks for more. GitHub's rate limit ends each hour. */
  commit_status_wait_ms_max: 3_600_000,
  /** What a node keeps of its builds, to make the next ones fast. */
  build_cache_bytes_max: 5 * 1024 * 1024 * 1024,
  /** The share of a host's available memory that a build may use. The rest is left for the growth of tasks. */
  build_memory_ratio: 0.8,
} as const;
