/**
 * Unary gRPC calls to the daemon, with retries. A call that only reads is simply retried. When a write gets no
 * response, it is unknown whether the write was applied. If the write creates, updates or removes a stored object, this
 * module fetches that object to find out, and repeats a write that was not applied. Other writes, which the table of
 * RPC methods lists with the effect 'acts', cannot be checked in this way. For those, or if the object does not show
 * the outcome, the module throws OUTCOME_UNKNOWN, which names a command with which the user can check.
 */
import type { Client } from '@grpc/grpc-js';
import { Backoff } from '../lib/backoff.js';
import { sleep, SystemClock, type Millis } from '../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../lib/errors.js';
import type { RpcRequest, RpcResponse, UnaryMethod } from '../proto/rpc/client.js';
import { isClientClosed, classifyUnansweredCall, unary } from '../proto/rpc/local-client.js';
import { policy, type CallEffect } from '../proto/rpc/policy.js';
import { getClientContext, toReadError } from './clients.js';
import {
  getCheckCommand,
  getObjectKind,
  inferChangeOutcome,
  isSameSpec,
  type ChangeRequest,
  type StoredObjectState,
} from './outcome.js';

export interface UnaryCallOptions<Response> {
  /** For calls that are slow even on an idle machine. */
  timeoutMs?: Millis;
  /** Message for the user when the response is slow. "" prints nothing. */
  notice?: string;
  /** The request changes nothing, or may be repeated without harm, so it is retried like a read. */
  isIdempotent?: boolean;
  /**
   * Returns whether the current object reflects this request. Default: whether the object has the request's
   * specification.
   */
  isApplied?: (current: Response) => boolean;
  /** Command with which the user can check whether the change was applied. */
  checkCommand?: string;
}

const systemClock = new SystemClock();
/** Reads are retried because a daemon that restarts drops the calls that it is serving. */
const READ_ATTEMPTS_MAX = 3;
const RETRY_BACKOFF = { first: 200, most: 2_000 };
/**
 * Limits for finding out whether a change was applied. They allow more time than managers need to restart and elect a
 * leader.
 */
const LOOKUPS_MAX = 12;
const LOOKUP_TIMEOUT_MS = 15_000;

/** Calls a method. Throws the daemon's error, UNREACHABLE if no daemon runs, NO_ANSWER, or OUTCOME_UNKNOWN. */
export async function callUnary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  options: UnaryCallOptions<RpcResponse<C, M>> = {},
): Promise<RpcResponse<C, M>> {
  const effect = options.isIdempotent ? 'reads' : getMethodEffect(client, method);
  for (let attempt = 1; ; attempt++) {
    try {
      return await sendOnce(client, method, request, options);
    } catch (error) {
      // A closed client means that the CLI command has finished. Do not retry, since that would keep the process alive.
      if (isClientClosed(client)) throw toReadError(client, error);
      const reason = explainUnknownOutcome(error);
      if (effect !== 'reads' && reason !== undefined)
        return resolveUnknownOutcome(client, method, request, effect, reason, options);
      const isConnectionLost =
        classifyUnansweredCall(error)?.sent === true && classifyUnansweredCall(error)?.timedOut === false;
      if (!isConnectionLost || attempt >= READ_ATTEMPTS_MAX) throw toReadError(client, error);
      await sleep(getClientContext(client).clock, RETRY_BACKOFF.first);
    }
  }
}

/**
 * Looks up in the table of RPC methods (`policy`) what the method does to the stored state. A method that is not listed
 * counts as 'acts', which is never repeated.
 */
function getMethodEffect<C extends Client>(client: C, method: keyof C): CallEffect {
  const { path } = client[method] as { path: string }; // grpc-js puts the path on each client method
  return policy.get(path)?.effect ?? 'acts';
}

/** Sends the request once, and prints a notice if the response is slow. */
async function sendOnce<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  { timeoutMs, notice = 'swarmd has not answered yet: waiting for it.' }: UnaryCallOptions<RpcResponse<C, M>> = {},
): Promise<RpcResponse<C, M>> {
  const { endpoint, err, timeouts } = getClientContext(client);
  const printNotice = (): void => {
    // While the connection is being opened, ssh may be prompting the user, so the notice is postponed.
    if (endpoint.isOpening) cancel = systemClock.after(timeouts.noticeMs, printNotice);
    else if (notice !== '') err(`${notice}\n`);
  };
  let cancel = systemClock.after(timeouts.noticeMs, printNotice);
  try {
    return await unary(client, method, request, { timeoutMs: timeoutMs ?? timeouts.responseMs });
  } finally {
    cancel();
  }
}

