/** Words for an action that waits for a member of a clustered store. Pure. */
import type { MemberWait } from '../../proto/gen/swarm/v1/MemberWait.js';
import type { Service, Task } from '../../proto/types.js';
import { isRollingBack } from '../service/update-state.js';
import { isWanted } from '../task/state.js';

type Awaited = Pick<MemberWait, 'name' | 'state'>;

const STATES: Readonly<Record<MemberWait['state'], string>> = {
  down: 'is down',
  stopped: 'is stopped',
  not_ready: 'is not ready',
  stopping: 'is being restarted',
  starting: 'is starting',
};

/** Whether the wait may last until a user acts. */
export const isMemberBroken = ({ state }: Awaited): boolean => state !== 'starting' && state !== 'stopping';

/** Returns the wait of one of the tasks, if there is any. */
export function findMemberWait(tasks: Iterable<Task>): MemberWait | undefined {
  for (const task of tasks) if (task.awaited_member && isWanted(task)) return task.awaited_member;
  return undefined;
}

/** Returns "quorum member etcd.2, which is down". */
export const describeMemberWait = ({ name, state }: Awaited): string => `quorum member ${name}, which ${STATES[state]}`;

/** Adds how to force the action, unless the wait ends by itself. `advice`: a sentence. */
export const explainMemberWait = (wait: Awaited, advice: string): string =>
  `${describeMemberWait(wait)}${isMemberBroken(wait) ? `. ${advice}` : ''}`;

/** For an update, a rollback or a rebalance of the service. */
export function adviseForcedUpdate(service: Service, wait: Pick<MemberWait, 'service'>): string {
  const { name, update_config, rollback_config } = service.spec;
  const [action, config] = isRollingBack(service) ? ['rollback', rollback_config] : ['update', update_config];
  // A replica that cannot start keeps its turn, so the others need a second one.
  const lacksTurn = wait.service === name && (config?.parallelism ?? 1) === 1;
  const flags = `--quorum false${lacksTurn ? ` --${action}-parallelism 2` : ''}`;
  return `To go on without it, and risk the quorum, use "swarm service update ${flags} ${name}"`;
}

export const FORCE_DRAIN = 'To go on without it, and risk the quorum, add --deadline 0s to the drain';
export const FORCE_REBOOT = 'To go on without it, and risk the quorum, add --force to the reboot';
export const FORCE_MOVE = 'To go on without it, and risk the quorum, use "swarm volume move" with --force';
