import { whyNoStandby } from '../../model/volume/standby-requirements.js';
import { convertEntrypoint } from '../convert/container.js';
import { hasOverlay, isSingle } from '../convert/postgres-volumes.js';
import { fillPlainValues } from '../convert/variables.js';
import { runnersOf, volumeKeysOf, whyUntracked } from '../convert/volume-policies.js';
import type { Project } from '../project.js';

/**
 * Returns why a mounted volume cannot have `x-standby` (a synchronous PostgreSQL standby on another node), or undefined
 * if it can. The checks of inherited backup policies and of bind mounts are left to the managers.
 */
export function standbyFault(project: Project, key: string): string | undefined {
  const { services, volumes } = project;
  const runners = runnersOf(key, project);
  if (runners.length > 1) return `${runners.join(' and ')} mount it, but only the database may`;
  const [name = ''] = runners;
  const service = services[name];
  if (!service) return 'only jobs mount it';
  const volume = volumes[key] ?? {};
  const written = volumeKeysOf({ volumes: service.volumes?.filter(({ read_only }) => !read_only) ?? [] });
  return whyNoStandby({
    isSingle: isSingle(service),
    isInPod:
      service.network_mode?.startsWith('service:') === true ||
      Object.values(services).some(({ network_mode }) => network_mode === `service:${name}`),
    hasOverlay: hasOverlay(service, project),
    entrypoint: convertEntrypoint(service),
    args: fillPlainValues(service, project).command ?? [],
    labels: service.deploy?.labels ?? {},
    isReadOnly: !written.includes(key),
    hasSubpath: (service.volumes ?? []).some((mount) => mount.source === key && mount.volume?.subpath),
    otherVolumes: volumeKeysOf(service).filter((other) => other !== key && !whyUntracked(volumes[other] ?? {})),
    whyUntracked: whyUntracked(volume),
    isShared: volume['x-shared'] === true,
    mayStartEmpty: volume['x-on-loss'] === 'empty',
    backupMethod: volume['x-backup'] ? volume['x-backup'].method : undefined,
  });
}
