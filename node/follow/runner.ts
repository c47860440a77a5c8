/** Does the work on this host for the leader's loop that follows git branches (manager/services/follows). */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, realpath, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseEngineAddress } from '../../engine/client.js';
import { dialEngine } from '../../engine/proxy/socket.js';
import { detectBuildKit, type BuildKitClient } from '../../host/buildkit.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { LiveLogs } from '../../manager/services/follows/live-logs.js';
import type { CommitCheckout, DeployKey, FollowRunner } from '../../manager/services/follows/runner.js';
import { COMMIT_FILES_FOLDER } from '../../model/follow/folders.js';
import { parseGitRemote, type DeployKeyType, type GitRemote } from '../../model/follow/remote.js';
import type { GitCommit, StackFollow } from '../../proto/types.js';
import type { SwarmdOptions } from '../daemon/options.js';
import { getCheckoutsFolder } from '../state/directory.js';
import { LocalRepository, type CheckoutFolders, type RepositoryLimits } from './checkout.js';
import { runDeployClient, type DeployClientOptions, type DeployClientApis } from './client.js';
import { HttpsRefs } from './https-refs.js';
import { KeptRepositories } from './kept-repositories.js';
import { removeFolder, runProgram, type ProgramHost } from './programs.js';
import { getBranchRef, RemoteBranch } from './remote.js';
import { generateDeployKey, scanHostKeys } from './ssh-keys.js';
import { SshSockets } from './ssh-sockets.js';

export interface HostFollowRunnerOptions extends ProgramHost, DeployClientApis {
  swarm: readonly string[];
  log: Log;
  checkoutsFolder: string;
  /** For credentials and sockets. It is in memory, unless the daemon's socket is elsewhere than by default. */
  runtimeFolder: string;
  connectToEngine: DeployClientOptions['connectToBuilder'];
  repositoryLimits: RepositoryLimits;
  /** The places in which distributions keep the system's CAs. */
  systemCaFiles: readonly string[];
}

/** Returns undefined for a daemon that runs no programs, as in tests. */
export function createFollowRunner(options: SwarmdOptions, apis: DeployClientApis): HostFollowRunner | undefined {
  const { programs, dockerApi, stateDir, socketPath, engine, clock, log } = options;
  if (!programs || !dockerApi) return undefined;
  return new HostFollowRunner({
    ...{ ...programs, ...apis, clock, log },
    checkoutsFolder: resolve(getCheckoutsFolder(stateDir)),
    runtimeFolder: `${socketPath}.follow`,
    connectToEngine: async () => {
      await engine.unit?.guard();
      return dialEngine(parseEngineAddress(dockerApi.engine), true);
    },
    systemCaFiles: options.registryTrust?.systemCaFiles ?? [],
    repositoryLimits: { bytesMax: limits.follow_repository_bytes_max, filesMax: limits.follow_repository_files_max },
  });
}

export class HostFollowRunner implements FollowRunner {
  readonly liveLogs = new LiveLogs();
  readonly #options: HostFollowRunnerOptions;
  readonly #httpsRefs: HttpsRefs;
  readonly #sshSockets = new SshSockets();
  readonly #repositories: KeptRepositories;

  constructor(options: HostFollowRunnerOptions) {
    this.#options = options;
    this.#httpsRefs = new HttpsRefs(options.clock, options.systemCaFiles);
    this.#repositories = new KeptRepositories(options.repositoryLimits.bytesMax, (folder) => this.#remove(folder));
  }

