/** The web UI's data about stacks that follow a git branch. */
import type { FollowState } from '../../model/follow/state.js';
import type { CommitVerdict } from '../../model/follow/verdict.js';
import type { CallSignature } from './messages.js';

/** The settings that the web UI's form can change. The others stay as the command has set them. */
export interface FollowFormSettings {
  url: string;
  /** "": main. */
  branch: string;
  /** "": the top of the repository. */
  folder: string;
  /** Separated by commas. "": those with the default names. */
  composeFiles: string;
  /** "": the leader. */
  buildNode: string;
  /** With SSH: where the server has its pages. "": at its host, on the usual port. */
  webUrl: string;
  /** Whether a commit has the rights of an administrator, instead of those of the role `deploy`. */
  isAdmin: boolean;
}

export interface GitCommitSummary {
  /** Abbreviated, with "+" if the deploy had uncommitted changes. */
  id: string;
  author: string;
  subject: string;
}

export interface CommitVerdictSummary extends Pick<CommitVerdict, 'outcome' | 'summary' | 'since' | 'warnings'> {
  commit: GitCommitSummary;
}

export interface StackFollowSummary {
  stack: string;
  settings: FollowFormSettings;
  state: FollowState;
  /** The state in one line. */
  text: string;
  /** The reason of a failure, or the question for which the commit waits. */
  message: string;
  log: string;
  /** Whether the commits' statuses arrive at the git server, or why not. */
  statuses: string;
  /** The latest commits, the branch's head first. */
  commits: CommitVerdictSummary[];
  /** The last commit that was tried. `revision` is 0 if it has none. */
  attempt?: { commit: GitCommitSummary; fullId: string; startedAt: string; revision: number };
  /** Set if the repository is reached by SSH. */
  ssh?: { deployKey: string; hostFingerprint: string };
}

export interface FollowCalls {
  /** With the `stack` "", those of all stacks, without their logs. */
  follows: CallSignature<{ stack: string }, StackFollowSummary[]>;
}
