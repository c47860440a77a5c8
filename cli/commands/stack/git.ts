/** Asks git about the checkout of the stack files. Without a repository or without git, nothing is known. */
import { basename, dirname } from 'node:path';
import { parseCommit, SHOW_COMMIT_ARGS } from '../../../model/revision/commit.js';
import { normalizeRemote } from '../../../model/revision/repository.js';
import type { GitRepository } from '../../../proto/gen/swarm/v1/GitRepository.js';
import type { GitCommit } from '../../../proto/types.js';
import type { Io } from '../../app.js';

/** A deploy must not hang on a slow or unusual git repository. */
const GIT_TIMEOUT_MS = 5_000;

/** Returns the output, or "" if git fails. */
async function runGit(io: Io, folder: string, ...args: string[]): Promise<string> {
  const options = ['-C', folder, '--no-optional-locks', '-c', 'core.fsmonitor=false'];
  const { code, output } = await io.runHelper('git', [...options, ...args], '', GIT_TIMEOUT_MS);
  return code === 0 ? output.trim() : '';
}

/** Returns "" outside a repository. */
export async function readHeadId(io: Io, folder: string): Promise<string> {
  return /^[\da-f]{40,64}$/m.exec(await runGit(io, folder, 'rev-parse', '--verify', '--quiet', 'HEAD'))?.[0] ?? '';
}

/** A file that git tracks is never ignored. */
export async function isIgnoredByGit(io: Io, path: string): Promise<boolean> {
  return (await runGit(io, dirname(path), 'check-ignore', '--', basename(path))) !== '';
}

export async function readGitCommit(io: Io, folder: string): Promise<GitCommit | null> {
  const commit = parseCommit(await runGit(io, folder, ...SHOW_COMMIT_ARGS));
  if (!commit) return null;
  return { ...commit, is_modified: (await runGit(io, folder, 'status', '--porcelain', '--untracked-files=no')) !== '' };
}

/** The remote is `origin`, or else the first. The history of a shallow clone begins at an arbitrary commit. */
export async function identifyGitRepository(io: Io, folder: string): Promise<GitRepository | null> {
  const [remotes, isShallow, roots] = await Promise.all([
    runGit(io, folder, 'remote', '--verbose'),
    runGit(io, folder, 'rev-parse', '--is-shallow-repository'),
    runGit(io, folder, 'rev-list', '--first-parent', '--max-parents=0', 'HEAD', '--'),
  ]);
  const [, url = ''] = /^origin\t(.*) \(fetch\)/m.exec(remotes) ?? /\t(.*) \(fetch\)/.exec(remotes) ?? [];
  const remote = normalizeRemote(url);
  const root_commit = isShallow === 'false' ? (/^[\da-f]{40,64}$/m.exec(roots)?.[0] ?? '') : '';
  return remote === '' && root_commit === '' ? null : { remote, root_commit };
}
