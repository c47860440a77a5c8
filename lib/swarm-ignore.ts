/** The rules of `.swarmignore`, which lists the files of a project that no deploy sends. */
import ignore, { type Ignore } from 'ignore';

export const SWARM_IGNORE_FILE = '.swarmignore';

/** These files change without an edit by the user, and each change would restart tasks. */
const ALWAYS_IGNORED = ['.git', '.DS_Store'];

export const parseSwarmIgnore = (text: string): Ignore => ignore({ ignoreCase: false }).add(ALWAYS_IGNORED).add(text);

/** `path` starts at the folder of the rules. */
export const testIgnoreRules = (rules: Ignore, path: string, isFolder: boolean): ReturnType<Ignore['test']> =>
  ignore.isPathValid(path) ? rules.test(isFolder ? `${path}/` : path) : { ignored: false, unignored: false };
