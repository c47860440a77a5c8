/**
 * The tab's single WebSocket connection to the server. It signs in, multiplexes all calls, and reconnects
 * automatically.
 */
import { signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { CallName, InputOf, ItemOf, RequestOf } from '../../protocol/calls.js';
import {
  HEARTBEAT_MS,
  SOCKET_PATH,
  SUBPROTOCOL,
  TOKEN_PREFIX,
  type Failure,
  type Hello,
  type ServerMessage,
  type TabMessage,
} from '../../protocol/messages.js';
import { allows } from '../../../lib/roles.js';
import type { Role } from '../../protocol/messages.js';
import { clock, serverTime, setServerTime } from './time.js';
import { check, onOtherToken, redeem, signOut, storedToken, takeLinkToken } from './token.js';

export type Status =
  | { is: 'connecting' | 'open' }
  /** `since`: when the last message from the server arrived, or null if none has. */
  | { is: 'lost'; since: Millis | null; why: string }
  /** `why` is "" if the user has never signed in, or has signed out. */
  | { is: 'signed-out'; why: string };

export const status = signal<Status>({ is: 'connecting' });
/** The signed-in user and the server, from the server's hello message. It is kept while the connection is lost. */
export const session = signal<Hello | undefined>(undefined);
export const hasRole = (needed: Role): boolean => allows(session.value?.role ?? 'view', needed);

export interface Handlers<Item> {
  onItem(item: Item): void;
  /** Not called after `cancel`. */
  onEnd(failure?: Failure): void;
}

export interface OpenCall<Input> {
  send(input: Input): void;
  cancel(): void;
}

export const LOST: Failure = { code: 'UNREACHABLE', message: 'the connection to the server is lost', isPassing: true };
/** If the server is silent for this long, the connection counts as lost, even if the socket reports no error. */
const SILENCE_MAX: Millis = 4 * HEARTBEAT_MS;
const PAUSES: readonly Millis[] = [100, 500, 1_000, 2_000];

const calls = new Map<number, Handlers<unknown>>();
let socket: WebSocket | undefined;
let lastId = 0;
let failures = 0;
let heardAt: Millis | null = null;
/** The one-time token of the sign-in link that opened this tab, until it has been redeemed. */
let linkToken: string | undefined;
/** Cancels the silence timeout, or the delay before the next connection attempt. */
let cancelTimer: Cancel | undefined;
/** The number of the latest connection attempt. An attempt gives up after an `await` if a newer one has started. */
let attempts = 0;

export function start(): void {
  const restart = (): void => {
    linkToken = takeLinkToken() ?? linkToken;
    void connect();
  };
  addEventListener('hashchange', () => location.hash.startsWith('#token=') && restart());
  onOtherToken(restart);
  restart();
}

/** Starts a call. Without a connection, the call fails with CONNECTION_LOST. */
export function open<Name extends CallName>(
  name: Name,
  request: RequestOf<Name>,
  handlers: Handlers<ItemOf<Name>>,
): OpenCall<InputOf<Name>> {
  const id = ++lastId;
  calls.set(id, handlers);
  if (status.peek().is === 'open') send({ type: 'call', id, name, request });
  else queueMicrotask(() => end(id, LOST));
  return {
    send: (input) => calls.has(id) && send({ type: 'input', id, input }),
    cancel: () => calls.delete(id) && send({ type: 'cancel', id }),
  };
}

/** Signs the user out. Returns an error message on failure. */
export async function endSignIn(): Promise<string | undefined> {
  const answer = await signOut(storedToken() ?? '');
  if (answer.is === 'failed') return answer.why;
  void connect();
  return undefined;
}

async function connect(): Promise<void> {
  const attempt = disconnect();
  let refusal = '';
  if (linkToken !== undefined) {
    const answer = await redeem(linkToken);
    if (attempt !== attempts) return;
    if (answer.is === 'failed') return retry(answer.why);
    linkToken = undefined;
    if (answer.is === 'refused') refusal = answer.why;
  }
  const token = storedToken();
  if (token === null) return leave(refusal);
  socket = new WebSocket(location.origin.replace('http', 'ws') + SOCKET_PATH, [SUBPROTOCOL, TOKEN_PREFIX + token]);
  const onBreak = (): void => void recover(token, refusal);
  socket.onclose = onBreak;
  socket.onmessage = ({ data }: MessageEvent<string>) => {
    refusal = '';
    cancelTimer?.();
    cancelTimer = clock.after(SILENCE_MAX, onBreak);
    receive(JSON.parse(data) as ServerMessage);
    heardAt = serverTime();
  };
  cancelTimer = clock.after(SILENCE_MAX, onBreak);
}

/** Browsers do not report why a WebSocket has failed, so an HTTP request checks whether the sign-in is still valid. */
async function recover(token: string, refusal: string): Promise<void> {
  const attempt = disconnect();
  const answer = await check(token);
  if (attempt !== attempts) return;
  if (answer.is === 'refused') leave(refusal || answer.why);
  else retry(answer.is === 'failed' ? answer.why : 'the server responds, but the WebSocket connection fails');
}

function retry(why: string): void {
  status.value = { is: 'lost', since: heardAt, why };
  cancelTimer = clock.after(PAUSES[Math.min(failures++, PAUSES.length - 1)] ?? 0, () => void connect());
}

function leave(why: string): void {
  session.value = undefined;
  status.value = { is: 'signed-out', why };
}

/** Closes the socket and fails all open calls. Returns the number of the next connection attempt. */
function disconnect(): number {
  cancelTimer?.();
  if (socket) socket.onclose = socket.onmessage = null;
  socket?.close();
  socket = undefined;
  if (status.peek().is === 'open') status.value = { is: 'lost', since: heardAt, why: LOST.message };
  for (const id of [...calls.keys()]) end(id, LOST);
  return ++attempts;
}

function receive(message: ServerMessage): void {
  switch (message.type) {
    case 'hello':
      if (message.build !== (session.peek() ?? message).build) return location.reload();
      failures = 0;
      setServerTime(message.time);
      session.value = message;
      status.value = { is: 'open' };
      return;
    case 'heartbeat':
      return setServerTime(message.time);
    case 'item':
      return calls.get(message.id)?.onItem(message.item);
    case 'end':
      return end(message.id, message.failure);
  }
}

function end(id: number, failure: Failure | undefined): void {
  const handlers = calls.get(id);
  calls.delete(id);
  handlers?.onEnd(failure);
}

function send(message: TabMessage): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
}
