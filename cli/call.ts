/**
 * Calls to the daemon. Without an answer, it is unknown whether a change was made. If the changed object
 * shows it, this module looks it up, and repeats a change that was not made. Otherwise it throws an error that names
 * the command which shows the state.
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
  /** For calls whose answer takes long even on an idle machine. */
  timeoutMs?: Millis;
  /** Message for the user when the answer takes long. "": none. */
  notice?: string;
  /** This request changes nothing, or may be repeated without harm. */
  readsOnly?: boolean;
  /** Returns whether the object is as this request makes it. Default: whether it has the request's specification. */
  isMade?: (now: Response) => boolean;
  /** Command that shows whether the change was made. */
  shownBy?: string;
}

const systemClock = new SystemClock();
/** Maximum attempts of a read. A daemon that restarts breaks the calls that it is serving. */
const READS_MAX = 3;
const PAUSE = { first: 200, most: 2_000 };
/** Limits for finding out whether a change was made. Managers restart and elect a leader in less time. */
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
      // the command has ended: a retry would keep its process alive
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
  const { path } = client[method] as { path: string }; // as in clients of grpc-js
  return policy.get(path)?.effect ?? 'acts';
}

/** Sends the request once, and tells the user if the answer takes long. */
async function ask<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RequestOf<C, M>,
  { timeoutMs, notice = 'swarmd has not answered yet: waiting for it.' }: CallOptions<ResponseOf<C, M>> = {},
): Promise<ResponseOf<C, M>> {
  const { endpoint, err, patience } = lineOf(client);
  const tell = (): void => {
    // The notice would disturb a question of ssh.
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

/** Returns why it is unknown whether a change was made, or undefined if it is known. */
function whyUnknown(error: unknown): string | undefined {
  const silence = silenceOf(error);
  if (silence?.sent)
    return silence.late ? 'swarmd has not answered in time' : 'the connection to swarmd broke before its answer came';
  // A manager that stops does not wait until the other managers confirm its changes.
  if (hasCode(error, 'RAFT_STOPPED')) return 'the manager stopped before it was confirmed';
  if (hasCode(error, 'RAFT_OUTCOME_UNKNOWN')) return 'the managers did not confirm it in time';
  return undefined;
}

/** Converts the error of a change that cannot be looked up: to OUTCOME_UNKNOWN if the change may have been made. */
export function changeError<E>(client: Client, error: E, command: string): E | SwarmError {
  const why = whyUnknown(error);
  return why === undefined
    ? readError(client, error)
    : swarmError('OUTCOME_UNKNOWN', { why, command }, { cause: error });
}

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
      // Either one of the two requests succeeded, or the managers are not ready yet. The next lookup shows which.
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
