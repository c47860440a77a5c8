/**
 * Warns about the data of Docker Compose projects on the nodes: which data a stack takes over, and which it would start
 * without. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { ComposeVolume } from '../../proto/gen/swarm/v1/ComposeVolume.js';
import type { ServiceSpec } from '../../proto/types.js';
import { mayHaveData } from '../host-paths/binds.js';
import { shortName } from '../labels.js';
import { localVolumes } from '../service/local-volumes.js';
import { isAnonymousName, isCache, plainTarget } from '../volume/anonymous.js';
import type { Proposal } from './proposal.js';

export interface ComposeFacts {
  stack: string;
  services: Proposal['services'];
  projects: readonly ComposeProject[];
  /** `added`: the volumes that the stack has not used so far. `missing`: those of them that no node has. */
  added: readonly string[];
  missing: readonly string[];
}

/** Volume keys such as "db" are common, so many projects may match. */
const CANDIDATES_MAX = 3;

export const dataWarnings = (facts: ComposeFacts): string[] => [
  ...facts.projects.flatMap((project) => takenOver(project, facts)),
  ...otherNameWarnings(facts),
  ...facts.projects.filter(({ name }) => name === facts.stack).flatMap((project) => leftWarnings(project, facts)),
];

const volumesText = (names: readonly string[]): string => `the volume${names.length > 1 ? 's' : ''} ${someOf(names)}`;

function takenOver({ name, node, volumes }: ComposeProject, { stack, added }: ComposeFacts): string[] {
  const taken = added.filter((own) => volumes.some((volume) => volume.name === own));
  if (taken.length === 0) return [];
  return [
    `stack ${stack} takes over ${volumesText(taken)} of the Compose project ${name} on ${node}, with the data. "docker compose down -v" would delete that data`,
  ];
}

/**
 * Warns if a Compose project with another name has volumes with the same keys. A project that is down has left only its
 * volumes, so a similar project name is the only hint at the right one.
 */
function otherNameWarnings(facts: ComposeFacts): string[] {
  const { stack, projects } = facts;
  const candidates = projects
    .map((project) => ({ project, volumes: project.volumes.filter((volume) => isWanted(volume, project, facts)) }))
    .filter(({ project, volumes }) => project.name !== stack && volumes.length > 0)
    .sort((a, b) => b.volumes.length - a.volumes.length);
  const similar = candidates.filter(({ project: { name } }) => name.includes(stack) || stack.includes(name));
  return (similar.length > 0 ? similar : candidates).slice(0, CANDIDATES_MAX).map(({ project, volumes }) => {
    const empty = volumesText(volumes.map(({ key }) => `${stack}_${key}`));
    const naming = volumes.map(({ key, name }) => `${key} "name: ${name}"`).join(', ');
    return (
      `stack ${stack} starts with ${empty} empty, but the Compose project ${project.name} on ${project.node} has ` +
      `${someOf(volumes.map(({ name }) => name))}. If the stack continues that project, deploy it under the name ` +
      `${project.name}, or give the volume ${naming} in the stack file`
    );
  });
}

/**
 * Whether the stack has a new volume with the key of this Compose volume. If Compose's containers mount it at another
 * path, they run another program.
 */
function isWanted({ key, name }: ComposeVolume, { containers }: ComposeProject, facts: ComposeFacts): boolean {
  const own = `${facts.stack}_${key}`;
  const users = facts.services.filter(({ spec }) => localVolumes(spec.task_template).includes(own));
  if (!facts.missing.includes(own) || users.length === 0) return false;
  const targetsOf = (mounts: readonly ComposeMount[], source: string): string[] =>
    mounts.filter((mount) => mount.source === source).map(({ target }) => plainTarget(target));
  const ours = users.flatMap(({ spec }) => targetsOf(spec.task_template.container_spec.mounts, own));
  const theirs = containers.flatMap(({ mounts }) => targetsOf(mounts, name));
  return theirs.length === 0 || theirs.some((target) => ours.includes(target));
}

/**
 * Warns about data in Compose's bind mounts and anonymous volumes, which a new service cannot find by a volume name.
 */
function leftWarnings({ node, containers }: ComposeProject, { stack, services, missing }: ComposeFacts): string[] {
  const warn = (spec: ServiceSpec, { type, source, target, read_only }: ComposeMount): string[] => {
    const { mounts } = spec.task_template.container_spec;
    const own = mounts.find((mount) => plainTarget(mount.target) === plainTarget(target));
    const isEmpty = own?.type === 'volume' && missing.includes(own.source);
    const begin = `${spec.name}: it starts without what Compose has at ${target}, which is in`;
    if (read_only) return [];
    if (type === 'bind') {
      if (!isEmpty || !mayHaveData(source)) return [];
      const isOfProject = spec.task_template.container_spec.project_mounts.some(({ volume }) => volume === own.source);
      const way = isOfProject
        ? `"swarm stack deploy --convert-folders" in the project's folder there`
        : `"tar -C ${shellQuote(source)} -c . | swarm volume cp - ${node}:${own.source}" there before you deploy`;
      return [`${begin} ${source} on ${node}. To take it along, stop Compose and run ${way}`];
    }
    const isAnonymous = !own || (own.type === 'volume' && own.source === '');
    if (!isAnonymousName(source) || isCache(spec, target) || !(isEmpty || isAnonymous)) return [];
    const copy = `"swarm volume cp ${node}:${source} ${node}:${isEmpty ? own.source : 'NAME'}"`;
    return [
      `${begin} an anonymous volume on ${node}. If that has data, stop Compose and run ${copy} before you deploy${isEmpty ? '' : ', and mount that volume there'}`,
    ];
  };
  return services
    .filter(({ before }) => !before)
    .flatMap(({ spec }) => {
      const twin = containers.find(({ service }) => service === shortName(stack, spec.name));
      return twin?.mounts.flatMap((mount) => warn(spec, mount)) ?? [];
    });
}
