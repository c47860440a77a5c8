/**
 * Asks an HTTPS server for the head of a branch, by gitprotocol-http(5). A run of git would cost many times as much,
 * mostly to load its libraries and to connect. Logins, redirects and certificates are handled as git does for the fetch.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { createSecureContext } from 'node:tls';
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { runWithTimeout } from '../../lib/timeout.js';
import { parseRetryAfterHeader } from '../../manager/monitoring/channels/http.js';
import { GitRefusal } from '../../manager/services/follows/runner.js';
import { findTokenUser, parseGitRemote } from '../../model/follow/remote.js';
import type { StackFollow } from '../../proto/types.js';
import { encodePacket, FLUSH_PACKET, DELIMITER_PACKET, readPackets } from './packets.js';
import { summarizeOutput, TIMEOUT_TEXT } from './programs.js';

const DISCOVERY_PATH = '/info/refs?service=git-upload-pack';
/** Some servers answer with web pages unless the client's name begins with "git/". */
const HEADERS = { 'User-Agent': 'git/2 (swarm)', 'Git-Protocol': 'version=2', 'Cache-Control': 'no-cache' };
const REDIRECTS_MAX = 20;
/** Longer than the time between the polls of a quiet stack. */
const IDLE_TIME: Millis = 30_000;
const OBJECT_ID = /^(?:[\da-f]{40}|[\da-f]{64})$/;

interface Connection {
  agent: Agent;
  signal: AbortSignal;
  /** The repository, after any redirects. */
  base: string;
  /** The stack's server, and the login that only it gets. "": the stack has no token. */
  own: { origin: string; authorization: string };
  isLoginNeeded: boolean;
  now: Millis;
}

export class HttpsRefs {
  readonly #clock: Clock;
  readonly #systemCaFiles: readonly string[];
  /** By the certificates that they trust. */
  readonly #agents = new Map<string, Agent>();

  /** Of `systemCaFiles`, the first that exists counts. */
  constructor(clock: Clock, systemCaFiles: readonly string[]) {
    this.#clock = clock;
    this.#systemCaFiles = systemCaFiles;
  }

  /** Returns undefined if the repository has no such ref. Throws GIT_UNREACHABLE. */
  async find(follow: StackFollow, ref: string, signal: AbortSignal): Promise<string | undefined> {
    const agent = this.#getAgent(follow.spec.ca_certificate || (await this.#readSystemCas()));
    return runWithTimeout(this.#clock, { ms: limits.follow_poll_ms, signal }, (limited) =>
      findRef(follow, ref, { agent, signal: limited, now: this.#clock.now() }).catch((error: unknown) => {
        signal.throwIfAborted();
        const cause = error instanceof AggregateError ? (error.errors[0] as unknown) : error;
        // Node.js advises a flag of its own for an unknown authority.
        const text = limited.aborted ? TIMEOUT_TEXT : getErrorMessage(cause).replace(/; if the root CA .*/s, '');
        throw swarmError(
          'GIT_UNREACHABLE',
          { what: follow.spec.url, detail: summarizeOutput(text) },
          { cause: error instanceof GitRefusal ? error : new Error(text) },
        );
      }),
    );
  }

  /** Reads them each time, as git does, so that a new authority needs no restart. */
  async #readSystemCas(): Promise<string> {
    for (const path of this.#systemCaFiles) {
      const [result] = await Promise.allSettled([readFile(path, 'latin1')]);
      if (result.status === 'fulfilled') return result.value;
    }
    return '';
  }

  #getAgent(ca: string): Agent {
    for (const [known, agent] of this.#agents) if (known === ca) return agent;
    // Its idle connections close by themselves.
    if (this.#agents.size > limits.followed_stacks_max) this.#agents.clear();
    const secureContext = createSecureContext({ ca: [ca], allowPartialTrustChain: true });
    const agent = new Agent({ keepAlive: true, timeout: IDLE_TIME, secureContext });
    this.#agents.set(ca, agent);
    return agent;
  }
}

/** The server chooses the protocol's version. With version 2 it sends only the ref that is asked for, and else all. */
async function findRef(
  follow: StackFollow,
  ref: string,
  options: Pick<Connection, 'agent' | 'signal' | 'now'>,
): Promise<string | undefined> {
  const { connection, response } = await discover(follow, options);
  let [isVersion2, format] = [false, ''];
  for await (const line of readLines(connection, response, 'advertisement')) {
    if (line === 'version 2') isVersion2 = true;
    else if (line.startsWith('object-format=')) format = encodePacket(line);
    // Leaving early spares the download of the pull requests and tags, which come after the branches.
    else if (matchRef(line, ref)) return matchRef(line, ref);
  }
  if (!isVersion2) return undefined;
  const body = [
    encodePacket('command=ls-refs'),
    format,
    DELIMITER_PACKET,
    encodePacket(`ref-prefix ${ref}`),
    FLUSH_PACKET,
  ];
  let head: string | undefined;
  const result = await sendWithLogin(connection, '/git-upload-pack', body.join(''));
  for await (const line of readLines(connection, result, 'result')) head ??= matchRef(line, ref);
  return head;
}

