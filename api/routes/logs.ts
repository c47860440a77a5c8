/**
 * The Docker API's endpoints for the logs of services and tasks, in Docker's multiplexed stream format. An `exchange`
 * is one HTTP request with its response: `reads()` is the client for reading from the cluster, and `api` is the minor
 * API version of the request.
 */
import { formatRfc3339 } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { parseFlag } from '../../engine/http/query.js';
import { buildFrame } from '../../engine/streams/frames.js';
import { parseTimeParameter } from './events.js';

const STREAM_IDS = { stdout: 1, stderr: 2, system: 3 } as const;
/** Since this API version (1.42), the content type shows whether the stream is multiplexed. */
const MULTIPLEXED_TYPE_SINCE = 42;

interface LogSource {
  id: string;
  serviceId: string;
  tty: boolean;
}

export const streamServiceLogs: RouteHandler = async (exchange) => {
  const { reads, params, call } = exchange;
  const { id, spec } = await reads().getService({ ref: params.id ?? '' }, call);
  return streamLogs(exchange, { id, serviceId: id, tty: spec.task_template.container_spec.tty });
};

export const streamTaskLogs: RouteHandler = async (exchange) => {
  const { reads, params, call } = exchange;
  const { id, service_id: serviceId, spec } = await reads().getTask({ ref: params.id ?? '' }, call);
  return streamLogs(exchange, { id, serviceId, tty: spec.container_spec.tty });
};

async function streamLogs(exchange: ApiExchange, source: LogSource): Promise<undefined> {
  const { reads, query, response, call, api } = exchange;
  const [stdout, stderr] = [parseFlag(query, 'stdout'), parseFlag(query, 'stderr')];
  if (!stdout && !stderr)
    throw swarmError('BODY_UNREADABLE', { problem: 'Bad parameters: you must choose at least one stream' });
  const since = parseTimeParameter(query.get('since') ?? '');
  const options = {
    follow: parseFlag(query, 'follow'),
    tail: parseTail(query.get('tail') ?? 'all'),
    since: since === undefined ? '' : formatRfc3339(since),
    stdout,
    stderr,
  };
  const withDetails = parseFlag(query, 'details');
  const withTime = parseFlag(query, 'timestamps');
  const streamType = source.tty ? 'raw' : 'multiplexed';

  response.writeHead(200, {
    'Content-Type': `application/vnd.docker.${api >= MULTIPLEXED_TYPE_SINCE ? streamType : 'raw'}-stream`,
  });
  response.flushHeaders();
  const formatLine = (line: LogLine): Buffer => {
    const time = withTime ? `${line.timestamp} ` : '';
    const details = withDetails ? `${formatDetails(line, source)} ` : '';
    return Buffer.concat([Buffer.from(time + details), line.data, Buffer.from(source.tty ? '\r\n' : '\n')]);
  };
  const notices: string[] = [];
  try {
    await reads().serviceLogs({ ref: source.id, options, stack: null }, call, {
      write: ({ lines = [], notice = '', is_removed = false }) => {
        // A notice says why lines are missing, such as an unreachable node. A notice about a removed container is
        // dropped: `docker container prune` removes the containers of terminated tasks, and Docker does not report
        // their missing logs either.
        if (notice !== '' && !is_removed) notices.push(notice);
        const encodedLines = (lines as LogLine[]).map((line) =>
          buildFrame(STREAM_IDS[line.stream], formatLine(line), source.tty),
        );
        return response.write(Buffer.concat(encodedLines));
      },
      onDrain: (listener) => response.once('drain', listener),
    });
    // Notices are not sent while following: the docker command treats this frame as an error and would stop, although
    // the node may come back.
    if (notices.length > 0 && !options.follow && !source.tty) response.write(buildErrorFrame(notices.join('; ')));
    response.end();
  } catch (error) {
    const reason = getErrorMessage(error);
    if (!hasCode(error, 'CANCELLED')) exchange.log.info({ reason }, 'logs ended early');
    // Breaks the connection, since a clean end would tell the client that the logs are complete.
    if (source.tty) response.destroy();
    else response.write(buildErrorFrame(reason), () => response.destroy());
  }
  return undefined;
}

const buildErrorFrame = (reason: string): Buffer =>
  buildFrame(STREAM_IDS.system, Buffer.from(`Error grabbing logs: ${reason}`), false);

/** Returns the number of last lines to send, or -1 for all lines. */
function parseTail(text: string): number {
  if (text === 'all' || text === '') return -1;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw swarmError('BODY_UNREADABLE', { problem: 'tail value must be a positive integer or "all"' });
}

/** Names the task that wrote the line. The docker command turns this into "web.1.abc@host". */
function formatDetails({ node_id, task_id }: LogLine, { serviceId }: LogSource): string {
  return `com.docker.swarm.node.id=${node_id},com.docker.swarm.service.id=${serviceId},com.docker.swarm.task.id=${task_id}`;
}
