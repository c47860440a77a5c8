/**
 * A gRPC client for one daemon. `swarm` uses it in place of grpc-js, which takes longer to load than most commands take
 * to run. It gets its connections from a `Dialer`, and has no name resolution, load balancing, retries or TLS.
 */
import type { Client } from '@grpc/grpc-js';
import { constants, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { connect as openSocket } from 'node:net';
import { Duplex } from 'node:stream';
import { SystemClock, type Cancel, type Millis } from '../../lib/clock.js';
import { isErrorCode, messageOf, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { codec, methodPath, methodsOf, type Codec } from '../messages.js';
import type { RequestOf, ResponseOf, UnaryMethod } from './client.js';
import { isListMethod, LISTS, type ListMethod, type Slice } from './lists.js';
import { Connection, type Dialer } from './local-connection.js';
import { STATUS, type Ending } from './status.js';
import { CODE_KEY, fromServiceError } from './wire-error.js';

/** Each message begins with one byte for its compression (0: none) and four for its length. */
const HEAD_BYTES = 5;
const systemClock = new SystemClock();

/** Why a call failed. */
export class CallError extends Error implements Ending {
  readonly code: number;
  readonly details: string;
  /** False: the call certainly did not reach the other side. */
  readonly sent: boolean;
  readonly metadata: { get(key: string): string[] };

  constructor({ code, details }: Ending, sent: boolean, headers: IncomingHttpHeaders = {}, cause?: unknown) {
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

/** One call, as a stream of its requests and responses. */
class Call extends Duplex {
  readonly #connection: Connection;
  readonly #method: Method;
  readonly #deadline: Millis | undefined;
  #cancelTimeout: Cancel = () => undefined;
  #begin: (error?: Error) => void = () => undefined;
  #stream: ClientHttp2Stream | undefined;
  #ending: IncomingHttpHeaders | undefined;
  #broken: unknown;
  #isOver = false;
  /** The bytes of an incomplete message. */
  #parts: Buffer[] = [];
  #bytes = 0;
  #wanted = HEAD_BYTES;

  constructor(connection: Connection, method: Method, deadline?: Millis) {
    super({ objectMode: true });
    this.#connection = connection;
    this.#method = method;
    this.#deadline = deadline;
  }

  cancel(): void {
    this.#fail(STATUS.CANCELLED, 'the call was cancelled');
  }

  /** Nothing is written before `done` is called. */
  override _construct(done: (error?: Error | null) => void): void {
    this.#begin = (error) => {
      this.#begin = () => undefined;
      done(error);
    };
    const late = (): void => this.#fail(STATUS.DEADLINE_EXCEEDED, 'no answer in time');
    if (this.#deadline !== undefined) this.#cancelTimeout = systemClock.after(this.#left() ?? 0, late);
    this.#connection
      .ready()
      .then((session) => {
        if (!this.#isOver) this.#stream = this.#open(session);
        this.#begin();
      })
      .catch((error: unknown) => this.#fail(STATUS.UNAVAILABLE, messageOf(error), error));
  }
  override _write(message: object, _: BufferEncoding, done: (error?: Error) => void): void {
    const body = this.#method.request.encode(message);
    if (body.length > limits.message_bytes_max) return this.#fail(STATUS.RESOURCE_EXHAUSTED, 'a message is too large');
    const head = Buffer.alloc(HEAD_BYTES);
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
    this.#isOver = true;
    this.#cancelTimeout();
    this.#stream?.close(this.#ending ? constants.NGHTTP2_NO_ERROR : constants.NGHTTP2_CANCEL);
    done(error);
  }

  #left(): Millis | undefined {
    return this.#deadline === undefined ? undefined : Math.max(1, Math.ceil(this.#deadline - systemClock.now()));
  }

  #open(session: ClientHttp2Session): ClientHttp2Stream {
    const left = this.#left();
    const stream = session.request({
      ':method': 'POST',
      ':path': this.#method.path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...this.#connection.headers,
      ...(left !== undefined && { 'grpc-timeout': `${left}m` }),
    });
    const note = (headers: IncomingHttpHeaders): void => {
      if (headers['grpc-status'] !== undefined) this.#ending = headers;
    };
    return stream
      .on('response', note) // a response without a message has no trailers
      .on('trailers', note)
      .on('data', (chunk: Buffer) => this.#take(chunk))
      .on('error', (error: Error) => (this.#broken = error))
      .on('end', () => this.#ending && this.#finish(session))
      .on('close', () => this.#finish(session));
  }

  #take(chunk: Buffer): void {
    this.#parts.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#wanted) return;
    let rest = Buffer.concat(this.#parts);
    while (rest.length >= (this.#wanted = lengthOf(rest))) {
      if (!this.push(this.#method.response.decode(rest.subarray(HEAD_BYTES, this.#wanted)))) this.#stream?.pause();
      rest = rest.subarray(this.#wanted);
    }
    if (this.#wanted > limits.message_bytes_max + HEAD_BYTES)
      this.#fail(STATUS.RESOURCE_EXHAUSTED, 'a message is too large');
    this.#parts = [rest];
    this.#bytes = rest.length;
  }

  #finish(session: ClientHttp2Session): void {
    if (this.#isOver) return;
    const refusal = String(this.#ending?.[CODE_KEY]);
    if (isErrorCode(refusal) && this.#connection.judge(session, refusal) === 'broken') this.#ending = undefined;
    const code = this.#ending?.['grpc-status'];
    if (code === String(STATUS.OK)) {
      this.#isOver = true;
      this.#cancelTimeout();
      this.push(null);
    } else if (code === undefined) {
      this.#fail(STATUS.UNAVAILABLE, this.#broken === undefined ? 'the connection broke' : messageOf(this.#broken));
    } else {
      this.#fail(Number(code), decodeURI(String(this.#ending?.['grpc-message'] ?? '')));
    }
  }
  #fail(code: number, details: string, cause?: unknown): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const error = new CallError({ code, details }, this.#stream !== undefined, this.#ending, cause);
    if (this.#stream) this.destroy(error);
    else this.#begin(error);
  }
}

/** Returns the length of the first message in `bytes`, including its frame header. */
const lengthOf = (bytes: Buffer): number =>
  bytes.length < HEAD_BYTES ? HEAD_BYTES : HEAD_BYTES + bytes.readUInt32BE(1);

interface Timed {
  deadline?: Millis;
}
type Answered = (error: CallError | null, response?: object) => void;

/** Arguments of a client's method. */
type Words = [options: Timed, answered: Answered] | [request: object, options?: Timed, answered?: Answered];

const connections = new WeakMap<object, Connection>();

/** Whether the client was closed, so that no caller waits for its responses. */
export const isClosed = (client: Client): boolean => connections.get(client)?.isClosed === true;

/**
 * Returns a client of `service`. `endpoint`: the path of a local socket, or a dialer. Its methods take the arguments of
 * those of grpc-js. Callers must `close()` it after use.
 */
export function localClient<C extends Client>(service: string, to: string | Dialer, author = ''): C {
  const dialer = typeof to === 'string' ? { addr: () => to, dial: () => Promise.resolve(openSocket(to)) } : to;
  const connection = new Connection(dialer, author);
  const methods = Object.entries(methodsOf(service)).map(([name, { requestStream, requestType, responseType }]) => {
    const path = methodPath(service, name);
    const ask = (...words: Words): Call => {
      const method = { path, request: codec(requestType), response: codec(responseType) };
      const [options, answered] = (requestStream ? words : words.slice(1)) as [Timed?, Answered?];
      const call = new Call(connection, method, options?.deadline);
      if (answered) hearAnswer(call, answered);
      if (!requestStream) call.end(words[0]);
      return call;
    };
    return [name, Object.assign(ask, { path })] as const;
  });
  const client = { ...Object.fromEntries(methods), close: () => connection.close() };
  connections.set(client, connection);
  return client as unknown as C;
}

function hearAnswer(call: Call, answered: Answered): void {
  let response: object | undefined;
  call.on('data', (message: object) => (response = message));
  call.on('end', () => answered(null, response));
  call.on('error', (error: CallError) => answered(error));
}

/**
 * Calls `client.method(request)`. Throws the error of the other side with its code, or UNREACHABLE on a timeout. A list
 * may have any size, unless the daemon is too old to stream it.
 */
export async function unary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RequestOf<C, M>,
  { timeoutMs }: { timeoutMs: Millis },
): Promise<ResponseOf<C, M>> {
  const timed = { deadline: systemClock.now() + timeoutMs };
  const list = isListMethod(method) ? await streamedList(client, method, request, timed) : undefined;
  if (list) return list as ResponseOf<C, M>;
  const ask = client[method] as (...words: [unknown, Timed, Answered]) => unknown;
  return new Promise((resolve, reject) => {
    ask(request, timed, (error, response) => {
      if (error) reject(asThrown(client, String(method), error));
      else resolve(response as ResponseOf<C, M>);
    });
  });
}

/**
 * Returns the response of `method`, joined from the slices of its stream. Undefined if the daemon lacks that stream.
 */
function streamedList(client: Client, method: ListMethod, request: unknown, timed: Timed): Promise<object | undefined> {
  const { stream, field } = LISTS[method];
  const open = (client as Client & Record<typeof stream, (request: unknown, options: Timed) => Call>)[stream];
  const slices: object[][] = [];
  return new Promise((resolve, reject) => {
    open(request, timed)
      .on('data', (slice: Slice<ListMethod>) => slices.push(slice[field]))
      .on('end', () => resolve({ [field]: slices.flat() }))
      .on('error', (error: CallError) => {
        if (error.code === STATUS.UNIMPLEMENTED) resolve(undefined);
        else reject(asThrown(client, method, error));
      });
  });
}

/** Converts the error of a stream or a plain callback to a SwarmError, which names `method`. */
export function asThrown(client: Client, method: string, error: Error & Ending): SwarmError {
  return fromServiceError(error, connections.get(client)?.dialer.addr() ?? '', method);
}

/** How a call ended to which the other side did not respond. */
export interface Silence {
  /** False: the call certainly did not reach the other side. */
  sent: boolean;
  /** True: the call timed out. False: there was no connection, or it broke. */
  late: boolean;
}

/**
 * Classifies an error from `toCallError`. Returns undefined if the other side did respond, and for unrelated errors.
 */
export function silenceOf(error: unknown): Silence | undefined {
  if (!(error instanceof SwarmError) || (error.code !== 'UNREACHABLE' && error.code !== 'CANCELLED')) return undefined;
  const { cause } = error;
  if (!(cause instanceof CallError) || cause.metadata.get(CODE_KEY).length > 0) return undefined;
  return { sent: cause.sent, late: cause.code === STATUS.DEADLINE_EXCEEDED };
}
