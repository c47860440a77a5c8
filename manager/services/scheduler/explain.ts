/** Explains for `swarm task why` why a task is where it is, or what it waits for: for each node, and in a summary. */
import type { Millis } from '../../../lib/clock.js';
import { formatWait } from '../../../lib/format.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { mapInSteps, type Steps } from '../../../lib/slices.js';
import { isHeldForData, taskReason } from '../../../model/reasons.js';
import { constraintText, isMet, parseConstraint } from '../../../model/service/constraint.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { isOwnEnd, isTerminal, isWanted } from '../../../model/task/state.js';
import { doubtLine, doubtsOf } from '../../../model/volume/doubts.js';
import type { ExplainTaskResponse } from '../../../proto/gen/swarm/v1/ExplainTaskResponse.js';
import type { NodeVerdict } from '../../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { Demands } from '../../rules/placement/demands.js';
import { nodeWithout } from '../../rules/placement/place.js';
import { podDemand } from '../../rules/placement/pod-demand.js';
import { VolumeTerms } from '../../rules/placement/volume-terms.js';
import { startsAt } from '../../rules/tasks/wait.js';
import { lastWithData } from '../../rules/volumes/data-node.js';
import type { StoreView } from '../../store/types.js';

const NO_ADDRESSES = 'it waits for its network addresses';

/**
 * Returns why each node would reject the task now, as if the task were not placed yet, and a summary of the task's
 * state. Iterates over all tasks of all nodes. `task` must be the stored, unredacted task.
 */
export function* explainTask(view: StoreView, task: Task, now: Millis): Steps<ExplainTaskResponse> {
  const demands = Demands.of(task, view, podDemand(task, view));
  const terms = new VolumeTerms(view, task);
  const verdicts = yield* mapInSteps(view.nodes.values(), (node) => verdictOn(node, task, view, demands, terms));
  verdicts.sort((a, b) => compare(a.hostname, b.hostname) || compare(a.node_id, b.node_id));
  const nodes = yield* mapInSteps(verdicts, (verdict) => ({
    ...verdict,
    refusals: [...verdict.refusals, ...experience(view, task, verdict.node_id)],
  }));
  const notes = terms.volumes
    .flatMap((volume) => doubtsOf(volume, view))
    .flatMap((doubt) => (doubt.kind === 'split' ? doubtLine(doubt) : []));
  return { task, summary: sentences(summary(view, task, verdicts, terms, now), ...notes), nodes };
}

/** Returns reasons other than the filters why the task is not on the node, such as an earlier failure there. */
function experience(view: StoreView, task: Task, nodeId: string): string[] {
  if (nodeId === task.node_id) return [];
  const isPart = task.slot === 0 && task.node_id !== '';
  if (isPart) return ['this task of a global service belongs to another node'];
  const isOfVersion = (other: Task): boolean =>
    other.service_id === task.service_id &&
    other.spec_version.index === task.spec_version.index &&
    other.id !== task.id;
  const last = [...view.tasks.byNode(nodeId)]
    .filter(isOfVersion)
    .sort((a, b) => compare(a.created_at, b.created_at))
    .at(-1);
  if (last?.status.state !== 'rejected' && last?.status.state !== 'failed') return [];
  return [
    because(
      `this version was ${last.status.state === 'failed' ? 'tried there and failed' : 'rejected there'}`,
      last.status.err,
    ),
  ];
}

function verdictOn(node: Node, task: Task, view: StoreView, demands: Demands, terms: VolumeTerms): NodeVerdict {
  return {
    node_id: node.id,
    hostname: nameOf(node),
    refusals: [...demands.refusals(nodeWithout(view, node, [task.id, task.follows])), ...terms.refusals(node.id)],
  };
}

function summary(
  view: StoreView,
  task: Task,
  verdicts: readonly NodeVerdict[],
  terms: VolumeTerms,
  now: Millis,
): string {
  const { state, message, err } = task.status;
  const node = view.nodes.get(task.node_id);
  const on = task.node_id === '' ? '' : ` on node ${node ? nameOf(node) : task.node_id}`;
  const said = err || message;
  if (isTerminal(state))
    return sentences(because(`The task has ended${on} (${outcome(task)})`, said), unfollowed(view, task));
  if (!isWanted(task)) return sentences(because(`The task is being stopped${on}`, said));
  const start = startOf(task, now);
  switch (state) {
    case 'new': {
      const isUnexplained = err === '' && taskReason(task.status) === 'awaits_addresses';
      return sentences(because('The task cannot be placed yet', isUnexplained ? NO_ADDRESSES : said), start);
    }
    case 'pending':
      return sentences(waitingForVolume(task, terms) || waiting(task, on, verdicts), start);
    case 'running':
      return sentences(
        running(task, on),
        ...oddities(task, node),
        terms.volumes.length > 0 ? '' : otherData(view, task),
      );
    default:
      return sentences(because(`The task is ${state}${on}`, said), start, ...oddities(task, node));
  }
}

