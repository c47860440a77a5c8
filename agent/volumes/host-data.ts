/**
 * Finds the data of services on this host without asking the managers, for a node that leaves its cluster. Each node
 * may have its own volume of the same name. The one with the authoritative data has a marker file with a random id,
 * called its mark.
 */
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { EngineClient } from '../../engine/client.js';
import { formatFilters } from '../../engine/http/query.js';
import { NODE_LABEL } from '../../engine/labels.js';
import { isTaskContainer } from '../../engine/own-containers.js';
import { findHostFolder } from '../../model/directories/storage.js';
import { BUILT_LABEL } from '../../model/image/built.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isAnonymousName } from '../../model/volume/anonymous.js';
import { mayHaveData } from '../../model/host-paths/binds.js';
import type { HostData } from '../../model/warnings/leave.js';
import { makeMount } from '../../proto/blank.js';
import { toHostPath } from '../shared-folders/pins.js';
import { readMark } from './marks.js';

interface ListedTaskContainer {
  Names: string[];
  Labels: Record<string, string> | null;
  State: string;
  Mounts: { Type: string; Name?: string; Source: string; RW: boolean }[] | null;
}

/** Returns the folder of a volume with `o: bind`. */
const findBoundFolder = ({ Name: source, Driver: name, Options: options }: EngineVolume): string | undefined =>
  findHostFolder(
    makeMount({ type: 'volume', source, volume_options: { driver_config: { name, options: options ?? {} } } }),
  );

/**
 * Returns the local `volumes` and the host's `folders` that have data of services, the stacks' `otherVolumes`,
 * and whether the host has built images. Call this while the node's containers still exist. Throws the errors of the
 * client, and FILE_UNREADABLE.
 */
export async function findHostData(client: Pick<EngineClient, 'get'>, nodeId: string | undefined): Promise<HostData> {
  const toFilterQuery = (key: string, value: string) => ({ filters: formatFilters({ [key]: { values: [value] } }) });
  // Without the filter, the engine would wait for its volume plugins.
  const listed = await client.get<{ Volumes: EngineVolume[] | null }>('/volumes', toFilterQuery('driver', 'local'));
  const label = nodeId === undefined ? NODE_LABEL : `${NODE_LABEL}=${nodeId}`;
  const labelled = await client.get<ListedTaskContainer[]>('/containers/json', {
    all: 'true',
    ...toFilterQuery('label', label),
  });
  const containers = labelled.filter(isTaskContainer);
  const running = containers.filter(({ State: state }) => state === 'running');
  const listMounts = (selected: readonly ListedTaskContainer[]) =>
    selected.flatMap(({ Mounts: mounts }) => mounts ?? []);
  const hasData = (volume: EngineVolume): boolean => {
    if (usesCustomDriver(volume)) return false;
    const { mark } = readMark(volume);
    if (isAnonymousName(volume.Name)) return Boolean(mark);
    // A volume with a mark has data. An unmarked volume counts only if a running task uses it: a volume whose data has
    // been moved to another node has no mark, but stopped containers still mount it. If marks cannot be read (`mark` is
    // undefined), stopped containers count too.
    return (
      Boolean(mark) || listMounts(mark === undefined ? containers : running).some(({ Name }) => Name === volume.Name)
    );
  };
  // Leaves out the tasks of global services, which are not replaced on another node. Their container names contain the
  // node's id.
  const replicatedContainers = running.filter(
    ({ Names: names }) => !names.some((name) => name.includes(`.${nodeId}.`)),
  );
  const folders = listMounts(replicatedContainers).flatMap(({ Type, RW, Source, Name }) => {
    const volume = listed.Volumes?.find((each) => each.Name === Name);
    const folder = Type === 'bind' ? toHostPath(Source) : volume && findBoundFolder(volume);
    return RW && folder !== undefined && mayHaveData(folder) ? folder : [];
  });
  const builtImages = await client.get<unknown[]>('/images/json', toFilterQuery('label', BUILT_LABEL));
  const stackVolumes = (listed.Volumes ?? []).filter(
    (volume) => volume.Labels?.[STACK_LABEL] && !usesCustomDriver(volume),
  );
  return {
    otherVolumes: stackVolumes
      .filter((volume) => !hasData(volume))
      .map(({ Name }) => Name)
      .sort(),
    hasBuiltImages: builtImages.length > 0,
    volumes: (listed.Volumes ?? [])
      .filter(hasData)
      .map(({ Name }) => Name)
      .sort(),
    folders: [...new Set(folders)].sort(),
  };
}
