/** Applies `.swarmignore` and git's ignore rules to the paths of a project. All paths are absolute. */
import ignore, { type Ignore } from 'ignore';
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';
import { below } from '../../stackfiles/project-files/paths.js';
import type { Io } from '../app.js';

/** These files change without an edit by the user, and each change would restart tasks. */
const ALWAYS_IGNORED = ['.git', '.DS_Store'];

export class IgnoreRules {
  readonly #folder: string;
  readonly #own: Ignore;
  /** The rules of each folder's `.gitignore`. */
  readonly #ofGit = new Map<string, Ignore>();
  readonly #ignoredFolders = new Map<string, string | undefined>();
  #top: string;

  constructor(io: Pick<Io, 'readFile'>, folder: string) {
    const file = join(folder, '.swarmignore');
    this.#folder = folder;
    this.#own = ignore({ ignoreCase: false })
      .add(ALWAYS_IGNORED)
      .add(existsSync(file) ? io.readFile(file) : '');
    this.#top = upFrom(folder).find((each) => existsSync(join(each, '.git'))) ?? folder;
    // If the repository ignores the whole project, as a dotfiles repository does, the project is not part of that
    // repository.
    if (this.#ignoredAt(folder, true) !== undefined) this.#top = folder;
    this.#ignoredFolders.clear();
  }

  /** Whether `.swarmignore` excludes the path. */
  isLeftOut(path: string, isFolder: boolean): boolean {
    return this.#test(path, isFolder).ignored;
  }
  /**
   * Whether `.swarmignore` explicitly includes, with "!", the path or the git-ignored folder that contains it. Such a
   * path is then handled like a file that git tracks.
   */
  isIncluded(path: string, isFolder: boolean): boolean {
    const names = upFrom(path, this.#ignoredAt(path, isFolder) ?? path);
    return names.some((each) => this.#test(each, isFolder || each !== path).unignored);
  }
  isIgnoredByGit(path: string, isFolder: boolean): boolean {
    return this.#ignoredAt(path, isFolder) !== undefined;
  }

  /** Patterns are relative to the project's folder. A path outside that folder is matched without its leading "../". */
  #test(absolute: string, isFolder: boolean): ReturnType<Ignore['test']> {
    return tested(this.#own, relative(this.#folder, absolute).replace(/^(\.\.(\/|$))+/, ''), isFolder);
  }

  /**
   * Returns the outermost path at or above `path` that git ignores. The nearest `.gitignore` with a matching rule
   * decides.
   */
  #ignoredAt(path: string, isFolder: boolean): string | undefined {
    if (!below(this.#top, path)) return undefined;
    const parent = dirname(path);
    if (!this.#ignoredFolders.has(parent)) this.#ignoredFolders.set(parent, this.#ignoredAt(parent, true));
    const above = this.#ignoredFolders.get(parent);
    if (above !== undefined) return above;
    for (const folder of upFrom(parent, this.#top)) {
      const { ignored, unignored } = tested(this.#gitRules(folder), relative(folder, path), isFolder);
      if (ignored || unignored) return ignored ? path : undefined;
    }
    return undefined;
  }
  /** Like git, reads rule files without converting their encoding, and skips a file that cannot be read. */
  #gitRules(folder: string): Ignore {
    const textOf = (name: string): string =>
      trySystemCall(
        () => (lstatSync(join(folder, name)).isFile() ? readFileSync(join(folder, name), 'utf8') : ''),
        () => '',
      );
    const rules =
      this.#ofGit.get(folder) ??
      ignore({ ignoreCase: false }).add(textOf('.git/info/exclude')).add(textOf('.gitignore'));
    this.#ofGit.set(folder, rules);
    return rules;
  }
}

const tested = (rules: Ignore, path: string, isFolder: boolean): ReturnType<Ignore['test']> =>
  ignore.isPathValid(path) ? rules.test(isFolder ? `${path}/` : path) : { ignored: false, unignored: false };

/** Returns the path and the folders above it, up to `top`. */
const upFrom = (path: string, top?: string): string[] =>
  path === top || dirname(path) === path ? [path] : [path, ...upFrom(dirname(path), top)];
