/**
 * Unary calls to the daemon, with retries. When a write gets no response, it is unknown whether the write was applied.
 * If the changed object can tell, this module fetches the object, and repeats a write that was not applied. Otherwise
 * it throws OUTCOME_UNKNOWN, which names a command with which the user can check.
 */
import type { Client } from '@grpc/grpc-js';
import { Backoff } from '../lib/backoff.js';
import { sleep, SystemClock, type Millis } from '../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../lib/errors.js';
import type { RequestOf, ResponseOf, UnaryMethod } from '../proto/rpc/client.js';
import { isClosed, silenceOf, unary as send } from '../proto/rpc/local-client.js';
import { policy, type Effect } from '../proto/rpc/policy.js';
import { lineOf, readError } from './clients.js';
import { commandFor, kindOf, outcomeOf, sameSpec, type Change, type Stored } from './outcome.js';

export interface CallOptions<Response> {
  /** For calls that are slow even on an idle machine. */
  timeoutMs?: Millis;
  /** Message for the user when the response is slow. "" prints nothing. */
  notice?: string;
  /** The request changes nothing, or may be repeated without harm, so it is retried like a read. */
  readsOnly?: boolean;
  /**
   * Returns whether the current object reflects this request. Default: whether the object has the request's
   * specification.
   */
  isMade?: (now: Response) => boolean;
  /** Command with which the user can check whether the change was applied. */
  shownBy?: string;
}

const systemClock = new SystemClock();
/** Reads are retried because a daemon that restarts drops the calls that it is serving. */
const READS_MAX = 3;
const PAUSE = { first: 200, most: 2_000 };
/** Limits for finding out whether a change was applied. Managers need less time to restart and elect a leader. */
const LOOKS_MAX = 12;
const LOOK_MS = 15_000;

/** Calls a method. Throws the daemon's error, UNREACHABLE if no daemon runs, NO_ANSWER, or OUTCOME_UNKNOWN. */
export async function unary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RequestOf<C, M>,
  options: CallOptions<ResponseOf<C, M>> = {},
): Promise<ResponseOf<C, M>> {
  const effect = options.readsOnly ? 'reads' : effectOf(client, method);
  for (let tries = 1; ; tries++) {
    try {
      return await ask(client, method, request, options);
    } catch (error) {
      // The command has finished, and a retry would keep the process alive.
      if (isClosed(client)) throw readError(client, error);
      const why = whyUnknown(error);
      if (effect !== 'reads' && why !== undefined) return findOut(client, method, request, effect, why, options);
      const isCut = silenceOf(error)?.sent === true && silenceOf(error)?.late === false;
      if (!isCut || tries >= READS_MAX) throw readError(client, error);
      await sleep(lineOf(client).clock, PAUSE.first);
    }
  }
}

function effectOf<C extends Client>(client: C, method: keyof C): Effect {
  const { path } = client[method] as { path: string }; // grpc-js puts the path on each client method
  return policy.get(path)?.effect ?? 'acts';
}

/** Sends the request once, and prints a notice if the response is slow. */
async function ask<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RequestOf<C, M>,
  { timeoutMs, notice = 'swarmd has not answered yet: waiting for it.' }: CallOptions<ResponseOf<C, M>> = {},
): Promise<ResponseOf<C, M>> {
  const { endpoint, err, patience } = lineOf(client);
  const tell = (): void => {
    // While the connection is being opened, ssh may be prompting the user, so the notice is postponed.
    if (endpoint.isOpening) cancel = systemClock.after(patience.noticeMs, tell);
    else if (notice !== '') err(`${notice}\n`);
  };
  let cancel = systemClock.after(patience.noticeMs, tell);
  try {
    return await send(client, method, request, { timeoutMs: timeoutMs ?? patience.answerMs });
  } finally {
    cancel();
  }
}

/** Returns why it is unknown whether a change was applied, or undefined if the outcome is known. */
function whyUnknown(error: unknown): string | undefined {
  const silence = silenceOf(error);
  if (silence?.sent)
    return silence.late ? 'swarmd has not answered in time' : 'the connection to swarmd broke before its answer came';
  // A manager that stops does not wait until the other managers confirm its changes.
  if (hasCode(error, 'RAFT_STOPPED')) return 'the manager stopped before it was confirmed';
  if (hasCode(error, 'RAFT_OUTCOME_UNKNOWN')) return 'the managers did not confirm it in time';
  return undefined;
}

/**
 * Converts the error of a change that cannot be verified by a lookup. Returns OUTCOME_UNKNOWN if the change may have
 * been applied.
 */
export function changeError<E>(client: Client, error: E, command: string): E | SwarmError {
  const why = whyUnknown(error);
  return why === undefined
    ? readError(client, error)
    : swarmError('OUTCOME_UNKNOWN', { why, command }, { cause: error });
}

/**
 * Handles a write that got no response: fetches its object to see whether the write was applied, and sends the write
 * again if not.
 */
async function findOut<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RequestOf<C, M>,
  effect: Exclude<Effect, 'reads'>,
  why: string,
  options: CallOptions<ResponseOf<C, M>>,
): Promise<ResponseOf<C, M>> {
  const name = String(method);
  const change = request as Change;
  const command = options.shownBy ?? commandFor(effect, name, change);
  const unknown = (cause?: unknown): SwarmError => {
    const silence = silenceOf(cause);
    const since = silence && !silence.sent && !silence.late ? ', and it is not running now' : '';
    return swarmError('OUTCOME_UNKNOWN', { why: why + since, command }, { cause });
  };
  if (effect === 'acts') throw unknown();
  const { clock, random, err } = lineOf(client);
  err('No answer came: checking whether the change was made.\n');
  const isMade = (now: Stored): boolean =>
    options.isMade ? options.isMade(now as ResponseOf<C, M>) : sameSpec(name, now.spec, change.spec);
  const backoff = new Backoff({ ...PAUSE, random });
  const deadline = clock.monotonic() + 2 * LOOK_MS;
  let last: unknown;
  for (let looks = 0; looks < LOOKS_MAX && clock.monotonic() < deadline; looks++) {
    await sleep(clock, backoff.next());
    try {
      const now = await lookUp(client, method, change);
      const outcome = outcomeOf(effect, change, now, isMade);
      if (outcome === 'made') return (now ?? {}) as ResponseOf<C, M>;
      if (outcome === 'missing') return await ask(client, method, request, { timeoutMs: LOOK_MS });
      if (outcome === 'unclear') {
        const stored = now?.version?.index ?? 'none';
        const facts = {
          kind: kindOf(name).toLowerCase(),
          id: now?.id ?? '',
          stored,
          expected: change.version ?? 'none',
        };
        last = swarmError('OUT_OF_DATE', facts);
        break;
      }
    } catch (error) {
      // Either the original request or its retry succeeded, or the managers are not ready yet. The next lookup shows
      // which.
      const isOpen = hasCode(error, 'NAME_CONFLICT') || whyUnknown(error) !== undefined;
      if (!isOpen && !(error instanceof SwarmError && error.retryable)) throw error;
      last = error;
    }
  }
  throw unknown(last);
}

/** Returns the current state of the object that a request is about, or undefined if it does not exist. */
async function lookUp<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  { ref, spec }: Change,
): Promise<Stored | undefined> {
  try {
    const get = `Get${kindOf(String(method))}` as M;
    const found: unknown = await ask(client, get, { ref: ref ?? spec?.name } as RequestOf<C, M>, {
      timeoutMs: LOOK_MS,
    });
    const { network } = found as { network?: Stored }; // GetNetwork returns more than the network
    return network ?? (found as Stored);
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}
