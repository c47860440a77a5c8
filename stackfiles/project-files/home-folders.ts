/**
 * Sets `create_host_path` on bind mounts such as `~/data`, which Compose creates if they are missing. A deploy does so
 * only if no node has the folder. Otherwise a task could get an empty folder on one node while the data is on another.
 * `holders`: the nodes that have each path. `isInDoubt`: some node has not responded, and so may have it. Pure.
 */
import type { Project } from '../project.js';
import type { DeployedStack, HostPathInfo } from './layout.js';

export function withCreatedHomeFolders(
  project: Project,
  { stack, specs }: DeployedStack,
  { holders, isInDoubt }: Pick<HostPathInfo, 'holders' | 'isInDoubt'>,
): Project {
  const isMissing = (path: string): boolean => !isInDoubt && holders.get(path)?.length === 0;
  const services = Object.entries(project.services).map(([key, service]) => {
    const deployedMounts =
      specs.find(({ name }) => name === `${stack}_${key}`)?.task_template.container_spec.mounts ?? [];
    // A service keeps the option once the folder exists, or the next deploy would restart its tasks.
    const wasCreated = (path: string): boolean =>
      deployedMounts.some(({ source, bind_options }) => source === path && bind_options?.create_mountpoint);
    const volumes = service.volumes?.map((mount) => {
      const { source = '', bind } = mount;
      // A colleague who deploys has another $HOME. The service must not get an empty folder in place of its data.
      const hasOtherData = deployedMounts.some((other) => other.target === mount.target && other.source !== source);
      const shouldCreate =
        project.source.homePaths.has(source) && (wasCreated(source) || (isMissing(source) && !hasOtherData));
      return shouldCreate ? { ...mount, bind: { create_host_path: true, ...bind } } : mount;
    });
    return [key, { ...service, ...(volumes && { volumes }) }] as const;
  });
  return { ...project, services: Object.fromEntries(services) };
}
