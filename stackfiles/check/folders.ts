import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { getSubpath, listMountedPaths, toProjectPath } from '../project-files/paths.js';

interface ProblemReporter {
  addProblem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: Warning) => void;
}

/**
 * Validates the key `x-folder` of top-level volumes. It names a folder, relative to the stack files, that services
 * bind-mount, and applies the volume's settings (such as backups) to that folder. With a typo in the path, the user
 * would rely on backups that are never made. `project` is the parsed stack files.
 */
export function checkFolders(project: Project, { addProblem, warn }: ProblemReporter): void {
  const keyByFolder = new Map<string, string>();
  for (const [key, { 'x-folder': folder }] of Object.entries(project.volumes)) {
    if (folder === undefined) continue;
    const [path, otherKey] = [`volumes.${key}.x-folder`, keyByFolder.get(folder)];
    keyByFolder.set(folder, key);
    if (otherKey !== undefined) addProblem('VALUE', path, `volumes.${otherKey} has the same path`);
    else if (
      !listMountedPaths(project).some(
        ({ source }) => (getSubpath(folder, source) ?? getSubpath(source, folder)) !== undefined,
      )
    )
      warn(
        path,
        createWarning(
          'unmounted_folder',
          `it has no effect, since no service mounts ${toProjectPath(project, folder)} by a relative path`,
        ),
      );
  }
}
