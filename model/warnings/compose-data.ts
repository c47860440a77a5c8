/**
 * Looks at the data of Docker Compose projects on the nodes: which data a stack takes over, and which it would start
 * without. It helps users who move from Compose to a stack. A volume's "key" is its name in the Compose or stack file,
 * without the project's prefix. Each service has its new `spec` and its spec `before` (null if it is new). Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { ComposeVolume } from '../../proto/gen/swarm/v1/ComposeVolume.js';
import type { ServiceSpec } from '../../proto/types.js';
import { arePathsNested } from '../directories/directory.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { mayHaveData } from '../host-paths/binds.js';
import { stripStackPrefix } from '../labels.js';
import { createQuestion } from '../questions/question.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isAnonymousName, isCacheVolume, normalizeMountTarget } from '../volume/anonymous.js';
import type { ProposedChanges } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning, type Warning } from './warning.js';

export interface ComposeWarningContext {
  stack: string;
  services: ProposedChanges['services'];
  projects: readonly ComposeProject[];
  /** `added`: the volumes that this deploy adds to the stack. `missing`: those of them that no node has. */
  added: readonly string[];
  missing: readonly string[];
  /** The volumes that the swarm has records of. Those of a former project keep Compose's labels. */
  adopted: readonly string[];
  hidesHostPaths: boolean;
}

/** Volume keys such as "db" are common, so many projects may match. */
const CANDIDATES_MAX = 3;

export const listComposeDataRisks = (context: ComposeWarningContext): Risk[] => [
  ...context.projects.flatMap((project) => listTakeoverWarnings(project, context)),
  ...listOtherProjectRisks(context),
  ...context.projects
    .filter(({ name }) => name === context.stack)
    .flatMap((project) => listLeftBehindRisks(project, context)),
];

const formatVolumeList = (names: readonly string[]): string =>
  `the volume${names.length > 1 ? 's' : ''} ${formatShortList(names)}`;

function listTakeoverWarnings(
  { name, node, volumes }: ComposeProject,
  { stack, added }: ComposeWarningContext,
): Warning[] {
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
 * Finds Compose projects with another name that have volumes with the same keys. After `docker compose down`, only a
 * project's volumes are left, so its name is the only hint that the stack continues it. Projects with a name similar to
 * the stack's are therefore preferred.
 */
function listOtherProjectRisks(context: ComposeWarningContext): Risk[] {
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
    const text =
      `stack ${stack} starts with ${emptyVolumesText} empty, but the Compose project ${project.name} on ${project.node} has ` +
      `${formatShortList(volumes.map(({ name }) => name))}. If the stack continues that project, deploy it under the name ` +
      `${project.name}, or give the volume ${nameSettings} in the stack file`;
    // Beside a project that still runs, the stack is a trial or a staging copy.
    const isSuccessor = similar.length > 0 && !project.containers.some(({ is_running }) => is_running);
    return isSuccessor ? createQuestion('EMPTY_DATA', [stack], text) : createWarning('compose_volume_elsewhere', text);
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
  if (context.adopted.includes(name)) return false;
  const listTargets = (mounts: readonly ComposeMount[], source: string): string[] =>
    mounts.filter((mount) => mount.source === source).map(({ target }) => normalizeMountTarget(target));
  const stackTargets = mountingServices.flatMap(({ spec }) =>
    listTargets(spec.task_template.container_spec.mounts, stackVolume),
  );
  const composeTargets = containers.flatMap(({ mounts }) => listTargets(mounts, name));
  return composeTargets.length === 0 || composeTargets.some((target) => stackTargets.includes(target));
}

/**
 * Finds data in Compose's bind mounts and anonymous volumes, which a new service cannot find by a volume name.
 */
function listLeftBehindRisks(
  { node, containers }: ComposeProject,
  { stack, services, missing, hidesHostPaths }: ComposeWarningContext,
): Risk[] {
  const findRisks = (spec: ServiceSpec, { type, source, target, read_only }: ComposeMount): Risk[] => {
    const { mounts } = spec.task_template.container_spec;
    const ownMount = mounts.find((mount) => normalizeMountTarget(mount.target) === normalizeMountTarget(target));
    const isEmpty = ownMount?.type === 'volume' && missing.includes(ownMount.source);
    const prefix = `${spec.name}: it starts without what Compose has at ${target}, which is in`;
    if (read_only) return [];
    if (type === 'bind') {
      if (!isEmpty || !mayHaveData(source)) return [];
      if (hidesHostPaths)
        return [
          createQuestion('EMPTY_DATA', [spec.name], `${prefix} a folder on ${node}. An administrator can copy it`),
        ];
      /** `project_mounts` are the local folders that a deploy uploads into volumes. */
      const isUploadedFolder = spec.task_template.container_spec.project_mounts.some(
        ({ volume }) => volume === ownMount.source,
      );
      const remedy = isUploadedFolder
        ? `"swarm stack deploy --convert-folders" in the project's folder there`
        : `"tar -C ${shellQuote(source)} -c . | swarm volume cp - ${node}:${ownMount.source}" there before you deploy`;
      return [
        createQuestion(
          'EMPTY_DATA',
          [spec.name],
          `${prefix} ${source} on ${node}. To take it along, stop Compose and run ${remedy}`,
        ),
      ];
    }
    const isAnonymous = !ownMount || (ownMount.type === 'volume' && ownMount.source === '');
    if (!isAnonymousName(source) || isCacheVolume(spec, target) || !(isEmpty || isAnonymous)) return [];
    const copy = `"swarm volume cp ${node}:${source} ${node}:${isEmpty ? ownMount.source : 'NAME'}"`;
    const text = `${prefix} an anonymous volume on ${node}. If that has data, stop Compose and run ${copy} before you deploy${isEmpty ? '' : ', and mount that volume there'}`;
    const database = recognizeContainerServer(spec.task_template.container_spec);
    const hasData =
      isEmpty || (!database?.kind.mayBeCache && database?.dataPaths.some((path) => arePathsNested(path, target)));
    return [
      hasData ? createQuestion('EMPTY_DATA', [spec.name], text) : createWarning('compose_anonymous_volume', text),
    ];
  };
  return services
    .filter(({ before }) => !before)
    .flatMap(({ spec }) => {
      const composeContainer = containers.find(({ service }) => service === stripStackPrefix(stack, spec.name));
      return composeContainer?.mounts.flatMap((mount) => findRisks(spec, mount)) ?? [];
    });
}
