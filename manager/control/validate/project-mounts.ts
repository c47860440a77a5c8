import { limits } from '../../../lib/limits.js';
import { isDigest, isRelativePath } from '../../../model/project/manifest.js';
import { checkMountPaths } from '../../../model/service/names-and-paths.js';
import { makeMount } from '../../../proto/blank.js';
import type { ContainerSpec } from '../../../proto/types.js';
import { invalid, problem } from './problem.js';

/** Nodes build paths from these values. */
export function checkProjectMounts({ project_mounts: all, mounts }: ContainerSpec): void {
  if (all.length > limits.project_mounts_max)
    throw problem(`a service may mount ${limits.project_mounts_max} paths of its project. Mount their folder instead`);
  for (const { path, digest, file, target, volume } of all) {
    if (digest !== '' && !isDigest(digest)) throw invalid('digest of project files', digest, '64 hexadecimal digits');
    if (file !== '' && (!isRelativePath(file) || file.includes('/')))
      throw invalid('project file', file, 'a file name');
    if ((target === '') === (volume === '')) throw problem(`${path} of the project needs either a target or a volume`);
    for (const { source, volume_options: options } of mounts)
      if (source === volume && options?.subpath && !isRelativePath(options.subpath))
        throw invalid('subpath', options.subpath, 'a plain relative path');
  }
  const copies = all.flatMap(({ target }) => (target === '' ? [] : makeMount({ type: 'tmpfs', target })));
  if (copies.length > 0) checkMountPaths([...mounts, ...copies], { hasTemplates: true });
}
