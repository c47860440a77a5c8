/** What following a branch needs from the manager's host: git, ssh, and a client that deploys. */
import type { Duplex } from 'node:stream';
import type { Millis } from '../../../lib/clock.js';
import type { CommitDeployJob, CommitDeployResult } from '../../../model/follow/job.js';
import type { DeployKeyType, GitRemote } from '../../../model/follow/remote.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { GitCommit, StackFollow } from '../../../proto/types.js';
import type { LiveLogs } from './live-logs.js';

export interface DeployKey {
  /** In the format of OpenSSH. */
  privateKey: string;
  /** A line of authorized_keys. */
  publicKey: string;
}

export interface SshKeyTools {
  generateDeployKey(comment: string, type: DeployKeyType, signal: AbortSignal): Promise<DeployKey>;
  /** Returns the server's keys as "TYPE BASE64", the best first. Throws if there is none. */
  scanHostKeys(remote: GitRemote, signal: AbortSignal): Promise<string[]>;
}

/** The cause of a failed poll, if the server has said more than that it failed. */
export class GitRefusal extends Error {
  /** The server has refused the key or the token. */
  readonly isLogin: boolean;
  /** How long the server wants no further request. */
  readonly retryAfter: Millis;

  constructor(message: string, { isLogin = false, retryAfter = 0 }) {
    super(message);
    this.isLogin = isLogin;
    this.retryAfter = retryAfter;
  }
}

/** All methods reject with the reason of `signal` when it is aborted. The `cause` of an error has git's output. */
export interface FollowRunner extends SshKeyTools {
  /** Unset if its deploys print nothing before they end. */
  readonly liveLogs?: LiveLogs;
  /** Returns the id of the branch's head. */
  findHead(follow: StackFollow, signal: AbortSignal): Promise<string>;
  /**
   * Fetches the branch's head, which may be newer than `head`. Throws GIT_COMMIT_REFUSED if another try would fail
   * too.
   */
  checkOut(follow: StackFollow, head: string, signal: AbortSignal): Promise<CommitCheckout>;
  /** Allows the repositories of these stacks to stay between commits, and removes all others. It never rejects. */
  keepRepositories?(stacks: ReadonlySet<string>): Promise<void>;
}

export interface CommitCheckout {
  commit: GitCommit;
  /** Whether the docker command has BuildKit, so that some or all builds may use it. */
  usesBuildKit: boolean;
  /** Resolves when the deploy's result is known, also if that is a failure. */
  deploy(request: CommitDeployRequest, signal: AbortSignal): Promise<CommitDeployOutcome>;
  remove(): Promise<void>;
}

export interface CommitDeployRequest extends Pick<CommitDeployJob, 'consents' | 'pullsImages' | 'buildLimits'> {
  /** The client's name and rights. */
  holder: GrantHolder;
  /** Connects to the node that builds. Undefined: this host's engine builds. */
  dialBuilder: (() => Promise<Duplex>) | undefined;
  /** Called whenever the client uses that engine. */
  onBuild: () => void;
}

export interface CommitDeployOutcome extends CommitDeployResult {
  log: string;
}
