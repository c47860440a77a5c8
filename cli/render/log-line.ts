import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { Task } from '../../proto/types.js';
import { shortId } from '../../lib/human.js';
import { shortName } from '../../model/labels.js';
import { onOneLine } from './visible.js';

export interface LogFormat {
  timestamps: boolean;
  raw: boolean;
  taskIds: boolean;
  trunc: boolean;
}

/** The task that wrote a line. If `task` is undefined, only the task's id is known. */
export interface LineOrigin {
  id: string;
  task: Pick<Task, 'service_name' | 'slot' | 'node_id'> | undefined;
  node: string;
}

/** Returns the prefix of a log line, escaped for a terminal. */
export type Marker = (origin: LineOrigin) => string;

/** As in Docker, each line is prefixed with its task, and keeps its colours. */
export function renderLogLine(line: LogLine, origin: LineOrigin, marker: Marker, format: LogFormat): Buffer {
  const time = format.timestamps ? onOneLine(`${line.timestamp} `) : '';
  return Buffer.concat([Buffer.from(time + (format.raw ? '' : marker(origin))), line.data, Buffer.from('\n')]);
}

export function logLineJson({ timestamp, stream, data }: LogLine, { id, task, node }: LineOrigin): Buffer {
  const origin = { Service: task?.service_name ?? '', Slot: task?.slot ?? 0, TaskID: id, Node: node };
  return Buffer.from(`${JSON.stringify({ Time: timestamp, ...origin, Stream: stream, Text: data.toString() })}\n`);
}

/** Docker's prefixes, such as "web.2.q1w2e3r4t5y6@host-3    | ". They are aligned for slots up to `slotMax`. */
export function serviceMarker(slotMax: number, format: LogFormat): Marker {
  return (origin) => {
    const padding = Math.max(0, String(slotMax).length - String(origin.task?.slot ?? 0).length);
    return `${originName(origin, origin.task?.service_name ?? '', format)}${' '.repeat(padding)}    | `;
  };
}

/** ANSI colours that are legible on dark and light backgrounds. Red would look like an error. */
const COLOURS = ['36', '33', '32', '35', '34', '1;36', '1;33', '1;32', '1;35', '1;34'];

/**
 * Prefixes without the stack's name, and with a colour for each service. They are aligned for the `known` origins, and
 * widen when a longer name appears.
 */
export function stackMarker(
  stack: string,
  known: readonly LineOrigin[],
  format: LogFormat,
  hasColours: boolean,
): Marker {
  const nameOf = (origin: LineOrigin): string =>
    originName(origin, shortName(stack, origin.task?.service_name ?? ''), format);
  const services = [...new Set(known.flatMap(({ task }) => task?.service_name ?? []))].sort();
  let width = known.reduce((most, origin) => Math.max(most, nameOf(origin).length), 0);
  return (origin) => {
    const name = nameOf(origin);
    width = Math.max(width, name.length);
    const mark = `${name.padEnd(width)} |`;
    const service = origin.task?.service_name;
    if (!hasColours || service === undefined) return `${mark} `;
    if (!services.includes(service)) services.push(service);
    return `\x1b[${COLOURS[services.indexOf(service) % COLOURS.length]}m${mark}\x1b[0m `;
  };
}

function originName({ id, task, node }: LineOrigin, service: string, { taskIds, trunc }: LogFormat): string {
  const shown = trunc ? shortId(id) : id;
  const name = task && `${service}.${task.slot > 0 ? task.slot : shortId(task.node_id)}`;
  return onOneLine(`${name === undefined ? shown : taskIds ? `${name}.${shown}` : name}@${node}`);
}