  /** Removes the credentials and checkouts that a killed daemon has left. */
  async removeLeftovers(): Promise<void> {
    for (const folder of [this.#options.runtimeFolder, this.#options.checkoutsFolder])
      if (existsSync(folder)) await this.#remove(folder);
  }

  generateDeployKey(comment: string, type: DeployKeyType, signal: AbortSignal): Promise<DeployKey> {
    return this.#withPrivateFolder((folder) => generateDeployKey(this.#options, { folder, comment, type }, signal));
  }

  scanHostKeys(remote: GitRemote, signal: AbortSignal): Promise<string[]> {
    return scanHostKeys(this.#options, remote, signal);
  }

  async findHead(follow: StackFollow, signal: AbortSignal): Promise<string> {
    const { url, branch } = follow.spec;
    const head = await (parseGitRemote(url).protocol === 'https'
      ? this.#httpsRefs.find(follow, getBranchRef(follow), signal)
      : this.#withPrivateFolder((folder) =>
          new RemoteBranch(this.#options, follow, folder, signal).findHead(
            this.#sshSockets.choose(follow, this.#options.clock.monotonic()),
          ),
        ));
    if (head === undefined) throw swarmError('GIT_BRANCH_MISSING', { url, branch, stack: follow.id });
    return head;
  }

  keepRepositories(stacks: ReadonlySet<string>): Promise<void> {
    this.#sshSockets.retain(stacks);
    return this.#repositories.keepOnly(stacks);
  }

  /** A stack's checkout has the same path each time, since its files may put that path into a service. */
  async checkOut(follow: StackFollow, head: string, signal: AbortSignal): Promise<CommitCheckout> {
    const options = this.#options;
    await mkdir(options.checkoutsFolder, { recursive: true, mode: 0o700 });
    const checkouts = await realpath(options.checkoutsFolder);
    const folder = join(checkouts, follow.id);
    const remove = (): Promise<void> => this.#remove(folder);
    if (existsSync(folder)) await removeFolder(options, folder);
    try {
      const files = join(folder, COMMIT_FILES_FOLDER);
      await mkdir(files, { recursive: true });
      const folders = { repository: join(checkouts, '.repositories', follow.id), files, listings: folder };
      const fetching = this.#fetchCommit(follow, head, folders, signal);
      const detecting = this.#detectBuildKit(signal);
      await Promise.allSettled([fetching, detecting]);
      const [commit, usesBuildKit] = [await fetching, (await detecting) !== 'none'];
      const job = { stack: follow.id, spec: follow.spec, commit, checkout: files, listingsFolder: folder };
      const deploy: CommitCheckout['deploy'] = ({ holder, dialBuilder, onBuild, ...settings }, deploySignal) =>
        this.#withPrivateFolder((privateFolder) => {
          const client = {
            ...{ ...options, privateFolder, temporaryFolder: folder, cacheFolder: join(checkouts, '.cache') },
            caller: { kind: 'user', holder } as const,
            onOutput: this.liveLogs.begin(follow.id, holder.followAttempt?.attemptId ?? ''),
            registryLogins: follow.credentials?.registry_logins ?? {},
            connectToBuilder: () => {
              onBuild();
              return (dialBuilder ?? options.connectToEngine)();
            },
          };
          return runDeployClient(client, { ...job, ...settings }, deploySignal);
        });
      return { commit, usesBuildKit, deploy, remove };
    } catch (error) {
      await remove();
      throw error;
    }
  }

  #fetchCommit(follow: StackFollow, head: string, folders: CheckoutFolders, signal: AbortSignal): Promise<GitCommit> {
    const options = this.#options;
    const repository = new LocalRepository(options, folders, signal);
    return this.#repositories.use({ follow, folder: folders.repository, head }, async (isNew) => {
      if (isNew) await repository.create(head);
      await this.#withPrivateFolder((home) =>
        new RemoteBranch(options, follow, home, signal).fetch(folders, options.repositoryLimits.bytesMax),
      );
      return repository.checkOut(options.repositoryLimits);
    });
  }

  /** As the client will see it: without the plugins of root's home. */
  #detectBuildKit(signal: AbortSignal): Promise<BuildKitClient> {
    return this.#withPrivateFolder((folder) => {
      const options = {
        cwd: folder,
        env: { HOME: folder, DOCKER_CONFIG: folder },
        timeout: limits.follow_poll_ms,
        signal,
      };
      return detectBuildKit(async (args) => {
        const { code, stdout } = await runProgram(this.#options, ['docker', ...args], options);
        return code === 0 ? stdout : undefined;
      });
    });
  }

  async #withPrivateFolder<Result>(use: (folder: string) => Promise<Result>): Promise<Result> {
    const { runtimeFolder } = this.#options;
    await mkdir(runtimeFolder, { recursive: true, mode: 0o700 });
    const folder = await mkdtemp(`${runtimeFolder}/`);
    try {
      return await use(folder);
    } finally {
      // It has few files, and a process for them would double the cost of a poll.
      await this.#warnOfFailure(folder, rm(folder, { recursive: true, force: true }));
    }
  }

  #remove(folder: string): Promise<void> {
    return this.#warnOfFailure(folder, removeFolder(this.#options, folder));
  }

  #warnOfFailure(folder: string, removal: Promise<void>): Promise<void> {
    return removal.catch((error: unknown) =>
      this.#options.log.warn(
        { folder, reason: getErrorMessage(error) },
        'cannot remove the files of a followed branch',
      ),
    );
  }
}
