/** Forwards a request for a container's log to the engine, and redacts each line of the response. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { readReply, type EngineClient } from '../client.js';
import { setHeaders } from '../http/headers.js';
import { parseFlag } from '../http/query.js';
import type { RequestTarget } from '../http/target.js';
import { buildFrame, ENGINE_ERROR_STREAM, STDERR, STDOUT } from '../streams/frames.js';
import { formatLogSince, LINE_PARTS_MAX, LogParser, redactLine, type EngineLogLine } from '../streams/logs.js';
import { sendEngineReply } from './translate.js';

/** How to redact the log of one container. */
export interface LogRedaction {
  redact: (line: string) => string;
  /** Whether the container has a terminal, whose output has no frames. */
  tty: boolean;
}

/** Returns undefined if the container's log has nothing to redact. Throws LOG_WITHHELD. */
export type FindLogRedaction = (containerId: string) => LogRedaction | undefined;

/** Returns the container, as the client has named it, if the request reads a container's log. */
export const parseLogRequest = (method: string | undefined, path: string): string | undefined =>
  method === 'GET' ? /^\/containers\/(.+)\/logs$/s.exec(path)?.[1] : undefined;

type OpenLog = (query: URLSearchParams) => Promise<IncomingMessage>;

/**
 * Engines count the parts of a long line as lines, so a tail may begin in the middle of a value, whose end would not be
 * recognized. The parts share their timestamp. So this returns a query for a longer tail, from the first line's time on.
 */
async function extendTailToLineStart(open: OpenLog, query: URLSearchParams, tty: boolean): Promise<URLSearchParams> {
  const tail = Number(query.get('tail'));
  if (!(tail > 0)) return query;
  const params = Object.fromEntries(query);
  const first = await readFirstLine(await open(new URLSearchParams({ ...params, follow: 'false' })), tty);
  if (!first?.timestamp) return query;
  return new URLSearchParams({
    ...params,
    since: formatLogSince(first.timestamp),
    tail: String(tail + LINE_PARTS_MAX),
  });
}

async function readFirstLine(source: IncomingMessage, tty: boolean): Promise<EngineLogLine | undefined> {
  if (source.statusCode !== 200) return void source.destroy();
  const parser = new LogParser({ tty });
  for await (const chunk of source) {
    const [line] = parser.push(chunk as Buffer);
    if (line) return line;
  }
  return parser.end()[0];
}

/**
 * The parts of a long line are joined, so that a value is found across them. `details` is not passed on, since the
 * engine would put its text between these parts.
 */
export async function forwardRedactedLogs(
  engine: EngineClient,
  { containerId, redact, tty }: LogRedaction & { containerId: string },
  { query, apiVersion }: Pick<RequestTarget, 'query' | 'apiVersion'>,
  response: ServerResponse,
): Promise<void> {
  const engineQuery = new URLSearchParams(query);
  engineQuery.set('timestamps', 'true');
  engineQuery.delete('details');
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  const open: OpenLog = (params) =>
    engine.open('GET', `/containers/${containerId}/logs?${params.toString()}`, {
      apiVersion,
      signal: disconnected.signal,
    });
  const source = await open(await extendTailToLineStart(open, engineQuery, tty));
  if (source.statusCode !== 200) return sendEngineReply({ response }, await readReply(source));
  setHeaders(response, source.rawHeaders, ['content-length']);
  response.writeHead(200).flushHeaders();

  const hasTimestamps = parseFlag(query, 'timestamps');
  const lineEnd = Buffer.from(tty ? '\r\n' : '\n');
  const encodeLine = (line: EngineLogLine): Buffer => {
    const prefix = Buffer.from(hasTimestamps ? `${line.timestamp} ` : '');
    const text = Buffer.concat([prefix, redactLine(line, redact).data, lineEnd]);
    return buildFrame(line.stream === 'stdout' ? STDOUT : STDERR, text, tty);
  };
  const redactLines = async function* (chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const parser = new LogParser({ tty });
    for await (const chunk of chunks) yield Buffer.concat(parser.push(chunk).map(encodeLine));
    yield Buffer.concat(parser.end().map(encodeLine));
    if (parser.failure !== undefined) yield buildFrame(ENGINE_ERROR_STREAM, Buffer.from(redact(parser.failure)), false);
  };
  // The headers are already sent, so closing the connection is the only way to report that the stream has failed.
  await pipeline(source, redactLines, response).catch(() => response.destroy());
}
