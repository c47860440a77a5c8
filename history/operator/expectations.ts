/** What the operator knows to be harmless, and which effects it must have. The checker allows for faults. */
import { isDeepStrictEqual } from 'node:util';
import type { ContainerRun } from '../backend.js';
import { isReadOnly, isRefused } from '../check/facts.js';
import type { CommandRecord, Effect } from '../history.js';
import { listStorage, type Project, type Service } from '../project/project.js';
import { listVolumeNames, MAIN_STACK, VARIABLE } from '../project/stack-file.js';
import type { Operator } from './operator.js';

/** After their success, and after the undo of those that have one, the stack is as its file says. */
const ORDERLY_COMMANDS = [
  /^stack deploy .*--prune/,
  /^(stack|volume) (backup|restore) /,
  /^(stack|service) (stop|start) /,
  /^(volume move|service scale|service update|route maintenance|node update|node reboot|stack env) /,
  /^(manager backup|upgrade|update)\b/,
];

export const formatService = ({ name }: Service): string => `${MAIN_STACK}_${name}`;

function keepsOrder(command: CommandRecord): boolean {
  const { args, outcome, expects } = command;
  if (isReadOnly(command) || isRefused(command)) return true;
  if (outcome !== 'ok' || args.includes('--detach')) return false;
  return expects !== undefined || ORDERLY_COMMANDS.some((pattern) => pattern.test(args.join(' ')));
}

/** The previous release has faults that are fixed by now, and a swarm of two releases may refuse new features. */
const isUpToDate = ({ topology, commands }: Operator): boolean =>
  !topology.isOutdated ||
  topology.hosts.every((host) =>
    commands.some((command) => command.args[0] === 'upgrade' && command.host === host && command.outcome === 'ok'),
  );

/** Whether the stack runs as its file says on all hosts, and no earlier command may have left anything behind. */
export const isInOrder = (operator: Operator): boolean =>
  operator.isFileDeployed &&
  isUpToDate(operator) &&
  operator.undoings.size === 0 &&
  operator.nodes.length === operator.topology.hosts.length &&
  operator.project.services.every(({ defect }) => !defect) &&
  operator.commands.slice(1).every(keepsOrder);

/** It may outlast its repair in the file, after a refused deploy or a rollback. `runs`: oldest first. */
export function hasBrokenRelease(runs: readonly ContainerRun[]): boolean {
  const latest = new Map(runs.map((run) => [run.service, run]));
  return [...latest.values()].some(({ service, env }) => service.startsWith(`${MAIN_STACK}_`) && 'DEFECT' in env);
}

/** Returns the options of a command that is harmless in a swarm that is in order. Undefined `effects`: it is not. */
export const expectEffects = (operator: Operator, effects: readonly Effect[] | undefined) => ({
  expects: isInOrder(operator) ? effects : undefined,
});

/** A job runs only at its times, so nothing is expected of it. */
export const describeContainers = (
  service: Service,
  effect: Omit<Extract<Effect, { type: 'containers' }>, 'type' | 'service'>,
): Effect[] => (service.program === 'job' ? [] : [{ type: 'containers', service: formatService(service), ...effect }]);

/** Returns the effects of a change from one state of the file to another that leaves no service behind. */
export function listReleaseEffects(before: Project, after: Project): Effect[] {
  const removed = before.services.filter(({ name }) => !after.services.some((each) => each.name === name));
  const hasNewSecret = before.secretVersion !== after.secretVersion;
  return [
    ...after.services.flatMap((service) =>
      describeContainers(service, {
        count: service.replicas,
        env: { RELEASE: String(service.release) },
        areNew: hasNewSecret && service.site !== undefined,
      }),
    ),
    ...removed.flatMap((service) => describeContainers(service, { count: 0 })),
  ];
}

/** Returns undefined unless the last change was a harmless deploy that has done more than scale. */
export function listRollbackEffects({ commands, harmlessDeploy, project }: Operator): Effect[] | undefined {
  const last = commands.findLast((command) => !isReadOnly(command));
  if (!harmlessDeploy || harmlessDeploy.record !== last) return undefined;
  // A rollback keeps the current numbers of replicas.
  const services = harmlessDeploy.before.services.map((service) => ({
    ...service,
    replicas: project.services.find(({ name }) => name === service.name)?.replicas ?? service.replicas,
  }));
  const target = { ...harmlessDeploy.before, services };
  return isDeepStrictEqual(target, project) ? undefined : listReleaseEffects(project, target);
}

/**
 * A new value restarts the sites only if they were deployed with a stored one. Otherwise the command says that it
 * applies with the next deploy. A rollback or a restore may have taken the stored value away.
 */
export function listVariableEffects({ commands, project }: Operator, value: string): Effect[] {
  const lines = commands.filter(({ outcome }) => outcome === 'ok').map(({ args }) => args.join(' '));
  const since = lines.slice(lines.findLastIndex((line) => /^stack (env rm|rollback|restore|rm) /.test(line)) + 1);
  const stored = since.findIndex((line) => line.startsWith('stack env '));
  if (stored < 0 || !since.slice(stored).some((line) => line.startsWith('stack deploy '))) return [];
  const sites = project.services.filter(({ site }) => site);
  return sites.flatMap((site) => describeContainers(site, { env: { [VARIABLE]: value } }));
}

/** Returns undefined if a constraint, a folder or other copies of the data may rightly keep the volume in its place. */
export function listMoveEffects({ project }: Operator, volume: string, to: string | undefined): Effect[] | undefined {
  const owner = project.services.find((service) => listVolumeNames(service, MAIN_STACK).includes(volume));
  if (!owner || owner.host !== undefined || owner.hasStandby || owner.program === 'store') return undefined;
  const hasOnlyVolumes = listStorage(owner).every(({ type }) => type === 'volume' || type === 'fixed volume');
  return hasOnlyVolumes ? [{ type: 'move', volume, ...(to !== undefined && { to }) }] : undefined;
}
