import type { Io } from '../../app.js';

/** A deploy must not hang on a slow or odd repository. */
const GIT_MS = 5_000;

/**
 * Returns "a1b2c3d Fix the basket" for the git commit that `folder` is at, with "+" after the hash if tracked files
 * differ from it. Returns "" without a repository, or without git.
 */
export async function commitOf(io: Io, folder: string): Promise<string> {
  const git = (...args: string[]) =>
    io.runHelper('git', ['-C', folder, '--no-optional-locks', '-c', 'core.fsmonitor=false', ...args], '', GIT_MS);
  const commit = await git('log', '-1', '--no-show-signature', '--encoding=UTF-8', '--format=%h %s');
  if (commit.code !== 0) return '';
  const changes = await git('status', '--porcelain', '--untracked-files=no');
  const isChanged = changes.code === 0 && changes.output !== '';
  return commit.output.replace(' ', isChanged ? '+ ' : ' ').trim();
}
