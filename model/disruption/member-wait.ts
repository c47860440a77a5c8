/**
 * Messages for an update, drain, reboot or volume move that must wait to protect the quorum of a user's clustered
 * database, such as etcd. While one member (task) of that database is unavailable, no other member may be stopped.
 */
import type { MemberWait } from '../../proto/gen/swarm/v1/MemberWait.js';
import type { Service, ServiceSpec, Task } from '../../proto/types.js';
import { isUpdating } from '../service/update-state.js';
import { isDesiredToRun } from '../task/state.js';
import { formatSetting } from '../service/label-settings.js';

type AwaitedMember = Pick<MemberWait, 'name' | 'state'>;

const STATE_DESCRIPTIONS: Readonly<Record<MemberWait['state'], string>> = {
  down: 'is down',
  stopped: 'is stopped',
  not_ready: 'is not ready',
  stopping: 'is being restarted',
  starting: 'is starting',
};

/** Whether the wait may last until a user acts. */
export const isMemberBroken = ({ state }: AwaitedMember): boolean => state !== 'starting' && state !== 'stopping';

/** Returns the member that one of the tasks waits for, if any. */
export function findMemberWait(tasks: Iterable<Task>): MemberWait | undefined {
  for (const task of tasks) if (task.awaited_member && isDesiredToRun(task)) return task.awaited_member;
  return undefined;
}

/** Returns for example "quorum member etcd.2, which is down". */
export const describeMemberWait = ({ name, state }: AwaitedMember): string =>
  `quorum member ${name}, which ${STATE_DESCRIPTIONS[state]}`;

/** Describes the wait, and appends `advice` (a sentence on how to force the action) unless the wait ends by itself. */
export const explainMemberWait = (wait: AwaitedMember, advice: string): string =>
  `${describeMemberWait(wait)}${isMemberBroken(wait) ? `. ${advice}` : ''}`;

/** Only an update or a rollback can be forced. A rebalance just waits. */
export function adviseForcedUpdate(service: Service): string {
  const advice = isUpdating(service)
    ? `To go on without it, and risk the quorum, use "swarm service update --ignore-quorum ${service.spec.name}"`
    : 'It goes on when that member is back';
  return withOptOutAdvice(advice, service.spec);
}

export const OPT_OUT_ADVICE = `If the tasks are independent, set ${formatSetting('x-quorum', 'false')}`;

/** A group that no user has named is a guess from the service's volumes, and may be wrong. */
export const withOptOutAdvice = (advice: string, { quorum }: ServiceSpec): string =>
  quorum?.group ? advice : `${advice}. ${OPT_OUT_ADVICE}`;

/** A drain's progress is made from tasks alone, which do not say whether their group is a guess. */
export const FORCE_DRAIN_ADVICE = `To go on without it, and risk the quorum, add --deadline 0s to the drain. ${OPT_OUT_ADVICE}`;
export const FORCE_REBOOT_ADVICE = 'To go on without it, and risk the quorum, add --force to the reboot';
export const FORCE_MOVE_ADVICE = 'To go on without it, and risk the quorum, use "swarm volume move" with --force';
