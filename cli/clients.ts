/**
 * Clients of the daemon on this host, and the errors for missing answers. Only commands that call the daemon import
 * this module, so that the others start sooner.
 */
import type { Client } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import type { Clock } from '../lib/clock.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import type { Random } from '../lib/random.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import { asThrown, CallError, localClient, silenceOf } from '../proto/rpc/local-client.js';
import { authorOf, type Env } from './author.js';
import { notRunning, socketPath, type Patience } from './connect.js';

const PATIENCE: Patience = { noticeMs: 5_000, answerMs: 60_000 };

/** What the calls of a client need besides the client. */
export interface Line {
  host: string;
  clock: Clock;
  random: Random;
  err: (text: string) => void;
  patience: Patience;
}
const lines = new WeakMap<Client, Line>();

/**
 * Creates a client of the daemon at `host`. It has no keepalive: a local socket closes when the other process ends, so
 * a silent daemon is busy.
 */
export function connectLocal<C extends Client>(
  service: 'Control' | 'LocalNode',
  host: string,
  io: Omit<Line, 'host' | 'patience'> & { patience?: Patience; env: Env },
): C {
  const client = localClient<C>(service, socketPath(host), authorOf(io.env));
  const { clock, random, patience = PATIENCE } = io;
  lines.set(client, { host, clock, random, patience, err: (text) => io.err(text) });
  return client;
}

type Io = Parameters<typeof connectLocal>[2];
export const connectControl = (host: string, io: Io): ControlClient => connectLocal('Control', host, io);
export const connectNode = (host: string, io: Io): LocalNodeClient => connectLocal('LocalNode', host, io);

export function lineOf(client: Client): Line {
  return must(lines.get(client), 'a client that connectLocal made');
}

/** Converts the error of a call that has changed nothing. Returns errors that the daemon sent unchanged. */
export function readError<E>(
  client: Client,
  error: E,
  cut = 'the connection broke before it came. Nothing was changed',
): E | SwarmError {
  const silence = silenceOf(error);
  if (!silence) return error;
  const { host: addr } = lineOf(client);
  if (!silence.sent && !silence.late) return notRunning(addr, error);
  const why = silence.late ? 'it runs, but its host may be very busy. Nothing was changed; try again later' : cut;
  return swarmError('NO_ANSWER', { addr, why }, { cause: error });
}

/** Converts the error that ended a stream. Without `error`, the other side closed the stream. */
export function streamError(client: Client, method: string, error: Error | undefined): SwarmError {
  const { host: addr } = lineOf(client);
  const cut = 'the connection broke before it was complete';
  if (error instanceof CallError) return readError(client, asThrown(client, method, error), cut);
  const why = error?.message ?? cut;
  return swarmError('NO_ANSWER', { addr, why }, { cause: error });
}
