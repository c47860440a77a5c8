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
import { asThrown, CallError, localClient, silenceOf } from '../proto/rpc/local-client.js';
import { authorOf, type Env } from './author.js';
import { PATIENCE, type Patience } from './connect.js';
import type { Endpoint } from './endpoint/endpoint.js';

/** What a call needs besides its client: the endpoint, and the means to retry and to print notices. */
export interface Line {
  endpoint: Endpoint;
  clock: Clock;
  random: Random;
  err: (text: string) => void;
  patience: Patience;
}
const lines = new WeakMap<Client, Line>();

type Io = Omit<Line, 'endpoint' | 'patience'> & { patience?: Partial<Patience>; env: Env };

function connect<C extends Client>(service: 'Control' | 'LocalNode', endpoint: Endpoint, io: Io): C {
  const client = localClient<C>(service, endpoint.dialer(), authorOf(io.env));
  const { clock, random } = io;
  lines.set(client, {
    endpoint,
    clock,
    random,
    patience: { ...PATIENCE, ...io.patience },
    err: (text) => io.err(text),
  });
  return client;
}

export const connectControl = (endpoint: Endpoint, io: Io): ControlClient => connect('Control', endpoint, io);
export const connectNode = (endpoint: Endpoint, io: Io): LocalNodeClient => connect('LocalNode', endpoint, io);

export function lineOf(client: Client): Line {
  return must(lines.get(client), 'a client that this module made');
}

/**
 * Converts the error of a call that has changed nothing. An error that the daemon itself sent is returned unchanged.
 */
export function readError<E>(
  client: Client,
  error: E,
  cut = 'the connection broke before it came. Nothing was changed',
): E | SwarmError {
  const silence = silenceOf(error);
  if (!silence) return error;
  const { endpoint } = lineOf(client);
  if (!silence.sent && !silence.late) {
    const { cause } = (error as SwarmError).cause as CallError;
    // Either the endpoint could not open a connection, or no daemon responded on that connection.
    return cause instanceof SwarmError ? cause : endpoint.explain(cause);
  }
  const why = silence.late ? 'it runs, but its host may be very busy. Nothing was changed; try again later' : cut;
  return swarmError('NO_ANSWER', { addr: endpoint.addr, why }, { cause: error });
}

/** Converts the error that ended a stream. Without `error`, the other side closed the stream. */
export function streamError(client: Client, method: string, error: Error | undefined): SwarmError {
  const { addr } = lineOf(client).endpoint;
  const cut = 'the connection broke before it was complete';
  if (error instanceof CallError) return readError(client, asThrown(client, method, error), cut);
  const why = error?.message ?? cut;
  return swarmError('NO_ANSWER', { addr, why }, { cause: error });
}
