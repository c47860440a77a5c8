/**
 * Computes the progress that a command shows while it waits for a service with canaries: tasks of the new version that
 * run beside the old tasks until they are promoted. In the resulting verdict, `pause` explains a deliberate wait, and
 * `loop` describes a crash loop.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import type { Service, Task } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { needsManualPromotion, isInCanaryTrial, isTaskUp } from '../service/canary.js';
import { getApparentState } from '../task/readiness.js';
import { isDesiredToRun } from '../task/state.js';
import {
  describeCrashLoop,
  getSlotKey,
  describeDependencyWait,
  type SlotProgress,
  type ConvergenceVerdict,
} from './observed.js';
import { findRollbackScope } from './paused.js';

/**
 * `tasks`: the service's tasks on nodes that are up. `isSynced`: the watch has delivered its initial snapshot, so
 * `tasks` is complete.
 */
export function assessCanaries(service: Service, tasks: readonly Task[], isSynced: boolean): ConvergenceVerdict {
  const replicas = service.spec.mode.replicated?.replicas ?? 0;
  /** The number of canaries. If the spec sets none (0), every replica gets one. */
  const wantedCanaries = Math.min(service.spec.canary?.tasks || replicas, replicas);
  const canaries = pickBestPerSlot(tasks.filter((task) => task.canary));
  const stableTasks = pickBestPerSlot(tasks.filter((task) => !task.canary));
  const running = canaries.filter(isTaskUp).length;
  const slots = canaries.map((task): SlotProgress => ({
    name: `${task.slot}/${replicas}`,
    state: getApparentState(task),
    err: task.status.err || describeDependencyWait(task),
  }));
  const verdict = { running, wanted: wantedCanaries, slots, ofCanaries: true, rollingBack: false } as const;
  // The command may also have scaled the service. Do not wait for old tasks that fail: the canaries may be the fix.
  const isStarting = (task: Task): boolean => !isTaskUp(task) && task.crashes === 0 && task.status.err === '';
  const filledSlots = new Set(tasks.filter((task) => !task.canary && task.desired_state !== 'remove').map(getSlotKey));
  const isScaled =
    isSynced && stableTasks.length <= replicas && filledSlots.size >= replicas && !stableTasks.some(isStarting);
  const isReadyToPromote =
    replicas === 0 || (needsManualPromotion(service) && running >= canaries.length && running > 0);
  if (isScaled && isReadyToPromote)
    return { ...verdict, phase: 'awaits_promotion', message: describePromotionWait(service) };
  const message = service.update_status?.message ?? '';
  const awaitsTimedPromotion = service.update_status?.canary?.phase !== 'starting' && !needsManualPromotion(service);
  const crashLoopMessage = findCanaryCrashLoop(canaries, tasks);
  return {
    ...verdict,
    phase: 'waiting',
    message,
    ...(awaitsTimedPromotion && { pause: message }),
    ...(crashLoopMessage && { loop: crashLoopMessage }),
  };
}

/** Returns for each slot the task that is closest to serving, sorted by slot. */
function pickBestPerSlot(tasks: readonly Task[]): Task[] {
  const slots = [...Map.groupBy(tasks.filter(isDesiredToRun), (task) => task.slot).values()];
  return slots.flatMap((slot) => slot.find(isTaskUp) ?? slot.slice(-1)).sort((a, b) => a.slot - b.slot);
}

/** Returns the message for the first canary that is in a crash loop. */
function findCanaryCrashLoop(canaries: readonly Task[], tasks: readonly Task[]): string | undefined {
  const bySlot = Map.groupBy(tasks, (task) => (task.canary ? task.slot : 0));
  const crashLoopMessages = canaries.flatMap((task) => {
    const attempts =
      bySlot.get(task.slot)?.filter(({ spec_version }) => spec_version.index === task.spec_version.index) ?? [];
    const err = attempts.findLast(({ status }) => status.err !== '')?.status.err;
    return describeCrashLoop(attempts, task, err ?? task.status.state) ?? [];
  });
  return crashLoopMessages[0];
}

const describePromotionWait = (service: Service): string =>
  `its new version waits for a promotion. Use ${formatPromoteOrAbort(service)}`;

/**
 * Returns the commands that promote or abort the canaries. For canaries of a stack deploy, the commands apply to the
 * whole stack, because its other services already run the new version.
 */
export function formatPromoteOrAbort(service: Service): string {
  const { name, labels } = service.spec;
  const [stack, rollbackStack] = [labels[STACK_LABEL], findRollbackScope(service)?.stack];
  const promote = stack === undefined ? `service promote ${name}` : `stack promote ${shellQuote(stack)}`;
  const abort = rollbackStack ? `stack rollback ${shellQuote(rollbackStack)}` : `service rollback ${name}`;
  return `"swarm ${promote}" to continue, or "swarm ${abort}" to abort`;
}

/** Returns a line for each service whose canaries run beside its stable tasks. */
export const formatCanaryLines = (services: readonly Service[]): string[] =>
  services.filter(isInCanaryTrial).map(({ spec, update_status: status }) => `${spec.name}: ${status?.message}.`);
