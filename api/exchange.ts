/** One request and its answer, as the routes see them. */
import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Clock } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import { CODE_HEADER, swarmError, type ErrorCode, type SwarmError } from '../lib/errors.js';
import { parseJson, readBytes } from './body.js';
import type { Call, ClusterApi, ClusterReads } from './cluster.js';
import { inDocker } from './docker-words.js';
import type { EngineDoor } from './engine.js';
import type { EngineEvents } from './engine-events.js';
import type { EventFeed } from './events.js';
import type { HostApi } from './host.js';
import type { Overlays } from './overlays.js';

/** Everything that routes need besides the request. */
export interface Backend {
  /** Throws an error with the reason if this host cannot serve the cluster's API. */
  cluster: () => ClusterApi;
  /** The same for reads, which some workers serve too. */
  reads: () => ClusterReads;
  host: HostApi;
  engine: EngineDoor;
  overlays: Overlays;
  events: EventFeed;
  engineEvents: EngineEvents;
  /** Path of this API's own socket on this host. */
  socket: string;
  /** Version of swarmd. */
  version: string;
  clock: Clock;
  log: Log;
}

export interface Exchange extends Backend {
  request: IncomingMessage;
  response: ServerResponse;
  /** Path and query without the API version, as the engine receives them. */
  url: string;
  /** Values of the names in the route's pattern. */
  params: Readonly<Record<string, string>>;
  query: URLSearchParams;
  /** API version of the client, or the newest if it names none. `asked` is undefined in that case. */
  api: number;
  asked: number | undefined;
  call: Call;
}

export interface Answer {
  status: number;
  /** Sent as JSON; undefined: no body. */
  body?: unknown;
  /** Code of a refusal. It is sent as a header, by which our own commands recognize some refusals. */
  code?: ErrorCode;
}

/** Resolves with undefined if the route has already answered. */
export type Route = (exchange: Exchange) => Promise<Answer | undefined>;

export const ok = (body?: unknown): Answer => ({ status: 200, body });

/** Returns the parsed JSON body. Throws BODY_UNREADABLE, BODY_TOO_LARGE. */
export async function readBody({ request }: Exchange): Promise<unknown> {
  const { 'content-type': type = '', origin } = request.headers;
  const bytes = await readBytes(request);
  if (bytes.length === 0) throw unreadable('got EOF while reading request body');
  // A web page can send other types, or none, without a preflight request. Browsers add the origin.
  const isUntyped = type === '' && origin === undefined;
  if (!isUntyped && !/^application\/json(;|$)/i.test(type))
    throw unreadable(`unsupported Content-Type header (${type}): must be 'application/json'`);
  return parseJson(bytes);
}

const unreadable = (problem: string): SwarmError => swarmError('BODY_UNREADABLE', { problem });

export function send(response: ServerResponse, { status, body, code }: Answer): void {
  if (code !== undefined) response.setHeader(CODE_HEADER, code);
  if (body === undefined) {
    response.writeHead(status, { 'Content-Length': 0 }).end();
    return;
  }
  const text = `${JSON.stringify(body)}\n`;
  response
    .writeHead(status, { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) })
    .end(text);
}

/** Creates the response to a request for an upgrade that does not happen. The connection serves no further requests. */
export function responseOn(stream: Duplex, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(stream as never);
  response.on('finish', () => stream.end());
  return response;
}

/** Statuses of refusals that Docker's managers begin with "rpc error". Scripts look for that. */
const SAID_BY_MANAGERS = new Set(['INVALID_ARGUMENT', 'ALREADY_EXISTS', 'FAILED_PRECONDITION']);
/** Errors that this API finds before it calls a manager. */
const SAID_BY_THE_API: ReadonlySet<string> = new Set<ErrorCode>([
  'BODY_UNREADABLE',
  'BODY_TOO_LARGE',
  'REQUEST_UNFIT',
  'BASE64_UNFIT',
  'VERSION_REFUSED',
]);
const GRPC_WORDS: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: 'InvalidArgument',
  ALREADY_EXISTS: 'AlreadyExists',
  FAILED_PRECONDITION: 'FailedPrecondition',
};

/** Docker's messages about secrets and configs are shorter, and clients compare the whole text. */
const ofPayloads = (message: string): string =>
  message
    .replace(/^name conflicts with an existing object: (?=secret |config )/, '')
    .replace(/^(only updates to Labels are allowed): .*/s, '$1');

/** Returns the error in Docker's form. `isManagers`: the cluster refused the request, not this host. */
export function errorAnswer(error: SwarmError, isManagers: boolean): Answer {
  const { grpcStatus, httpStatus: status, message, code } = error;
  // Clients look for this ending, and try again.
  if (code === 'OUT_OF_DATE')
    return { status, code, body: { message: 'rpc error: code = Unknown desc = update out of sequence' } };
  const isPrefixed = isManagers && !SAID_BY_THE_API.has(code) && SAID_BY_MANAGERS.has(grpcStatus) && status !== 503;
  const said = isPrefixed ? `rpc error: code = ${GRPC_WORDS[grpcStatus]} desc = ${ofPayloads(message)}` : message;
  return { status, code, body: { message: inDocker(said) } };
}
