import { findUnmetStandbyRequirement } from '../../model/volume/standby-requirements.js';
import { convertEntrypoint } from '../convert/container.js';
import { hasOverlayNetwork, hasSingleReplica } from '../convert/postgres-volumes.js';
import { fillPlainValues } from '../convert/variables.js';
import { listLongRunningUsers, listVolumeKeys, explainUntrackedVolume } from '../convert/volume-policies.js';
import type { Project } from '../project.js';

/**
 * Returns why a mounted volume cannot have `x-standby` (a synchronous PostgreSQL standby on another node), or undefined
 * if it can. The checks of inherited backup policies and of bind mounts are left to the managers.
 */
export function findStandbyProblem(project: Project, key: string): string | undefined {
  const { services, volumes } = project;
  const longRunningServices = listLongRunningUsers(key, project);
  if (longRunningServices.length > 1) return `${longRunningServices.join(' and ')} mount it, but only the database may`;
  const [name = ''] = longRunningServices;
  const service = services[name];
  if (!service) return 'only jobs mount it';
  const volume = volumes[key] ?? {};
  const writableKeys = listVolumeKeys({ volumes: service.volumes?.filter(({ read_only }) => !read_only) ?? [] });
  return findUnmetStandbyRequirement({
    isSingle: hasSingleReplica(service),
    isInPod:
      service.network_mode?.startsWith('service:') === true ||
      Object.values(services).some(({ network_mode }) => network_mode === `service:${name}`),
    hasOverlay: hasOverlayNetwork(service, project),
    entrypoint: convertEntrypoint(service),
    args: fillPlainValues(service, project).command ?? [],
    labels: service.deploy?.labels ?? {},
    isReadOnly: !writableKeys.includes(key),
    hasSubpath: (service.volumes ?? []).some((mount) => mount.source === key && mount.volume?.subpath),
    otherVolumes: listVolumeKeys(service).filter(
      (other) => other !== key && !explainUntrackedVolume(volumes[other] ?? {}),
    ),
    untrackedReason: explainUntrackedVolume(volume),
    isShared: volume['x-shared'] === true,
    mayStartEmpty: volume['x-on-loss'] === 'empty',
    backupMethod: volume['x-backup'] ? volume['x-backup'].method : undefined,
  });
}
