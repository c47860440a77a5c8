/**
 * Describes the external causes of a service's problems, such as a drained node, and their remedies. Each command can
 * be pasted as it is, and commands are listed in the order in which they must run.
 */
import { capital } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Service, Volume } from '../../proto/types.js';
import { pullRemedy } from '../image/pull-failure.js';
import { STACK_LABEL } from '../labels.js';
import { nodeArgument, nodeName } from '../node/name.js';
import { taskReason } from '../reasons.js';
import { factOf, matches, parseConstraint } from '../service/constraint.js';
import { fitsPlacement } from '../service/placement.js';
import { isBeingMoved, isBeingRestored, isPromoting } from '../volume/activity.js';
import { isReceiver } from '../volume/archive.js';
import { findAdvisedMembership, waysWithout } from '../volume/doubts.js';
import { fallbacksOf } from '../volume/fallbacks.js';
import { namesIn, volumeRef } from '../volume/refs.js';
import { isStandby } from '../volume/standby.js';
import type { ExternalCause } from './external-cause.js';
import type { Facts, HealthView } from './problem.js';

const NODE_LABELS = 'node.labels.';

/** Returns a clause such as "node h2 is drained". */
export function causeText(cause: ExternalCause, { view }: Facts): string {
  switch (cause.kind) {
    case 'gone': {
      const node = view.nodes.get(cause.nodeId);
      return node ? `node ${nodeName(node)} ${node.status.has_left ? 'has left' : 'is down'}` : 'a node was removed';
    }
    case 'unavailable':
      return `node ${nodeName(cause.node)} is ${cause.node.spec.availability === 'drain' ? 'drained' : 'paused'}`;
    case 'unfit': {
      const { key, equal, value } = parseConstraint(cause.constraint);
      return key === 'node.hostname' && equal
        ? `node ${value} was renamed to ${factOf(key, cause.node)}`
        : `node ${nodeName(cause.node)} no longer meets ${cause.constraint}`;
    }
    case 'cannot_start':
      if (taskReason(cause.task.status) === 'login_refused') return 'the registry refuses the stored login';
      return `node ${nodeName(cause.node)} cannot start a version that has worked`;
    case 'killed':
      return `a container was killed on node ${nodeName(cause.node)}`;
    case 'stopped':
      return `${cause.service.spec.name} is ${cause.service.stopped ? 'stopped' : 'scaled to 0'}`;
  }
}

/** Returns the sentences on how to resolve the cause for one service. */
export function remedyFor(cause: ExternalCause, service: Service, facts: Facts): string[] {
  const { view } = facts;
  const { name } = service.spec;
  switch (cause.kind) {
    case 'gone': {
      const node = view.nodes.get(cause.nodeId);
      const removal = node ? [`use "swarm node rm ${nodeArgument(node, view.nodes)}"`] : [];
      const steps = [...stepsWithout([cause.nodeId], facts), ...removal].join(', then ');
      if (!node || node.status.has_left) return steps ? [capital(steps)] : [];
      const back = `Bring it back${node.spec.availability === 'active' ? '' : `, and use ${activate(node, view)}`}`;
      return [back, `If it is gone for good, ${steps}`];
    }
    case 'unavailable':
      return [
        `To run tasks there again, use ${activate(cause.node, view)}`,
        cause.volume
          ? describeMove(cause.volume, name, facts)
          : 'Or let another node meet their constraints and reservations',
      ];
    case 'unfit':
      return [refit(cause.node, cause.constraint, service, view)];
    case 'cannot_start':
      return [
        pullRemedy(cause.task) ??
          `Use "swarm service ps --no-trunc ${name}" to see the error, and correct it on that host`,
      ];
    case 'killed':
      return [
        'Look in the system log of that host for what sent the signal',
        `If ${name} does not restart by itself, use "swarm service update --force ${name}"`,
      ];
    case 'stopped': {
      const { spec, previous_spec, stopped } = cause.service;
      const replicas = previous_spec?.mode.replicated?.replicas || 1;
      const command = stopped ? `start ${spec.name}` : `scale ${spec.name}=${replicas}`;
      return [`If other services need it, use "swarm service ${command}"`];
    }
  }
}

function describeMove(volume: Volume, service: string, { view, explainUnmovable }: Facts): string {
  if (isBeingMoved(volume)) return `Or wait for the move of volume ${volume.name}`;
  const refusal = explainUnmovable?.(volume);
  return refusal === undefined
    ? `Or move the data of ${service} with "swarm volume move ${refOf(volume, view)}"`
    : capital(refusal);
}

