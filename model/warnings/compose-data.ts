/**
 * Warns about the data of Docker Compose projects on the nodes: which data a stack takes over, and which it would start
 * without. It helps users who move from Compose to a stack. A volume's "key" is its name in the Compose or stack file,
 * without the project's prefix. Each service has its new `spec` and its spec `before` (null if it is new). Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { ComposeVolume } from '../../proto/gen/swarm/v1/ComposeVolume.js';
import type { ServiceSpec } from '../../proto/types.js';
import { mayHaveData } from '../host-paths/binds.js';
import { stripStackPrefix } from '../labels.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isAnonymousName, isCacheVolume, normalizeMountTarget } from '../volume/anonymous.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning } from './warning.js';

export interface ComposeWarningContext {
  stack: string;
  services: ProposedChanges['services'];
  projects: readonly ComposeProject[];
  /** `added`: the volumes that this deploy adds to the stack. `missing`: those of them that no node has. */
  added: readonly string[];
  missing: readonly string[];
}

/** Volume keys such as "db" are common, so many projects may match. */
const CANDIDATES_MAX = 3;

export const listComposeDataWarnings = (context: ComposeWarningContext): string[] => [
  ...context.projects.flatMap((project) => listTakeoverWarnings(project, context)),
  ...listOtherProjectWarnings(context),
  ...context.projects
    .filter(({ name }) => name === context.stack)
    .flatMap((project) => listLeftBehindWarnings(project, context)),
];

const formatVolumeList = (names: readonly string[]): string =>
  `the volume${names.length > 1 ? 's' : ''} ${formatShortList(names)}`;

function listTakeoverWarnings(
  { name, node, volumes }: ComposeProject,
  { stack, added }: ComposeWarningContext,
): string[] {
  const takenOverVolumes = added.filter((volumeName) => volumes.some((volume) => volume.name === volumeName));
  if (takenOverVolumes.length === 0) return [];
  return [
    createWarning(
      'compose_volume_taken_over',
      `stack ${stack} takes over ${formatVolumeList(takenOverVolumes)} of the Compose project ${name} on ${node}, with the data. "docker compose down -v" would delete that data`,
    ),
  ];
}

/**
 * Warns if a Compose project with another name has volumes with the same keys. After `docker compose down`, only a
 * project's volumes are left, so its name is the only hint that the stack continues it. Projects with a name similar to
 * the stack's are therefore preferred.
 */
function listOtherProjectWarnings(context: ComposeWarningContext): string[] {
  const { stack, projects } = context;
  const candidates = projects
    .map((project) => ({
      project,
      volumes: project.volumes.filter((volume) => matchesNewVolume(volume, project, context)),
    }))
    .filter(({ project, volumes }) => project.name !== stack && volumes.length > 0)
    .sort((a, b) => b.volumes.length - a.volumes.length);
  const similar = candidates.filter(({ project: { name } }) => name.includes(stack) || stack.includes(name));
  return (similar.length > 0 ? similar : candidates).slice(0, CANDIDATES_MAX).map(({ project, volumes }) => {
    const emptyVolumesText = formatVolumeList(volumes.map(({ key }) => `${stack}_${key}`));
    const nameSettings = volumes.map(({ key, name }) => `${key} "name: ${name}"`).join(', ');
    return createWarning(
      'compose_volume_elsewhere',
      `stack ${stack} starts with ${emptyVolumesText} empty, but the Compose project ${project.name} on ${project.node} has ` +
        `${formatShortList(volumes.map(({ name }) => name))}. If the stack continues that project, deploy it under the name ` +
        `${project.name}, or give the volume ${nameSettings} in the stack file`,
    );
  });
}

/**
 * Whether the stack has a new volume with the key of this Compose volume. There is no match if Compose's containers
 * mount the volume at another path, since they then probably run another program.
 */
function matchesNewVolume(
  { key, name }: ComposeVolume,
  { containers }: ComposeProject,
  context: ComposeWarningContext,
): boolean {
  const stackVolume = `${context.stack}_${key}`;
  const mountingServices = context.services.filter(({ spec }) =>
    listLocalVolumes(spec.task_template).includes(stackVolume),
  );
  if (!context.missing.includes(stackVolume) || mountingServices.length === 0) return false;
  const listTargets = (mounts: readonly ComposeMount[], source: string): string[] =>
    mounts.filter((mount) => mount.source === source).map(({ target }) => normalizeMountTarget(target));
  const stackTargets = mountingServices.flatMap(({ spec }) =>
    listTargets(spec.task_template.container_spec.mounts, stackVolume),
  );
  const composeTargets = containers.flatMap(({ mounts }) => listTargets(mounts, name));
  return composeTargets.length === 0 || composeTargets.some((target) => stackTargets.includes(target));
}

/**
 * Warns about data in Compose's bind mounts and anonymous volumes, which a new service cannot find by a volume name.
 */
function listLeftBehindWarnings(
  { node, containers }: ComposeProject,
  { stack, services, missing }: ComposeWarningContext,
): string[] {
  const warn = (spec: ServiceSpec, { type, source, target, read_only }: ComposeMount): string[] => {
    const { mounts } = spec.task_template.container_spec;
    const ownMount = mounts.find((mount) => normalizeMountTarget(mount.target) === normalizeMountTarget(target));
    const isEmpty = ownMount?.type === 'volume' && missing.includes(ownMount.source);
    const prefix = `${spec.name}: it starts without what Compose has at ${target}, which is in`;
    if (read_only) return [];
    if (type === 'bind') {
      if (!isEmpty || !mayHaveData(source)) return [];
      /** `project_mounts` are the local folders that a deploy uploads into volumes. */
      const isUploadedFolder = spec.task_template.container_spec.project_mounts.some(
        ({ volume }) => volume === ownMount.source,
      );
      const remedy = isUploadedFolder
        ? `"swarm stack deploy --convert-folders" in the project's folder there`
        : `"tar -C ${shellQuote(source)} -c . | swarm volume cp - ${node}:${ownMount.source}" there before you deploy`;
      return [`${prefix} ${source} on ${node}. To take it along, stop Compose and run ${remedy}`];
    }
    const isAnonymous = !ownMount || (ownMount.type === 'volume' && ownMount.source === '');
    if (!isAnonymousName(source) || isCacheVolume(spec, target) || !(isEmpty || isAnonymous)) return [];
    const copy = `"swarm volume cp ${node}:${source} ${node}:${isEmpty ? ownMount.source : 'NAME'}"`;
    return [
      `${prefix} an anonymous volume on ${node}. If that has data, stop Compose and run ${copy} before you deploy${isEmpty ? '' : ', and mount that volume there'}`,
    ];
  };
  return services
    .filter(({ before }) => !before)
    .flatMap(({ spec }) => {
      const composeContainer = containers.find(({ service }) => service === stripStackPrefix(stack, spec.name));
      return composeContainer?.mounts.flatMap((mount) => warn(spec, mount)) ?? [];
    });
}
