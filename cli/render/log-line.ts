/** Renders the log lines of services and stacks, each with a prefix that names its task and node. */
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { Task } from '../../proto/types.js';
import { shortenId } from '../../lib/human.js';
import { stripStackPrefix } from '../../model/labels.js';
import { escapeToOneLine } from './escape.js';

export interface LogLineFormat {
  timestamps: boolean;
  /** Omit the prefix. */
  raw: boolean;
  taskIds: boolean;
  /** Shorten task ids. */
  trunc: boolean;
}

/** The task that wrote a line. If `task` is undefined, only the task's id is known. */
export interface LineOrigin {
  id: string;
  task: Pick<Task, 'service_name' | 'slot' | 'node_id'> | undefined;
  node: string;
}

/** Returns the prefix of a log line, escaped for a terminal. */
export type LogPrefixer = (origin: LineOrigin) => string;

/** As in Docker, each line is prefixed with its task, and keeps its colours. */
export function renderLogLine(line: LogLine, origin: LineOrigin, prefixer: LogPrefixer, format: LogLineFormat): Buffer {
  const time = format.timestamps ? escapeToOneLine(`${line.timestamp} `) : '';
  return Buffer.concat([Buffer.from(time + (format.raw ? '' : prefixer(origin))), line.data, Buffer.from('\n')]);
}

export function renderLogLineJson({ timestamp, stream, data }: LogLine, { id, task, node }: LineOrigin): Buffer {
  const origin = { Service: task?.service_name ?? '', Slot: task?.slot ?? 0, TaskID: id, Node: node };
  return Buffer.from(`${JSON.stringify({ Time: timestamp, ...origin, Stream: stream, Text: data.toString() })}\n`);
}

/** Docker's prefixes, such as "web.2.q1w2e3r4t5y6@host-3    | ". They are aligned for slots up to `slotMax`. */
export function createServicePrefixer(slotMax: number, format: LogLineFormat): LogPrefixer {
  return (origin) => {
    const padding = Math.max(0, String(slotMax).length - String(origin.task?.slot ?? 0).length);
    return `${formatOrigin(origin, origin.task?.service_name ?? '', format)}${' '.repeat(padding)}    | `;
  };
}

/** ANSI colours that are legible on dark and light backgrounds. Red would look like an error. */
const COLOURS = ['36', '33', '32', '35', '34', '1;36', '1;33', '1;32', '1;35', '1;34'];

/**
 * Prefixes without the stack's name, and with a colour for each service. They are aligned for `knownOrigins`, and widen
 * when a longer name appears.
 */
export function createStackPrefixer(
  stack: string,
  knownOrigins: readonly LineOrigin[],
  format: LogLineFormat,
  hasColours: boolean,
): LogPrefixer {
  const getName = (origin: LineOrigin): string =>
    formatOrigin(origin, stripStackPrefix(stack, origin.task?.service_name ?? ''), format);
  const services = [...new Set(knownOrigins.flatMap(({ task }) => task?.service_name ?? []))].sort();
  let width = knownOrigins.reduce((widest, origin) => Math.max(widest, getName(origin).length), 0);
  return (origin) => {
    const name = getName(origin);
    width = Math.max(width, name.length);
    const prefix = `${name.padEnd(width)} |`;
    const service = origin.task?.service_name;
    if (!hasColours || service === undefined) return `${prefix} `;
    if (!services.includes(service)) services.push(service);
    return `\x1b[${COLOURS[services.indexOf(service) % COLOURS.length]}m${prefix}\x1b[0m `;
  };
}

function formatOrigin({ id, task, node }: LineOrigin, service: string, { taskIds, trunc }: LogLineFormat): string {
  const displayId = trunc ? shortenId(id) : id;
  const name = task && `${service}.${task.slot > 0 ? task.slot : shortenId(task.node_id)}`;
  return escapeToOneLine(`${name === undefined ? displayId : taskIds ? `${name}.${displayId}` : name}@${node}`);
}
