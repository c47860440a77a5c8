import type { IncomingMessage, ServerResponse } from 'node:http';
import { readChoiceLabels, computeShares, type VoteCounts } from './ballot.js';
import { countVotes, openDatabase } from './database.js';
import { renderResultPage } from './page.js';
import { send, serve, type ResponderInfo } from './serve.js';

/*
 * The service `result` of the example voting app: shows the current vote counts for the choices `a` and `b` on a page
 * that updates itself, and as JSON at /api. `info` says which container has answered.
 */

const POLL_MS = 500;

const choiceLabels = readChoiceLabels(process.env);
const database = openDatabase();
/** Open responses to /events. */
const subscribers = new Set<ServerResponse>();
let lastEvent = '';

async function handle(request: IncomingMessage, response: ServerResponse, info: ResponderInfo): Promise<void> {
  if (request.url === '/whoami') return send(response, 200, 'application/json', `${JSON.stringify(info)}\n`);
  if (request.url === '/events') return subscribe(request, response);
  if (request.url !== '/' && request.url !== '/api')
    return send(response, 404, 'text/plain', 'There is nothing here.\n');
  const counts = await countVotes(database);
  if (request.url === '/') return send(response, 200, 'text/html', renderResultPage(choiceLabels, counts, info));
  const body = { options: choiceLabels, counts, total: counts.a + counts.b, ...info };
  send(response, 200, 'application/json', `${JSON.stringify(body)}\n`);
}

/** Sends server-sent events (HTML Standard, 9.2). A browser reconnects by itself, possibly to another container. */
function subscribe(request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'text/event-stream', connection: 'close' });
  response.write(lastEvent || 'retry: 500\n\n');
  subscribers.add(response);
  request.once('close', () => subscribers.delete(response));
}

const formatEvent = (counts: VoteCounts): string =>
  `data: ${JSON.stringify({ counts, shares: computeShares(counts) })}\n\n`;

/** Reads the counts while browsers watch, and sends them when they have changed. */
async function pollCounts(): Promise<void> {
  try {
    const currentEvent = subscribers.size === 0 ? lastEvent : formatEvent(await countVotes(database));
    if (currentEvent !== lastEvent) for (const response of subscribers) response.write(currentEvent);
    lastEvent = currentEvent;
  } catch (error) {
    console.error(`no counts: ${error instanceof Error ? error.message : String(error)}`);
  }
  setTimeout(() => void pollCounts(), POLL_MS);
}

serve(handle, () => {
  for (const response of subscribers) response.end();
});
await pollCounts();
