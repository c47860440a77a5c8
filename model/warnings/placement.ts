/**
 * Warnings about a service's placement settings that would not do what the user expects. "Rebalancing" moves running
 * tasks to spread them evenly, on request or when a node joins.
 */
import { parseConstraint, type PlacementConstraint } from '../service/constraint.js';
import { isSameMessage } from '../../proto/objects.js';
import { normalizeTaskSpec } from '../task/normalize-spec.js';
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';
import { createWarning, type Warning } from './warning.js';

const SPREAD_LABEL_PATTERN = /^(?:node|engine)\.labels\..+$/i;

/**
 * Returns warnings for constraints and preferences that Docker accepts, although no node can
 * meet them or they have no effect.
 */
export function listPlacementWarnings(spec: ServiceSpec): Warning[] {
  const { name, task_template } = spec;
  const { placement } = task_template;
  const spreads = (placement?.preferences ?? []).map(({ spread }) => spread?.spread_descriptor ?? '');
  const ineffective = spreads.filter((descriptor) => !SPREAD_LABEL_PATTERN.test(descriptor));
  return [
    ...listRebalanceWarnings(spec),
    ...(placement?.constraints ?? []).flatMap((text) => listConstraintWarnings(name, text)),
    ...ineffective.map((descriptor) =>
      createWarning(
        'ineffective_preference',
        `${name}: the placement preference "spread=${descriptor}" changes nothing: tasks are spread over node.labels.NAME and engine.labels.NAME`,
      ),
    ),
  ];
}

function listRebalanceWarnings({ name, rebalance, mode }: ServiceSpec): Warning[] {
  if (rebalance !== 'rebalance_on_join' || mode.replicated) return [];
  const reason = mode.global
    ? 'a global service gets a task on each new node anyway'
    : 'the tasks of a job do not move';
  return [createWarning('ineffective_rebalance', `${name}: the rebalance "on-join" changes nothing: ${reason}`)];
}

/**
 * Warns about an update that lowers the replicas per node, or changes the spread preferences. Users expect running
 * tasks to move, but tasks stay on their nodes unless the update also changes something that restarts them.
 */
export function listRebalanceHints(spec: ServiceSpec, before: ServiceSpec): Warning[] {
  const { name, mode, task_template: task } = spec;
  const [next, previous] = [getSpreadRules(task), getSpreadRules(before.task_template)];
  const isStricter =
    next.maxReplicas < previous.maxReplicas || (next.spread.length > 0 && !isSameMessage(next.spread, previous.spread));
  if (!isStricter || (mode.replicated?.replicas ?? 0) < 2) return [];
  const restarts = !isSameMessage(
    { ...normalizeTaskSpec(task), placement: null },
    { ...normalizeTaskSpec(before.task_template), placement: null },
  );
  if (restarts) return [];
  return [
    createWarning(
      'tasks_stay_in_place',
      `${name}: running tasks stay on their nodes. To move them, use "swarm service rebalance ${name}"`,
    ),
  ];
}

const getSpreadRules = ({ placement }: TaskSpec) => ({
  maxReplicas: placement?.max_replicas || Infinity,
  spread: placement?.preferences ?? [],
});

function listConstraintWarnings(name: string, text: string): Warning[] {
  let constraint: PlacementConstraint;
  try {
    constraint = parseConstraint(text);
  } catch {
    return []; // the managers reject it with the reason
  }
  const reason = explainImpossibleValue(constraint);
  if (reason === undefined) return [];
  const effect = constraint.equal ? 'fits no node' : 'changes nothing';
  return [createWarning('impossible_constraint', `${name}: the constraint "${text}" ${effect}: ${reason}`)];
}

/** Returns why no node has the value of a constraint, or undefined if one may have it. */
function explainImpossibleValue({ key, value }: PlacementConstraint): string | undefined {
  const lowerCased = value.toLowerCase();
  if (key === 'node.role' && !['manager', 'worker'].includes(lowerCased)) return 'a node is a manager or a worker';
  if (key === 'node.platform.os' && lowerCased !== 'linux') return 'all nodes run linux';
  const kernelName = key === 'node.platform.arch' ? KERNEL_ARCHITECTURES[lowerCased] : undefined;
  return kernelName && `nodes call that ${kernelName}`;
}

/** Maps the architecture names of images to the kernel's names, which nodes report. */
const KERNEL_ARCHITECTURES: Readonly<Record<string, string>> = { amd64: 'x86_64', arm64: 'aarch64' };
