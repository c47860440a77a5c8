/**
 * Validates volumes with `x-folder`, which declares that a bind-mounted path of the project is that volume. Such a
 * volume must not hide data that is elsewhere, or promise backups that leave that data out. A root is a path of the
 * project that is a volume of its own. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import type { Project } from '../project.js';
import { deployedMounts, type Deployed, type Layout, type VolumeRoot } from './layout.js';
import { below, innermost, mountedPaths, projectPath } from './paths.js';

const declaredRoots = ({ roots }: Layout): VolumeRoot[] => roots.filter(({ key }) => key !== undefined);

const outerRoot = ({ roots }: Layout, root: VolumeRoot): VolumeRoot | undefined =>
  innermost(
    roots.filter((other) => other !== root),
    root.source,
  );

/** Returns the new volumes that would hide a subfolder of an existing volume with data. */
export function coveringRoots(layout: Layout, deployed: Deployed): { root: VolumeRoot; outer: VolumeRoot }[] {
  return declaredRoots(layout).flatMap((root) => {
    const outer = outerRoot(layout, root);
    const isNew = !deployedMounts(deployed).some(({ volume }) => volume === root.volume);
    return outer && isNew && deployed.records.has(outer.volume) ? { root, outer } : [];
  });
}

/**
 * Throws PROJECT_FOLDER_IN_VOLUME if a new volume would hide data, unless the user has already filled it. `existing`:
 * the volumes that the nodes have.
 */
export function checkCovering(
  project: Project,
  layout: Layout,
  deployed: Deployed,
  existing: ReadonlyMap<string, unknown>,
): void {
  for (const { root, outer } of coveringRoots(layout, deployed)) {
    if (existing.has(root.volume)) continue;
    throw swarmError('PROJECT_FOLDER_IN_VOLUME', {
      path: projectPath(project, root.source),
      volume: root.volume,
      parent: projectPath(project, outer.source),
      holder: outer.volume,
    });
  }
}

/** Warns about data at or within an `x-folder` path that is not stored in that volume. */
export function uncoveredWarnings(project: Project, layout: Layout): string[] {
  const mounted = mountedPaths(project);
  const isMounted = ({ source }: VolumeRoot): boolean => mounted.some((one) => below(source, one.source) !== undefined);
  const onHosts = mounted.filter(({ source }) => layout.onHosts.has(source));
  return layout.roots.flatMap((root) => {
    const path = projectPath(project, root.source);
    if (root.key === undefined) {
      const key = outerRoot(layout, root)?.key;
      if (key === undefined || !isMounted(root)) return [];
      return `${path} stays the volume ${root.volume}, so the keys of volumes.${key} do not apply to it. Give it an "x-folder" of its own`;
    }
    const outer = innermost(onHosts, root.source);
    if (!outer) return [];
    const parent = projectPath(project, outer.source);
    return `tasks that mount ${parent} keep using the host's ${path}, to which the keys of volumes.${root.key} do not apply. Name ${parent} in "x-folder" instead`;
  });
}
