/**
 * Checks a task's readiness with an HTTP GET request. The request comes from this host, so the image needs no HTTP
 * client.
 */
import { get, type IncomingMessage } from 'node:http';
import { cut } from '../../lib/cut.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import { HIDDEN } from '../../model/access/open-keys.js';
import { CUT_MARK, type TextRedactor } from '../../model/variables/redact.js';
import type { Probe, Target } from './checker.js';
import type { ProbeResult } from './readiness.js';

export const httpProbe =
  ({ check: { path, port, timeout }, addresses }: Target, redact: TextRedactor): Probe =>
  async (signal) => {
    // Leave out the path: it may contain a token, and everybody who may list tasks can read the failure.
    const asked = `GET on port ${port}`;
    let said = 'the task has no address';
    // A program may listen on only one of its addresses, such as that of its host name.
    for (const host of addresses) {
      try {
        return await judge(await request({ host, port, path, signal }), asked, path, redact);
      } catch (error) {
        if (signal.aborted) return { how: `${asked} got no answer within ${formatDuration(timeout)}`, said: '' };
        said = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? 'connection refused' : messageOf(error);
      }
    }
    return { how: `${asked} failed: ${said}`, said: '' };
  };

function request(to: { host: string; port: number; path: string; signal: AbortSignal }): Promise<IncomingMessage> {
  // Frameworks that reject unknown host names usually accept localhost. Each check opens a new connection, to show that
  // the task still accepts connections.
  const headers = { Host: `localhost:${to.port}`, 'User-Agent': 'swarm-ready' };
  return new Promise((resolve, reject) => get({ ...to, headers, agent: false }, resolve).on('error', reject));
}

/** Enough for a typical response, so that the task seldom sees its client disconnect early. */
const BODY_BYTES_MAX = 16 * 1024;

async function judge(
  response: IncomingMessage,
  asked: string,
  path: string,
  redact: TextRedactor,
): Promise<ProbeResult> {
  const { statusCode: status = 0, headers } = response;
  const body = await beginningOf(response);
  if (status >= 200 && status < 300) return 'passed';
  const how = `${asked} answered ${status}`;
  if (status >= 300 && status < 400) return { how, said: 'redirects are not followed' };
  const isPage = headers['content-type']?.includes('html') ?? body.trimStart().startsWith('<');
  if (isPage) return { how, said: '' };
  // Hide the path, since many frameworks echo a path that they do not know.
  const text = path === '/' ? redact(body) : redact(body).replaceAll(path, HIDDEN);
  return { how, said: cut(text.replace(/[\s\p{Cc}]+/gu, ' ').trim(), limits.ready_said_bytes_max) };
}

/** Reads until the body ends or is long enough, and closes the connection. */
async function beginningOf(response: IncomingMessage): Promise<string> {
  let body = Buffer.alloc(0);
  for await (const chunk of response) {
    body = Buffer.concat([body, chunk as Buffer]);
    if (body.length >= BODY_BYTES_MAX) return body.subarray(0, BODY_BYTES_MAX).toString() + CUT_MARK;
  }
  return body.toString();
}
