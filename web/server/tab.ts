/**
 * The WebSocket connection of one browser tab. It validates the tab's messages, checks the user's role, and dispatches
 * each call to its handler. A call is a streaming RPC: the tab can send further `input`, and gets any number of
 * responses (`item`). In error codes and limits, "page" means the web UI.
 */
import * as v from 'valibot';
import type { WebSocket } from 'ws';
import type { Cancel } from '../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { roleIncludes } from '../../lib/roles.js';
import type { Caller } from '../../proto/rpc/caller.js';
import { HEARTBEAT_MS, type WebUiCallFailure, type ServerHello, type ServerMessage } from '../protocol/messages.js';
import type { WebUiCallContext } from './context.js';
import { parseInput, type WebUiCallHandler } from './call-handler.js';

const callIdSchema = v.pipe(v.number(), v.safeInteger());
const TAB_MESSAGE_SCHEMA = v.variant('type', [
  v.object({
    type: v.literal('call'),
    id: callIdSchema,
    name: v.pipe(v.string(), v.maxLength(100)),
    request: v.unknown(),
  }),
  v.object({ type: v.literal('input'), id: callIdSchema, input: v.unknown() }),
  v.object({ type: v.literal('cancel'), id: callIdSchema }),
]);

/** Backpressure applies while the socket has more than this many unsent bytes. */
const UNSENT_BYTES_MAX = 256 * 1024;
/**
 * A tab that misses this many pings in a row has vanished without closing the socket, as when a laptop's lid is closed.
 */
const UNANSWERED_PINGS_MAX = 30;
/** The WebSocket close code from RFC 6455, section 7.4.1. */
const POLICY_VIOLATION = 1008;

export type AnyCallHandler = WebUiCallHandler<unknown, unknown, unknown>;

interface RunningCall {
  stop: AbortController;
  onInput?: (input: unknown) => void;
}

export class TabConnection {
  readonly #socket: WebSocket;
  readonly #context: Omit<WebUiCallContext, 'call'>;
  readonly #handlers: ReadonlyMap<string, AnyCallHandler>;
  readonly #running = new Map<number, RunningCall>();
  #drainListeners: (() => void)[] = [];
  #unansweredPings = 0;
  #cancelHeartbeat: Cancel | undefined;

  constructor(
    socket: WebSocket,
    context: Omit<WebUiCallContext, 'call'>,
    handlers: ReadonlyMap<string, AnyCallHandler>,
  ) {
    this.#socket = socket;
    this.#context = context;
    this.#handlers = handlers;
  }

  start(serverInfo: Pick<ServerHello, 'host' | 'version' | 'build'>): void {
    const { user, clock, log } = this.#context;
    this.#socket.on('message', (data: Buffer) => this.#handleMessage(data.toString()));
    this.#socket.on('pong', () => (this.#unansweredPings = 0));
    this.#socket.on('error', (error) => log.debug({ err: error }, 'the connection of a tab has failed'));
    this.#socket.on('close', () => this.#handleClose());
    this.#send({
      type: 'hello',
      name: user.name,
      role: user.role,
      stacks: user.stacks,
      ...serverInfo,
      time: clock.now(),
    });
    this.#scheduleHeartbeat();
  }

  #scheduleHeartbeat(): void {
    const { clock } = this.#context;
    this.#cancelHeartbeat = clock.after(HEARTBEAT_MS, () => {
      if (++this.#unansweredPings > UNANSWERED_PINGS_MAX) return this.#socket.terminate();
      this.#socket.ping();
      this.#send({ type: 'heartbeat', time: clock.now() });
      this.#scheduleHeartbeat();
    });
  }

  #handleMessage(text: string): void {
    // A socket that is being closed, as after the end of a sign-in, still delivers messages.
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    try {
      const message = parseInput(TAB_MESSAGE_SCHEMA, JSON.parse(text));
      const running = this.#running.get(message.id);
      if (message.type === 'cancel') running?.stop.abort();
      else if (message.type === 'input') running?.onInput?.(message.input);
      else if (running) throw new Error('the id of a call is in use');
      else void this.#runCall(message.id, message.name, message.request);
    } catch (error) {
      this.#context.log.debug({ err: error }, 'a tab has sent an invalid message');
      this.#socket.close(POLICY_VIOLATION, 'invalid message');
    }
  }

  async #runCall(id: number, name: string, request: unknown): Promise<void> {
    const running: RunningCall = { stop: new AbortController() };
    const { signal } = running.stop;
    this.#running.set(id, running);
    try {
      const handler = this.#authorizeCall(name);
      const { user } = this.#context;
      // A handler that needs only the role `view` calls the manager with full rights (`local`), and itself hides the
      // values that the user may not see. That way it can compare the real values first, and still show which hidden
      // value has changed. Other handlers call the manager with the user's own rights.
      const caller: Caller = handler.role === 'view' ? { kind: 'local' } : { kind: 'user', holder: user };
      const call = { caller, signal, author: user.name };
      await handler.serve(
        parseInput(handler.request, request),
        { ...this.#context, call },
        {
          write: (item) => signal.aborted || this.#send({ type: 'item', id, item }),
          onDrain: (listener) => this.#onDrain(listener),
          onInput: (listener) => (running.onInput = (input) => listener(parseInput(handler.input ?? v.never(), input))),
        },
      );
      if (!signal.aborted) this.#send({ type: 'end', id });
    } catch (error) {
      if (!signal.aborted) this.#send({ type: 'end', id, failure: this.#toFailure(name, error) });
    } finally {
      running.stop.abort();
      this.#running.delete(id);
    }
  }

  #authorizeCall(name: string): AnyCallHandler {
    const handler = this.#handlers.get(name);
    if (!handler) throw swarmError('METHOD_REFUSED', { method: name, detail: 'is not available' });
    const { role } = this.#context.user;
    if (!roleIncludes(role, handler.role)) throw swarmError('PAGE_ROLE_REFUSED', { needed: handler.role, role });
    if (this.#running.size > limits.page_calls_max)
      throw swarmError('LIMIT_REACHED', { what: 'the number of calls of one tab', limit: limits.page_calls_max });
    return handler;
  }

  /** Converts an error for the tab. `isPassing` means that the failure is transient, so the tab may retry the call. */
  #toFailure(name: string, error: unknown): WebUiCallFailure {
    if (error instanceof SwarmError) return { code: error.code, message: error.message, isPassing: error.retryable };
    this.#context.log.error({ err: error, call: name }, 'a call of the web UI has failed');
    return this.#toFailure(name, swarmError('INTERNAL', { detail: getErrorMessage(error) }));
  }

  /** Returns false under backpressure. */
  #send(message: ServerMessage): boolean {
    this.#socket.send(JSON.stringify(message), () => {
      if (!this.#isBackpressured) this.#notifyDrained();
    });
    return !this.#isBackpressured;
  }

  get #isBackpressured(): boolean {
    return this.#socket.readyState === this.#socket.OPEN && this.#socket.bufferedAmount > UNSENT_BYTES_MAX;
  }

  #onDrain(listener: () => void): void {
    if (this.#isBackpressured) this.#drainListeners.push(listener);
    else queueMicrotask(listener);
  }

  #notifyDrained(): void {
    const listeners = this.#drainListeners;
    this.#drainListeners = [];
    for (const listener of listeners) listener();
  }

  #handleClose(): void {
    this.#cancelHeartbeat?.();
    for (const { stop } of this.#running.values()) stop.abort();
    this.#notifyDrained();
  }
}
