/** The engine of a task's node, reached through this host's manager. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { dockerSocketOf } from '../../engine/address.js';
import { EngineClient, EngineFailure, type CallOptions } from '../../engine/client.js';
import { pathOf, userHeader, type Place, type Spot } from '../../engine/places.js';
import { swarmError, type ErrorCode, type SwarmError } from '../../lib/errors.js';
import { refusalReason } from '../../model/reasons.js';
import type { App } from '../app.js';
import { userOf } from '../author.js';
import { answers, notRunning, socketPath } from '../connect.js';

export class NodeEngine {
  /** Address where this host's daemon serves the Docker API. */
  readonly #addr: string;
  /** Path of the daemon's control socket. */
  readonly #control: string;
  readonly #client: EngineClient;
  readonly #headers: Readonly<Record<string, string>>;

  constructor({ host, io }: App) {
    this.#control = socketPath(host);
    this.#addr = `unix://${dockerSocketOf(this.#control)}`;
    this.#client = new EngineClient(this.#addr);
    this.#headers = userHeader(userOf(io.env));
  }

  /**
   * `path`: relative for the container, such as "exec", and absolute for its node, such as "/images/load". Throws
   * EngineFailure.
   */
  async post<Answer>(place: Spot, path: string, options: CallOptions = {}): Promise<Answer> {
    return this.#reached(this.#client.post<Answer>(pathOf(place, path), this.#said(options)), place);
  }
  async get<Answer>(place: Spot, path: string, query: CallOptions['query'] = {}): Promise<Answer> {
    return this.#reached(this.#client.get<Answer>(pathOf(place, path), query, this.#headers), place);
  }
  /** Returns an answer to read as a stream. Throws EngineFailure. */
  stream(method: string, place: Spot, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.#reached(this.#client.stream(method, pathOf(place, path), this.#said(options)), place);
  }
  /** Opens a connection that leaves HTTP after its headers. Throws EngineFailure. */
  upgrade(place: Place, path: string, options: CallOptions = {}): Promise<Duplex> {
    return this.#reached(this.#client.upgrade(pathOf(place, path), this.#said(options)), place);
  }

  /** Requests something of the whole cluster. */
  ofSwarm<Answer>(path: string, query: CallOptions['query'] = {}): Promise<Answer> {
    return this.#reached(this.#client.get<Answer>(path, query, this.#headers));
  }
  streamOfSwarm(path: string, query: CallOptions['query'] = {}): Promise<IncomingMessage> {
    return this.#reached(this.#client.stream('GET', path, this.#said({ query })));
  }

  /**
   * Returns the reason why a connection broke that worked before: either this host's daemon, which forwards it, has
   * ended, or the node is lost.
   */
  async lost(node: string, cause: unknown): Promise<SwarmError> {
    if (!(await answers(this.#control).catch(() => false))) return swarmError('DAEMON_LOST', {}, { cause });
    const why = isRefusal(cause, 'NODE_AWAY') ? cause.message : `the connection to ${node} broke`;
    return swarmError('NODE_LOST', { node, why }, { cause });
  }

  /**
   * Adds advice to the error if no connection could be made. Later errors, such as those of a file that is read for an
   * upload, stay as they are.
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
    const isUnmet = (error as NodeJS.ErrnoException).syscall === 'connect';
    const isUnknown = error instanceof EngineFailure && error.message === 'page not found';
    if (!isUnmet && !isUnknown) return error;
    if (isUnmet && !(await answers(this.#control).catch(() => false))) return notRunning(this.#addr, error);
    // An earlier version has no such socket, or forwards the request to its engine.
    const suggestion = '. After an upgrade, restart it';
    return swarmError('UNIMPLEMENTED', { addr: this.#addr, method: 'this command' }, { cause: error, suggestion });
  }

  #said(options: CallOptions): CallOptions {
    return { ...options, headers: { ...this.#headers, ...options.headers } };
  }
}

export const isAbsent = (error: unknown): boolean => error instanceof EngineFailure && error.statusCode === 404;

const isRefusal = (error: unknown, code: ErrorCode): error is EngineFailure =>
  error instanceof EngineFailure && refusalReason(error) === code;
