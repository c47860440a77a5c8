/**
 * The browser tab's single WebSocket connection to the web UI's server. It signs in, multiplexes all calls, and
 * reconnects automatically.
 */
import { signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { WebUiCallName, CallInput, CallItem, CallRequest } from '../../protocol/calls.js';
import {
  HEARTBEAT_MS,
  SOCKET_PATH,
  SUBPROTOCOL,
  TOKEN_PREFIX,
  type WebUiCallFailure,
  type ServerHello,
  type ServerMessage,
  type TabMessage,
} from '../../protocol/messages.js';
import { roleIncludes } from '../../../lib/roles.js';
import type { Role } from '../../protocol/messages.js';
import { clock, getServerTime, setServerTime } from './time.js';
import { checkToken, onTokenChange, redeemLinkToken, signOut, getStoredToken, takeLinkToken } from './token.js';

export type ConnectionStatus =
  | { is: 'connecting' | 'open' }
  /** `since`: when the last message from the server arrived, or null if none has. */
  | { is: 'lost'; since: Millis | null; why: string }
  /** `why` is "" if the user has never signed in, or has signed out. */
  | { is: 'signed-out'; why: string };

export const connectionStatus = signal<ConnectionStatus>({ is: 'connecting' });
/** The signed-in user and the server, from the server's hello message. It is kept while the connection is lost. */
export const session = signal<ServerHello | undefined>(undefined);
export const hasRole = (needed: Role): boolean => roleIncludes(session.value?.role ?? 'view', needed);

export interface CallCallbacks<Item> {
  onItem(item: Item): void;
  /** Not called after `cancel`. */
  onEnd(failure?: WebUiCallFailure): void;
}

export interface OpenCall<Input> {
  send(input: Input): void;
  cancel(): void;
}

/** `isPassing` marks a failure as transient, so that callers retry. */
export const CONNECTION_LOST: WebUiCallFailure = {
  code: 'UNREACHABLE',
  message: 'the connection to the server is lost',
  isPassing: true,
};
/** If the server is silent for this long, the connection counts as lost, even if the socket reports no error. */
const SILENCE_TIMEOUT_MS: Millis = 4 * HEARTBEAT_MS;
const RECONNECT_DELAYS: readonly Millis[] = [100, 500, 1_000, 2_000];

const calls = new Map<number, CallCallbacks<unknown>>();
let socket: WebSocket | undefined;
let lastId = 0;
let failureCount = 0;
let lastMessageAt: Millis | null = null;
/** The one-time token of the sign-in link that opened this tab, until it has been redeemed. */
let linkToken: string | undefined;
/** Cancels the silence timeout, or the delay before the next connection attempt. */
let cancelTimer: Cancel | undefined;
/** The number of the latest connection attempt. An attempt gives up after an `await` if a newer one has started. */
let latestAttempt = 0;

export function startConnection(): void {
  const restart = (): void => {
    linkToken = takeLinkToken() ?? linkToken;
    void connect();
  };
  addEventListener('hashchange', () => location.hash.startsWith('#token=') && restart());
  onTokenChange(restart);
  restart();
}

/** Starts a call. Without a connection, the call fails with CONNECTION_LOST. */
export function openCall<Name extends WebUiCallName>(
  name: Name,
  request: CallRequest<Name>,
  handlers: CallCallbacks<CallItem<Name>>,
): OpenCall<CallInput<Name>> {
  const id = ++lastId;
  calls.set(id, handlers);
  if (connectionStatus.peek().is === 'open') send({ type: 'call', id, name, request });
  else queueMicrotask(() => endCall(id, CONNECTION_LOST));
  return {
    send: (input) => calls.has(id) && send({ type: 'input', id, input }),
    cancel: () => calls.delete(id) && send({ type: 'cancel', id }),
  };
}

/** Signs the user out. Returns an error message on failure. */
export async function signOutAndReconnect(): Promise<string | undefined> {
  const result = await signOut(getStoredToken() ?? '');
  if (result.is === 'failed') return result.why;
  void connect();
  return undefined;
}

async function connect(): Promise<void> {
  const attempt = disconnect();
  let linkError = '';
  if (linkToken !== undefined) {
    const result = await redeemLinkToken(linkToken);
    if (attempt !== latestAttempt) return;
    if (result.is === 'failed') return scheduleReconnect(result.why);
    linkToken = undefined;
    if (result.is === 'refused') linkError = result.why;
  }
  const token = getStoredToken();
  if (token === null) return setSignedOut(linkError);
  socket = new WebSocket(location.origin.replace('http', 'ws') + SOCKET_PATH, [SUBPROTOCOL, TOKEN_PREFIX + token]);
  const handleBreak = (): void => void diagnoseAndRetry(token, linkError);
  socket.onclose = handleBreak;
  socket.onmessage = ({ data }: MessageEvent<string>) => {
    linkError = '';
    cancelTimer?.();
    cancelTimer = clock.after(SILENCE_TIMEOUT_MS, handleBreak);
    handleMessage(JSON.parse(data) as ServerMessage);
    lastMessageAt = getServerTime();
  };
  cancelTimer = clock.after(SILENCE_TIMEOUT_MS, handleBreak);
}

/** Browsers do not report why a WebSocket has failed, so an HTTP request checks whether the sign-in is still valid. */
async function diagnoseAndRetry(token: string, linkError: string): Promise<void> {
  const attempt = disconnect();
  const result = await checkToken(token);
  if (attempt !== latestAttempt) return;
  if (result.is === 'refused') setSignedOut(linkError || result.why);
  else
    scheduleReconnect(result.is === 'failed' ? result.why : 'the server responds, but the WebSocket connection fails');
}

function scheduleReconnect(reason: string): void {
  connectionStatus.value = { is: 'lost', since: lastMessageAt, why: reason };
  cancelTimer = clock.after(
    RECONNECT_DELAYS[Math.min(failureCount++, RECONNECT_DELAYS.length - 1)] ?? 0,
    () => void connect(),
  );
}

function setSignedOut(reason: string): void {
  session.value = undefined;
  connectionStatus.value = { is: 'signed-out', why: reason };
}

/** Closes the socket and fails all open calls. Returns the number of the next connection attempt. */
function disconnect(): number {
  cancelTimer?.();
  if (socket) socket.onclose = socket.onmessage = null;
  socket?.close();
  socket = undefined;
  if (connectionStatus.peek().is === 'open')
    connectionStatus.value = { is: 'lost', since: lastMessageAt, why: CONNECTION_LOST.message };
  for (const id of [...calls.keys()]) endCall(id, CONNECTION_LOST);
  return ++latestAttempt;
}

/** Reloads the page if a `hello` reports another build of the web UI than the previous one did. */
function handleMessage(message: ServerMessage): void {
  switch (message.type) {
    case 'hello':
      if (message.build !== (session.peek() ?? message).build) return location.reload();
      failureCount = 0;
      setServerTime(message.time);
      session.value = message;
      connectionStatus.value = { is: 'open' };
      return;
    case 'heartbeat':
      return setServerTime(message.time);
    case 'item':
      return calls.get(message.id)?.onItem(message.item);
    case 'end':
      return endCall(message.id, message.failure);
  }
}

function endCall(id: number, failure: WebUiCallFailure | undefined): void {
  const handlers = calls.get(id);
  calls.delete(id);
  handlers?.onEnd(failure);
}

function send(message: TabMessage): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
}
