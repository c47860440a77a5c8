/** Where the files of a container's mount really are. */
import { posix } from 'node:path';
import type { DirectoryFacts, DirectoryProbe } from '../../../agent/directories/directory-probe.js';
import { SHARED_ROOT } from '../../../history/backend.js';
import { must } from '../../../lib/assert.js';
import type { Clock } from '../../../lib/clock.js';
import { resolveDevice } from '../../../model/directories/directory.js';
import type { DataLocation } from '../../../model/directories/write-records.js';
import { selectFolder, type Content } from './disk.js';
import type { ContainerMount } from './engine.js';
import type { Machine } from './machine.js';

/** Returns the real path behind a bind mount, or behind a volume that names a folder or an export of NFS. */
function resolvePath({ disk }: Machine, { type, source, options }: ContainerMount): string | undefined {
  const { device = '', o = '' } = options;
  const isNfs = options['type'] === 'nfs';
  if (type !== 'bind' && !isNfs && !o.split(',').includes('bind')) return undefined;
  const path = type === 'bind' ? source : isNfs ? `${SHARED_ROOT}${device.slice(1)}` : device;
  return must(disk.folders, 'the folders of a host').resolve(path);
}

/** Returns the same text for all mounts of one directory, as `RunMount.directory` has it. */
export function identifyDirectory(host: Machine, mount: ContainerMount): string {
  const path = resolvePath(host, mount);
  if (path === undefined)
    return `${host.hostname}:${mount.options['type'] === 'tmpfs' ? 'tmpfs' : 'volume'}/${posix.join(mount.source, mount.subpath)}`;
  return host.disk.folders?.isShared(path) ? `shared:${path.slice(SHARED_ROOT.length)}` : `${host.hostname}:${path}`;
}

/** Returns the data that a program finds at `path`, which is in the mount. It must not be a tmpfs. */
export function openDirectory(host: Machine, mount: ContainerMount, path: string): Content {
  const real = resolvePath(host, mount);
  const folder = [mount.subpath, posix.relative(mount.target, path)].filter(Boolean).join('/');
  if (real !== undefined) return must(host.disk.folders, 'the folders of a host').create(posix.join(real, folder));
  const volume = host.disk.mount(mount.source);
  selectFolder(volume, folder);
  return volume;
}

/** As `FileProbe`. A PostgreSQL changes files whenever it runs. `clock` is that of the daemon. */
export function createDirectoryProbe({ disk, world }: Machine, clock: Clock): DirectoryProbe {
  const inspect = (location: DataLocation, since = Infinity): DirectoryFacts => {
    const { volume, path } = resolveDevice(location);
    const folder = volume === '' ? path : location.device && `${SHARED_ROOT}${path}`;
    const contents = folder ? disk.folders?.listWithin(folder) : [disk.volumes.get(volume) ?? []].flat();
    if (!contents || disk.driverVolumes.has(volume)) return { mayHaveChanged: true, database: undefined };
    const hasDatabase = contents.some(({ database }) => database);
    const worldSince = since - clock.now() + world.around.clock.now();
    const isShared = folder !== '' && disk.folders?.isShared(folder) === true;
    return {
      mayHaveChanged:
        hasDatabase || isShared || contents.some(({ modified }) => modified > 0 && modified >= worldSince),
      database: hasDatabase ? 'PostgreSQL' : '',
    };
  };
  return {
    inspect: (location, since) => Promise.resolve(inspect(location, since)),
    resolveLinks: (paths) => Promise.resolve(new Map(paths.map((path) => [path, disk.folders?.resolve(path) ?? path]))),
    listUnresponsive: () => Promise.resolve([]),
  };
}
