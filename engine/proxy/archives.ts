/**
 * Forwards downloads of file and image archives, which may have any size. The response goes to the client unparsed,
 * with the engine's own headers and chunking. Parsing and re-encoding it at every hop would cost more than all other
 * work.
 */
import type { Agent, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { must } from '../../lib/assert.js';
import { throttleBulkStream } from '../../lib/bulk-throttle.js';
import type { Clock } from '../../lib/clock.js';
import { pipeBuffered } from '../../lib/buffered-pipe.js';
import { formatHttpHead } from '../http/headers.js';

const ARCHIVE_PATH = /^(\/v[\d.]+)?\/(containers\/[^/]+\/(archive|export)|images\/(.+\/)?get)(\?|$)/;

/**
 * Whether the request is an archive download that can be forwarded unparsed. That needs HTTP/1.1, since HTTP/1.0
 * clients do not understand chunked encoding. It also needs the client's socket, which is null while earlier responses
 * still use it.
 */
export const isArchiveDownload = ({ req: { method, httpVersion }, socket }: ServerResponse, path: string): boolean =>
  method === 'GET' && httpVersion === '1.1' && socket !== null && ARCHIVE_PATH.test(path);

interface Download {
  agent: Agent;
  path: string;
  /** Headers of a request without a body. */
  headers: Readonly<Record<string, string | string[]>>;
  clock: Clock;
}

/** Both connections close after the response. Resolves when the response begins. Rejects if there is none. */
export async function forwardArchive(
  response: ServerResponse,
  { agent, path, headers, clock }: Download,
): Promise<void> {
  const engine = await openConnection(agent);
  response.on('close', () => engine.destroy()); // the client has disconnected, or has everything
  if (response.destroyed) return void engine.destroy();
  const lines = Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((value) => [name, value] as const),
  );
  engine.write(formatHttpHead(`GET ${path} HTTP/1.1`, [...lines, ['Connection', 'close']]), 'latin1');
  await waitForFirstBytes(engine);
  const client = must(response.socket, 'the connection of a client that is there');
  void pipeBuffered(throttleBulkStream(engine), client, clock).then(
    () => client.destroy(),
    () => undefined, // incomplete: the client notices that the last chunk is missing
  );
}

function openConnection(agent: Agent): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket = agent.createConnection({}, (error, stream) => (error ? reject(error) : resolve(stream)));
    if (socket) resolve(socket);
  });
}

function waitForFirstBytes(engine: Duplex): Promise<void> {
  return new Promise((resolve, reject) => {
    engine.once('readable', resolve);
    engine.on('error', reject).on('close', () => reject(new Error('it hung up without an answer')));
  });
}
