/**
 * Sets `create_host_path` on bind mounts of home folders such as `~/data`, which Docker Compose creates if they are
 * missing. In a cluster, that is only safe if no node has the folder. Otherwise a task could get an empty folder on one
 * node while the data is on another. `Project` is the parsed content of the Compose files. `holders` lists the nodes
 * that have each path. `isInDoubt` means that some node has not responded, and so may have it. Pure.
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
    // Whether the deployed service already has the option for this path. It keeps the option even though the folder now
    // exists, since a changed spec would restart its tasks.
    const wasCreated = (path: string): boolean =>
      deployedMounts.some(({ source, bind_options }) => source === path && bind_options?.create_mountpoint);
    const volumes = service.volumes?.map((mount) => {
      const { source = '', bind } = mount;
      // Whether the deployed service mounts another path at this target, as when a colleague with another $HOME has
      // deployed it. The service must then not get an empty folder in place of its data.
      const hasOtherData = deployedMounts.some((other) => other.target === mount.target && other.source !== source);
      const shouldCreate =
        project.source.homePaths.has(source) && (wasCreated(source) || (isMissing(source) && !hasOtherData));
      return shouldCreate ? { ...mount, bind: { create_host_path: true, ...bind } } : mount;
    });
    return [key, { ...service, ...(volumes && { volumes }) }] as const;
  });
  return { ...project, services: Object.fromEntries(services) };
}