function refit(node: Node, constraint: string, service: Service, view: HealthView): string {
  const { key, equal, value } = parseConstraint(constraint);
  const update = (flag: string, argument: string): string =>
    `"swarm node update ${flag} ${shellQuote(argument)} ${nodeArgument(node, view.nodes)}"`;
  if (key.startsWith(NODE_LABELS)) {
    const label = key.slice(NODE_LABELS.length);
    return `To undo that, use ${equal ? update('--label-add', `${label}=${value}`) : update('--label-rm', label)}`;
  }
  const fact = equal ? factOf(key, node) : '';
  const flags = `--constraint-rm ${shellQuote(constraint)}${fact && ` --constraint-add ${shellQuote(`${key}==${fact}`)}`}`;
  return `Change the constraint${alsoInFile(service)} with "swarm service update ${flags} ${service.spec.name}"`;
}

/**
 * Returns the steps that let services continue without these nodes. Constraints are removed first, because a restore
 * needs an eligible node.
 */
export function stepsWithout(nodeIds: readonly string[], facts: Pick<Facts, 'view' | 'now'>): string[] {
  const { view } = facts;
  const volumes = [...view.volumes.values()].filter(
    ({ node_id, in_use, has_data, has_driver, services }) =>
      nodeIds.includes(node_id) && in_use && has_data && !has_driver && services.length > 0,
  );
  const others = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const ids = new Set([
    ...volumes.flatMap(({ services }) => services.flatMap((name) => view.services.byName(name)?.id ?? [])),
    ...nodeIds.flatMap((id) => Array.from(view.tasks.byNode(id), ({ service_id }) => service_id)),
  ]);
  const pinned = [...ids]
    .flatMap((id) => view.services.get(id) ?? [])
    // The managers move their own services (standbys and WAL receivers) to another node themselves.
    .filter(({ spec: { labels } }) => !isStandby(labels) && !isReceiver(labels))
    .filter((service) => service.spec.mode.replicated && !others.some((node) => fitsPlacement(node, service)));
  return [...pinned.flatMap((service) => unpin(service, others)), ...volumes.map((one) => recover(one, facts))];
}

/** Returns the step that removes a service's unsatisfiable constraints. It keeps as many as one of `nodes` meets. */
function unpin(service: Service, nodes: readonly Node[]): string[] {
  const { name, task_template } = service.spec;
  const kept: string[] = [];
  const flags: string[] = [];
  for (const constraint of task_template.placement?.constraints ?? []) {
    const all = [...kept, constraint].map(parseConstraint);
    if (nodes.some((node) => matches(all, node))) kept.push(constraint);
    else flags.push(`--constraint-rm ${shellQuote(constraint)}`);
  }
  const command = `"swarm service update --detach ${flags.join(' ')} ${name}"`;
  return flags.length > 0 ? [`unpin ${name}${alsoInFile(service)} with ${command}`] : [];
}

/**
 * Returns how to recover a volume whose node is lost. The options that lose the least data come first, and the last
 * option gives up all data.
 */
function recover(volume: Volume, { view, now }: Pick<Facts, 'view' | 'now'>): string {
  const { name } = volume;
  if (isBeingRestored(volume)) return `wait for the restore of volume ${name}`;
  if (isPromoting(volume)) return `wait for the failover of volume ${name}`;
  const [ways, fallbacks] = [waysWithout(volume, view, now), fallbacksOf(volume, view)];
  if (findAdvisedMembership(volume, view))
    return fallbacks[0]?.asOf === Infinity ? (ways[0] ?? '') : ways.join(', or ');
  // Never advise losing data while a complete copy exists (`asOf` is Infinity), or losing all data while some is left.
  if (fallbacks[0]?.asOf === Infinity) return ways.at(-1 - fallbacks.length) ?? '';
  const lack = fallbacks.some(({ kind }) => kind === 'backup') ? '' : ` (volume ${name} has no backup)`;
  return (fallbacks.length > 0 ? ways.slice(0, -1) : ways).join(', or ') + lack;
}

/** The next deploy would undo a manual change. */
const alsoInFile = ({ spec }: Service): string =>
  STACK_LABEL in spec.labels ? ' in the stack file, or until the next deploy' : '';
const activate = (node: Node, { nodes }: HealthView): string =>
  `"swarm node update --availability active ${nodeArgument(node, nodes)}"`;
const refOf = (volume: Volume, view: HealthView): string =>
  shellQuote(volumeRef(volume, [...view.volumes.byName(volume.name)], namesIn(view)));
