/** Turns a fetched commit into files, unless it is too large. Nothing here talks to a server, and only other processes read lists of files. */
import { mkdir } from 'node:fs/promises';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { FILE_LISTINGS } from '../../model/follow/listings.js';
import { parseCommit, SHOW_COMMIT_ARGS } from '../../model/revision/commit.js';
import type { GitCommit } from '../../proto/types.js';
import {
  createMissingProgramError,
  describeFailure,
  NOT_FOUND_CODE,
  runProgram,
  type ProgramHost,
} from './programs.js';

/** Keeps the host's settings away from git, such as the filters that a commit's attributes could select. */
export const GIT_ENV = { GIT_CONFIG_NOSYSTEM: '1', GIT_ATTR_NOSYSTEM: '1', GIT_TERMINAL_PROMPT: '0' };

/** The repository is apart from the files, so that no build copies it, which would give each commit new images. */
export interface CheckoutFolders {
  repository: string;
  files: string;
  /** For `FILE_LISTINGS`. */
  listings: string;
}

export interface RepositoryLimits {
  bytesMax: number;
  filesMax: number;
}

/**
 * Prints the number of files and their bytes. `$1` is the number after which it stops. The
 * shell reports only the status of awk, so git's success is a line of the listing.
 */
const COUNT_SCRIPT = `{ git ls-tree -r -t -l FETCH_HEAD && echo end; } | awk -v most="$1" '
  $1 == "end" || ++files > most { done = 1; exit }
  $2 == "blob" { bytes += $4 }
  END { if (!done) exit 1; printf "%d %.0f", files, bytes }'`;
const CHECKOUT_SCRIPT = `git read-tree --reset -u "$1" &&
  git ls-files -z --stage >"$2/${FILE_LISTINGS.index}" &&
  git ls-files -z -- ':(attr:filter=lfs)' >"$2/${FILE_LISTINGS.lfs}"`;
const SHA256_ID_LENGTH = 64;

export const createTooLargeError = (bytesMax: number): SwarmError =>
  swarmError('GIT_COMMIT_REFUSED', { why: `it is larger than ${formatBytes(bytesMax)}. Deploy it from a pipeline` });

export class LocalRepository {
  readonly folders: CheckoutFolders;
  readonly #host: ProgramHost;
  readonly #signal: AbortSignal;

  constructor(host: ProgramHost, folders: CheckoutFolders, signal: AbortSignal) {
    this.folders = folders;
    this.#host = host;
    this.#signal = signal;
  }

  /** `head` tells which hash function the server uses. */
  async create(head: string): Promise<void> {
    await mkdir(this.folders.repository, { recursive: true });
    // Git before 2.29 has no option for that, and the default changes with Git 3.0.
    const env = { GIT_DEFAULT_HASH: head.length === SHA256_ID_LENGTH ? 'sha256' : 'sha1' };
    await this.#run(['git', 'init', '--quiet', '--template='], env);
  }

  /** Checks out FETCH_HEAD, and writes the listings for the client. Throws GIT_COMMIT_REFUSED. */
  async checkOut(size: RepositoryLimits): Promise<GitCommit> {
    await this.#checkSize(size);
    const commit = parseCommit(await this.#run(['git', ...SHOW_COMMIT_ARGS, 'FETCH_HEAD', '--']));
    if (!commit) throw swarmError('GIT_COMMIT_REFUSED', { why: 'the head of the branch is no commit' });
    await this.#run(['sh', '-c', CHECKOUT_SCRIPT, 'sh', commit.id, this.folders.listings]);
    return commit;
  }

  /** A small download can list one file many times, so the files are counted before any is written. */
  async #checkSize({ bytesMax, filesMax }: RepositoryLimits): Promise<void> {
    const counts = await this.#run(['sh', '-c', COUNT_SCRIPT, 'sh', String(filesMax)]);
    const [files = 0, bytes = 0] = counts.split(' ').map(Number);
    if (files > filesMax) throw createTooManyFilesError(filesMax);
    if (bytes > bytesMax) throw createTooLargeError(bytesMax);
  }

  async #run(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
    const { repository, files, listings } = this.folders;
    const result = await runProgram(this.#host, argv, {
      cwd: files,
      // The index describes one checkout, and the repository outlasts that.
      env: {
        ...GIT_ENV,
        HOME: repository,
        GIT_DIR: repository,
        GIT_WORK_TREE: files,
        GIT_INDEX_FILE: `${listings}/index`,
        ...env,
      },
      timeout: limits.follow_fetch_ms,
      signal: this.#signal,
    });
    if (result.code === 0 && !result.exceeded) return result.stdout;
    if (result.code === NOT_FOUND_CODE && argv[0] === 'git') throw createMissingProgramError('git', 'git');
    const why = result.exceeded ? `git has exceeded its limit of ${result.exceeded}` : describeFailure(result);
    throw swarmError('GIT_COMMIT_REFUSED', { why });
  }
}

const createTooManyFilesError = (filesMax: number): SwarmError =>
  swarmError('GIT_COMMIT_REFUSED', { why: `it has more than ${filesMax} files. Deploy it from a pipeline` });
