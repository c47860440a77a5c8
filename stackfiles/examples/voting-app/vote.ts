import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { parseChoice, formatCookies, parseCookies, encodeVote, readChoiceLabels, QUEUE } from './ballot.js';
import { renderVotePage } from './page.js';
import { createQueue } from './queue.js';
import { send, serve, type ResponderInfo } from './serve.js';

/* The service `vote`: a page with two buttons. A vote counts once Redis has it. */

const FORM_MAX = 1000;
const QUEUE_TIMEOUT_MS = 10_000;

const options = readChoiceLabels(process.env);
const queue = createQueue(QUEUE_TIMEOUT_MS);

async function handle(request: IncomingMessage, response: ServerResponse, info: ResponderInfo): Promise<void> {
  if (request.url === '/whoami') return send(response, 200, 'application/json', `${JSON.stringify(info)}\n`);
  if (request.url !== '/') return send(response, 404, 'text/plain', 'There is nothing here.\n');
  if (request.method === 'POST') return handleVote(request, response);
  const { choice } = parseCookies(request.headers.cookie);
  send(response, 200, 'text/html', renderVotePage(options, choice, info));
}

async function handleVote(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const choice = parseChoice(await readBody(request));
  if (choice === undefined) return send(response, 400, 'text/plain', 'Vote for a or b.\n');
  const { voter = randomUUID() } = parseCookies(request.headers.cookie);
  await withTimeout(QUEUE_TIMEOUT_MS, queue.lPush(QUEUE, encodeVote({ voter, choice, at: Date.now() })));
  response.setHeader('set-cookie', formatCookies(voter, choice));
  response.setHeader('location', '/');
  send(response, 303, 'text/plain', 'Taken.\n');
}

async function readBody(request: IncomingMessage): Promise<string> {
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) {
    body += String(chunk);
    if (body.length > FORM_MAX) throw new Error(`a form of more than ${FORM_MAX} characters`);
  }
  return body;
}

/**
 * Rejects if the work takes longer. The voter then sees a request to try again. A repeated vote is harmless, because
 * only the last vote of a voter counts.
 */
async function withTimeout<T>(ms: number, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`redis has not answered after ${ms} ms`)), ms);
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

serve(handle);
await queue.connect();
