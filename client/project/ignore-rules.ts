/**
 * Applies `.swarmignore` and git's ignore rules to the paths of a project: the folder of a stack file, whose mounted
 * files a deploy sends to the cluster. All paths are absolute.
 */
import ignore, { type Ignore } from 'ignore';
import { dirname, join, relative } from 'node:path';
import { parseSwarmIgnore, SWARM_IGNORE_FILE, testIgnoreRules } from '../../lib/swarm-ignore.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { getSubpath } from '../../stackfiles/project-files/paths.js';
import type { ProjectFileSystem } from './file-system.js';

export type IgnoreVerdicts = Pick<IgnoreRules, 'isExcluded' | 'isIncluded' | 'isIgnoredByGit'>;

export class IgnoreRules {
  readonly #fs: ProjectFileSystem;
  readonly #projectFolder: string;
  readonly #swarmRules: Ignore;
  /** The rules of each folder's `.gitignore`. */
  readonly #gitRulesByFolder = new Map<string, Ignore>();
  /** Caches `#findGitIgnoredAncestor` for each folder. */
  readonly #ignoredAncestorByFolder = new Map<string, string | undefined>();
  #repositoryRoot: string;

  constructor(fs: ProjectFileSystem, folder: string, readText: (path: string) => string) {
    const file = join(folder, SWARM_IGNORE_FILE);
    this.#fs = fs;
    this.#projectFolder = folder;
    this.#swarmRules = parseSwarmIgnore(fs.exists(file) ? readText(file) : '');
    this.#repositoryRoot = listAncestors(folder).find((ancestor) => fs.exists(join(ancestor, '.git'))) ?? folder;
    // If the repository ignores the whole project, as a dotfiles repository does, the project is not part of that
    // repository.
    if (this.#findGitIgnoredAncestor(folder, true) !== undefined) this.#repositoryRoot = folder;
    this.#ignoredAncestorByFolder.clear();
  }

  /** Whether `.swarmignore` excludes the path. */
  isExcluded(path: string, isFolder: boolean): boolean {
    return this.#testSwarmRules(path, isFolder).ignored;
  }
  /**
   * Whether `.swarmignore` explicitly includes, with "!", the path or the git-ignored folder that contains it. Such a
   * path is then handled like a file that git tracks.
   */
  isIncluded(path: string, isFolder: boolean): boolean {
    const candidates = listAncestors(path, this.#findGitIgnoredAncestor(path, isFolder) ?? path);
    return candidates.some((ancestor) => this.#testSwarmRules(ancestor, isFolder || ancestor !== path).unignored);
  }
  isIgnoredByGit(path: string, isFolder: boolean): boolean {
    return this.#findGitIgnoredAncestor(path, isFolder) !== undefined;
  }

  /** Patterns are relative to the project's folder. A path outside that folder is matched without its leading "../". */
  #testSwarmRules(absolute: string, isFolder: boolean): ReturnType<Ignore['test']> {
    return testIgnoreRules(
      this.#swarmRules,
      relative(this.#projectFolder, absolute).replace(/^(\.\.(\/|$))+/, ''),
      isFolder,
    );
  }

  /**
   * Returns the outermost path at or above `path` that git ignores. The nearest `.gitignore` with a matching rule
   * decides.
   */
  #findGitIgnoredAncestor(path: string, isFolder: boolean): string | undefined {
    if (!getSubpath(this.#repositoryRoot, path)) return undefined;
    const parent = dirname(path);
    if (!this.#ignoredAncestorByFolder.has(parent))
      this.#ignoredAncestorByFolder.set(parent, this.#findGitIgnoredAncestor(parent, true));
    const ignoredAncestor = this.#ignoredAncestorByFolder.get(parent);
    if (ignoredAncestor !== undefined) return ignoredAncestor;
    for (const folder of listAncestors(parent, this.#repositoryRoot)) {
      const { ignored, unignored } = testIgnoreRules(this.#getGitRules(folder), relative(folder, path), isFolder);
      if (ignored || unignored) return ignored ? path : undefined;
    }
    return undefined;
  }
  /** Like git, reads rule files without converting their encoding, and skips a file that cannot be read. */
  #getGitRules(folder: string): Ignore {
    const readRuleFile = (name: string): string =>
      trySystemCall(
        () => (this.#fs.lstat(join(folder, name)).isFile() ? this.#fs.readFile(join(folder, name)).toString() : ''),
        () => '',
      );
    return this.#gitRulesByFolder.getOrInsertComputed(folder, () =>
      ignore({ ignoreCase: false }).add(readRuleFile('.git/info/exclude')).add(readRuleFile('.gitignore')),
    );
  }
}

/** Returns the path and the folders above it, up to `top`. */
const listAncestors = (path: string, top?: string): string[] =>
  path === top || dirname(path) === path ? [path] : [path, ...listAncestors(dirname(path), top)];
