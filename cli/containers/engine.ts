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
import { swarmError, type SwarmError, type ErrorCode } from '../../lib/errors.js';
import { getRefusalCode } from '../../model/reasons.js';
import type { App } from '../app.js';
import { getUserName } from '../author.js';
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
  post<Result>(target: ContainerAddress, path: string, options: EngineCallOptions = {}): Promise<Result> {
    return this.#client.post<Result>(buildContainerPath(target, path), this.#withUserHeader(options));
  }
  get<Result>(target: ContainerAddress, path: string, query: EngineCallOptions['query'] = {}): Promise<Result> {
    return this.#client.get<Result>(buildContainerPath(target, path), query, this.#headers);
  }
  /** Returns the response as a stream. Throws EngineFailure. */
  stream(
    method: string,
    target: ContainerAddress,
    path: string,
    options: EngineCallOptions = {},
  ): Promise<IncomingMessage> {
    return this.#client.stream(method, buildContainerPath(target, path), this.#withUserHeader(options));
  }
  /** Opens a connection that is upgraded from HTTP to a raw stream. Throws EngineFailure. */
  upgrade(target: ContainerLocation, path: string, options: EngineCallOptions = {}): Promise<Duplex> {
    return this.#client.upgrade(buildContainerPath(target, path), this.#withUserHeader(options));
  }

  /** Posts to the connected daemon itself, which works without a manager. */
  postToDaemon<Result>(path: string): Promise<Result> {
    return this.#client.post<Result>(path, this.#withUserHeader({}));
  }

  /** Sends a GET to the connected daemon without naming a node, as for requests about the whole cluster. */
  getFromDaemon<Result>(path: string, query: EngineCallOptions['query'] = {}): Promise<Result> {
    return this.#client.get<Result>(path, query, this.#headers);
  }
  streamFromDaemon(path: string, query: EngineCallOptions['query'] = {}): Promise<IncomingMessage> {
    return this.#client.stream('GET', path, this.#withUserHeader({ query }));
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

  #withUserHeader(options: EngineCallOptions): EngineCallOptions {
    return { ...options, headers: { ...this.#headers, ...options.headers } };
  }
}

export const isNotFound = (error: unknown): boolean => error instanceof EngineFailure && error.statusCode === 404;

const isRefusedWith = (error: unknown, code: ErrorCode): error is EngineFailure =>
  error instanceof EngineFailure && getRefusalCode(error) === code;
