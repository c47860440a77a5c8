/**
 * A gRPC client for one daemon. `swarm` uses it in place of grpc-js, which takes longer to load than most commands take
 * to run. A `DaemonDialer` opens its connections, so the client itself has no name resolution, load balancing, retries
 * or TLS.
 */
import type { Client } from '@grpc/grpc-js';
import { constants, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { SystemClock, type Cancel, type Millis } from '../../lib/clock.js';
import { isErrorCode, getErrorMessage, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isBuildTooOld } from '../../lib/version.js';
import type { LocalStatus } from '../gen/swarm/v1/LocalStatus.js';
import { getCodec, formatMethodPath, getServiceMethods, type Codec } from '../messages.js';
import type { RpcRequest, RpcResponse, UnaryMethod } from './client.js';
import { createDaemonTooOldError } from './feature-level.js';
import { isListMethod, LISTS, type ListMethod, type ListSlice } from './lists.js';
import { DaemonConnection, type DaemonDialer } from './local-connection.js';
import { GRPC_STATUS, type CallStatus } from './status.js';
import { CODE_KEY, fromServiceError } from './wire-error.js';

/** Each message begins with one byte for its compression (0: none) and four for its length. */
const FRAME_HEADER_BYTES = 5;
const systemClock = new SystemClock();

/** Why a call failed. */
export class CallError extends Error implements CallStatus {
  readonly code: number;
  readonly details: string;
  /** False: the call certainly did not reach the other side. */
  readonly sent: boolean;
  readonly metadata: { get(key: string): string[] };

  constructor({ code, details }: CallStatus, sent: boolean, headers: IncomingHttpHeaders = {}, cause?: unknown) {
    super(details, { cause });
    this.code = code;
    this.details = details;
    this.sent = sent;
    this.metadata = { get: (key) => [headers[key] ?? []].flat() };
  }
}

interface Method {
  path: string;
  request: Codec<object, object>;
  response: Codec<object, object>;
}

type CallConnection = Pick<DaemonConnection, 'ready' | 'headers' | 'handleErrorCode'>;

/** One call, as a stream of its requests and responses. */
class ClientCall extends Duplex {
  readonly #connection: CallConnection;
  readonly #method: Method;
  readonly #deadline: Millis | undefined;
  #cancelTimeout: Cancel = () => undefined;
  #finishConstruct: (error?: Error) => void = () => undefined;
  #stream: ClientHttp2Stream | undefined;
  #statusHeaders: IncomingHttpHeaders | undefined;
  #streamError: unknown;
  #isFinished = false;
  /** The bytes of an incomplete message. */
  #pendingChunks: Buffer[] = [];
  #pendingBytes = 0;
  #neededBytes = FRAME_HEADER_BYTES;

  constructor(connection: CallConnection, method: Method, deadline?: Millis) {
    super({ objectMode: true });
    this.#connection = connection;
    this.#method = method;
    this.#deadline = deadline;
  }

  cancel(): void {
    this.#fail(GRPC_STATUS.CANCELLED, 'the call was cancelled');
  }

  /** Nothing is written before `done` is called. */
  override _construct(done: (error?: Error | null) => void): void {
    this.#finishConstruct = (error) => {
      this.#finishConstruct = () => undefined;
      done(error);
    };
    const onDeadline = (): void => this.#fail(GRPC_STATUS.DEADLINE_EXCEEDED, 'no answer in time');
    if (this.#deadline !== undefined)
      this.#cancelTimeout = systemClock.after(this.#getRemainingTime() ?? 0, onDeadline);
    this.#connection
      .ready()
      .then((session) => {
        if (!this.#isFinished) this.#stream = this.#open(session);
        this.#finishConstruct();
      })
      .catch((error: unknown) => this.#fail(GRPC_STATUS.UNAVAILABLE, getErrorMessage(error), error));
  }
  override _write(message: object, _: BufferEncoding, done: (error?: Error) => void): void {
    const body = this.#method.request.encode(message);
    if (body.length > limits.message_bytes_max)
      return this.#fail(GRPC_STATUS.RESOURCE_EXHAUSTED, 'a message is too large');
    const head = Buffer.alloc(FRAME_HEADER_BYTES);
    head.writeUInt32BE(body.length, 1);
    this.#stream?.write(Buffer.concat([head, body]), () => done());
  }
  override _final(done: () => void): void {
    this.#stream?.end(done);
  }
  override _read(): void {
    this.#stream?.resume();
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#isFinished = true;
    this.#cancelTimeout();
    this.#stream?.close(this.#statusHeaders ? constants.NGHTTP2_NO_ERROR : constants.NGHTTP2_CANCEL);
    done(error);
  }

  #getRemainingTime(): Millis | undefined {
    return this.#deadline === undefined ? undefined : Math.max(1, Math.ceil(this.#deadline - systemClock.now()));
  }

  #open(session: ClientHttp2Session): ClientHttp2Stream {
    const remaining = this.#getRemainingTime();
    const stream = session.request({
      ':method': 'POST',
      ':path': this.#method.path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...this.#connection.headers,
      ...(remaining !== undefined && { 'grpc-timeout': `${remaining}m` }),
    });
    const recordStatus = (headers: IncomingHttpHeaders): void => {
      if (headers['grpc-status'] !== undefined) this.#statusHeaders = headers;
    };
    return stream
      .on('response', recordStatus) // a response without a message has no trailers
      .on('trailers', recordStatus)
      .on('data', (chunk: Buffer) => this.#handleData(chunk))
      .on('error', (error: Error) => (this.#streamError = error))
      .on('end', () => this.#statusHeaders && this.#finish(session))
      .on('close', () => this.#finish(session));
  }

  #handleData(chunk: Buffer): void {
    this.#pendingChunks.push(chunk);
    this.#pendingBytes += chunk.length;
    if (this.#pendingBytes < this.#neededBytes) return;
    let rest = Buffer.concat(this.#pendingChunks);
    while (rest.length >= (this.#neededBytes = getFrameLength(rest))) {
      if (!this.push(this.#method.response.decode(rest.subarray(FRAME_HEADER_BYTES, this.#neededBytes))))
        this.#stream?.pause();
      rest = rest.subarray(this.#neededBytes);
    }
    if (this.#neededBytes > limits.message_bytes_max + FRAME_HEADER_BYTES)
      this.#fail(GRPC_STATUS.RESOURCE_EXHAUSTED, 'a message is too large');
    this.#pendingChunks = [rest];
    this.#pendingBytes = rest.length;
  }

  /**
   * Ends the call with its gRPC status. If the response has a swarm-ts error code, the connection is told about it. If
   * the connection answers 'broken', the status is discarded, so that the call fails as if the connection had broken.
   */
  #finish(session: ClientHttp2Session): void {
    if (this.#isFinished) return;
    const errorCode = String(this.#statusHeaders?.[CODE_KEY]);
    if (isErrorCode(errorCode) && this.#connection.handleErrorCode(session, errorCode) === 'broken')
      this.#statusHeaders = undefined;
    const code = this.#statusHeaders?.['grpc-status'];
    if (code === String(GRPC_STATUS.OK)) {
      this.#isFinished = true;
      this.#cancelTimeout();
      this.push(null);
    } else if (code === undefined) {
      this.#fail(
        GRPC_STATUS.UNAVAILABLE,
        this.#streamError === undefined ? 'the connection broke' : getErrorMessage(this.#streamError),
      );
    } else {
      this.#fail(Number(code), decodeURI(String(this.#statusHeaders?.['grpc-message'] ?? '')));
    }
  }
  #fail(code: number, details: string, cause?: unknown): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    const error = new CallError({ code, details }, this.#stream !== undefined, this.#statusHeaders, cause);
    if (this.#stream) this.destroy(error);
    else this.#finishConstruct(error);
  }
}

/** Returns the length of the first message in `bytes`, including its frame header. */
const getFrameLength = (bytes: Buffer): number =>
  bytes.length < FRAME_HEADER_BYTES ? FRAME_HEADER_BYTES : FRAME_HEADER_BYTES + bytes.readUInt32BE(1);

interface DeadlineOptions {
  deadline?: Millis;
}
type ResponseCallback = (error: CallError | null, response?: object) => void;

/** Arguments of a client's method. */
type MethodArguments =
  | [options: DeadlineOptions, answered: ResponseCallback]
  | [request: object, options?: DeadlineOptions, answered?: ResponseCallback];

const connections = new WeakMap<object, DaemonConnection>();

/** Whether the client was closed, so that no caller waits for its responses. */
export const isClientClosed = (client: Client): boolean => connections.get(client)?.isClosed === true;

/**
 * Returns a client of `service`. `endpoint`: the path of a local socket, or a dialer. `author` names the user in the
 * history of changes. The client's methods take the same arguments as those of grpc-js. Callers must `close()` it after
 * use.
 */
export function createLocalClient<C extends Client>(service: string, endpoint: string | DaemonDialer, author = ''): C {
  const dialer =
    typeof endpoint === 'string' ? { addr: () => endpoint, dial: () => Promise.resolve(connect(endpoint)) } : endpoint;
  const connection = new DaemonConnection(dialer, author);
  // The calls of LocalNode tell the version, and let a user leave or unlock, so they go to any daemon.
  if (service === 'Control') connection.checkDaemon = (session) => checkDaemonVersion(connection, session);
  const methods = Object.entries(getServiceMethods(service)).map(
    ([name, { requestStream, requestType, responseType }]) => {
      const path = formatMethodPath(service, name);
      const invoke = (...args: MethodArguments): ClientCall => {
        const method = { path, request: getCodec(requestType), response: getCodec(responseType) };
        const [options, callback] = (requestStream ? args : args.slice(1)) as [DeadlineOptions?, ResponseCallback?];
        const call = new ClientCall(connection, method, options?.deadline);
        if (callback) forwardToCallback(call, callback);
        if (!requestStream) call.end(args[0]);
        return call;
      };
      return [name, Object.assign(invoke, { path })] as const;
    },
  );
  const client = { ...Object.fromEntries(methods), close: () => connection.close() };
  connections.set(client, connection);
  return client as unknown as C;
}

/** Throws DAEMON_TOO_OLD, since such a daemon would silently drop the fields that it does not know. */
async function checkDaemonVersion({ headers, dialer }: DaemonConnection, session: ClientHttp2Session): Promise<void> {
  const call = new ClientCall(
    { headers, ready: () => Promise.resolve(session), handleErrorCode: () => 'stay' },
    {
      path: formatMethodPath('LocalNode', 'GetStatus'),
      request: getCodec('GetStatusRequest'),
      response: getCodec('LocalStatus'),
    },
  );
  // If this call fails, the caller's own call will report why.
  const status = await new Promise<Partial<LocalStatus> | undefined>((resolve) =>
    forwardToCallback(call.end({}), (_, response) => resolve(response)),
  );
  if (status?.version && isBuildTooOld(status.version))
    throw createDaemonTooOldError(/^(?:unix:|\/)/.test(dialer.addr()) ? 'this host' : dialer.addr());
}

function forwardToCallback(call: ClientCall, callback: ResponseCallback): void {
  let response: object | undefined;
  call.on('data', (message: object) => (response = message));
  call.on('end', () => callback(null, response));
  call.on('error', (error: CallError) => callback(error));
}

/**
 * Calls `client.method(request)`. Throws the error of the other side with its code, or UNREACHABLE on a timeout. A list
 * method is called as a stream, so that its result may have any size.
 */
export async function unary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  { timeoutMs }: { timeoutMs: Millis },
): Promise<RpcResponse<C, M>> {
  const deadlineOptions = { deadline: systemClock.now() + timeoutMs };
  if (isListMethod(method))
    return (await fetchStreamedList(client, method, request, deadlineOptions)) as RpcResponse<C, M>;
  const invoke = client[method] as (...args: [unknown, DeadlineOptions, ResponseCallback]) => unknown;
  return new Promise((resolve, reject) => {
    invoke(request, deadlineOptions, (error, response) => {
      if (error) reject(toCallError(client, String(method), error));
      else resolve(response as RpcResponse<C, M>);
    });
  });
}

/** Returns the response of `method`, joined from the chunks ("slices") of its stream. */
function fetchStreamedList(
  client: Client,
  method: ListMethod,
  request: unknown,
  deadlineOptions: DeadlineOptions,
): Promise<object> {
  const { stream, field } = LISTS[method];
  const open = (client as Client & Record<typeof stream, (request: unknown, options: DeadlineOptions) => ClientCall>)[
    stream
  ];
  const slices: object[][] = [];
  return new Promise((resolve, reject) => {
    open(request, deadlineOptions)
      .on('data', (slice: ListSlice<ListMethod>) => slices.push(slice[field]))
      .on('end', () => resolve({ [field]: slices.flat() }))
      .on('error', (error: CallError) => reject(toCallError(client, method, error)));
  });
}

/** Converts the error of a stream or a plain callback to a SwarmError, which names `method`. */
export function toCallError(client: Client, method: string, error: Error & CallStatus): SwarmError {
  return fromServiceError(error, connections.get(client)?.dialer.addr() ?? '', method);
}

/** How a call ended to which the other side did not respond. */
export interface UnansweredCall {
  /** False: the call certainly did not reach the other side. */
  sent: boolean;
  /** True: the call timed out. False: there was no connection, or it broke. */
  timedOut: boolean;
}

/**
 * Classifies an error from `toCallError`. Returns undefined if the other side did respond, and for unrelated errors.
 */
export function classifyUnansweredCall(error: unknown): UnansweredCall | undefined {
  if (!(error instanceof SwarmError) || (error.code !== 'UNREACHABLE' && error.code !== 'CANCELLED')) return undefined;
  const { cause } = error;
  if (!(cause instanceof CallError) || cause.metadata.get(CODE_KEY).length > 0) return undefined;
  return { sent: cause.sent, timedOut: cause.code === GRPC_STATUS.DEADLINE_EXCEEDED };
}
