import { parseConstraint, type Constraint } from '../service/constraint.js';
import { sameMessage } from '../../proto/objects.js';
import { meaningOf } from '../task/meaning.js';
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';

const FOLLOWED = /^(?:node|engine)\.labels\..+$/i;

/**
 * Returns warnings for constraints and preferences that Docker accepts, although no node can
 * meet them or they have no effect.
 */
export function placementWarnings(spec: ServiceSpec): string[] {
  const { name, task_template } = spec;
  const { placement } = task_template;
  const spreads = (placement?.preferences ?? []).map(({ spread }) => spread?.spread_descriptor ?? '');
  const without = spreads.filter((descriptor) => !FOLLOWED.test(descriptor));
  return [
    ...rebalanceWarning(spec),
    ...(placement?.constraints ?? []).flatMap((text) => constraintWarning(name, text)),
    ...without.map(
      (descriptor) =>
        `${name}: the placement preference "spread=${descriptor}" changes nothing: tasks are spread over node.labels.NAME and engine.labels.NAME`,
    ),
  ];
}

function rebalanceWarning({ name, rebalance, mode }: ServiceSpec): string[] {
  if (rebalance !== 'rebalance_on_join' || mode.replicated) return [];
  const why = mode.global ? 'a global service gets a task on each new node anyway' : 'the tasks of a job do not move';
  return [`${name}: the rebalance "on-join" changes nothing: ${why}`];
}

/**
 * Warns about an update that limits or spreads the tasks differently. Users expect running tasks to move, but tasks
 * stay on their nodes unless something else about them changes.
 */
export function stayingWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const { name, mode, task_template: task } = spec;
  const [now, then] = [rulesOf(task), rulesOf(before.task_template)];
  const isStricter = now.most < then.most || (now.spread.length > 0 && !sameMessage(now.spread, then.spread));
  if (!isStricter || (mode.replicated?.replicas ?? 0) < 2) return [];
  const restarts = !sameMessage(
    { ...meaningOf(task), placement: null },
    { ...meaningOf(before.task_template), placement: null },
  );
  if (restarts) return [];
  return [`${name}: running tasks stay on their nodes. To move them, use "swarm service rebalance ${name}"`];
}

const rulesOf = ({ placement }: TaskSpec) => ({
  most: placement?.max_replicas || Infinity,
  spread: placement?.preferences ?? [],
});

function constraintWarning(name: string, text: string): string[] {
  let constraint: Constraint;
  try {
    constraint = parseConstraint(text);
  } catch {
    return []; // the managers reject it with the reason
  }
  const why = whyNever(constraint);
  if (why === undefined) return [];
  const effect = constraint.equal ? 'fits no node' : 'changes nothing';
  return [`${name}: the constraint "${text}" ${effect}: ${why}`];
}

/** Returns why no node has the value of a constraint, or undefined if one may have it. */
function whyNever({ key, value }: Constraint): string | undefined {
  const wanted = value.toLowerCase();
  if (key === 'node.role' && !['manager', 'worker'].includes(wanted)) return 'a node is a manager or a worker';
  if (key === 'node.platform.os' && wanted !== 'linux') return 'all nodes run linux';
  const kernels = key === 'node.platform.arch' ? KERNELS[wanted] : undefined;
  return kernels && `nodes call that ${kernels}`;
}

/** Maps the architecture names of images to the kernel's names, which nodes report. */
const KERNELS: Readonly<Record<string, string>> = { amd64: 'x86_64', arm64: 'aarch64' };
