/**
 * The progress of a service whose canaries (tasks of the new version that run beside the old tasks) are not promoted
 * yet.
 */
import { groupBy } from '../../lib/group-by.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Service, Task } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { awaitsUser, isOnTrial, isUp } from '../service/canary.js';
import { apparentState } from '../task/readiness.js';
import { isWanted } from '../task/state.js';
import { loopOf, slotOf, waitsFor, type SlotProgress, type Verdict } from './observed.js';
import { rollbackScope } from './paused.js';

/** `tasks`: the service's tasks on nodes that are up. */
export function assessCanaries(service: Service, tasks: readonly Task[], isSynced: boolean): Verdict {
  const replicas = service.spec.mode.replicated?.replicas ?? 0;
  const wanted = Math.min(service.spec.canary?.tasks || replicas, replicas);
  const canaries = latestOf(tasks.filter((task) => task.canary));
  const stable = latestOf(tasks.filter((task) => !task.canary));
  const running = canaries.filter(isUp).length;
  const slots = canaries.map((task): SlotProgress => ({
    name: `${task.slot}/${replicas}`,
    state: apparentState(task),
    err: task.status.err || waitsFor(task),
  }));
  const verdict = { running, wanted, slots, ofCanaries: true, rollingBack: false } as const;
  // The command may also have scaled the service. Do not wait for old tasks that fail: the canaries may be the fix.
  const isStarting = (task: Task): boolean => !isUp(task) && task.crashes === 0 && task.status.err === '';
  const filled = new Set(tasks.filter((task) => !task.canary && task.desired_state !== 'remove').map(slotOf));
  const isScaled = isSynced && stable.length <= replicas && filled.size >= replicas && !stable.some(isStarting);
  const isOnHold = replicas === 0 || (awaitsUser(service) && running >= canaries.length && running > 0);
  if (isScaled && isOnHold) return { ...verdict, phase: 'awaits_promotion', message: waysOn(service) };
  const message = service.update_status?.message ?? '';
  const isTimed = service.update_status?.canary?.phase !== 'starting' && !awaitsUser(service);
  const loop = loopAmong(canaries, tasks);
  return { ...verdict, phase: 'waiting', message, ...(isTimed && { pause: message }), ...(loop && { loop }) };
}

/** Returns for each slot the task that is closest to serving, sorted by slot. */
function latestOf(tasks: readonly Task[]): Task[] {
  const slots = [...groupBy(tasks.filter(isWanted), (task) => task.slot).values()];
  return slots.flatMap((slot) => slot.find(isUp) ?? slot.slice(-1)).sort((a, b) => a.slot - b.slot);
}

/** Returns the message for the first canary that is in a crash loop. */
function loopAmong(canaries: readonly Task[], tasks: readonly Task[]): string | undefined {
  const bySlot = groupBy(tasks, (task) => (task.canary ? task.slot : 0));
  const loops = canaries.flatMap((task) => {
    const tried =
      bySlot.get(task.slot)?.filter(({ spec_version }) => spec_version.index === task.spec_version.index) ?? [];
    const err = tried.findLast(({ status }) => status.err !== '')?.status.err;
    return loopOf(tried, task, err ?? task.status.state) ?? [];
  });
  return loops[0];
}

const waysOn = (service: Service): string => `its new version waits for a promotion. Use ${promoteOrAbort(service)}`;

/**
 * Returns the commands that promote or abort the canaries. For canaries of a stack deploy, the commands apply to the
 * whole stack, because its other services already run the new version.
 */
export function promoteOrAbort(service: Service): string {
  const { name, labels } = service.spec;
  const [stack, release] = [labels[STACK_LABEL], rollbackScope(service)?.stack];
  const promote = stack === undefined ? `service promote ${name}` : `stack promote ${shellQuote(stack)}`;
  const abort = release ? `stack rollback ${shellQuote(release)}` : `service rollback ${name}`;
  return `"swarm ${promote}" to continue, or "swarm ${abort}" to abort`;
}

/** Returns a line for each service whose canaries run beside its stable tasks. */
export const canaryLines = (services: readonly Service[]): string[] =>
  services.filter(isOnTrial).map(({ spec, update_status: status }) => `${spec.name}: ${status?.message}.`);
