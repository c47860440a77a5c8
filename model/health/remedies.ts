/**
 * Describes the external causes of a service's problems, such as a drained node, and their remedies. Each command can
 * be pasted as it is, and commands are listed in the order in which they must run.
 */
import { formatSpan } from '../../lib/format.js';
import { capitalize } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Service, Volume } from '../../proto/types.js';
import { isUnreachableWriter, listKeptDirectories } from '../directories/shared-writers.js';
import { adviseOnPullFailure } from '../image/pull-failure.js';
import { STACK_LABEL } from '../labels.js';
import { formatNodeArgument, getNodeName } from '../node/name.js';
import { getTaskReason } from '../reasons.js';
import { getNodeAttribute, matchesConstraints, parseConstraint } from '../service/constraint.js';
import { fitsPlacement } from '../service/placement.js';
import { isBeingMoved, isBeingRestored, isPromoting } from '../volume/activity.js';
import { isWalReceiver } from '../volume/archive.js';
import { listRecoveryOptions } from '../volume/doubts.js';
import { listFallbacks } from '../volume/fallbacks.js';
import { adviseOnNodeRestore, listNodeVolumes, planLostData, type LostDataPlan } from '../volume/lost-data.js';
import { awaitsFolderOfVolumeNode } from '../volume/lost-folders.js';
import { findMembership } from '../volume/membership.js';
import { createNodeNameLookup, formatVolumeRef } from '../volume/refs.js';
import { isStandby } from '../volume/standby.js';
import type { ExternalCause } from './external-cause.js';
import { describePlannedStop } from './planned-stops.js';
import type { HealthContext, HealthView } from './problem.js';

const NODE_LABEL_PREFIX = 'node.labels.';

/**
 * Returns a clause such as "node h2 is drained". The kinds of causes: a node is down or has left (`gone`), is drained
 * or paused (`unavailable`), no longer meets a constraint (`unfit`), or `cannot_start` a task; a container was
 * `killed`; or a service is `stopped` by a user, or for a time by the swarm (`planned_stop`).
 */
export function describeExternalCause(cause: ExternalCause, { view }: HealthContext): string {
  switch (cause.kind) {
    case 'gone': {
      const node = view.nodes.get(cause.nodeId);
      return node ? `node ${getNodeName(node)} ${node.status.has_left ? 'has left' : 'is down'}` : 'a node was removed';
    }
    case 'unavailable':
      return `node ${getNodeName(cause.node)} is ${cause.node.spec.availability === 'drain' ? 'drained' : 'paused'}`;
    case 'unfit': {
      const { key, equal, value } = parseConstraint(cause.constraint);
      return key === 'node.hostname' && equal
        ? `node ${value} was renamed to ${getNodeAttribute(key, cause.node)}`
        : `node ${getNodeName(cause.node)} no longer meets ${cause.constraint}`;
    }
    case 'cannot_start':
      if (getTaskReason(cause.task.status) === 'login_refused') return 'the registry refuses the stored login';
      return `node ${getNodeName(cause.node)} cannot start a version that has worked`;
    case 'killed':
      return `a container was killed on node ${getNodeName(cause.node)}`;
    case 'stopped':
      return `${cause.service.spec.name} is ${cause.service.stopped ? 'stopped' : 'scaled to 0'}`;
    case 'planned_stop':
      return describePlannedStop(cause);
  }
}

