/** What an agent does to the volumes of a task, on the simulated disk. */
import type { Tunnels } from '../../../agent/tunnels.js';
import type { TaskMounts } from '../../../agent/volumes/driver-options.js';
import { swarmError } from '../../../lib/errors.js';
import { isSameCopy } from '../../../model/volume/marks.js';
import type { Machine } from './machine.js';

/** The real one finds a volume through the engine. */
export const volumeWork = ({ disk, engine }: Machine): Tunnels['volumeWork'] => ({
  check: async (name, { mustExist = false, mark } = {}) => {
    if (!mustExist) return;
    await engine.ping();
    if (!isSameCopy(disk.volumes.get(name), mark)) throw swarmError('VOLUME_MISSING', { name });
  },
  mark: async (name, mark, replaces) => {
    await engine.ping();
    return disk.mark(name, mark, replaces);
  },
  removeLeft: () => Promise.resolve(),
});

/** No simulated user changes the options of a volume. */
export const driverOptions = ({ engine }: Machine): TaskMounts => ({
  mountFor: (mount) => Promise.resolve(mount),
  beforeStart: () => Promise.resolve(),
  hasDriver: (name) => Promise.resolve(engine.driverVolumes.has(name)),
});
