/** What the leader's daemon tells the `swarm` command that deploys a commit. It contains no credential. */
import type { FollowSpec, GitCommit } from '../../proto/types.js';
import type { BuildLimits } from './build-calls.js';

/** The command that reads a `CommitDeployJob` as JSON from its standard input. */
export const DEPLOY_COMMIT_COMMAND = 'deploy-commit';

export interface CommitDeployJob {
  stack: string;
  spec: FollowSpec;
  commit: GitCommit;
  /** The real path of the folder with the commit's files. */
  checkout: string;
  /** Has the `FILE_LISTINGS`, which tell what was not fetched. Unset: everything was. */
  listingsFolder?: string;
  /** What a user has approved for this commit. */
  consents: string[];
  /** A user has asked for newer images and base images. */
  pullsImages?: boolean;
  buildLimits: BuildLimits;
}

/** The part of the command's JSON result that the daemon reads. */
export interface CommitDeployResult {
  error?: { code: string; message: string; retryable: boolean };
  /** Set if the error asks questions: the consents that answer them. */
  missing_consents?: string[];
  /** Set with `missing_consents`, as in `FollowAttempt`. */
  plan?: string;
  downtimes?: string[];
  warnings?: string[];
}
