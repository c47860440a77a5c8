/** Limits of revisions and deploys. */
export const releases = {
  /** Revisions that are kept of each service and each stack, as in Helm. The last good one stays beyond that. */
  revisions_kept: 10,
} as const;
