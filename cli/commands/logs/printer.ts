/** Prints log lines with the names of their tasks and nodes, and tracks whether any lines were missing. */
import type { Millis } from '../../../lib/clock.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { ServiceLogsRequestInput } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { waitingFor } from '../../progress/waiting.js';
import { logLineJson, renderLogLine, type LineOrigin, type LogFormat, type Marker } from '../../render/log-line.js';
import { asLines } from '../../render/visible.js';
import { nodeNames } from '../shared.js';
import type { LogFlags } from './flags.js';

/** The stack, service or task whose logs a command shows. */
export interface LogSource {
  scope: LogScope;
  /** Undefined if the target has been removed. */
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
  marker: (format: LogFormat, known: readonly LineOrigin[]) => Marker;
}

export interface Printer {
  /** Prints lines. A task that started after the command is looked up when its first line arrives. */
  print(lines: readonly LogLine[]): Promise<void>;
  /** Records the names of tasks that the cluster may already have removed. */
  learn(origins: readonly LogOrigin[]): void;
  /** Prints why some lines are missing. */
  lack(reason: string): void;
  nodeName(id: string): string;
  /** False once `reportMissing` has been called. */
  readonly isWhole: boolean;
}

const LOOK_PAUSE: Millis = 10_000;

export async function printerFor(app: App, { live, marker: markerFor }: LogSource, flags: LogFlags): Promise<Printer> {
  const { io } = app;
  const nodes = await nodeNames(app, flags.resolve);
  const nodeName = (id: string): string => nodes.get(id) ?? id;
  const known = live?.tasks ?? [];
  const tasks = new Map<string, LineOrigin['task']>(known.map((task) => [task.id, task]));
  const { timestamps = false, raw = false, trunc } = flags;
  // The access log lines of a node's proxy belong to no task.
  const format: LogFormat = { timestamps, raw, trunc, taskIds: flags.taskIds && !flags.requests };
  const originOf = (id: string, nodeId: string): LineOrigin => ({ id, task: tasks.get(id), node: nodeName(nodeId) });
  const marker = markerFor(
    format,
    known.map(({ id, node_id }) => originOf(id, node_id)),
  );
  let lookFrom = -Infinity;
  /** If the lookup fails, lines show their task's id instead of its name. */
  const lookUp = async (): Promise<void> => {
    if (!live || io.clock.monotonic() < lookFrom) return;
    try {
      for (const task of await live.listTasks()) tasks.set(task.id, task);
    } catch (error) {
      if (waitingFor(error) === undefined) throw error;
      lookFrom = io.clock.monotonic() + LOOK_PAUSE;
    }
  };
  let isWhole = true;
  return {
    async print(lines) {
      for (const line of lines) {
        if (!raw && !tasks.has(line.task_id)) await lookUp();
        const origin = originOf(line.task_id, line.node_id);
        if (flags.format === 'json') io.out(logLineJson(line, origin));
        else io[line.stream === 'stderr' ? 'err' : 'out'](renderLogLine(line, origin, marker, format));
      }
      await io.drained();
    },
    learn(origins) {
      for (const origin of origins) if (!tasks.has(origin.task_id)) tasks.set(origin.task_id, origin);
    },
    lack(reason) {
      io.err(asLines([reason]));
      isWhole = false;
    },
    nodeName,
    get isWhole() {
      return isWhole;
    },
  };
}
