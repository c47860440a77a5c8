/** What an agent knows and does about anonymous volumes, on the simulated disk. It watches them with its real code. */
import type { AgentTunnels } from '../../../agent/tunnels.js';
import { AnonymousWriteWatcher, type AnonymousVolumeProbe } from '../../../agent/volumes/anonymous-watch.js';
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import type { Clock } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import { isDisposablePath } from '../../../model/directories/stores.js';
import type { AnonymousContent } from '../../../model/volume/anonymous-content.js';
import { isAnonymousName } from '../../../model/volume/anonymous.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import { findingOf, type Disk } from './disk.js';
import type { Machine } from './machine.js';

type Storage = Pick<Machine, 'disk' | 'engine'>;

function isWritten(disk: Disk, name: string): boolean {
  const copy = disk.volumes.get(name);
  return copy !== undefined && !findingOf(copy).empty;
}

/** Writes have no file names here, so the folder that has them stands for their path. */
function findContent(disk: Disk, { name, target }: AnonymousMount): AnonymousContent | undefined {
  const copy = disk.volumes.get(name);
  if (!copy || !isWritten(disk, name)) return undefined;
  const folders = Object.entries({ ...copy.otherFolders, [copy.folder ?? '']: copy });
  if (folders.some(([, { database }]) => database)) return 'store';
  const hasFiles = folders.some(([folder, { writes }]) => writes !== 0n && !isDisposablePath(`${target}/${folder}`));
  return hasFiles ? 'files' : 'cache';
}

function listAdoptedVolumes({ engine }: Storage, id: string): AnonymousMount[] {
  const own = engine.listAnonymousVolumes(id);
  return (engine.containers.find((container) => container.id === id)?.config.HostConfig?.Mounts ?? [])
    .map(({ Source, Target }) => ({ name: Source, target: Target }))
    .filter(({ name }) => isAnonymousName(name) && !own.some((volume) => volume.name === name));
}

/** No run is long enough for a retained volume to expire. */
export function createVolumeRetainer(storage: Storage, deps: { clock: Clock; log: Log }): AgentTunnels['keptVolumes'] {
  const { disk, engine } = storage;
  const withFolder = (volume: AnonymousMount) => ({ ...volume, folder: '' });
  const probe: AnonymousVolumeProbe = {
    inspect: (id) => {
      const anonymous = engine.listAnonymousVolumes(id).map(withFolder);
      const adopted = listAdoptedVolumes(storage, id).map(withFolder);
      return Promise.resolve({ anonymous, adopted, createdAt: 0, startedAt: 0 });
    },
    findContent: (volume) => Promise.resolve(findContent(disk, volume)),
  };
  return {
    watchWrites: (target) => new AnonymousWriteWatcher({ ...deps, probe }, target),
    // No tag leads to another image in this engine.
    listCachesOfReplacedImage: () => Promise.resolve([]),
    withRetention: (id, task, remove) => {
      const isKept = ({ name }: { name: string }): boolean =>
        Boolean(task?.anonymous_volumes.some((volume) => volume.name === name)) ||
        isWritten(disk, name) ||
        Boolean(disk.volumes.get(name)?.mark);
      return remove({ keepVolumes: engine.listAnonymousVolumes(id).some(isKept) });
    },
  };
}

/** As the call `anonymous-volumes`, without those whose containers are removed. */
export const surveyAnonymousVolumes = ({ disk, engine }: Storage, services?: readonly string[]): AnonymousVolume[] =>
  engine.containers.flatMap(({ id, labels, state, config }) => {
    const service = labels[SERVICE_NAME_LABEL] ?? '';
    if (state === 'created' || (services && (state !== 'running' || !services.includes(service)))) return [];
    const task = { node_id: '', service, slot: config.name.replace(/\.\w+$/, ''), kept_until: '' };
    const own = engine.listAnonymousVolumes(id);
    return [...own, ...(services ? listAdoptedVolumes({ disk, engine }, id) : [])].map((volume) => {
      const is_written = own.includes(volume) && isWritten(disk, volume.name);
      const content = services && findContent(disk, volume);
      return { ...volume, ...task, is_written, written_bytes: Number(is_written), ...(content && { content }) };
    });
  });
