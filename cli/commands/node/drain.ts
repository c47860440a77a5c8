/** The flags of `node update --availability drain`, and the wait until the drained node's tasks run on other nodes. */
import type { Command } from 'commander';
import { nanosToMillis, parseTime, rfc3339, type Millis, type Nanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { stopTimeOf } from '../../../model/route/drain.js';
import type { NodeSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { parseDuration } from '../../flags/units.js';
import { drainLines, leftOn } from '../../../model/convergence/drain.js';
import { drainAdvice } from '../../../model/convergence/drain-obstacles.js';
import { DrainWatch } from '../../../model/convergence/drain-watch.js';
import { taskName } from '../../../model/task/name.js';
import { poll, type PollResult } from '../../progress/poll.js';
import { tasksOf } from '../tasks-of.js';
import { chooseDisplay } from '../await-services.js';
import { listTasks, nodeNames } from '../shared.js';

export interface DrainOptions {
  wait?: boolean;
  deadline?: string;
  moveVolumes?: boolean;
}

/**
 * Extra time to wait after the deadline (when the remaining tasks are told to stop) and the tasks' grace period.
 * Managers wait for a stopping task until a minute after its grace period.
 */
const STOP_MS: Millis = 90_000;

export function addDrainOptions(command: Command): Command {
  return command
    .option('--wait', 'With --availability drain: wait until the tasks run on other nodes, and fail if one cannot')
    .option('--move-volumes', 'With --availability drain: move the local volumes of the tasks along, and wait for that')
    .option(
      '--deadline <duration>',
      'With --availability drain: stop the remaining tasks after this time, even if they can run nowhere else (default: they keep running)',
    );
}

/**
 * Sets the drain deadline in `spec` from the flags. Without --deadline, clears the deadline of an earlier drain if this
 * command sets the availability.
 * Returns the duration of --deadline, if given, which the managers count on their own clock. The absolute deadline in
 * `spec` is for managers that cannot do so.
 */
export function applyDrain(
  spec: NodeSpec,
  { wait, deadline, moveVolumes }: DrainOptions,
  isAsked: boolean,
  now: Millis,
): Nanos | undefined {
  if (spec.availability !== 'drain') {
    const given = { '--deadline': deadline !== undefined, '--wait': wait, '--move-volumes': moveVolumes };
    const [flag] = Object.entries(given).find(([, isGiven]) => isGiven) ?? [];
    if (flag) throw swarmError('USAGE', { why: `${flag} works only if the node's availability is drain` });
    spec.drain_deadline = '';
  } else if (deadline !== undefined) {
    const time = parseDuration('--deadline', deadline);
    spec.drain_deadline = rfc3339(now + nanosToMillis(time));
    return time;
  } else if (isAsked) spec.drain_deadline = '';
  return undefined;
}

export const tasksLeftOn = async (app: App, id: string): Promise<Task[]> =>
  leftOn(id, await listTasks(app, { filters: { node: { values: [id] } } }));

interface Drain {
  ref: string;
  id: string;
  /** Time until the drain's deadline, if this command has set a deadline. */
  time: Nanos | undefined;
  /** The node's tasks before the drain. */
  before: readonly Task[];
}

/**
 * Shows the remaining tasks until all run on other nodes. Throws DRAIN_BLOCKED if some tasks cannot move, and
 * DRAIN_ENDED if the node is no longer drained or goes down, or if the deadline has long passed.
 */
export async function awaitDrain(app: App, { ref, id, time, before }: Drain): Promise<ExitCode> {
  const { clock } = app.io;
  const names = await nodeNames(app, true);
  const until = parseTime((await app.cluster.getNode({ ref: id })).spec.drain_deadline);
  const rest = time === undefined ? until - clock.now() : nanosToMillis(time);
  const watch = new DrainWatch(before);
  let left = before;
  const grace = stopTimeOf(left);
  const deadline = Number.isNaN(rest) ? Infinity : clock.monotonic() + Math.max(0, rest) + grace + STOP_MS;
  const look = async (): Promise<PollResult> => {
    const node = await app.cluster.getNode({ ref: id });
    left = await tasksLeftOn(app, id);
    if (node.spec.availability !== 'drain')
      throw swarmError('DRAIN_ENDED', { ref, why: 'it is no longer drained', left: left.length });
    if (node.status.state === 'down') throw swarmError('DRAIN_ENDED', { ref, why: 'it is down', left: left.length });
    const tasks = await tasksOf(app, [...watch.serviceIds, ...left.map(({ service_id }) => service_id)]);
    const needsImages = tasks.some(({ spec, status }) => spec.container_spec.never_pull && status.state === 'pending');
    const nodes = needsImages ? (await app.cluster.listNodes({})).nodes : [];
    const verdict = watch.judge(node, tasks, nodes, clock.monotonic());
    if (verdict.is === 'blocked')
      throw swarmError('DRAIN_BLOCKED', {
        ref,
        reasons: verdict.reasons.join('. '),
        advice: drainAdvice(shellQuote(ref)),
      });
    if (verdict.is === 'done' && left.length === 0) return { done: true, lines: [`${ref}: no task is left`] };
    const unreplaced = verdict.is === 'moving' ? verdict.unreplaced : [];
    const lines = [
      ...drainLines(node, tasks, (nodeId) => names.get(nodeId) ?? nodeId),
      ...unreplaced.map((task) => `${taskName(task)}: has stopped; waiting until its replacement is healthy`),
    ];
    return { done: false, lines };
  };
  const end = await poll(app, chooseDisplay(app, {}), look, { deadline });
  if (end === 'done') return exitCodes.done;
  if (end === 'late') throw swarmError('DRAIN_ENDED', { ref, why: 'its deadline has passed', left: left.length });
  app.io.err(`Operation continuing in background.\nUse \`swarm node ps ${shellQuote(ref)}\` to check progress.\n`);
  return exitCodes.interrupted;
}
