/**
 * Creates the gRPC clients of the daemon, and the errors for calls that got no response. Only commands that call the
 * daemon import this module, so that other commands start sooner.
 */
import type { Client } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import type { Clock } from '../lib/clock.js';
import { SwarmError, swarmError } from '../lib/errors.js';
import type { Random } from '../lib/random.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import { toCallError, CallError, createLocalClient, classifyUnansweredCall } from '../proto/rpc/local-client.js';
import { getAuthor, type EnvVariables } from './author.js';
import { DEFAULT_TIMEOUTS, type CallTimeouts } from './connect.js';
import type { Endpoint } from './endpoint/endpoint.js';

/** What a call needs besides its client: the endpoint, and the means to retry and to print notices. */
export interface ClientContext {
  endpoint: Endpoint;
  clock: Clock;
  random: Random;
  err: (text: string) => void;
  timeouts: CallTimeouts;
}
const clientContexts = new WeakMap<Client, ClientContext>();

type ClientIo = Omit<ClientContext, 'endpoint' | 'timeouts'> & { timeouts?: Partial<CallTimeouts>; env: EnvVariables };

function connect<C extends Client>(service: 'Control' | 'LocalNode', endpoint: Endpoint, io: ClientIo): C {
  const client = createLocalClient<C>(service, endpoint.createDialer(), getAuthor(io.env));
  const { clock, random } = io;
  clientContexts.set(client, {
    endpoint,
    clock,
    random,
    timeouts: { ...DEFAULT_TIMEOUTS, ...io.timeouts },
    err: (text) => io.err(text),
  });
  return client;
}

export const connectControl = (endpoint: Endpoint, io: ClientIo): ControlClient => connect('Control', endpoint, io);
export const connectNode = (endpoint: Endpoint, io: ClientIo): LocalNodeClient => connect('LocalNode', endpoint, io);

export function getClientContext(client: Client): ClientContext {
  return must(clientContexts.get(client), 'a client that this module made');
}

/**
 * Converts the error of a call that has changed nothing. An error that the daemon itself sent is returned unchanged.
 */
export function toReadError<E>(
  client: Client,
  error: E,
  disconnectReason = 'the connection broke before it came. Nothing was changed',
): E | SwarmError {
  /**
   * Undefined if the daemon has responded. Otherwise tells whether the request was sent, and whether the call timed
   * out.
   */
  const noResponse = classifyUnansweredCall(error);
  if (!noResponse) return error;
  const { endpoint } = getClientContext(client);
  if (!noResponse.sent && !noResponse.timedOut) {
    const { cause } = (error as SwarmError).cause as CallError;
    // Either the endpoint could not open a connection, or no daemon responded on that connection.
    return cause instanceof SwarmError ? cause : endpoint.explain(cause);
  }
  const reason = noResponse.timedOut
    ? 'it runs, but its host may be very busy. Nothing was changed; try again later'
    : disconnectReason;
  return swarmError('NO_ANSWER', { addr: endpoint.addr, why: reason }, { cause: error });
}

/** Converts the error that ended a stream. Without `error`, the other side closed the stream. */
export function toStreamError(client: Client, method: string, error: Error | undefined): SwarmError {
  const { addr } = getClientContext(client).endpoint;
  const disconnectReason = 'the connection broke before it was complete';
  if (error instanceof CallError) return toReadError(client, toCallError(client, method, error), disconnectReason);
  const reason = error?.message ?? disconnectReason;
  return swarmError('NO_ANSWER', { addr, why: reason }, { cause: error });
}
