/**
 * The context that the Docker API's route handlers receive: one HTTP request, its response, and the server's
 * dependencies.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { EngineResponseRedactor } from '../engine/proxy/translate.js';
import type { Clock } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import type { ApiResponse } from '../engine/http/response.js';
import { parseJsonBody, readRequestBody } from '../engine/http/body.js';
import type { LocalStatusInput } from '../proto/gen/swarm/v1/LocalStatus.js';
import type { ClusterCall, ClusterApi, ClusterReads } from '../model/cluster-api.js';
import type { EngineProxy } from '../engine/proxy/proxy.js';
import type { EngineEventStreams } from './engine-events.js';
import type { EventFeed } from './events.js';
import type { HostApi } from './host.js';
import type { OverlayTranslator } from '../engine/overlays.js';

/** Everything that routes need besides the request. */
export interface ApiBackend {
  /** Returns the cluster's API. Throws an error with the reason if this host cannot serve it. */
  cluster: () => ClusterApi;
  /** Like `cluster`, but returns only the read methods of the API. Some worker nodes serve those too. */
  reads: () => ClusterReads;
  host: HostApi;
  /**
   * The status of the node that the request is about: this host, unless the client names another node. `engine` is that
   * node's engine.
   */
  nodeStatus: () => LocalStatusInput;
  engine: EngineProxy;
  /** Translates between the cluster's overlay networks and the bridges that back them in the engine. */
  overlays: OverlayTranslator;
  /** The cluster's events. `engineEvents` has those of this host's engine. */
  events: EventFeed;
  engineEvents: EngineEventStreams;
  /** Path of this API's own socket on this host. */
  socket: string;
  /** Version of swarmd. */
  version: string;
  clock: Clock;
  log: Log;
}

export interface ApiExchange extends ApiBackend {
  request: IncomingMessage;
  response: ServerResponse;
  /** Path and query without the API version, as the engine receives them. */
  url: string;
  /** Values of the names in the route's pattern. */
  params: Readonly<Record<string, string>>;
  query: URLSearchParams;
  /** The client's minor API version (41 for 1.41), or the newest version if the request names none. */
  api: number;
  /** The API version in the request's path. Undefined if the path has none. */
  apiVersion: number | undefined;
  /**
   * Who has made the request, and a signal that aborts when the client disconnects. Passed to each method of the
   * cluster's API.
   */
  call: ClusterCall;
  /**
   * Hides secret variable values in the engine's response. Set for clients of the read-only socket, and for users whose
   * role is below `admin`.
   */
  redact?: EngineResponseRedactor | undefined;
}

/** Resolves with the response to send, or with undefined if the handler has already responded. */
export type RouteHandler = (exchange: ApiExchange) => Promise<ApiResponse | undefined>;

/** Returns the parsed JSON body. Throws BODY_UNREADABLE, BODY_TOO_LARGE. */
export async function readBody({ request }: ApiExchange): Promise<unknown> {
  const { 'content-type': type = '', origin } = request.headers;
  const bytes = await readRequestBody(request);
  if (bytes.length === 0) throw unreadableBodyError('got EOF while reading request body');
  // Guards against CSRF: a web page can send other content types, or none, without a preflight request. Browsers add
  // the Origin header.
  const isUntyped = type === '' && origin === undefined;
  if (!isUntyped && !/^application\/json(;|$)/i.test(type))
    throw unreadableBodyError(`unsupported Content-Type header (${type}): must be 'application/json'`);
  return parseJsonBody(bytes);
}

const unreadableBodyError = (problem: string): SwarmError => swarmError('BODY_UNREADABLE', { problem });
