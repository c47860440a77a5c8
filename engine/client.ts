/**
 * The HTTP client for all our own requests to container engines. Callers build the requests and interpret the
 * responses. Existing Docker clients depend on an SSH library with native code, so we use our own.
 */
import { Agent, request, type ClientRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { finished, type Duplex, type Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Millis } from '../lib/clock.js';
import { ERROR_CODE_HEADER, getErrorMessage, swarmError, SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { sendWithRetry } from './http/reply.js';

/**
 * Passwords to redact: an engine quotes the options of a failed mount, and task errors end up in alerts. CIFS escapes a
 * comma by doubling it.
 */
const MOUNT_PASSWORD = /\b(pass(?:word2?)?|secret)=(?:,,|(?!: )[^,])+/g;

/** An error response, with the engine's message. */
export class EngineFailure extends Error {
  readonly statusCode: number;
  /** The ErrorCode, if a swarmd answered instead of the engine. */
  readonly swarmCode: string | undefined;
  constructor(statusCode: number, message: string, swarmCode?: string) {
    super(message.replace(MOUNT_PASSWORD, '$1=********'));
    this.statusCode = statusCode;
    this.swarmCode = swarmCode;
  }
}

/** The engine accepted the request, but sent nothing within the idle timeout. */
export class EngineTimeoutError extends Error {}

/**
 * Parameters of a URL. Lists and maps are sent as JSON, as the API expects for `filters`. Undefined values are omitted.
 */
export type UrlQuery = Readonly<Record<string, string | number | boolean | object | undefined>>;

export interface EngineCallOptions {
  query?: UrlQuery;
  /** A Buffer is sent as it is, anything else as JSON. */
  body?: object | undefined;
  /** A streamed request body, instead of `body`. */
  upload?: Readable;
  headers?: Readonly<Record<string, string>>;
  /** Aborts the request, or the rest of its response. */
  signal?: AbortSignal | undefined;
  /** The minor API version to use, such as the one that a client of the Docker API has requested. */
  apiVersion?: number | undefined;
}

/** A complete response, as the engine sent it. */
export interface EngineReply {
  status: number;
  rawHeaders: string[];
  bytes: Buffer;
}

/** Selects the API version for requests to an engine. Implemented in version-choice.ts. */
export interface ApiVersionSelector {
  /** Returns the prefix of request paths, or "" without a version. */
  getPathPrefix(apiVersion?: number): Promise<string>;
  /** Returns true if the failed request may succeed with another version. That version is then used from now on. */
  adjustAfterError(failure: unknown): boolean;
}

/**
 * Rejects with ENGINE_UNREACHABLE while no request may be sent to an engine. With systemd's socket activation, a
 * connection would wait for an engine that is stopping, and would start an engine that was stopped on purpose.
 */
export type EngineGuard = () => Promise<void>;

/** How to reach an engine. */
export interface EngineTransport {
  /** Names the engine in errors. */
  addr: string;
  /** Options of every request. */
  target: RequestOptions;
  /** The connection pool. */
  agent: Agent;
}

export interface EngineClientOptions {
  /** Idle timeout: how long the engine may send nothing. */
  timeout?: Millis;
  /** Default: request paths have no version prefix. */
  version?: ApiVersionSelector;
  /** Whether connections are reused. Ignored if a transport is given. Default: true. */
  keepAlive?: boolean;
  guard?: EngineGuard | undefined;
}

/**
 * `get`, `post`, `delete`, `stream` and `upgrade` are for callers that expect success. They throw EngineFailure for an
 * error response, and rethrow connection errors.
 *
 * `open`, `fetch` and `find` are for callers that accept any status, mostly to pass it on to a client of the Docker
 * API. They throw ENGINE_UNREACHABLE, or the reason of an aborted signal.
 */
export class EngineClient {
  readonly addr: string;
  readonly guard: EngineGuard | undefined;
  readonly #transport: EngineTransport;
  readonly #timeout: Millis | undefined;
  readonly #version: ApiVersionSelector | undefined;

  /** `endpoint`: unix:///path, tcp://host:port, or a transport. Throws INVALID_FIELD for other addresses. */
  constructor(
    endpoint: string | EngineTransport,
    { timeout, version, keepAlive = true, guard }: EngineClientOptions = {},
  ) {
    // A dedicated HTTP agent keeps connections without a timeout. Node's global agent closes idle connections after
    // five seconds, and Node.js then reports that timeout to a request that has just taken the connection.
    this.#transport =
      typeof endpoint === 'string'
        ? { addr: endpoint, target: parseEngineAddress(endpoint), agent: new Agent({ keepAlive }) }
        : endpoint;
    this.addr = this.#transport.addr;
    this.guard = guard;
    this.#timeout = timeout;
    this.#version = version;
  }

  get<Body>(path: string, query: UrlQuery = {}, headers: Readonly<Record<string, string>> = {}): Promise<Body> {
    return this.#requestJson('GET', path, { query, headers });
  }
  post<Body = unknown>(path: string, options: EngineCallOptions = {}): Promise<Body> {
    return this.#requestJson('POST', path, options);
  }
  delete(path: string, query: UrlQuery = {}): Promise<unknown> {
    return this.#requestJson('DELETE', path, { query });
  }

  /** Returns a successful response as a stream. */
  async stream(method: string, path: string, options: EngineCallOptions = {}): Promise<IncomingMessage> {
    try {
      return await this.#sendExpectingSuccess(method, path, options);
    } catch (error) {
      // An upload can be read only once, so it cannot be retried.
      if (this.#version?.adjustAfterError(error) && !options.upload)
        return this.#sendExpectingSuccess(method, path, options);
      throw error;
    }
  }

  /**
   * Upgrades a connection to a raw stream, for attach and exec. The stream includes the bytes that have already
   * arrived.
   */
  async upgrade(path: string, options: EngineCallOptions = {}): Promise<Duplex> {
    if (this.guard) await this.guard();
    const headers = { ...options.headers, Connection: 'Upgrade', Upgrade: 'tcp' };
    const call = this.#startRequest('POST', path, { ...options, headers });
    return new Promise((resolve, reject) => {
      call.on('upgrade', (_, socket: Duplex, head: Buffer) => {
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      call.on('response', (response) => {
        readFailure(response).then(reject, reject);
      });
      call.on('error', reject);
    });
  }

  /** Returns the response as a stream, whatever its status. Without a signal, times out after limits.engine_look_ms. */
  async open(method: string, path: string, options: EngineCallOptions = {}): Promise<IncomingMessage> {
    const timeout = this.#timeout ?? (options.signal ? undefined : limits.engine_look_ms);
    const isRepeatable = !options.upload && encodeBody(options.body) === undefined;
    try {
      return await this.#send(method, path, options, { timeout, isRepeatable });
    } catch (error) {
      throw this.#toConnectionError(error, options);
    }
  }

  /** Returns the complete response, whatever its status. */
  async fetch(method: string, path: string, options: EngineCallOptions = {}): Promise<EngineReply> {
    const response = await this.open(method, path, options);
    try {
      return await readReply(response);
    } catch (error) {
      throw this.#toConnectionError(error, options);
    }
  }

  /**
   * Returns the JSON at `path`, or undefined unless the status is 200. Usually that means that there is no such object.
   */
  async find<Body>(path: string, options: EngineCallOptions = {}): Promise<Body | undefined> {
    const { status, bytes } = await this.fetch('GET', path, options);
    return status === 200 ? (JSON.parse(bytes.toString()) as Body) : undefined;
  }

  #toConnectionError(error: unknown, { signal }: EngineCallOptions): Error {
    return signal?.aborted ? (signal.reason as Error) : toUnreachableError(this.addr, error);
  }

  async #sendExpectingSuccess(method: string, path: string, options: EngineCallOptions): Promise<IncomingMessage> {
    const response = await this.#send(method, path, options, { timeout: this.#timeout, isRepeatable: false });
    const { statusCode = 0 } = response;
    if (statusCode >= 200 && statusCode < 300) return response;
    throw await readFailure(response);
  }

  async #requestJson<Body>(method: string, path: string, options: EngineCallOptions): Promise<Body> {
    const text = (await buffer(await this.stream(method, path, options))).toString();
    // Some responses are empty, or plain text like that of a ping.
    return (/^\s*[[{]/.test(text) ? JSON.parse(text) : text) as Body;
  }

  /** Selects the API version, checks the guard, sends the request, and waits for the response headers. */
  async #send(
    method: string,
    path: string,
    options: EngineCallOptions,
    { timeout, isRepeatable }: { timeout: Millis | undefined; isRepeatable: boolean },
  ): Promise<IncomingMessage> {
    const prefix = (await this.#version?.getPathPrefix(options.apiVersion)) ?? '';
    if (this.guard) await this.guard();
    const send = () => applyIdleTimeout(this.#startRequest(method, prefix + path, options), timeout);
    return (await sendWithRetry(send, isRepeatable, this.guard)).response;
  }

  /** Starts a request, and writes its `body` or pipes its `upload`. */
  #startRequest(method: string, path: string, options: EngineCallOptions): ClientRequest {
    const { query = {}, body, upload, headers = {}, signal } = options;
    const data = encodeBody(body);
    const call = request({
      ...this.#transport.target,
      agent: this.#transport.agent,
      method,
      path: path + formatQuery(query),
      headers: { ...(data && { 'Content-Type': 'application/json', 'Content-Length': data.length }), ...headers },
      ...(signal && { signal }),
    });
    if (upload) {
      // Also handles an upload that was closed prematurely. Otherwise, the unfinished request would keep the connection
      // open and the process running.
      finished(upload, { writable: false }, (error) => error && call.destroy(error));
      upload.pipe(call);
    } else call.end(data);
    return call;
  }
}

export async function readReply(response: IncomingMessage): Promise<EngineReply> {
  return { status: response.statusCode ?? 0, rawHeaders: response.rawHeaders, bytes: await buffer(response) };
}

/**
 * Wraps a connection error as ENGINE_UNREACHABLE. A SwarmError, as from an EngineGuard or from a tunnel to another
 * node's engine, is returned unchanged.
 */
export function toUnreachableError(addr: string, error: unknown): SwarmError {
  if (error instanceof SwarmError) return error;
  return swarmError('ENGINE_UNREACHABLE', { addr, detail: getErrorMessage(error) }, { cause: error });
}

/** Destroys the request, or its response, with EngineTimeoutError if the connection is idle for `timeout`. */
function applyIdleTimeout(call: ClientRequest, timeout: Millis | undefined): ClientRequest {
  if (timeout === undefined) return call;
  let response: IncomingMessage | undefined;
  call.on('response', (incoming) => (response = incoming));
  return call.setTimeout(timeout, () =>
    (response ?? call).destroy(new EngineTimeoutError(`no answer for ${timeout / 1000} s`)),
  );
}

/** Returns undefined if there is nothing to send. */
function encodeBody(body: object | undefined): Buffer | undefined {
  if (Buffer.isBuffer(body)) return body.length > 0 ? body : undefined;
  return body && Buffer.from(JSON.stringify(body));
}

/**
 * A TLS option. Without it, Node.js first checks whether the host is an IPv6 address, which costs a CLI command 10 ms.
 */
export const NO_SERVER_NAME = { servername: '' };

/** Returns the connection options for an address. Throws INVALID_FIELD unless it is unix:///path or tcp://host:port. */
export function parseEngineAddress(addr: string): RequestOptions {
  if (addr.startsWith('unix://')) return { socketPath: addr.slice('unix://'.length), ...NO_SERVER_NAME };
  const url = URL.canParse(addr) ? new URL(addr) : undefined;
  if (url?.protocol !== 'tcp:') {
    throw swarmError('INVALID_FIELD', { field: 'engine', value: addr, expected: 'unix:///path or tcp://host:port' });
  }
  return { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port: url.port === '' ? 2375 : url.port, ...NO_SERVER_NAME };
}

function formatQuery(query: UrlQuery): string {
  const pairs = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) {
    if (value !== undefined) pairs.set(key, typeof value === 'object' ? JSON.stringify(value) : String(value));
  }
  return pairs.size === 0 ? '' : `?${pairs.toString()}`;
}

async function readFailure(response: IncomingMessage): Promise<EngineFailure> {
  const { statusCode = 0, headers } = response;
  const code = headers[ERROR_CODE_HEADER];
  return new EngineFailure(statusCode, parseErrorMessage((await buffer(response)).toString()), code?.toString());
}

/** Engines send errors as `{"message": "…"}`, but a proxy may send anything. */
function parseErrorMessage(text: string): string {
  try {
    const { message } = JSON.parse(text) as { message?: unknown };
    return (typeof message === 'string' ? message : text).trim();
  } catch {
    return text.trim(); // not JSON
  }
}
