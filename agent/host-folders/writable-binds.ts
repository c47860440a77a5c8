/** Finds the containers that can write to files of this host. */
import { findHostFolder } from '../../model/directories/storage.js';
import { isUserPath, isWithin } from '../../model/host-paths/binds.js';
import { cleanPath } from '../../model/host-paths/entries.js';
import { makeMount } from '../../proto/blank.js';
import { toHostPath } from '../shared-folders/pins.js';
import { formatContainerNames, type VolumeEngine, type VolumeUserContainer } from '../volumes/engine.js';

interface ContainerWithMounts extends VolumeUserContainer {
  Mounts?: { Type: string; Name?: string; Source: string; RW: boolean }[] | null;
}

export interface WritableBind {
  source: string;
  container: VolumeUserContainer & { name: string };
}

/**
 * Includes volumes with `o: bind`. Leaves out mounts of the system's folders, such as "/": such a container is trusted
 * like root, and rarely writes a user's data. With `all`, includes stopped containers.
 */
export async function listWritableBinds(engine: VolumeEngine, { all = false } = {}): Promise<WritableBind[]> {
  const devices = new Map(
    (await engine.listLocalVolumes()).map(({ Name, Options }) => [
      Name,
      findHostFolder(makeMount({ type: 'volume', volume_options: { driver_config: { options: Options ?? {} } } })),
    ]),
  );
  const containers: ContainerWithMounts[] = await engine.listContainers({}, all);
  return containers.flatMap((container) =>
    (container.Mounts ?? []).flatMap(({ Type, Name = '', Source, RW }) => {
      const source = Type === 'bind' ? toHostPath(Source) : devices.get(Name);
      if (!RW || source === undefined || !isUserPath(cleanPath(source))) return [];
      return { source: cleanPath(source), container: { ...container, name: formatContainerNames([container]) } };
    }),
  );
}

/** Returns the running containers that mount one of the folders, or a part of it, writable. */
export async function listFolderWriters(
  engine: VolumeEngine,
  folders: readonly string[],
): Promise<VolumeUserContainer[]> {
  const binds = folders.length > 0 ? await listWritableBinds(engine) : [];
  const inside = binds.filter(({ source }) => folders.some((folder) => isWithin(source, folder)));
  return [...new Map(inside.map(({ container }) => [container.Id, container])).values()];
}