/** Returns why it is unknown whether a change was applied, or undefined if the outcome is known. */
function explainUnknownOutcome(error: unknown): string | undefined {
  const noResponse = classifyUnansweredCall(error);
  if (noResponse?.sent)
    return noResponse.timedOut
      ? 'swarmd has not answered in time'
      : 'the connection to swarmd broke before its answer came';
  // A manager that stops does not wait until the other managers confirm its changes.
  if (hasCode(error, 'RAFT_STOPPED')) return 'the manager stopped before it was confirmed';
  if (hasCode(error, 'RAFT_OUTCOME_UNKNOWN')) return 'the managers did not confirm it in time';
  return undefined;
}

/**
 * Converts the error of a change that cannot be verified by a lookup. Returns OUTCOME_UNKNOWN if the change may have
 * been applied.
 */
export function toChangeError<E>(client: Client, error: E, command: string): E | SwarmError {
  const reason = explainUnknownOutcome(error);
  return reason === undefined
    ? toReadError(client, error)
    : swarmError('OUTCOME_UNKNOWN', { why: reason, command }, { cause: error });
}

/**
 * Handles a write that got no response: fetches its object to see whether the write was applied, and sends the write
 * again if not.
 */
async function resolveUnknownOutcome<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  effect: Exclude<CallEffect, 'reads'>,
  reason: string,
  options: UnaryCallOptions<RpcResponse<C, M>>,
): Promise<RpcResponse<C, M>> {
  const name = String(method);
  const change = request as ChangeRequest;
  const command = options.checkCommand ?? getCheckCommand(effect, name, change);
  const createUnknownOutcomeError = (cause?: unknown): SwarmError => {
    const noResponse = classifyUnansweredCall(cause);
    const suffix = noResponse && !noResponse.sent && !noResponse.timedOut ? ', and it is not running now' : '';
    return swarmError('OUTCOME_UNKNOWN', { why: reason + suffix, command }, { cause });
  };
  if (effect === 'acts') throw createUnknownOutcomeError();
  const { clock, random, err } = getClientContext(client);
  err('No answer came: checking whether the change was made.\n');
  const isApplied = (current: StoredObjectState): boolean =>
    options.isApplied ? options.isApplied(current as RpcResponse<C, M>) : isSameSpec(name, current.spec, change.spec);
  const backoff = new Backoff({ ...RETRY_BACKOFF, random });
  const deadline = clock.monotonic() + 2 * LOOKUP_TIMEOUT_MS;
  let lastError: unknown;
  for (let lookups = 0; lookups < LOOKUPS_MAX && clock.monotonic() < deadline; lookups++) {
    await sleep(clock, backoff.next());
    try {
      const current = await fetchCurrentObject(client, method, change);
      /**
       * 'made': the write was applied. 'missing': it was not. 'pending': it may be in progress. 'unclear': the object
       * does not show which, as after someone else's change.
       */
      const outcome = inferChangeOutcome(effect, change, current, isApplied);
      if (outcome === 'made') return (current ?? {}) as RpcResponse<C, M>;
      if (outcome === 'missing') return await sendOnce(client, method, request, { timeoutMs: LOOKUP_TIMEOUT_MS });
      if (outcome === 'unclear') {
        const stored = current?.version?.index ?? 'none';
        const details = {
          kind: getObjectKind(name).toLowerCase(),
          id: current?.id ?? '',
          stored,
          expected: change.version ?? 'none',
        };
        lastError = swarmError('OUT_OF_DATE', details);
        break;
      }
    } catch (error) {
      // Either the original request or its retry succeeded, or the managers are not ready yet. The next lookup shows
      // which.
      const isUndecided = hasCode(error, 'NAME_CONFLICT') || explainUnknownOutcome(error) !== undefined;
      if (!isUndecided && !(error instanceof SwarmError && error.retryable)) throw error;
      lastError = error;
    }
  }
  throw createUnknownOutcomeError(lastError);
}

/** Returns the current state of the object that a request is about, or undefined if it does not exist. */
async function fetchCurrentObject<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  { ref, spec }: ChangeRequest,
): Promise<StoredObjectState | undefined> {
  try {
    const getMethod = `Get${getObjectKind(String(method))}` as M;
    const found: unknown = await sendOnce(client, getMethod, { ref: ref ?? spec?.name } as RpcRequest<C, M>, {
      timeoutMs: LOOKUP_TIMEOUT_MS,
    });
    const { network } = found as { network?: StoredObjectState }; // GetNetwork returns more than the network
    return network ?? (found as StoredObjectState);
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}
