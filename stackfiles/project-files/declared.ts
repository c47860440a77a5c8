/**
 * Validates the key `x-folder` of a stack file. A deploy turns each writable bind mount of a local path into a volume.
 * A `VolumeRoot` is such a path (`source`) with its volume, and a `MountLayout` lists a stack's roots. With `x-folder:
 * PATH`, an entry under `volumes` declares that it is the volume of that path. The root's `key` is then the entry's
 * name. Such a volume must not hide data that is stored elsewhere, or promise backups that leave that data out. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { Project } from '../project.js';
import { listDeployedMounts, type DeployedStack, type MountLayout, type VolumeRoot } from './layout.js';
import { getSubpath, findInnermost, listMountedPaths, toProjectPath } from './paths.js';

const listDeclaredRoots = ({ roots }: MountLayout): VolumeRoot[] => roots.filter(({ key }) => key !== undefined);

/** Returns the closest other root whose path contains this root's path. */
const findOuterRoot = ({ roots }: MountLayout, root: VolumeRoot): VolumeRoot | undefined =>
  findInnermost(
    roots.filter((other) => other !== root),
    root.source,
  );

/**
 * Returns the new volumes that would hide a subfolder of an existing volume with data. `deployed.records` has the
 * volumes that tasks have written to.
 */
export function findShadowingRoots(
  layout: MountLayout,
  deployed: DeployedStack,
): { root: VolumeRoot; outer: VolumeRoot }[] {
  return listDeclaredRoots(layout).flatMap((root) => {
    const outer = findOuterRoot(layout, root);
    const isNew = !listDeployedMounts(deployed).some(({ volume }) => volume === root.volume);
    return outer && isNew && deployed.records.has(outer.volume) ? { root, outer } : [];
  });
}

/**
 * Throws PROJECT_FOLDER_IN_VOLUME if a new volume would hide data, unless the user has already filled it. `existing`:
 * the volumes that the nodes have.
 */
export function checkNoDataShadowed(
  composeProject: Project,
  layout: MountLayout,
  deployed: DeployedStack,
  existing: ReadonlyMap<string, unknown>,
): void {
  for (const { root, outer } of findShadowingRoots(layout, deployed)) {
    if (existing.has(root.volume)) continue;
    throw swarmError('PROJECT_FOLDER_IN_VOLUME', {
      path: toProjectPath(composeProject, root.source),
      volume: root.volume,
      parent: toProjectPath(composeProject, outer.source),
      holder: outer.volume,
    });
  }
}

/**
 * Warns about data at or within an `x-folder` path that is not stored in that volume: it is in a nested volume, or
 * under a path that stays a bind mount (`layout.onHosts`).
 */
export function listUncoveredDataWarnings(composeProject: Project, layout: MountLayout): Warning[] {
  const mounted = listMountedPaths(composeProject);
  const isMounted = ({ source }: VolumeRoot): boolean =>
    mounted.some((mountedPath) => getSubpath(source, mountedPath.source) !== undefined);
  const onHosts = mounted.filter(({ source }) => layout.onHosts.has(source));
  return layout.roots.flatMap((root) => {
    const path = toProjectPath(composeProject, root.source);
    if (root.key === undefined) {
      const key = findOuterRoot(layout, root)?.key;
      if (key === undefined || !isMounted(root)) return [];
      return createWarning(
        'nested_volume',
        `${path} stays the volume ${root.volume}, so the keys of volumes.${key} do not apply to it. Give it an "x-folder" of its own`,
      );
    }
    const outer = findInnermost(onHosts, root.source);
    if (!outer) return [];
    const parent = toProjectPath(composeProject, outer.source);
    return createWarning(
      'parent_stays_on_host',
      `tasks that mount ${parent} keep using the host's ${path}, to which the keys of volumes.${root.key} do not apply. Name ${parent} in "x-folder" instead`,
    );
  });
}
