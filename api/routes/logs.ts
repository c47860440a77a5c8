/** Logs of services and tasks, in the Docker API's multiplexed stream format. */
import { rfc3339 } from '../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { Exchange, Route } from '../exchange.js';
import { flag } from '../../engine/http/query.js';
import { moment } from './events.js';

const STREAMS = { stdout: 1, stderr: 2, system: 3 } as const;
/** Since this API version, the content type shows whether the stream is multiplexed. */
const TYPED_SINCE = 42;

interface Subject {
  id: string;
  serviceId: string;
  tty: boolean;
}

export const serviceLogs: Route = async (exchange) => {
  const { reads, params, call } = exchange;
  const { id, spec } = await reads().getService({ ref: params.id ?? '' }, call);
  return stream(exchange, { id, serviceId: id, tty: spec.task_template.container_spec.tty });
};

export const taskLogs: Route = async (exchange) => {
  const { reads, params, call } = exchange;
  const { id, service_id: serviceId, spec } = await reads().getTask({ ref: params.id ?? '' }, call);
  return stream(exchange, { id, serviceId, tty: spec.container_spec.tty });
};

async function stream(exchange: Exchange, subject: Subject): Promise<undefined> {
  const { reads, query, response, call, api } = exchange;
  const [stdout, stderr] = [flag(query, 'stdout'), flag(query, 'stderr')];
  if (!stdout && !stderr)
    throw swarmError('BODY_UNREADABLE', { problem: 'Bad parameters: you must choose at least one stream' });
  const since = moment(query.get('since') ?? '');
  const options = {
    follow: flag(query, 'follow'),
    tail: tailOf(query.get('tail') ?? 'all'),
    since: since === undefined ? '' : rfc3339(since),
    stdout,
    stderr,
  };
  const withDetails = flag(query, 'details');
  const withTime = flag(query, 'timestamps');
  const frames = subject.tty ? 'raw' : 'multiplexed';

  response.writeHead(200, {
    'Content-Type': `application/vnd.docker.${api >= TYPED_SINCE ? frames : 'raw'}-stream`,
  });
  response.flushHeaders();
  const text = (line: LogLine): Buffer => {
    const time = withTime ? `${line.timestamp} ` : '';
    const details = withDetails ? `${detailsOf(line, subject)} ` : '';
    return Buffer.concat([Buffer.from(time + details), line.data, Buffer.from(subject.tty ? '\r\n' : '\n')]);
  };
  const missing: string[] = [];
  try {
    await reads().serviceLogs({ ref: subject.id, options, stack: null }, call, {
      write: ({ lines = [], notice = '', is_removed = false }) => {
        // `docker container prune` removes the containers of terminated tasks. Docker does not report them as missing
        // either.
        if (notice !== '' && !is_removed) missing.push(notice);
        const stream = (lines as LogLine[]).map((line) => framed(STREAMS[line.stream], text(line), subject.tty));
        return response.write(Buffer.concat(stream));
      },
      onDrain: (listener) => response.once('drain', listener),
    });
    // Not while following: the docker command treats this frame as an error and would stop, although the node may come
    // back.
    if (missing.length > 0 && !options.follow && !subject.tty) response.write(errorFrame(missing.join('; ')));
    response.end();
  } catch (error) {
    const reason = messageOf(error);
    if (!hasCode(error, 'CANCELLED')) exchange.log.info({ reason }, 'logs ended early');
    // Breaks the connection, since a clean end would tell the client that the logs are complete.
    if (subject.tty) response.destroy();
    else response.write(errorFrame(reason), () => response.destroy());
  }
  return undefined;
}

const errorFrame = (reason: string): Buffer =>
  framed(STREAMS.system, Buffer.from(`Error grabbing logs: ${reason}`), false);

function tailOf(text: string): number {
  if (text === 'all' || text === '') return -1;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw swarmError('BODY_UNREADABLE', { problem: 'tail value must be a positive integer or "all"' });
}

/**
 * Prepends the 8-byte header with the stream's id and the text's length. The output of a terminal has only one stream,
 * and no frames.
 */
function framed(stream: number, text: Buffer, tty: boolean): Buffer {
  if (tty) return text;
  const head = Buffer.alloc(8);
  head.writeUInt8(stream, 0);
  head.writeUInt32BE(text.length, 4);
  return Buffer.concat([head, text]);
}

/** Names the task that wrote the line. The docker command turns this into "web.1.abc@host". */
function detailsOf({ node_id, task_id }: LogLine, { serviceId }: Subject): string {
  return `com.docker.swarm.node.id=${node_id},com.docker.swarm.service.id=${serviceId},com.docker.swarm.task.id=${task_id}`;
}
