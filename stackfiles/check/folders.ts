import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { below, mountedPaths, projectPath } from '../project-files/paths.js';

interface Report {
  problem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: string) => void;
}

/**
 * Validates `x-folder`, which ties a volume's settings to a bind-mounted folder of the project. With a typo in its
 * path, the user would rely on backups that are never made.
 */
export function checkFolders(project: Project, { problem, warn }: Report): void {
  const named = new Map<string, string>();
  for (const [key, { 'x-folder': folder }] of Object.entries(project.volumes)) {
    if (folder === undefined) continue;
    const [place, other] = [`volumes.${key}.x-folder`, named.get(folder)];
    named.set(folder, key);
    if (other !== undefined) problem('VALUE', place, `volumes.${other} has the same path`);
    else if (
      !mountedPaths(project).some(({ source }) => (below(folder, source) ?? below(source, folder)) !== undefined)
    )
      warn(place, `it has no effect, since no service mounts ${projectPath(project, folder)} by a relative path`);
  }
}
