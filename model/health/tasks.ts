/** The health rules for the tasks of services and jobs. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { counted } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import type { Service, Task, Volume } from '../../proto/types.js';
import { pullRemedy } from '../image/pull-failure.js';
import { awaitsPort, runsReady } from '../task/readiness.js';
import { hasPresentContainer } from '../task/up-to-date.js';
import { nodeName } from '../node/name.js';
import { taskReason } from '../reasons.js';
import { isJob } from '../service/mode.js';
import { taskName } from '../task/name.js';
import { wasNeverHealthy } from '../task/never-healthy.js';
import { isTerminal, isWanted } from '../task/state.js';
import { isPromoting, isRelocating } from '../volume/activity.js';
import { volumesUsedBy } from '../volume/binding.js';
import { isInSync } from '../volume/standby.js';
import { alertSettingsOf } from './labels.js';
import type { Facts, Finding } from './problem.js';
import { hasEndedByItself, hasFailed, hasNoPlace, isDone, type ServiceState, type Slot } from './slots.js';

/** This many consecutive short-lived tasks count as a crash loop. */
export const LOOP_MIN = 3;
export const SHORT_LIFE: Millis = 5 * 60_000;
/** A successful exit within this time counts as a crash too. */
const MOMENT: Millis = 10_000;
export const REASON_BYTES_MAX = 250;

export function outOfMemory(state: ServiceState, facts: Facts): Finding | undefined {
  const { now, times } = facts;
  const { service, slots, hurt } = state;
  if (isJob(service.spec)) return undefined;
  const isKilled = (task: Task): boolean => hasFailed(task) && taskReason(task.status) === 'out_of_memory';
  const isRecent = (task: Task): boolean => isKilled(task) && now - endOf(task) < times.event;
  const killed = [
    ...hurt.map(({ task }) => task).filter(isKilled),
    ...slots.flatMap(({ tasks }) => tasks.filter((task) => isRecent(task) && hasPresentContainer(task, service))),
  ];
  if (killed.length === 0) return undefined;
  const { name, task_template: template } = service.spec;
  const hasLimit = killed.some(({ spec }) => spec.resources?.limits?.memory_bytes);
  const remedy = hasLimit ? 'Raise its memory limit' : 'Give its node more memory, or reserve memory for the service';
  const since = earliest(killed.map(endOf));
  return {
    title: `${name} is out of memory`,
    text: `${runs(state)}: ${hurt.length > 0 ? 'out of memory' : 'one ran out of memory, and was replaced'}`,
    since,
    until: hurt.length > 0 || state.up < state.wanted ? undefined : Math.max(...killed.map(endOf)),
    advice: remedy,
    suspectsChange: hasLimit && Boolean(template.resources?.limits?.memory_bytes),
  };
}

export function crashLoop(state: ServiceState, facts: Facts): Finding | undefined {
  const { service, slots } = state;
  if (isJob(service.spec)) return undefined;
  const loops = slots.map((slot) => crashesOf(slot, service, facts.now)).filter((crashes) => crashes.length > 0);
  const last = loops[0]?.at(-1);
  if (!last) return undefined;
  const since = earliest(loops.flat().map(endOf));
  // If this version has worked before, the cause is most likely on the host.
  const canSwitchOver = (volume: Volume): boolean => isInSync(volume) && facts.explainUnmovable?.(volume) === undefined;
  const paired = last.ran_well ? volumesUsedBy(last, facts.view).find(canSwitchOver) : undefined;
  const switchover =
    paired &&
    `If the cause is on its host, such as a full disk, switch over to its standby with "swarm volume move ${paired.id}"`;
  return {
    title: `${service.spec.name} fails again and again`,
    text: `${runs(state)}, and fails again and again: ${failureOf(last)}`,
    detail: last.status.err,
    since,
    advice: switchover ? `${seeWhy(service)}. ${switchover}` : (pullRemedy(last) ?? seeWhy(service)),
    ...(switchover ? { clearsChange: true } : { suspectsChange: true }),
  };
}

/**
 * Returns the tasks of a slot's crash loop, or none. The loop is over once a task has run twice as long as any of them.
 */
function crashesOf({ state, tasks }: Slot, service: Service, now: Millis): Task[] {
  const newest = tasks.at(-1);
  if (!newest || state === 'idle' || (tasks.length < LOOP_MIN && newest.crashes < LOOP_MIN)) return [];
  const ended = tasks.filter(({ status }) => isTerminal(status.state));
  const crashes = ended.slice(ended.findLastIndex((task) => !isCrash(task)) + 1);
  if (Math.max(crashes.length, newest.crashes) < LOOP_MIN) return [];
  const hasOutlived =
    now - parseTime(newest.running_since || newest.updated_at) > 2 * Math.max(MOMENT, ...crashes.map(lifeOf));
  if (state === 'up' && hasOutlived) return [];
  // A new version gets its own attempts.
  const last = crashes.at(-1);
  return last && (last === newest || hasPresentContainer(last, service) || !hasPresentContainer(newest, service))
    ? crashes
    : [];
}

