/**
 * Describes planned work that is in progress, for `swarm status`. Such work is not a problem, but explains why the
 * cluster is not in a steady state.
 */
import { parseTime } from '../../lib/clock.js';
import { counted, formatSpan } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import type { Node, Volume } from '../../proto/types.js';
import { leftOn } from '../convergence/drain.js';
import { waitsFor } from '../convergence/observed.js';
import {
  adviseForcedUpdate,
  describeMemberWait,
  explainMemberWait,
  findMemberWait,
} from '../disruption/member-wait.js';
import { nodeName } from '../node/name.js';
import { rebootText } from '../node/reboot.js';
import { nodeReason } from '../reasons.js';
import { isUnderWay } from '../revision/stack-history.js';
import { hostsInMaintenance } from '../route/maintenance.js';
import { isOnTrial } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { isOnlyWatched, isPutOff, isRollingBack, isUpdating } from '../service/update-state.js';
import { isTerminal, isWanted } from '../task/state.js';
import { operationName } from '../volume/operation-words.js';
import type { Facts } from './problem.js';
import type { StackState } from './releases.js';
import type { Survey } from './rules.js';
import type { ServiceState } from './slots.js';

export function underWay({ services, stacks }: Survey, facts: Facts): string[] {
  const { nodes, volumes } = facts.view;
  const stopped = [...services.values()]
    .filter(({ service }) => service.stopped)
    .map(({ service }) => service.spec.name);
  const inMaintenance = [...hostsInMaintenance(facts.view.cluster())];
  return [
    ...[...stacks.values()].map((stack) => ofStack(stack, facts)),
    ...[...nodes.values()].map((node) => ofNode(node, facts)),
    ...[...volumes.values()].map(ofVolume),
    ...[...services.values()].map((service) => ofService(service, facts)),
    stopped.length > 0 ? `stopped by a user: ${someOf(stopped.sort())}` : undefined,
    inMaintenance.length > 0 ? `in maintenance: ${someOf(inMaintenance)}` : undefined,
  ].filter((line) => line !== undefined);
}

function ofStack({ name, history }: StackState, { now }: Facts): string | undefined {
  const last = history.at(-1);
  if (!last || !isUnderWay(last)) return undefined;
  const work = last.cause === 'rolled_back' ? 'rolled back' : 'deployed';
  const by = last.author && ` by ${last.author}`;
  return `stack ${name} is being ${work}${by} (revision ${last.number}, for ${formatSpan(now - parseTime(last.created_at))})`;
}

function ofNode(node: Node, { view }: Facts): string | undefined {
  const { spec, status } = node;
  const name = nodeName(node);
  if (status.has_left) return `node ${name} has left. Use "swarm node rm ${name}" to remove it`;
  if (node.reboot) return `node ${name} ${rebootText(node.reboot, status.state === 'ready')}`;
  if (nodeReason(status) === 'restarting') return `the daemon of node ${name} restarts`;
  if (nodeReason(status) === 'busy')
    return `the daemon of node ${name} is late. The node keeps its tasks, and gets no new ones`;
  if (spec.availability !== 'drain') return undefined;
  if (status.state === 'down') return `node ${name} is drained, and down`;
  const left = leftOn(node.id, [...view.tasks.byNode(node.id)]).length;
  return left > 0 ? `node ${name} is being drained: ${counted(left, 'task')} left` : undefined;
}

function ofVolume({ id, operation, hold }: Volume): string | undefined {
  return operation
    ? `a ${operationName(operation)} of volume ${id} runs${hold ? ', and its tasks wait for it' : ''}`
    : undefined;
}

function ofService({ service, slots, up, wanted }: ServiceState, { view }: Facts): string | undefined {
  const { spec, update_status: status } = service;
  if (isJob(spec)) {
    const runs = slots.some(({ task }) => isWanted(task) && !isTerminal(task.status.state));
    return runs ? `job ${spec.name} is not done yet` : undefined;
  }
  if (isOnTrial(service) || isPutOff(service) || isOnlyWatched(service)) return `${spec.name}: ${status?.message}`;
  const ready = `${up} of ${counted(wanted, 'task')} ready`;
  const member = findMemberWait(view.tasks.byService(service.id));
  if (isUpdating(service)) {
    const wait = member ? `; it waits for ${explainMemberWait(member, adviseForcedUpdate(service))}` : '';
    return `${spec.name} is being ${isRollingBack(service) ? 'rolled back' : 'updated'}: ${ready}${wait}`;
  }
  if (member) return `a move of ${spec.name} waits for ${describeMemberWait(member)}`;
  const starting = slots.find(({ state }) => state === 'starting');
  return starting && up < wanted ? `${spec.name} starts: ${waitsFor(starting.task) || ready}` : undefined;
}
