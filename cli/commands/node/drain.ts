/** The flags of `node update --availability drain`, and the wait until the drained node's tasks run on other nodes. */
import type { Command } from 'commander';
import { nanosToMillis, parseTime, formatRfc3339, type Millis, type Nanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { computeMaxStopTime } from '../../../model/route/drain.js';
import type { Node, NodeSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { parseDuration } from '../../flags/units.js';
import { formatDrainProgress, listRemainingTasks } from '../../../model/convergence/drain.js';
import { adviseOnBlockedDrain, listMovingTasks } from '../../../model/convergence/drain-obstacles.js';
import { DrainMonitor } from '../../../model/convergence/drain-watch.js';
import { formatTaskName } from '../../../model/task/name.js';
import { PlainDisplay } from '../../progress/display.js';
import { poll, type PollResult } from '../../progress/poll.js';
import { listTasksOfServices } from '../service-tasks.js';
import { chooseDisplay } from '../await-services.js';
import { listTasks, fetchNodeNames } from '../shared.js';

export interface DrainFlags {
  wait?: boolean;
  deadline?: string;
  moveVolumes?: boolean;
}

/**
 * How much longer the command waits after the drain's deadline and the tasks' stop grace period have passed. At the
 * deadline, the remaining tasks are told to stop. The managers then wait for each task until a minute after its grace
 * period, so this margin must be longer.
 */
const STOP_MARGIN_MS: Millis = 90_000;

/** A successor may hang without failing, and `--deadline 0s` is the user's way out of that too. */
const MOVES_WAIT_MS: Millis = 120_000;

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
 * `spec` is for the warnings that this command prints before the update.
 */
export function applyDrainFlags(
  spec: NodeSpec,
  { wait, deadline, moveVolumes }: DrainFlags,
  setsAvailability: boolean,
  now: Millis,
): Nanos | undefined {
  if (spec.availability !== 'drain') {
    const given = { '--deadline': deadline !== undefined, '--wait': wait, '--move-volumes': moveVolumes };
    const [flag] = Object.entries(given).find(([, isGiven]) => isGiven) ?? [];
    if (flag) throw swarmError('USAGE', { why: `${flag} works only if the node's availability is drain` });
    spec.drain_deadline = '';
  } else if (deadline !== undefined) {
    const drainTime = parseDuration('--deadline', deadline);
    spec.drain_deadline = formatRfc3339(now + nanosToMillis(drainTime));
    return drainTime;
  } else if (setsAvailability) spec.drain_deadline = '';
  return undefined;
}

/** Returns the tasks that have yet to leave the node with this id. */
export const fetchRemainingTasks = async (app: App, id: string): Promise<Task[]> =>
  listRemainingTasks(id, await listTasks(app, { filters: { node: { values: [id] } } }));

/** Whether the command adds `--deadline 0s` to a drain that is under way, as warnings and errors advise. */
export const isForcingDrain = ({ spec, status }: Node, { deadline }: DrainFlags): boolean =>
  spec.availability === 'drain' &&
  spec.drain_deadline === '' &&
  status.state === 'ready' &&
  deadline !== undefined &&
  parseDuration('--deadline', deadline) === 0;

/**
 * Waits until the node has only tasks that cannot move, since a deadline would also stop those whose successors are
 * starting. Returns false after Ctrl-C.
 */
export async function waitForMovingTasks(app: App, { id }: Node): Promise<boolean> {
  const check = async (): Promise<PollResult> => {
    const serviceIds = (await fetchRemainingTasks(app, id)).map(({ service_id }) => service_id);
    const tasks = await listTasksOfServices(app, serviceIds);
    const names = listMovingTasks(id, tasks, (await app.cluster.listNodes({})).nodes).map((task) =>
      formatTaskName(task),
    );
    const line = `Waiting for the tasks that can move: ${formatShortList(names.sort())}. To stop them too, add --detach`;
    return { done: names.length === 0, lines: names.length === 0 ? [] : [line] };
  };
  const { clock } = app.io;
  const display = new PlainDisplay((line) => app.io.err(line), clock);
  return (await poll(app, display, check, { deadline: clock.monotonic() + MOVES_WAIT_MS })) !== 'interrupted';
}

interface DrainWaitOptions {
  ref: string;
  id: string;
  /** Time until the drain's deadline, if this command has set a deadline. */
  drainTime: Nanos | undefined;
  /** The node's tasks before the drain. */
  initialTasks: readonly Task[];
}

/**
 * Shows the remaining tasks until all run on other nodes. Throws DRAIN_BLOCKED if some tasks cannot move, and
 * DRAIN_ENDED if the node is no longer drained or goes down, or if the deadline has long passed.
 */
export async function waitForDrain(
  app: App,
  { ref, id, drainTime, initialTasks }: DrainWaitOptions,
): Promise<ExitCode> {
  const { clock } = app.io;
  const nodeNames = await fetchNodeNames(app, true);
  const storedDeadline = parseTime((await app.cluster.getNode({ ref: id })).spec.drain_deadline);
  const remainingMs = drainTime === undefined ? storedDeadline - clock.now() : nanosToMillis(drainTime);
  const drainMonitor = new DrainMonitor(initialTasks);
  let remainingTasks = initialTasks;
  const maxStopTime = computeMaxStopTime(remainingTasks);
  /** When this command gives up. `remainingMs` is NaN if the drain has no deadline. */
  const deadline = Number.isNaN(remainingMs)
    ? Infinity
    : clock.monotonic() + Math.max(0, remainingMs) + maxStopTime + STOP_MARGIN_MS;
  const check = async (): Promise<PollResult> => {
    const node = await app.cluster.getNode({ ref: id });
    remainingTasks = await fetchRemainingTasks(app, id);
    if (node.spec.availability !== 'drain')
      throw swarmError('DRAIN_ENDED', { ref, why: 'it is no longer drained', left: remainingTasks.length });
    if (node.status.state === 'down')
      throw swarmError('DRAIN_ENDED', { ref, why: 'it is down', left: remainingTasks.length });
    const tasks = await listTasksOfServices(app, [
      ...drainMonitor.serviceIds,
      ...remainingTasks.map(({ service_id }) => service_id),
    ]);
    /**
     * Whether a pending task has an image that is never pulled, and so may be waiting for a node that has the image.
     * Only then does the monitor need the list of nodes.
     */
    const needsImages = tasks.some(({ spec, status }) => spec.container_spec.never_pull && status.state === 'pending');
    const nodes = needsImages ? (await app.cluster.listNodes({})).nodes : [];
    const verdict = drainMonitor.evaluate(node, tasks, nodes, clock.monotonic());
    if (verdict.is === 'blocked')
      throw swarmError('DRAIN_BLOCKED', {
        ref,
        reasons: verdict.reasons.join('. '),
        advice: adviseOnBlockedDrain(shellQuote(ref)),
      });
    if (verdict.is === 'done' && remainingTasks.length === 0) return { done: true, lines: [`${ref}: no task is left`] };
    const unreplaced = verdict.is === 'moving' ? verdict.unreplaced : [];
    const lines = [
      ...formatDrainProgress(node, tasks, (nodeId) => nodeNames.get(nodeId) ?? nodeId),
      ...unreplaced.map((task) => `${formatTaskName(task)}: has stopped; waiting until its replacement is healthy`),
    ];
    return { done: false, lines };
  };
  /** 'late' means that `deadline` has passed. */
  const outcome = await poll(app, chooseDisplay(app, {}), check, { deadline, isEager: true });
  if (outcome === 'done') return exitCodes.done;
  if (outcome === 'late')
    throw swarmError('DRAIN_ENDED', { ref, why: 'its deadline has passed', left: remainingTasks.length });
  app.io.err(`Operation continuing in background.\nUse \`swarm node ps ${shellQuote(ref)}\` to check progress.\n`);
  return exitCodes.interrupted;
}