/** Returns the sentences on how to resolve the cause for one service. */
export function listCauseRemedies(cause: ExternalCause, service: Service, context: HealthContext): string[] {
  const { view } = context;
  const { name } = service.spec;
  switch (cause.kind) {
    case 'gone': {
      const node = view.nodes.get(cause.nodeId);
      const removal = node ? [`use "swarm node rm ${formatNodeArgument(node, view.nodes)}"`] : [];
      const { before, after } = listNodeLossSteps([cause.nodeId], context);
      const steps = [...before, ...removal, ...after].join(', then ');
      if (!node || node.status.has_left) return steps ? [capitalize(steps)] : [];
      const restoreAdvice = `Bring it back${node.spec.availability === 'active' ? '' : `, and use ${formatActivateCommand(node, view)}`}`;
      return [restoreAdvice, `If it is gone for good, ${steps}`];
    }
    case 'unavailable':
      return [
        `To run tasks there again, use ${formatActivateCommand(cause.node, view)}`,
        cause.volume
          ? adviseOnVolumeMove(cause.volume, name, context)
          : 'Or let another node meet their constraints and reservations',
      ];
    case 'unfit':
      return [adviseOnUnmetConstraint(cause.node, cause.constraint, service, view)];
    case 'cannot_start':
      return [
        adviseOnPullFailure(cause.task) ??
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
    case 'planned_stop':
      return [
        cause.isOver
          ? `If ${name} does not recover, use "swarm service logs ${name}" to see why`
          : `Wait until ${cause.service.spec.name} runs again`,
      ];
  }
}

function adviseOnVolumeMove(volume: Volume, service: string, { view, explainUnmovable }: HealthContext): string {
  if (isBeingMoved(volume)) return `Or wait for the move of volume ${volume.name}`;
  const refusal = explainUnmovable?.(volume);
  return refusal === undefined
    ? `Or move the data of ${service} with "swarm volume move ${formatVolumeArgument(volume, view)}"`
    : capitalize(refusal);
}

function adviseOnUnmetConstraint(node: Node, constraint: string, service: Service, view: HealthView): string {
  const { key, equal, value } = parseConstraint(constraint);
  const formatUpdate = (flag: string, argument: string): string =>
    `"swarm node update ${flag} ${shellQuote(argument)} ${formatNodeArgument(node, view.nodes)}"`;
  if (key.startsWith(NODE_LABEL_PREFIX)) {
    const label = key.slice(NODE_LABEL_PREFIX.length);
    return `To undo that, use ${equal ? formatUpdate('--label-add', `${label}=${value}`) : formatUpdate('--label-rm', label)}`;
  }
  const actual = equal ? getNodeAttribute(key, node) : '';
  const flags = `--constraint-rm ${shellQuote(constraint)}${actual && ` --constraint-add ${shellQuote(`${key}==${actual}`)}`}`;
  return `Change the constraint${formatStackFileHint(service)} with "swarm service update ${flags} ${service.spec.name}"`;
}

type LossContext = Pick<HealthContext, 'view' | 'now' | 'findPendingRestore'>;

/** Returns undefined if no backup helps, or if the leader is about to restore all of them anyway. */
export function findNodeRestoreOffer(nodeIds: readonly string[], context: LossContext): LostDataPlan | undefined {
  const plan = planLostData(nodeIds, context.view, context.now);
  const volumes = [...plan.volumes.map(({ volume }) => volume), ...plan.stacks.flatMap((each) => each.lostVolumes)];
  return volumes.every((volume) => context.findPendingRestore?.(volume)) ? undefined : plan;
}

/** What to do before and after the removal of lost nodes. */
export interface NodeLossSteps {
  before: string[];
  after: string[];
}

/**
 * Returns the steps that let services continue without these nodes. Constraints are removed first, because a restore
 * needs an eligible node.
 */
export function listNodeLossSteps(nodeIds: readonly string[], context: LossContext): NodeLossSteps {
  const { view } = context;
  const volumes = listNodeVolumes(nodeIds, view);
  const liveNodes = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const serviceIds = new Set([
    ...volumes.flatMap(({ services }) => services.flatMap((name) => view.services.byName(name)?.id ?? [])),
    ...nodeIds.flatMap((id) => Array.from(view.tasks.byNode(id), ({ service_id }) => service_id)),
  ]);
  const pinnedServices = [...serviceIds]
    .flatMap((id) => view.services.get(id) ?? [])
    // Skips the services that the managers have created (PostgreSQL standbys and WAL receivers), because the managers
    // move these to another node themselves.
    .filter(({ spec: { labels } }) => !isStandby(labels) && !isWalReceiver(labels))
    .filter((service) => service.spec.mode.replicated && !liveNodes.some((node) => fitsPlacement(node, service)));
  const hasSharedWriter = nodeIds.some((id) =>
    [...view.tasks.byNode(id)].some((task) => listKeptDirectories(task, view).some(isUnreachableWriter)),
  );
  const deferred = volumes.filter((volume) => !isBeingRestored(volume) && awaitsFolderOfVolumeNode(volume, view));
  const offer = findNodeRestoreOffer(nodeIds, context);
  const before = [
    ...(hasSharedWriter ? ['make sure that no container runs there, or a second server starts on shared storage'] : []),
    ...pinnedServices.flatMap((service) => adviseOnUnpinning(service, liveNodes)),
    ...(offer ? [adviseOnNodeRestore(offer, view) ?? []].flat() : []),
    ...(offer?.others ?? volumes).flatMap((volume) =>
      deferred.includes(volume) ? [] : adviseOnVolumeRecovery(volume, context),
    ),
  ];
  // The removal may begin an automatic restore, so the right step is known only afterwards.
  const after = deferred.map(({ name }) => `use "swarm status" to see how to recover volume ${name}`);
  return { before, after };
}

/**
 * Returns the step that removes a service's unsatisfiable constraints. It keeps each constraint that one of `nodes`
 * meets together with those kept before.
 */
function adviseOnUnpinning(service: Service, nodes: readonly Node[]): string[] {
  const { name, task_template } = service.spec;
  const kept: string[] = [];
  const flags: string[] = [];
  for (const constraint of task_template.placement?.constraints ?? []) {
    const candidate = [...kept, constraint].map(parseConstraint);
    if (nodes.some((node) => matchesConstraints(candidate, node))) kept.push(constraint);
    else flags.push(`--constraint-rm ${shellQuote(constraint)}`);
  }
  const command = `"swarm service update --detach ${flags.join(' ')} ${name}"`;
  return flags.length > 0 ? [`unpin ${name}${formatStackFileHint(service)} with ${command}`] : [];
}

/**
 * Returns how to recover a volume whose node is lost. `options` are pieces of advice. Those that lose the least data
 * come first, and the last one gives up all data. `fallbacks` are the other copies and the backups that can be used,
 * newest data first; `asOf` is the time of their data, or Infinity for a complete copy. The volume of a member of a
 * clustered data store (such as etcd) gets its own options, which never return just that member to older data.
 */
function adviseOnVolumeRecovery(volume: Volume, { view, now, findPendingRestore }: LossContext): string {
  const { name } = volume;
  if (isBeingRestored(volume)) return `wait for the restore of volume ${name}`;
  if (isPromoting(volume)) return `wait for the failover of volume ${name}`;
  const pending = findPendingRestore?.(volume);
  if (pending) {
    const { notBefore, wait } = pending;
    const start = notBefore > now ? `in ${formatSpan(notBefore - now)} at the earliest` : `within ${formatSpan(wait)}`;
    return `wait for the automatic restore of volume ${name} (it begins ${start})`;
  }
  const [options, fallbacks] = [listRecoveryOptions(volume, view, now), listFallbacks(volume, view)];
  if (findMembership(volume, view.services))
    return fallbacks[0]?.asOf === Infinity ? (options[0] ?? '') : options.join(', or ');
  // Never advise losing data while a complete copy exists (`asOf` is Infinity), or losing all data while some is left.
  if (fallbacks[0]?.asOf === Infinity) return options.at(-1 - fallbacks.length) ?? '';
  const noBackupNote = fallbacks.some(({ kind }) => kind === 'backup') ? '' : ` (volume ${name} has no backup)`;
  return (fallbacks.length > 0 ? options.slice(0, -1) : options).join(', or ') + noBackupNote;
}

/**
 * For a service of a stack, returns a hint to change the stack file, since the next deploy would undo a manual change.
 */
const formatStackFileHint = ({ spec }: Service): string =>
  STACK_LABEL in spec.labels ? ' in the stack file, or until the next deploy' : '';
const formatActivateCommand = (node: Node, { nodes }: HealthView): string =>
  `"swarm node update --availability active ${formatNodeArgument(node, nodes)}"`;
const formatVolumeArgument = (volume: Volume, view: HealthView): string =>
  shellQuote(formatVolumeRef(volume, [...view.volumes.byName(volume.name)], createNodeNameLookup(view)));