function matchRef(line: string, ref: string): string | undefined {
  const [id = '', name] = line.split(/[ \0]/, 2);
  return name === ref && OBJECT_ID.test(id) ? id : undefined;
}

async function discover(
  { spec, credentials }: StackFollow,
  options: Pick<Connection, 'agent' | 'signal' | 'now'>,
): Promise<{ connection: Connection; response: IncomingMessage }> {
  const { origin, pathname } = new URL(spec.url);
  const token = credentials?.token ?? '';
  const login = Buffer.from(`${findTokenUser(parseGitRemote(spec.url))}:${token}`).toString('base64');
  const own = { origin, authorization: token && `Basic ${login}` };
  const connection: Connection = { ...options, own, base: origin + pathname.replace(/\/+$/, ''), isLoginNeeded: false };
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const response = await sendWithLogin(connection, DISCOVERY_PATH);
    const { statusCode = 0, headers } = response;
    if (statusCode < 300 || statusCode >= 400 || headers.location === undefined) return { connection, response };
    await readText(response);
    const target = new URL(headers.location, connection.base + DISCOVERY_PATH);
    const path = target.pathname + target.search;
    if (target.protocol !== 'https:' || !path.endsWith(DISCOVERY_PATH))
      throw new Error(
        `the server redirects to ${target.origin}${target.pathname}, which is no repository with https://`,
      );
    connection.base = target.origin + path.slice(0, -DISCOVERY_PATH.length);
  }
  throw new Error('the server redirects in a circle');
}

const findLogin = ({ base, own }: Connection): string => (new URL(base).origin === own.origin ? own.authorization : '');

/**
 * Gives the token only after a refusal, so that an expired one does no harm at a public repository. A server may refuse
 * any request without a login, also for its rate limit.
 */
async function sendWithLogin(connection: Connection, path: string, body?: string): Promise<IncomingMessage> {
  const response = await send(connection, path, body);
  const isRefused = [401, 403, 429].includes(response.statusCode ?? 0);
  if (!isRefused || connection.isLoginNeeded || findLogin(connection) === '') return response;
  await readText(response);
  connection.isLoginNeeded = true;
  return send(connection, path, body);
}

/** Repeats the request if the server has closed an idle connection at the same moment. */
async function send(connection: Connection, path: string, body?: string): Promise<IncomingMessage> {
  const { agent, signal, base, isLoginNeeded } = connection;
  const authorization = isLoginNeeded ? findLogin(connection) : '';
  const headers = {
    ...HEADERS,
    ...(authorization !== '' && { Authorization: authorization }),
    ...(body !== undefined && {
      'Content-Type': 'application/x-git-upload-pack-request',
      Accept: 'application/x-git-upload-pack-result',
    }),
  };
  const sent = request(base + path, { method: body === undefined ? 'GET' : 'POST', agent, signal, headers });
  // Once there is a response, its reader gets the error.
  sent.on('error', () => undefined).end(body);
  try {
    return ((await once(sent, 'response')) as [IncomingMessage])[0];
  } catch (error) {
    if (sent.reusedSocket && (error as NodeJS.ErrnoException).code === 'ECONNRESET')
      return send(connection, path, body);
    throw error;
  }
}

async function* readLines(
  { now }: Connection,
  response: IncomingMessage,
  kind: 'advertisement' | 'result',
): AsyncGenerator<string, void> {
  const { statusCode, headers } = response;
  const type = headers['content-type']?.split(';')[0]?.trim().toLowerCase();
  if (statusCode === 200 && type === `application/x-git-upload-pack-${kind}`) return yield* readPackets(response);
  const text = await readText(response);
  if (statusCode === 200) throw new Error('the server answers, but not as a git server does');
  const reason = statusCode === 401 ? 'Authentication failed' : 'the server has refused';
  const detail = type === 'text/plain' && text.trim() !== '' ? `: ${text}` : '';
  const hints = { isLogin: statusCode === 401, retryAfter: parseRetryAfterHeader(response, now) ?? 0 };
  throw new GitRefusal(`${reason} (HTTP ${statusCode})${detail}`, hints);
}

/** Reads a short answer to its end, so that the connection serves the next request. */
async function readText(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    text += chunk;
    if (text.length > limits.follow_log_bytes_max) break;
  }
  return text.slice(0, limits.follow_log_bytes_max);
}