const isCrash = (task: Task): boolean =>
  hasEndedByItself(task) && !isDone(task) && lifeOf(task) < (hasFailed(task) ? SHORT_LIFE : MOMENT);

/** Whether the tasks of one slot (oldest first) have been in a crash loop, and no task has run for long since. */
export function endsInLoop(tasks: readonly Task[], now: Millis): boolean {
  const hasLasted = (task: Task): boolean =>
    (isTerminal(task.status.state) ? lifeOf(task) : now - parseTime(task.running_since)) >= SHORT_LIFE;
  const since = tasks.slice(tasks.findLastIndex(hasLasted) + 1);
  return since.filter(isCrash).length >= LOOP_MIN || since.some(({ crashes }) => crashes >= LOOP_MIN);
}

/** A scheduled job counts as failed until a later run has completed the failed work. */
export function jobFailed({ service, slots }: ServiceState): Finding | undefined {
  const { spec, job_status: status } = service;
  if (!isJob(spec)) return undefined;
  const isOfRun = (task: Task): boolean => task.job_iteration?.index === status?.job_iteration?.index;
  const failed = slots.flatMap(({ tasks }) => {
    const ended = tasks.filter((task) => hasEndedByItself(task) && (isOfRun(task) || spec.schedule !== ''));
    const failures = ended.slice(ended.findLastIndex((task) => !hasFailed(task)) + 1);
    const last = failures.at(-1);
    if (!last || !(isOfRun(last) || tasks.some(isOfRun) || last.slot === 1)) return [];
    const isRetried = isOfRun(last) && tasks.some((task) => isWanted(task) && !isTerminal(task.status.state));
    const hasFailedBefore = failures.length >= LOOP_MIN || !failures.every(isOfRun);
    return isRetried && !hasFailedBefore ? [] : failures;
  });
  const last = failed.at(-1);
  if (!last) return undefined;
  const title = `job ${spec.name} has failed`;
  return {
    title,
    text: `${title}: ${failureOf(last)}`,
    detail: last.status.err,
    since: earliest(failed.map(endOf)),
    advice: `${pullRemedy(last) ?? seeWhy(service)}, and "swarm service update --force ${spec.name}" to run it again`,
  };
}

export function awaitsData(state: ServiceState, facts: Facts): Finding | undefined {
  const slot = state.slots.find((one) => one.state === 'awaits_data');
  if (!slot) return undefined;
  const { name } = state.service.spec;
  return {
    title: `${name} waits for its data`,
    text:
      describeUnreported(state, facts) ??
      `${isJob(state.service.spec) ? `job ${name} cannot run` : runs(state)}: a task waits for its data`,
    detail: slot.task.status.err,
    since: parseTime(slot.task.updated_at),
    advice: `Use "swarm task why ${taskName(slot.task)}" to see where the data is, and how to go on without it`,
  };
}

export function noTask(state: ServiceState, facts: Facts): Finding | undefined {
  return state.up === 0 ? shortOf(state, state.hurt, 'is down', facts) : undefined;
}

/** Tasks that cannot be scheduled have their own rule, with a longer delay. */
export function tooFewTasks(state: ServiceState, facts: Facts): Finding | undefined {
  if (state.up >= (alertSettingsOf(state.service.spec).minTasks ?? state.wanted)) return undefined;
  const hurt = state.hurt.filter((slot) => slot.state !== 'no_place');
  return shortOf(state, hurt, 'has too few tasks', facts);
}

function shortOf(state: ServiceState, hurt: readonly Slot[], words: string, facts: Facts): Finding | undefined {
  const [slot] = hurt;
  if (!slot) return undefined;
  const { service } = state;
  const since = earliest(hurt.map(({ task }) => parseTime(task.not_ready_since || task.updated_at)));
  const advice = slot.state === 'no_place' ? seeWhyNowhere(slot.task) : (pullRemedy(slot.task) ?? seeWhy(service));
  return {
    title: `${service.spec.name} ${words}`,
    text: describeUnreported(state, facts) ?? `${runs(state)}: ${whyHurt(slot, facts)}`,
    detail: slot.task.status.err,
    since,
    advice,
    suspectsChange: slot.state !== 'lost' && slot.state !== 'awaits_data',
  };
}

