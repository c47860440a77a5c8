/**
 * Rewrites the bind mounts of project paths, which are the files and folders beside the stack file (`Project` is the
 * parsed stack file). The deploy's `MountLayout` says what each path becomes: a host path (`onHosts`), a volume, or an
 * uploaded read-only copy. A project path that gets a volume of its own is called a root. Pure.
 */
import { posix } from 'node:path';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';
import type { MountLayout, VolumeRoot } from './layout.js';
import { getSubpath, getDeclaredFolders, findInnermost, getProjectSource } from './paths.js';

/**
 * Returns the root's key under the stack file's `volumes`. A root that is not declared there uses its path, which
 * cannot collide with a real key, since keys contain no slash.
 */
export const getRootKey = ({ key, source }: Pick<VolumeRoot, 'key' | 'source'>): string => key ?? source;

/**
 * Returns the project with volume mounts in place of the bind mounts of roots. `getFileName` returns the name of a root
 * that is a single file, and "" for a folder.
 */
export function withRootVolumes(
  project: Project,
  { onHosts, roots }: Pick<MountLayout, 'onHosts' | 'roots'>,
  getFileName: (root: VolumeRoot) => string,
): Project {
  const createVolumeMount = (root: VolumeRoot, subpath: string, { target, read_only }: MountConfig): MountConfig => ({
    type: 'volume',
    source: getRootKey(root),
    ...(target !== undefined && { target }),
    ...(read_only && { read_only }),
    // Like a bind mount, the volume hides the image's files at the target.
    volume: { nocopy: true, ...((subpath || getFileName(root)) && { subpath: subpath || getFileName(root) }) },
  });
  const rewriteMount = (mount: MountConfig, allMounts: readonly MountConfig[]): MountConfig[] => {
    const source = getProjectSource(project, mount);
    if (source === undefined) return [mount];
    const hostPath = onHosts.get(source);
    if (hostPath !== undefined) return [{ ...mount, source: hostPath }];
    const root = findInnermost(roots, source);
    // A task that mounts a folder also gets the volumes within that folder, unless it mounts something else there.
    const nested = roots.flatMap((inner) => {
      const subpath = getSubpath(source, inner.source);
      const target = posix.join(mount.target ?? '', subpath ?? '');
      const hidesTarget = ({ target: other = '' }: MountConfig): boolean =>
        Boolean(getSubpath(mount.target ?? '', other)) && getSubpath(other, target) !== undefined;
      return subpath && !allMounts.some(hidesTarget) ? createVolumeMount(inner, '', { ...mount, target }) : [];
    });
    return [root ? createVolumeMount(root, getSubpath(root.source, source) ?? '', mount) : mount, ...nested];
  };
  const services = Object.entries(project.services).map(([key, service]) => {
    const { volumes } = service;
    return [
      key,
      volumes ? { ...service, volumes: volumes.flatMap((mount) => rewriteMount(mount, volumes)) } : service,
    ] as const;
  });
  const volumes = roots.map(
    (root) => [getRootKey(root), { ...project.volumes[getRootKey(root)], name: root.volume }] as const,
  );
  return {
    ...project,
    services: Object.fromEntries(services),
    volumes: { ...project.volumes, ...Object.fromEntries(volumes) },
  };
}

/**
 * Returns the project as the checks of volume policies must see it: where a volume of the stack file names a project
 * path with `x-folder`, the services mount that volume instead of the path.
 */
export function withDeclaredVolumes(project: Project): Project {
  const roots = [...getDeclaredFolders(project)].map(([source, key]) => ({
    source,
    key,
    volume: project.volumes[key]?.name ?? key,
  }));
  return roots.length === 0 ? project : withRootVolumes(project, { onHosts: new Map(), roots }, () => '');
}

export interface ResolvedProjectMounts {
  /** By the name of the volume. */
  volumes: ReadonlyMap<string, ProjectMount>;
  /** The uploaded read-only copies, by absolute path. These mounts have no target yet. */
  copies: ReadonlyMap<string, ProjectMount>;
}

/**
 * Adds `project_mounts`, which tells nodes which files the service's volumes and copies get. Removes the bind mounts
 * that become copies.
 */
export function withProjectMounts(
  spec: ServiceSpecInput,
  { volumes, copies }: ResolvedProjectMounts,
): ServiceSpecInput {
  const container = spec.task_template?.container_spec;
  const allMounts = container?.mounts ?? [];
  const findCopy = ({ type, source = '' }: (typeof allMounts)[number]): ProjectMount | undefined =>
    type === 'bind' ? copies.get(source) : undefined;
  const project_mounts = [
    ...new Set(allMounts.flatMap(({ type, source = '' }) => (type === 'volume' && volumes.get(source)) || [])),
    ...allMounts.flatMap((mount) => {
      const copy = findCopy(mount);
      return copy ? { ...copy, target: mount.target ?? '' } : [];
    }),
  ];
  if (project_mounts.length === 0) return spec;
  const container_spec = { ...container, mounts: allMounts.filter((mount) => !findCopy(mount)), project_mounts };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}
