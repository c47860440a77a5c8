/**
 * Describes the external causes of a service's problems, such as a drained node, and their remedies. Each command can
 * be pasted as it is, and commands are listed in the order in which they must run.
 */
import { formatSpan } from '../../lib/format.js';
import { capitalize } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Service, Volume } from '../../proto/types.js';
import { adviseOnNodeRemoval } from '../advice/node-removal.js';
import { findObstacle, type AdvisedCommand } from '../advice/trials.js';
import { isUnreachableWriter, listKeptDirectories } from '../directories/shared-writers.js';
import { adviseOnPullFailure } from '../image/pull-failure.js';
import { STACK_LABEL } from '../labels.js';
import { formatNodeArgument, getNodeName } from '../node/name.js';
import { getTaskReason } from '../reasons.js';
import { getNodeAttribute, matchesConstraints, parseConstraint } from '../service/constraint.js';
import { fitsPlacement, formatUnpinCommand } from '../service/placement.js';
import { isBeingMoved, isBeingRestored, isPromoting } from '../volume/activity.js';
import { isWalReceiver } from '../volume/archive.js';
import { findLatestBackupAge } from '../volume/backup-age.js';
import { resolveOnLossPolicy } from '../volume/binding.js';
import { tryRecoveryOptions, type LostNodesAdvice, type RecoveryOption } from '../volume/doubts.js';
import { listAwaitedHolders, listFallbacks, listUnsearchedNodes } from '../volume/fallbacks.js';
import { formatRecordName } from '../volume/host-folder.js';
import {
  adviseOnNodeRestore,
  listNodeVolumes,
  listRestoredVolumes,
  planLostData,
  type LostDataPlan,
} from '../volume/lost-data.js';
import { findMembership } from '../volume/membership.js';
import { createNodeNameLookup, formatVolumeRef } from '../volume/refs.js';
import { isStandby } from '../volume/standby.js';
import type { ExternalCause } from './external-cause.js';
import { adviseOnLostNodeRemoval, type NodeLossSteps } from './nodes.js';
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
      const steps = describeNodeLossSteps([cause.nodeId], context);
      if (!node || node.status.has_left) return steps ? [capitalize(steps)] : [];
      const restoreAdvice = `Bring it back${node.spec.availability === 'active' ? '' : `, and use ${formatActivateCommand(node, view)}`}`;
      return [restoreAdvice, `If it is gone for good, ${steps}`];
    }
    case 'unavailable':
      return [
        adviseOnActivation(cause.node, name, context),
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

function describeNodeLossSteps(nodeIds: readonly string[], context: HealthContext): string {
  const nodes = nodeIds.flatMap((id) => context.view.nodes.get(id) ?? []);
  const { before, after, restores } = listNodeLossSteps(nodeIds, context);
  const removal = nodes.length > 0 ? [adviseOnLostNodeRemoval(nodes, context, restores)] : [];
  return [...before, ...removal, ...after].join(', then ');
}

/** Every volume of the swarm may await the same nodes. */
const awaitedNodesCache = new WeakMap<HealthContext, Map<string, LostNodesAdvice>>();

/**
 * Returns the steps that give up the nodes for which recovered managers wait. Backups are restored first, since a task
 * may start on an empty folder once its node is removed.
 */
export function adviseOnAwaitedNodes(nodeIds: readonly string[], context: HealthContext): LostNodesAdvice {
  const cache = awaitedNodesCache.get(context) ?? new Map<string, LostNodesAdvice>();
  const advice = cache.get(nodeIds.join()) ?? computeAwaitedNodesAdvice(nodeIds, context);
  awaitedNodesCache.set(context, cache.set(nodeIds.join(), advice));
  return advice;
}

function computeAwaitedNodesAdvice(nodeIds: readonly string[], context: HealthContext): LostNodesAdvice {
  const { view } = context;
  const volumes = listNodeVolumes(nodeIds, view);
  const nodes = nodeIds.flatMap((id) => view.nodes.get(id) ?? []);
  if (!volumes.some((volume) => findLatestBackupAge(volume))) {
    const names = nodeIds.map((id) => {
      const node = view.nodes.get(id);
      return node ? formatNodeArgument(node, view.nodes) : id;
    });
    const command = `"swarm node rm --force ${names.sort().join(' ')}"`;
    return { steps: adviseOnNodeRemoval(context, nodeIds, command), recovered: [] };
  }
  const undecided = nodes.find(({ status }) => status.state !== 'down');
  return undecided
    ? {
        steps: `wait until "swarm status" shows ${getNodeName(undecided)} as down, and offers a restore`,
        recovered: [],
      }
    : { steps: describeNodeLossSteps(nodeIds, context), recovered: volumes };
}

/** No other command may work before the node is active, so the advice names both steps. */
function adviseOnActivation(node: Node, service: string, context: HealthContext): string {
  const activation = { kind: 'node update', nodeId: node.id, availability: 'active' } as const;
  const obstacle = findObstacle(context, [activation], { services: [service] });
  const firstStep = obstacle === undefined ? '' : `deal with another obstacle (${obstacle}), and `;
  return `To run tasks there again, ${firstStep}use ${formatActivateCommand(node, context.view)}`;
}

function adviseOnVolumeMove(volume: Volume, service: string, context: HealthContext): string {
  const { view } = context;
  if (isBeingMoved(volume)) return `Or wait for the move of volume ${volume.name}`;
  const refusal = findObstacle(context, [{ kind: 'volume move', volumeId: volume.id }], { volumeId: volume.id });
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

type LossContext = Pick<HealthContext, 'view' | 'now' | 'findPendingRestore' | 'tryCommands'>;

/** Returns undefined if no backup would start a task, or if the leader is about to restore all of them anyway. */
export function findNodeRestoreOffer(nodeIds: readonly string[], context: LossContext): LostDataPlan | undefined {
  const plan = planLostData(nodeIds, context.view, context.now);
  const volumes = listRestoredVolumes(plan);
  if (volumes.every((volume) => context.findPendingRestore?.(volume))) return undefined;
  const commands = [...listUnpinnings(nodeIds, context.view).map(({ command }) => command), toNodeRestore(plan)];
  const startsTasks = ({ id }: Volume): boolean => findObstacle(context, commands, { volumeId: id }) === undefined;
  return volumes.some(startsTasks) ? plan : undefined;
}

const toNodeRestore = (plan: LostDataPlan): AdvisedCommand => ({
  kind: 'node restore',
  nodeIds: [...new Set(listRestoredVolumes(plan).map(({ node_id }) => node_id))],
});

/**
 * Returns the steps that let services continue without these nodes. Constraints are removed first, because a restore
 * needs an eligible node.
 */
export function listNodeLossSteps(nodeIds: readonly string[], context: LossContext): NodeLossSteps {
  const { view } = context;
  const hasSharedWriter = nodeIds.some((id) =>
    [...view.tasks.byNode(id)].some((task) => listKeptDirectories(task, view).some(isUnreachableWriter)),
  );
  const unpinnings = listUnpinnings(nodeIds, view);
  const offer = findNodeRestoreOffer(nodeIds, context);
  const before = [
    ...(hasSharedWriter ? ['make sure that no container runs there, or a second server starts on shared storage'] : []),
    ...unpinnings.map(({ text }) => text),
    ...(offer ? [adviseOnNodeRestore(offer, view) ?? []].flat() : []),
  ];
  const after: string[] = [];
  const firstCommands = [
    ...unpinnings.map(({ command }) => command),
    ...(offer?.volumes.length ? [toNodeRestore(offer)] : []),
  ];
  const chosen: { volume: Volume; commands: AdvisedCommand[] }[] = [];
  const removals = nodeIds.flatMap((nodeId) => (view.nodes.get(nodeId) ? ({ kind: 'node rm', nodeId } as const) : []));
  for (const volume of offer?.others ?? listNodeVolumes(nodeIds, view)) {
    const awaited = adviseOnAwaitedRecovery(volume, context);
    if (awaited !== undefined) {
      before.push(awaited);
      continue;
    }
    const related = chosen.filter((other) => other.volume.services.some((name) => volume.services.includes(name)));
    const commands = [...firstCommands, ...related.flatMap((other) => other.commands)];
    const mayStartEmpty = resolveOnLossPolicy(volume, view.cluster()) === 'empty';
    if (mayStartEmpty && !findObstacle(context, [...commands, ...removals], { volumeId: volume.id })) continue;
    const options = selectRecoveryOptions(volume, context, commands);
    const isPossible = ({ obstacle }: RecoveryOption): boolean => obstacle === undefined;
    if (
      !options.some(isPossible) &&
      selectRecoveryOptions(volume, context, [...commands, ...removals]).some(isPossible)
    ) {
      // The removal may begin an automatic restore, so the right step is known only afterwards.
      after.push(`use "swarm status" to see how to recover volume ${formatRecordName(volume)}`);
      continue;
    }
    before.push(describeRecoveryOptions(volume, options, view));
    chosen.push({ volume, commands: options.find(isPossible)?.commands ?? [] });
  }
  return { before, after, restores: offer?.volumes.length && offer.stacks.length === 0 ? firstCommands : [] };
}

/** Returns the steps that remove the constraints which only these nodes meet. */
function listUnpinnings(nodeIds: readonly string[], view: HealthView): { text: string; command: AdvisedCommand }[] {
  const liveNodes = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const serviceIds = new Set([
    ...listNodeVolumes(nodeIds, view).flatMap(({ services }) =>
      services.flatMap((name) => view.services.byName(name)?.id ?? []),
    ),
    ...nodeIds.flatMap((id) => Array.from(view.tasks.byNode(id), ({ service_id }) => service_id)),
  ]);
  return [...serviceIds]
    .flatMap((id) => view.services.get(id) ?? [])
    // Skips the services that the managers have created (PostgreSQL standbys and WAL receivers), because the managers
    // move these to another node themselves.
    .filter(({ spec: { labels } }) => !isStandby(labels) && !isWalReceiver(labels))
    .filter((service) => service.spec.mode.replicated && !liveNodes.some((node) => fitsPlacement(node, service)))
    .flatMap((service) => {
      const [{ name }, removedConstraints] = [service.spec, listUnmetConstraints(service, liveNodes)];
      if (removedConstraints.length === 0) return [];
      return {
        text: `unpin ${name}${formatStackFileHint(service)} with "${formatUnpinCommand(name, removedConstraints)}"`,
        command: { kind: 'service update', service: name, removedConstraints },
      };
    });
}

/** A constraint is met if one of `nodes` meets it together with the earlier ones that are met. */
function listUnmetConstraints({ spec }: Service, nodes: readonly Node[]): string[] {
  const met: string[] = [];
  const unmet: string[] = [];
  for (const constraint of spec.task_template.placement?.constraints ?? []) {
    const candidate = [...met, constraint].map(parseConstraint);
    (nodes.some((node) => matchesConstraints(candidate, node)) ? met : unmet).push(constraint);
  }
  return unmet;
}

/** Returns the step for a volume that the leader recovers by itself. */
function adviseOnAwaitedRecovery(volume: Volume, { now, findPendingRestore }: LossContext): string | undefined {
  const name = formatRecordName(volume);
  if (isBeingRestored(volume)) return `wait for the restore of volume ${name}`;
  if (isPromoting(volume)) return `wait for the failover of volume ${name}`;
  const pending = findPendingRestore?.(volume);
  if (!pending) return undefined;
  const { notBefore, wait } = pending;
  const start = notBefore > now ? `in ${formatSpan(notBefore - now)} at the earliest` : `within ${formatSpan(wait)}`;
  return `wait for the automatic restore of volume ${name} (it begins ${start})`;
}

/**
 * Never offers to lose data while a complete copy exists, or to lose all data while some is left. The options of a
 * member of a clustered store, such as etcd, never return just that member to older data.
 */
function selectRecoveryOptions(
  volume: Volume,
  context: LossContext,
  before: readonly AdvisedCommand[],
): RecoveryOption[] {
  const { view } = context;
  const options = tryRecoveryOptions(volume, view, { ...context, before });
  const complete = options.find(({ data }) => data === 'all');
  if (complete) return [complete];
  const hasOlderData =
    !findMembership(volume, view.services) &&
    listFallbacks(volume, view).length + listAwaitedHolders(volume, view).length > 0;
  return hasOlderData ? options.filter(({ data }) => data !== 'none') : options;
}

function describeRecoveryOptions(volume: Volume, options: readonly RecoveryOption[], view: HealthView): string {
  const needsNoBackup = options[0]?.data === 'all' || findMembership(volume, view.services) !== undefined;
  const lacksBackup =
    !needsNoBackup &&
    listUnsearchedNodes(view).length === 0 &&
    listAwaitedHolders(volume, view).length === 0 &&
    !listFallbacks(volume, view).some(({ kind }) => kind === 'backup');
  return (
    options.map(({ text }) => text).join(', or ') +
    (lacksBackup ? ` (volume ${formatRecordName(volume)} has no backup)` : '')
  );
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
