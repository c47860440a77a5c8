/** Limits of revisions and deploys. */
export const releases = {
  /** Revisions that are kept of each service and each stack, as in Helm. The last good one stays beyond that. */
  revisions_kept: 10,
  /** The name of who made a revision. A longer one is cut. */
  author_bytes_max: 100,
} as const;
