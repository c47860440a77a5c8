/** Asks a repository's server with git. Credentials are in files only while git runs, and never in its arguments. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { GitRefusal } from '../../manager/services/follows/runner.js';
import { computeKeyFingerprint, findTokenUser, parseGitRemote } from '../../model/follow/remote.js';
import type { StackFollow } from '../../proto/types.js';
import { createTooLargeError, GIT_ENV, type CheckoutFolders } from './checkout.js';
import { listPackSizes } from './kept-repositories.js';
import {
  createMissingProgramError,
  describeFailure,
  NOT_FOUND_CODE,
  runProgram,
  type ProgramHost,
  type ProgramOptions,
  type LimitedProgramResult,
} from './programs.js';

/** With an alias, the pinned key holds for any spelling of the host and port. Paths start at the private folder. */
const SSH_COMMAND = [
  'ssh -F /dev/null -i key',
  ...['IdentitiesOnly=yes', 'IdentityAgent=none', 'BatchMode=yes', 'ConnectTimeout=15', 'ServerAliveInterval=15'],
  ...['StrictHostKeyChecking=yes', 'HostKeyAlias=server', 'CheckHostIP=no', 'UpdateHostKeys=no'],
  ...['UserKnownHostsFile=known_hosts', 'GlobalKnownHostsFile=/dev/null'],
  'LogLevel=ERROR', // without the server's banner
].join(' -o ');
/** A poll with a new connection costs a key exchange, and a login in the server's log, which firewalls count. */
const SHARED_CONNECTION_OPTIONS = ['ControlMaster=auto', 'ControlPersist=30', 'ServerAliveCountMax=1'];
const REFUSED_KEY = /Permission denied \(/;
const CHANGED_HOST_KEY = /^The fingerprint for the \S+ key sent by the remote host is\s+(SHA256:[\w+/]+)/m;

export const getBranchRef = ({ spec }: StackFollow): string => `refs/heads/${spec.branch}`;

/** `folder` is empty and private, and the caller removes it. The sockets of shared connections are beside it. */
export class RemoteBranch {
  readonly #host: ProgramHost;
  readonly #follow: StackFollow;
  readonly #folder: string;
  readonly #signal: AbortSignal;

  constructor(host: ProgramHost, follow: StackFollow, folder: string, signal: AbortSignal) {
    this.#host = host;
    this.#follow = follow;
    this.#folder = folder;
    this.#signal = signal;
  }

  /** For SSH, by the shared connection `socket`. Returns undefined if the repository has no such branch. */
  async findHead(socket: string): Promise<string | undefined> {
    const { spec } = this.#follow;
    const ref = getBranchRef(this.#follow);
    // Git filters by the pattern itself. Only the option keeps the server from sending all pull requests and tags.
    const result = await this.#runGit(['ls-remote', '--heads', '--', spec.url, ref], {
      timeout: limits.follow_poll_ms,
      sshOptions: [...SHARED_CONNECTION_OPTIONS, `ControlPath=../${socket}`],
    });
    if (result.code !== 0) throw this.#explain(result);
    // The pattern also matches longer names that end with it.
    const lines = result.stdout.split('\n').map((line) => line.split('\t'));
    return lines.find(([, name]) => name === ref)?.[0];
  }

  /** Fetches the head without its history, as FETCH_HEAD. It arrives as one file, so the kernel can limit its size. */
  async fetch({ repository }: CheckoutFolders, bytesMax: number): Promise<void> {
    const args = [
      ...[`--git-dir=${repository}`, '-c', 'fetch.unpackLimit=1', '-c', 'gc.auto=0', '-c', 'maintenance.auto=false'],
      ...['fetch', '--quiet', '--depth=1', '--no-tags', '--no-recurse-submodules', '--', this.#follow.spec.url],
      // Git tells the server only of the commits that a ref names.
      `+${getBranchRef(this.#follow)}:refs/followed`,
    ];
    const result = await this.#runGit(args, { timeout: limits.follow_fetch_ms, fileBytesMax: bytesMax });
    if (result.code === 0) return;
    const sizes = await listPackSizes(repository);
    throw sizes.some((size) => size >= bytesMax) ? createTooLargeError(bytesMax) : this.#explain(result);
  }

  async #runGit(
    args: readonly string[],
    { sshOptions = [], ...options }: Pick<ProgramOptions, 'timeout' | 'fileBytesMax'> & { sshOptions?: string[] },
  ): Promise<LimitedProgramResult> {
    const { spec, credentials, host_key } = this.#follow;
    const remote = parseGitRemote(spec.url);
    const { protocol } = remote;
    const server = spec.url.replace(/^https:\/\/(?:[^@/]*@)?([^/]+).*/, '$1');
    const token = credentials?.token ?? '';
    const files =
      protocol === 'ssh'
        ? { key: credentials?.ssh_key ?? '', known_hosts: `server ${host_key}\n` }
        : {
            // The helper gives the token only to this server, also after a redirect.
            '.git-credentials':
              token && `https://${encodeURIComponent(findTokenUser(remote))}:${encodeURIComponent(token)}@${server}\n`,
            'ca.pem': spec.ca_certificate,
          };
    for (const [name, text] of Object.entries(files)) await writeFile(join(this.#folder, name), text, { mode: 0o600 });
    const env = {
      ...GIT_ENV,
      HOME: this.#folder,
      GIT_ALLOW_PROTOCOL: protocol,
      GIT_SSH_COMMAND: [SSH_COMMAND, ...sshOptions].join(' -o '),
      GIT_SSH_VARIANT: 'ssh',
      // Without it, git would look for a repository, and its settings, above the private folder.
      GIT_DIR: this.#folder,
      ...(spec.ca_certificate !== '' && { GIT_SSL_CAINFO: join(this.#folder, 'ca.pem') }),
    };
    const settings = ['credential.helper=store', 'http.lowSpeedLimit=1', 'http.lowSpeedTime=60'];
    const argv = ['git', ...settings.flatMap((setting) => ['-c', setting]), ...args];
    return runProgram(this.#host, argv, { ...options, cwd: this.#folder, env, signal: this.#signal });
  }

  /** Asks the server nothing more, since each connection without a login counts against this host. */
  #explain(result: LimitedProgramResult): SwarmError {
    if (result.code === NOT_FOUND_CODE) return createMissingProgramError('git', 'git');
    const { id: stack, spec, host_key: pinned } = this.#follow;
    const { protocol, host } = parseGitRemote(spec.url);
    const options = { cause: new GitRefusal(result.stderr, { isLogin: REFUSED_KEY.test(result.stderr) }) };
    const found = protocol === 'ssh' ? CHANGED_HOST_KEY.exec(result.stderr)?.[1] : undefined;
    if (found === undefined)
      return swarmError('GIT_UNREACHABLE', { what: spec.url, detail: describeFailure(result) }, options);
    return swarmError('GIT_HOST_KEY_DIFFERS', { host, expected: computeKeyFingerprint(pinned), found, stack }, options);
  }
}
