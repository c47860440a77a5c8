/**
 * The CLI's client for the Docker engine of any node. Requests go to the daemon that the command talks to, which
 * forwards them to the node.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { EngineClient, EngineFailure, type CallOptions, type ClientOptions } from '../../engine/client.js';
import { throughTunnel } from '../../engine/dialing-agent.js';
import { pathOf, userHeader, type Place, type Spot } from '../../engine/places.js';
import { SwarmError, swarmError, type ErrorCode } from '../../lib/errors.js';
import { refusalReason } from '../../model/reasons.js';
import type { App } from '../app.js';
import { userOf } from '../author.js';
import { isUnserved } from '../connect.js';
import type { Endpoint } from '../endpoint/endpoint.js';

/** Returns a client of the daemon's Docker API. */
export function dockerClient(
  endpoint: Endpoint,
  { timeout, keepAlive }: Pick<ClientOptions, 'timeout' | 'keepAlive'> = {},
): EngineClient {
  const transport = { addr: endpoint.addr, ...throughTunnel(() => endpoint.open('docker'), keepAlive) };
  return new EngineClient(transport, timeout === undefined ? {} : { timeout });
}

export class NodeEngine {
  readonly #endpoint: Endpoint;
  readonly #client: EngineClient;
  readonly #headers: Readonly<Record<string, string>>;

  constructor({ endpoint, io }: App) {
    this.#endpoint = endpoint;
    this.#client = dockerClient(endpoint);
    this.#headers = userHeader(userOf(io.env));
  }

  /**
   * A relative `path`, such as "exec", addresses the target's container. An absolute path, such as "/images/load",
   * addresses the target's node. Throws EngineFailure.
   */
  async post<Answer>(place: Spot, path: string, options: CallOptions = {}): Promise<Answer> {
    return this.#reached(this.#client.post<Answer>(pathOf(place, path), this.#said(options)), place);
  }
  async get<Answer>(place: Spot, path: string, query: CallOptions['query'] = {}): Promise<Answer> {
    return this.#reached(this.#client.get<Answer>(pathOf(place, path), query, this.#headers), place);
  }
  /** Returns the response as a stream. Throws EngineFailure. */
  stream(method: string, place: Spot, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.#reached(this.#client.stream(method, pathOf(place, path), this.#said(options)), place);
  }
  /** Opens a connection that is upgraded from HTTP to a raw stream. Throws EngineFailure. */
  upgrade(place: Place, path: string, options: CallOptions = {}): Promise<Duplex> {
    return this.#reached(this.#client.upgrade(pathOf(place, path), this.#said(options)), place);
  }

  /** Posts to the connected daemon itself, which works without a manager. */
  postHere<Answer>(path: string): Promise<Answer> {
    return this.#reached(this.#client.post<Answer>(path, this.#said({})));
  }

  /** Sends a GET to the connected daemon without naming a node, as for requests about the whole cluster. */
  ofSwarm<Answer>(path: string, query: CallOptions['query'] = {}): Promise<Answer> {
    return this.#reached(this.#client.get<Answer>(path, query, this.#headers));
  }
  streamOfSwarm(path: string, query: CallOptions['query'] = {}): Promise<IncomingMessage> {
    return this.#reached(this.#client.stream('GET', path, this.#said({ query })));
  }

  /**
   * Returns the error for a connection that worked and then broke: either the forwarding daemon has exited, or the node
   * is lost.
   */
  async lost(node: string, cause: unknown): Promise<SwarmError> {
    if (!(await this.#endpoint.answers())) return swarmError('DAEMON_LOST', {}, { cause });
    const why = isRefusal(cause, 'NODE_AWAY') ? cause.message : `the connection to ${node} broke`;
    return swarmError('NODE_LOST', { node, why }, { cause });
  }

  /**
   * Adds advice to the error if no connection could be made. Later errors, such as read errors of an uploaded file, are
   * passed on unchanged.
   */
  async #reached<Answer>(answer: Promise<Answer>, { node, name = node }: Partial<Spot> = {}): Promise<Answer> {
    try {
      return await answer;
    } catch (error) {
      // Only nodes of an older version refuse one of our requests in this way.
      if (name !== undefined && isRefusal(error, 'NOT_FOR_MANAGERS'))
        throw swarmError('NODE_TOO_OLD', { node: name }, { cause: error });
      throw await this.#explained(error);
    }
  }
  async #explained(error: unknown): Promise<unknown> {
    const isUnmet = error instanceof SwarmError && isUnserved(error.cause);
    const isUnknown = error instanceof EngineFailure && error.message === 'page not found';
    if (!isUnmet && !isUnknown) return error;
    if (isUnmet && !(await this.#endpoint.answers())) return error;
    // An older daemon has no Docker API socket, or forwards the request to its engine.
    const suggestion = '. After an upgrade, restart it';
    return swarmError(
      'UNIMPLEMENTED',
      { addr: this.#endpoint.addr, method: 'this command' },
      { cause: error, suggestion },
    );
  }

  #said(options: CallOptions): CallOptions {
    return { ...options, headers: { ...this.#headers, ...options.headers } };
  }
}

export const isAbsent = (error: unknown): boolean => error instanceof EngineFailure && error.statusCode === 404;

const isRefusal = (error: unknown, code: ErrorCode): error is EngineFailure =>
  error instanceof EngineFailure && refusalReason(error) === code;
