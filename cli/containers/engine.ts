/**
 * The CLI's client for the Docker engine of any node. Requests go to the daemon that the command talks to, which
 * forwards them to the node.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { EngineClient, EngineFailure, type EngineCallOptions, type EngineClientOptions } from '../../engine/client.js';
import { createTunnelTransport } from '../../engine/dialing-agent.js';
import {
  buildContainerPath,
  buildUserHeader,
  type ContainerLocation,
  type ContainerAddress,
} from '../../engine/container-location.js';
import { SwarmError, swarmError, type ErrorCode } from '../../lib/errors.js';
import { getRefusalCode } from '../../model/reasons.js';
import type { App } from '../app.js';
import { getUserName } from '../author.js';
import { isNobodyListening } from '../connect.js';
import type { Endpoint } from '../endpoint/endpoint.js';

/** Returns a client of the daemon's Docker API. */
export function createDockerClient(
  endpoint: Endpoint,
  { timeout, keepAlive }: Pick<EngineClientOptions, 'timeout' | 'keepAlive'> = {},
): EngineClient {
  const transport = { addr: endpoint.addr, ...createTunnelTransport(() => endpoint.open('docker'), keepAlive) };
  return new EngineClient(transport, timeout === undefined ? {} : { timeout });
}

export class NodeEngineClient {
  readonly #endpoint: Endpoint;
  readonly #client: EngineClient;
  readonly #headers: Readonly<Record<string, string>>;

  constructor({ endpoint, io }: App) {
    this.#endpoint = endpoint;
    this.#client = createDockerClient(endpoint);
    this.#headers = buildUserHeader(getUserName(io.env));
  }

  /**
   * A relative `path`, such as "exec", addresses the target's container. An absolute path, such as "/images/load",
   * addresses the target's node. Throws EngineFailure.
   */
  async post<Result>(target: ContainerAddress, path: string, options: EngineCallOptions = {}): Promise<Result> {
    return this.#withExplainedErrors(
      this.#client.post<Result>(buildContainerPath(target, path), this.#withUserHeader(options)),
      target,
    );
  }
  async get<Result>(target: ContainerAddress, path: string, query: EngineCallOptions['query'] = {}): Promise<Result> {
    return this.#withExplainedErrors(
      this.#client.get<Result>(buildContainerPath(target, path), query, this.#headers),
      target,
    );
  }
  /** Returns the response as a stream. Throws EngineFailure. */
  stream(
    method: string,
    target: ContainerAddress,
    path: string,
    options: EngineCallOptions = {},
  ): Promise<IncomingMessage> {
    return this.#withExplainedErrors(
      this.#client.stream(method, buildContainerPath(target, path), this.#withUserHeader(options)),
      target,
    );
  }
  /** Opens a connection that is upgraded from HTTP to a raw stream. Throws EngineFailure. */
  upgrade(target: ContainerLocation, path: string, options: EngineCallOptions = {}): Promise<Duplex> {
    return this.#withExplainedErrors(
      this.#client.upgrade(buildContainerPath(target, path), this.#withUserHeader(options)),
      target,
    );
  }

  /** Posts to the connected daemon itself, which works without a manager. */
  postToDaemon<Result>(path: string): Promise<Result> {
    return this.#withExplainedErrors(this.#client.post<Result>(path, this.#withUserHeader({})));
  }

  /** Sends a GET to the connected daemon without naming a node, as for requests about the whole cluster. */
  getFromDaemon<Result>(path: string, query: EngineCallOptions['query'] = {}): Promise<Result> {
    return this.#withExplainedErrors(this.#client.get<Result>(path, query, this.#headers));
  }
  streamFromDaemon(path: string, query: EngineCallOptions['query'] = {}): Promise<IncomingMessage> {
    return this.#withExplainedErrors(this.#client.stream('GET', path, this.#withUserHeader({ query })));
  }

  /**
   * Returns the error for a connection that worked and then broke: either the forwarding daemon has exited, or the node
   * is unreachable (NODE_AWAY).
   */
  async explainConnectionLoss(node: string, cause: unknown): Promise<SwarmError> {
    if (!(await this.#endpoint.isReachable())) return swarmError('DAEMON_LOST', {}, { cause });
    const why = isRefusedWith(cause, 'NODE_AWAY') ? cause.message : `the connection to ${node} broke`;
    return swarmError('NODE_LOST', { node, why }, { cause });
  }

  /**
   * Adds advice to the error if no connection could be made. Later errors, such as read errors of an uploaded file, are
   * passed on unchanged.
   */
  async #withExplainedErrors<Result>(
    request: Promise<Result>,
    { node, name = node }: Partial<ContainerAddress> = {},
  ): Promise<Result> {
    try {
      return await request;
    } catch (error) {
      // With this code, a node refuses a request that it does not accept from managers. For the CLI's requests, only
      // nodes of an older version do that.
      if (name !== undefined && isRefusedWith(error, 'NOT_FOR_MANAGERS'))
        throw swarmError('NODE_TOO_OLD', { node: name }, { cause: error });
      throw await this.#explainError(error);
    }
  }
  async #explainError(error: unknown): Promise<unknown> {
    const isNotListening = error instanceof SwarmError && isNobodyListening(error.cause);
    const isUnknownRoute = error instanceof EngineFailure && error.message === 'page not found';
    if (!isNotListening && !isUnknownRoute) return error;
    if (isNotListening && !(await this.#endpoint.isReachable())) return error;
    // An older daemon has no Docker API socket, or forwards the request to its engine.
    const suggestion = '. After an upgrade, restart it';
    return swarmError(
      'UNIMPLEMENTED',
      { addr: this.#endpoint.addr, method: 'this command' },
      { cause: error, suggestion },
    );
  }

  #withUserHeader(options: EngineCallOptions): EngineCallOptions {
    return { ...options, headers: { ...this.#headers, ...options.headers } };
  }
}

export const isNotFound = (error: unknown): boolean => error instanceof EngineFailure && error.statusCode === 404;

const isRefusedWith = (error: unknown, code: ErrorCode): error is EngineFailure =>
  error instanceof EngineFailure && getRefusalCode(error) === code;
