/** What an agent knows and does about anonymous volumes, on the simulated disk. It watches them with its real code. */
import type { AgentTunnels } from '../../../agent/tunnels.js';
import { AnonymousWriteWatcher, type AnonymousVolumeProbe } from '../../../agent/volumes/anonymous-watch.js';
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import type { Clock } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import { findingOf, type Disk } from './disk.js';
import type { Machine } from './machine.js';

type Storage = Pick<Machine, 'disk' | 'engine'>;

function isWritten(disk: Disk, name: string): boolean {
  const copy = disk.volumes.get(name);
  return copy !== undefined && !findingOf(copy).empty;
}

/** No run is long enough for a retained volume to expire. */
export function createVolumeRetainer(
  { disk, engine }: Storage,
  deps: { clock: Clock; log: Log },
): AgentTunnels['keptVolumes'] {
  const probe: AnonymousVolumeProbe = {
    inspect: (id) => {
      const anonymous = engine.listAnonymousVolumes(id).map((volume) => ({ ...volume, folder: '' }));
      return Promise.resolve({ anonymous, createdAt: 0, startedAt: 0 });
    },
    hasData: ({ name }) => Promise.resolve(isWritten(disk, name)),
  };
  return {
    watchWrites: (target) => new AnonymousWriteWatcher({ ...deps, probe }, target),
    withRetention: (id, _labels, remove, slotVolumes = []) => {
      const isKept = ({ name }: { name: string }): boolean =>
        slotVolumes.includes(name) || isWritten(disk, name) || Boolean(disk.volumes.get(name)?.mark);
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
    return engine.listAnonymousVolumes(id).map((volume) => {
      const is_written = isWritten(disk, volume.name);
      return { ...volume, ...task, is_written, written_bytes: Number(is_written) };
    });
  });
