/** What `service logs` and `stack logs` share: the flags, and the way from the managers' stream to the output. */
import type { Command } from 'commander';
import type { Millis } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { ServiceLogsRequestInput } from '../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { Task } from '../../proto/types.js';
import type { App } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { parseCount, parseMoment } from '../flags/units.js';
import { waitingFor } from '../progress/waiting.js';
import { renderLogLine, type LineOrigin, type LogFormat, type Marker } from '../render/log-line.js';
import { logStream } from './log-stream.js';
import { MergedLines, withEndOfPast } from './merged-lines.js';
import { nodeNames } from './shared.js';

export interface LogFlags {
  follow?: boolean;
  tail: string;
  since?: string;
  timestamps?: boolean;
  trunc: boolean;
  taskIds: boolean;
  resolve: boolean;
  raw?: boolean;
}

export function addLogOptions(command: Command): Command {
  return command
    .option('-f, --follow', 'Follow log output')
    .option('-n, --tail <lines>', 'Number of lines to show from the end of the logs', 'all')
    .option(
      '--since <time>',
      'Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative (e.g. "42m" for 42 minutes)',
    )
    .option('-t, --timestamps', 'Show timestamps')
    .option('--no-trunc', 'Do not truncate output')
    .option('--no-task-ids', 'Do not include task IDs in output')
    .option('--no-resolve', 'Do not map IDs to Names in output')
    .option('--raw', 'Print log lines as they are');
}

export const LOGS_HELP = `--tail counts the lines of each task; of tasks that start later, --follow shows all lines. Without --follow, the lines are
sorted by time, and the exit code is 1 if some could not be read.`;

export interface LogSource {
  selector: Pick<ServiceLogsRequestInput, 'ref' | 'stack'>;
  /** The tasks that it has at the beginning. */
  tasks: readonly Task[];
  /** Returns the tasks that it has by now. */
  listTasks: () => Promise<Task[]>;
  marker: (format: LogFormat, known: readonly LineOrigin[]) => Marker;
}

/** How long to wait after a failed lookup of a task. */
const LOOK_PAUSE: Millis = 10_000;

/** Prints the past sorted by time, and with --follow the later lines as they arrive. */
export async function printLogs(app: App, source: LogSource, flags: LogFlags): Promise<ExitCode> {
  const print = await printerFor(app, source, flags);
  const request = {
    ...source.selector,
    options: {
      follow: flags.follow === true,
      tail: flags.tail === 'all' ? -1 : parseCount('--tail', flags.tail),
      since: flags.since === undefined ? '' : parseMoment('--since', flags.since, app.io.clock),
      stdout: true,
      stderr: true,
    },
  };
  const interrupt = new AbortController();
  const forget = app.io.onInterrupt(() => interrupt.abort());
  const responses = logStream(app, request, interrupt.signal);
  let past: MergedLines | undefined = new MergedLines();
  let isWhole = true;
  try {
    for await (const response of flags.follow ? withEndOfPast(responses, app.io.clock) : responses) {
      if (response === 'end of past') {
        await print(past?.rest() ?? []);
        past = undefined;
        continue;
      }
      if (response.notice !== '') {
        app.io.err(`${response.notice}\n`);
        isWhole = false;
      }
      await print(past ? past.take(response.lines) : response.lines);
    }
    if (interrupt.signal.aborted) return exitCodes.interrupted;
    await print(past?.rest() ?? []);
  } catch (error) {
    await print(past?.rest() ?? []).catch(() => {
      throw error; // the same problem may prevent the lookup of task names
    });
    throw error;
  } finally {
    forget();
  }
  return isWhole || flags.follow ? exitCodes.done : exitCodes.failed;
}

/** Returns a function that prints lines. It looks up tasks that started later when their first line arrives. */
async function printerFor(app: App, source: LogSource, flags: LogFlags) {
  const { io } = app;
  const nodes = await nodeNames(app, flags.resolve);
  const tasks = new Map(source.tasks.map((task) => [task.id, task]));
  const { timestamps = false, raw = false, taskIds, trunc } = flags;
  const format: LogFormat = { timestamps, raw, taskIds, trunc };
  const originOf = (id: string, nodeId: string): LineOrigin => ({
    id,
    task: tasks.get(id),
    node: nodes.get(nodeId) ?? nodeId,
  });
  const marker = source.marker(
    format,
    source.tasks.map(({ id, node_id }) => originOf(id, node_id)),
  );
  let lookFrom = -Infinity;
  /** Looks up a task's name. Without it, the lines show the task's id. */
  const learn = async (taskId: string): Promise<void> => {
    if (raw || tasks.has(taskId) || io.clock.monotonic() < lookFrom) return;
    try {
      for (const task of await source.listTasks()) tasks.set(task.id, task);
    } catch (error) {
      if (waitingFor(error) === undefined) throw error;
      lookFrom = io.clock.monotonic() + LOOK_PAUSE;
    }
  };
  return async (lines: readonly LogLine[]): Promise<void> => {
    for (const line of lines) {
      await learn(line.task_id);
      const text = renderLogLine(line, originOf(line.task_id, line.node_id), marker, format);
      if (line.stream === 'stderr') io.err(text);
      else io.out(text);
    }
    await io.drained();
  };
}