/** Returns why the last task of a slot or node has no successor. */
function unfollowed(view: StoreView, task: Task): string {
  const { status, job_iteration: job, slot, node_id: node, spec } = task;
  const service = view.services.get(task.service_id);
  if (!service || job || status.unheard || !isOwnEnd(status.state)) return '';
  const isLater = (other: Task): boolean =>
    other.slot === slot && (slot > 0 || other.node_id === node) && compare(other.created_at, task.created_at) > 0;
  if ([...view.tasks.byService(service.id)].some(isLater)) return '';
  const start = `Use "swarm service update --force ${service.spec.name}" to start it again`;
  const { condition, max_attempts: most = 0 } = spec.restart_policy ?? {};
  if (condition === 'none') return `Its restart condition is none. ${start}`;
  const isDone = condition === 'on_failure' && status.state === 'complete';
  if (isDone) return `Its restart condition is on-failure, and exit code 0 is no failure. ${start}`;
  const isSpent = most > 0 && !status.final && !isWanted(task);
  return isSpent ? `It may not restart more often (--restart-max-attempts ${most}). ${start}` : '';
}

function running({ running_since: since }: Task, on: string): string {
  return since === '' ? `The task runs${on}` : `The task has been running${on} since ${since}`;
}

function waitingForVolume({ status }: Task, { delay }: VolumeTerms): string {
  if (delay) return `The task cannot be placed yet: ${delay.text}`;
  if (isHeldForData(status)) return `The task may not start: ${status.err}`;
  if (taskReason(status) === 'awaits_path') return `The task waits for a path of the host: ${status.err}`;
  return taskReason(status) === 'awaits_volume' ? `The task waits for its data: ${status.err}` : '';
}

function waiting(task: Task, on: string, verdicts: readonly NodeVerdict[]): string {
  if (on !== '') {
    const refusals = verdicts.find((verdict) => verdict.node_id === task.node_id)?.refusals ?? ['the node was removed'];
    return refusals.length === 0
      ? `The task is about to start${on}`
      : `The task is for one node only and waits${on}: ${refusals.join('; ')}`;
  }
  const fitting = verdicts.filter((verdict) => verdict.refusals.length === 0).length;
  if (fitting > 0) return `The task is about to be placed: ${fitting} of ${verdicts.length} nodes can take it`;
  return `The task waits for a node: ${task.status.err || `none of ${verdicts.length} can take it`}`;
}

/** Returns why a task with the desired state `ready` has not started yet. */
function startOf(task: Task, now: Millis): string {
  if (task.desired_state !== 'ready') return '';
  if (task.prepared_ahead) return 'It starts when the update reaches it';
  const at = startsAt(task, now);
  if (at > now) return `It starts at the earliest in ${formatWait(at - now)}, at ${task.start_after}`;
  return 'It starts when the task that it replaces has stopped';
}

/** Returns notes about the task's node, if that is removed or not ready, and about a requested move. */
function oddities(task: Task, node: Node | undefined): string[] {
  const reasons: string[] = [];
  if (!node) reasons.push('The node was removed');
  else if (node.status.state !== 'ready') {
    if (task.status.unheard) reasons.push(task.status.err, 'It continues when the node is back');
    else reasons.push(`The node is ${node.status.state}: this is its last report`);
  }
  if (task.relocation) reasons.push(`It will be replaced on another node: ${task.relocation.reason}`);
  return reasons;
}

function outcome({ status }: Task): string {
  const code = status.container_status?.exit_code ?? 0;
  return code === 0 ? status.state : `${status.state}, exit code ${code}`;
}

/** A constraint on one of these keys selects a single node. */
const NAMES_OF_NODES = new Set(['node.id', 'node.hostname', 'node.ip']);

/**
 * For a task whose volume has no record, explains where the data is if the task had to leave that node. Its current
 * volume is empty, or has older data.
 */
function otherData(view: StoreView, task: Task): string {
  const service = view.services.get(task.service_id);
  if (!service || localVolumes(task.spec).length === 0) return '';
  const home = view.nodes.get(task.data_node_id || nodeBefore(view, task, service));
  if (!home || home.id === task.node_id) return '';
  const unmet = (task.spec.placement?.constraints ?? []).map(parseConstraint).filter((each) => !isMet(each, home));
  const isPlaced = unmet.some(({ key }) => NAMES_OF_NODES.has(key));
  if (isPlaced) return ''; // a user has pinned it to this node
  const name = nameOf(home);
  const steps = [`use "swarm service update --constraint-add node.hostname==${name} ${service.spec.name}"`];
  if (home.spec.availability !== 'active')
    steps.unshift(`use "swarm node update --availability active ${shellQuote(name)}"`);
  if (unmet.length > 0) steps.unshift(`let that node meet ${unmet.map(constraintText).join(' and ')} again`);
  return `The task before it ran on node ${name}, and its volume stayed there. The volume here was empty, or has older data. To return, ${steps.join(', then ')}`;
}

/**
 * Returns the node that had the slot's data before this task. A task that was started beside the old one has no
 * `data_node_id`.
 */
function nodeBefore(view: StoreView, task: Task, service: Service): string {
  if (task.slot === 0) return '';
  const tasks = [...view.tasks.bySlot(service.id, task.slot)];
  const before = tasks.slice(
    0,
    tasks.findIndex(({ id }) => id === task.id),
  );
  return lastWithData(before, service)?.node_id ?? '';
}

const because = (what: string, why: string): string => (why === '' ? what : `${what}: ${why}`);

/** Joins the non-empty parts as sentences. */
function sentences(...parts: readonly string[]): string {
  return parts
    .filter((part) => part !== '')
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1))
    .map((part) => (part.endsWith('.') ? part : `${part}.`))
    .join(' ');
}

const nameOf = (node: Node): string => node.description?.hostname || node.id;
const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
