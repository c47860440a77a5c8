/**
 * Finds, for a stack's deploy, what Docker Compose projects have on the nodes: containers
 * that still run, and their data.
 */
import { SwarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { Mount, ServiceSpec } from '../../proto/types.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { findHostFolder } from '../directories/storage.js';
import type { ClusterAccess } from '../cluster-access.js';
import { isWithin, mayHaveData } from '../host-paths/binds.js';
import { stripStackPrefix, STACK_LABEL } from '../labels.js';
import { createQuestion } from '../questions/question.js';
import { listComposeDataRisks, type ComposeWarningContext } from './compose-data.js';
import type { ProposedChanges } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning } from './warning.js';

/** A resource that a service and a Compose container cannot both use. */
interface UsedResource {
  kind: 'volume' | 'folder' | 'port';
  name: string;
  isReadOnly: boolean;
}

/** Finds nothing if the request fails, since the caller is not an administrator. */
export async function listComposeRisks(
  { services, isDeploy, hidesHostPaths = false, populatedVolumes = [] }: ProposedChanges,
  { cluster, call }: ClusterAccess<'findComposeProjects' | 'listVolumes'>,
): Promise<Risk[]> {
  const stack = services[0]?.spec.labels[STACK_LABEL];
  if (!isDeploy || stack === undefined) return [];
  const resources = services.flatMap(({ spec }) => listUsedResources(spec));
  const previousResources = new Set(
    services.flatMap(({ before }) => (before ? listUsedResources(before) : [])).map(formatResource),
  );
  const addedResources = resources.filter((resource) => !previousResources.has(formatResource(resource)));
  const hasNewService = services.some(({ before }) => !before);
  if (addedResources.length === 0 && !hasNewService) return [];
  const volumes = [...new Set(addedResources.filter(({ kind }) => kind === 'volume').map(({ name }) => name))];
  try {
    const { projects, existing_volumes } = await cluster.findComposeProjects({ volumes, is_quick: false }, call);
    if (projects.length === 0) return [];
    const missing = volumes.filter((name) => !existing_volumes.includes(name) && !populatedVolumes.includes(name));
    const adopted = (await cluster.listVolumes({}, call)).volumes.map(({ name }) => name);
    const context: ComposeWarningContext = {
      stack,
      services,
      projects,
      added: volumes,
      missing,
      adopted,
      hidesHostPaths,
    };
    const running = projects.flatMap((project) => listRunningProjectRisks(project, addedResources, context));
    return [...running, ...listComposeDataRisks(context)];
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

const formatResource = ({ kind, name }: UsedResource): string => `the ${kind} ${name}`;

function toMountResources({ type, source: name, read_only: isReadOnly }: Omit<ComposeMount, 'target'>): UsedResource[] {
  if (type === 'volume' && name !== '') return [{ kind: 'volume', name, isReadOnly }];
  return type === 'bind' && mayHaveData(name) ? [{ kind: 'folder', name, isReadOnly }] : [];
}

/** A volume with `o: bind` uses its folder too, which Compose may mount under another name. */
function toBindVolumeResources(mount: Mount): UsedResource[] {
  const source = mount.type === 'volume' ? findHostFolder(mount) : undefined;
  return source === undefined ? [] : toMountResources({ ...mount, type: 'bind', source });
}

/** `port` has the form "tcp/8080". */
const toPortResource = (port: string): UsedResource => ({
  kind: 'port',
  name: port.split('/').reverse().join('/'),
  isReadOnly: false,
});

const listUsedResources = ({ task_template, endpoint_spec }: ServiceSpec): UsedResource[] => [
  ...task_template.container_spec.mounts.flatMap(toMountResources),
  ...task_template.container_spec.mounts.flatMap(toBindVolumeResources),
  ...(endpoint_spec?.ports ?? [])
    .filter(({ published_port }) => published_port > 0)
    .map(({ protocol, published_port }) => toPortResource(`${protocol}/${published_port}`)),
];

function doResourcesConflict(a: UsedResource, b: UsedResource): boolean {
  if (a.kind !== b.kind || (a.isReadOnly && b.isReadOnly)) return false;
  if (a.kind !== 'folder') return a.name === b.name;
  // A read-only mount of a whole tree, as for a backup, does not conflict with mounts inside it.
  const covers = (outer: UsedResource, inner: UsedResource): boolean =>
    !outer.isReadOnly && isWithin(inner.name, outer.name);
  return covers(a, b) || covers(b, a);
}

/** `resources` are those that the deploy adds. */
function listRunningProjectRisks(
  project: ComposeProject,
  resources: readonly UsedResource[],
  { stack, services, hidesHostPaths }: ComposeWarningContext,
): Risk[] {
  const { name, node, folder, containers } = project;
  const running = containers.filter(({ is_running }) => is_running);
  const composeResources = running.flatMap(({ mounts, ports }) => [
    ...mounts.flatMap(toMountResources),
    ...ports.map(toPortResource),
  ]);
  const conflicts = resources.filter((resource) =>
    composeResources.some((other) => doResourcesConflict(resource, other)),
  );
  const conflictingResources = [...new Set(conflicts.map(formatResource))];
  const serviceNames = services.flatMap(({ spec, before }) =>
    name === stack && !before ? stripStackPrefix(stack, spec.name) : [],
  );
  const duplicates = serviceNames.filter((key) => running.some(({ service }) => service === key));
  if (conflictingResources.length + duplicates.length === 0) return [];
  const what =
    conflictingResources.length > 0
      ? `which also uses ${formatShortList(conflictingResources)}`
      : `so ${formatShortList(duplicates)} would run twice`;
  const downCommand =
    folder === '' || hidesHostPaths
      ? `"docker compose -p ${shellQuote(name)} down"`
      : `"docker compose down" in ${folder}`;
  const text = `Docker Compose still runs the project ${name} on ${node}, ${what}. First run ${downCommand} on that host, without -v, which would delete its volumes`;
  // Another project may share a folder of files on purpose, as with a media library. Ports have their own question.
  const databaseResources = services
    .filter(({ spec }) => recognizeContainerServer(spec.task_template.container_spec))
    .flatMap(({ spec }) => listUsedResources(spec).map(formatResource));
  const isOwnData = (resource: UsedResource): boolean =>
    name === stack ||
    databaseResources.includes(formatResource(resource)) ||
    (resource.kind === 'volume'
      ? project.volumes.some((volume) => volume.name === resource.name)
      : folder !== '' && isWithin(resource.name, folder));
  const writesSameData = conflicts.some(
    (resource) => resource.kind !== 'port' && !resource.isReadOnly && isOwnData(resource),
  );
  return writesSameData || duplicates.length > 0
    ? [createQuestion('COMPOSE_RUNNING', [name], text, [writesSameData])]
    : [createWarning('compose_shares_resource', text)];
}
