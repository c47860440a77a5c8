/**
 * The WebSocket connection of one browser tab. It validates the tab's messages, checks the user's role, and dispatches
 * each call to its handler.
 */
import * as v from 'valibot';
import type { WebSocket } from 'ws';
import type { Cancel } from '../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { allows } from '../../lib/roles.js';
import type { Caller } from '../../proto/rpc/caller.js';
import { HEARTBEAT_MS, type Failure, type Hello, type ServerMessage } from '../protocol/messages.js';
import type { Context } from './context.js';
import { checked, type Row } from './row.js';

const id = v.pipe(v.number(), v.safeInteger());
const TAB_MESSAGE = v.variant('type', [
  v.object({ type: v.literal('call'), id, name: v.pipe(v.string(), v.maxLength(100)), request: v.unknown() }),
  v.object({ type: v.literal('input'), id, input: v.unknown() }),
  v.object({ type: v.literal('cancel'), id }),
]);

/** Backpressure applies while the socket has more than this many unsent bytes. */
const UNSENT_BYTES_MAX = 256 * 1024;
/**
 * A tab that misses this many pings in a row has vanished without closing the socket, as when a laptop's lid is closed.
 */
const PINGS_MAX = 30;
/** The WebSocket close code from RFC 6455, section 7.4.1. */
const POLICY_VIOLATION = 1008;

export type AnyRow = Row<unknown, unknown, unknown>;

interface Running {
  stop: AbortController;
  take?: (input: unknown) => void;
}

export class Tab {
  readonly #socket: WebSocket;
  readonly #context: Omit<Context, 'call'>;
  readonly #rows: ReadonlyMap<string, AnyRow>;
  readonly #running = new Map<number, Running>();
  #awaitingDrain: (() => void)[] = [];
  #pings = 0;
  #cancelHeartbeat: Cancel | undefined;

  constructor(socket: WebSocket, context: Omit<Context, 'call'>, rows: ReadonlyMap<string, AnyRow>) {
    this.#socket = socket;
    this.#context = context;
    this.#rows = rows;
  }

  start(about: Pick<Hello, 'host' | 'version' | 'build'>): void {
    const { user, clock, log } = this.#context;
    this.#socket.on('message', (data: Buffer) => this.#receive(data.toString()));
    this.#socket.on('pong', () => (this.#pings = 0));
    this.#socket.on('error', (error) => log.debug({ err: error }, 'the connection of a tab has failed'));
    this.#socket.on('close', () => this.#end());
    this.#send({ type: 'hello', name: user.name, role: user.role, stacks: user.stacks, ...about, time: clock.now() });
    this.#beat();
  }

  #beat(): void {
    const { clock } = this.#context;
    this.#cancelHeartbeat = clock.after(HEARTBEAT_MS, () => {
      if (++this.#pings > PINGS_MAX) return this.#socket.terminate();
      this.#socket.ping();
      this.#send({ type: 'heartbeat', time: clock.now() });
      this.#beat();
    });
  }

  #receive(text: string): void {
    // A socket that is being closed, as after the end of a sign-in, still delivers messages.
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    try {
      const message = checked(TAB_MESSAGE, JSON.parse(text));
      const running = this.#running.get(message.id);
      if (message.type === 'cancel') running?.stop.abort();
      else if (message.type === 'input') running?.take?.(message.input);
      else if (running) throw new Error('the id of a call is in use');
      else void this.#call(message.id, message.name, message.request);
    } catch (error) {
      this.#context.log.debug({ err: error }, 'a tab has sent an invalid message');
      this.#socket.close(POLICY_VIOLATION, 'invalid message');
    }
  }

  async #call(id: number, name: string, request: unknown): Promise<void> {
    const running: Running = { stop: new AbortController() };
    const { signal } = running.stop;
    this.#running.set(id, running);
    try {
      const row = this.#allowedRow(name);
      const { user } = this.#context;
      // Read-only handlers call the manager with full rights, and hide values themselves after comparing them. That way
      // they can show which hidden value has changed.
      const caller: Caller = row.role === 'view' ? { kind: 'local' } : { kind: 'user', holder: user };
      const call = { caller, signal, author: user.name };
      await row.serve(
        checked(row.request, request),
        { ...this.#context, call },
        {
          write: (item) => signal.aborted || this.#send({ type: 'item', id, item }),
          onDrain: (listener) => this.#onDrain(listener),
          onInput: (listener) => (running.take = (input) => listener(checked(row.input ?? v.never(), input))),
        },
      );
      if (!signal.aborted) this.#send({ type: 'end', id });
    } catch (error) {
      if (!signal.aborted) this.#send({ type: 'end', id, failure: this.#failureOf(name, error) });
    } finally {
      running.stop.abort();
      this.#running.delete(id);
    }
  }

  #allowedRow(name: string): AnyRow {
    const row = this.#rows.get(name);
    if (!row) throw swarmError('METHOD_REFUSED', { method: name, detail: 'is not available' });
    const { role } = this.#context.user;
    if (!allows(role, row.role)) throw swarmError('PAGE_ROLE_REFUSED', { needed: row.role, role });
    if (this.#running.size > limits.page_calls_max)
      throw swarmError('LIMIT_REACHED', { what: 'the number of calls of one tab', limit: limits.page_calls_max });
    return row;
  }

  #failureOf(name: string, error: unknown): Failure {
    if (error instanceof SwarmError) return { code: error.code, message: error.message, isPassing: error.retryable };
    this.#context.log.error({ err: error, call: name }, 'a call of the web UI has failed');
    return this.#failureOf(name, swarmError('INTERNAL', { detail: messageOf(error) }));
  }

  /** Returns false under backpressure. */
  #send(message: ServerMessage): boolean {
    this.#socket.send(JSON.stringify(message), () => {
      if (!this.#isBehind) this.#drain();
    });
    return !this.#isBehind;
  }

  get #isBehind(): boolean {
    return this.#socket.readyState === this.#socket.OPEN && this.#socket.bufferedAmount > UNSENT_BYTES_MAX;
  }

  #onDrain(listener: () => void): void {
    if (this.#isBehind) this.#awaitingDrain.push(listener);
    else queueMicrotask(listener);
  }

  #drain(): void {
    const listeners = this.#awaitingDrain;
    this.#awaitingDrain = [];
    for (const listener of listeners) listener();
  }

  #end(): void {
    this.#cancelHeartbeat?.();
    for (const { stop } of this.#running.values()) stop.abort();
    this.#drain();
  }
}