/** Also finds the task of a job, and a task that an update waits for while the old task still serves. */
export function taskPending({ service, slots, up }: ServiceState, { now }: Facts): Finding | undefined {
  if (up >= (alertSettingsOf(service.spec).minTasks ?? Infinity)) return undefined;
  const pending = slots.flatMap(({ state, tasks }) => {
    const task = tasks.at(-1);
    if (!task || state === 'idle' || !isWanted(task) || !hasNoPlace(task)) return [];
    // The resources that the task needs may be about to become free.
    const isPlanned = task.replaces !== '' || now - parseTime(task.created_at) < SHORT_LIFE;
    return (state === 'up' || state === 'starting') && isPlanned ? [] : [task];
  });
  const [first] = pending;
  if (!first) return undefined;
  const title = `${service.spec.name} has no place for ${counted(pending.length, 'task')}`;
  return {
    title,
    text: `${title}: ${cut(first.status.err, REASON_BYTES_MAX)}`,
    since: earliest(pending.map(({ created_at }) => parseTime(created_at))),
    advice: seeWhyNowhere(first),
  };
}

/** While the host of a down node still answers, a service without another task keeps getting its traffic there. */
function describeUnreported({ service, slots, up, wanted }: ServiceState, { view }: Facts): string | undefined {
  if (up > 0 || isJob(service.spec)) return undefined;
  const nodes = slots.flatMap(({ task }) => {
    const node = view.nodes.get(task.node_id);
    if (node?.status.state !== 'down' || !node.status.host_reachable) return [];
    const isReplaced = volumesUsedBy(task, view).some((volume) => isRelocating(volume) || isPromoting(volume));
    return runsReady(task) && !task.status.withdrawn && !isReplaced ? nodeName(node) : [];
  });
  if (nodes.length === 0) return undefined;
  const where = someOf([...new Set(nodes)]);
  return `${service.spec.name} may still serve with ${nodes.length} of ${counted(wanted, 'task')} on ${where}, but its health is unknown`;
}

function whyHurt({ state, task }: Slot, { view }: Facts): string {
  if (state === 'awaits_data') return 'a task waits for its data';
  if (state === 'no_place' || state === 'held') return cut(task.status.err, REASON_BYTES_MAX);
  if (state === 'slow') return `a task does not get beyond the state ${task.status.state}`;
  if (state === 'not_ready' && awaitsPort(task)) return cut(task.status.err, REASON_BYTES_MAX);
  if (state === 'not_ready') return task.status.not_ready ? 'a task is not ready' : 'a task is being stopped';
  const node = view.nodes.get(task.node_id);
  return state === 'lost' && node ? `node ${nodeName(node)} is down` : failureOf(task);
}

/**
 * Describes why a task has ended. The task's error may quote its output, so the error is used only if it cannot contain
 * any.
 */
export function failureOf(task: Task): string {
  const { status } = task;
  const reason = taskReason(status);
  if (reason === 'out_of_memory') return 'out of memory';
  if (wasNeverHealthy(task)) return 'its health check does not pass in time (start_period)';
  if (reason === 'unhealthy') return 'its health check fails';
  if (reason === 'never_ready') return 'it does not become ready';
  if (reason === 'port_overdue') return cut(status.err, REASON_BYTES_MAX);
  if (reason === 'start_failed') return 'its container does not start';
  if (reason === 'answered_worse') return status.err; // written by the leader
  if (status.state === 'rejected')
    return status.final ? 'its templates are invalid' : cut(status.err, REASON_BYTES_MAX);
  const code = status.container_status?.exit_code ?? 0;
  return code !== 0 || status.state === 'complete' ? `exit code ${code}` : 'a task has failed';
}

export const seeWhy = ({ spec: { name } }: Service): string =>
  `Use "swarm service ps --no-trunc ${name}" and "swarm service logs ${name}" to see why`;
/** A task that is still `new` lacks an address, not a node. */
export const seeWhyNowhere = (task: Task): string =>
  task.status.state === 'new'
    ? `Use "swarm service ps --no-trunc ${task.service_name}" to see how to make room in its network`
    : `Use "swarm task why ${taskName(task)}" to see what each node lacks`;
const runs = ({ service, up, wanted }: ServiceState): string =>
  `${service.spec.name} runs ${up} of ${counted(wanted, 'task')}`;

/** Uses the managers' clock, unlike the timestamp in the task's status. */
const endOf = ({ updated_at }: Task): Millis => parseTime(updated_at);
const lifeOf = (task: Task): Millis => (task.running_since === '' ? 0 : endOf(task) - parseTime(task.running_since));
export const earliest = (times: readonly Millis[]): Millis => times.reduce((a, b) => Math.min(a, b));
