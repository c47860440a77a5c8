/** Prints log lines with the names of their tasks and nodes, and tracks whether any lines were missing. */
import type { Millis } from '../../../lib/clock.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { ServiceLogsRequestInput } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { describeTransientError } from '../../progress/waiting.js';
import {
  renderLogLineJson,
  renderLogLine,
  type LineOrigin,
  type LogLineFormat,
  type LogPrefixer,
} from '../../render/log-line.js';
import { joinLines } from '../../render/escape.js';
import { fetchNodeNames } from '../shared.js';
import type { LogFlags } from './flags.js';

/** The stack, service or task whose logs a command shows. */
export interface LogTarget {
  /** Selects the target's lines in the logs that the nodes store. */
  scope: LogScope;
  /** How to reach the logs of the running containers. Undefined if the target has been removed. */
  live:
    | undefined
    | {
        selector: Pick<ServiceLogsRequestInput, 'ref' | 'stack'>;
        /** The target's tasks when the command starts. */
        tasks: readonly Task[];
        /** Returns the target's current tasks. */
        listTasks: () => Promise<Task[]>;
      };
  /** Creates the function that formats the prefix of each line, which names the line's task and node. */
  createMarker: (format: LogLineFormat, initialTasks: readonly LineOrigin[]) => LogPrefixer;
}

export interface LogPrinter {
  /** Prints lines. A task that started after the command is looked up when its first line arrives. */
  print(lines: readonly LogLine[]): Promise<void>;
  /** Records the names of tasks that the cluster may already have removed. */
  addOrigins(origins: readonly LogOrigin[]): void;
  /** Prints why some lines are missing. */
  reportMissing(reason: string): void;
  getNodeName(id: string): string;
  /** False once `reportMissing` has been called. */
  readonly isComplete: boolean;
}

const LOOKUP_RETRY_DELAY: Millis = 10_000;

export async function createLogPrinter(
  app: App,
  { live, createMarker }: LogTarget,
  flags: LogFlags,
): Promise<LogPrinter> {
  const { io } = app;
  const nodes = await fetchNodeNames(app, flags.resolve);
  const getNodeName = (id: string): string => nodes.get(id) ?? id;
  const initialTasks = live?.tasks ?? [];
  const tasks = new Map<string, LineOrigin['task']>(initialTasks.map((task) => [task.id, task]));
  const { timestamps = false, raw = false, trunc } = flags;
  // With --requests, the lines are the access log of the nodes' reverse proxies. They belong to no task, so no task ids
  // are shown.
  const format: LogLineFormat = { timestamps, raw, trunc, taskIds: flags.taskIds && !flags.requests };
  const getOrigin = (id: string, nodeId: string): LineOrigin => ({
    id,
    task: tasks.get(id),
    node: getNodeName(nodeId),
  });
  const prefixer = createMarker(
    format,
    initialTasks.map(({ id, node_id }) => getOrigin(id, node_id)),
  );
  let nextLookupAt = -Infinity;
  /** If the lookup fails, lines show their task's id instead of its name. */
  const refreshTasks = async (): Promise<void> => {
    if (!live || io.clock.monotonic() < nextLookupAt) return;
    try {
      for (const task of await live.listTasks()) tasks.set(task.id, task);
    } catch (error) {
      if (describeTransientError(error) === undefined) throw error;
      nextLookupAt = io.clock.monotonic() + LOOKUP_RETRY_DELAY;
    }
  };
  let isComplete = true;
  return {
    async print(lines) {
      for (const line of lines) {
        if (!raw && !tasks.has(line.task_id)) await refreshTasks();
        const origin = getOrigin(line.task_id, line.node_id);
        if (flags.format === 'json') io.out(renderLogLineJson(line, origin));
        else io[line.stream === 'stderr' ? 'err' : 'out'](renderLogLine(line, origin, prefixer, format));
      }
      await io.drained();
    },
    addOrigins(origins) {
      for (const origin of origins) if (!tasks.has(origin.task_id)) tasks.set(origin.task_id, origin);
    },
    reportMissing(reason) {
      io.err(joinLines([reason]));
      isComplete = false;
    },
    getNodeName,
    get isComplete() {
      return isComplete;
    },
  };
}
