/** For tests: what a tab does, without a browser. */
import { EventEmitter, once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';
import type { WebUiCallName, CallInput, CallItem, CallRequest } from '../../protocol/calls.js';
import type { WebUiCallFailure, ServerMessage, TabMessage } from '../../protocol/messages.js';

/** Returns both ends of a WebSocket over loopback. */
export async function socketPair(): Promise<{ client: WebSocket; server: WebSocket }> {
  const listener = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(listener, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  const [[server]] = (await Promise.all([once(listener, 'connection'), once(client, 'open')])) as [
    [WebSocket],
    unknown,
  ];
  listener.close();
  return { client, server };
}

export class TestCall<Item, Input> {
  readonly items: Item[] = [];
  readonly #news = new EventEmitter();
  readonly #send: (message: TabMessage) => void;
  readonly #id: number;
  #end: { failure?: WebUiCallFailure } | undefined;
  #read = 0;

  constructor(id: number, send: (message: TabMessage) => void) {
    this.#id = id;
    this.#send = send;
  }

  /** Returns the next item that fits. If the call ends before, it rejects with an error that has the failure's `code`. */
  async next(fits: (item: Item) => unknown = () => true): Promise<Item> {
    for (;;) {
      for (const item of this.items.slice(this.#read)) {
        this.#read++;
        if (fits(item)) return item;
      }
      if (this.#end) throw errorOf(this.#end.failure ?? { code: 'ENDED', message: 'the call has ended' });
      await once(this.#news, 'news');
    }
  }
  /** Returns all items when the call has ended. Rejects like `next` if it has failed. */
  async all(): Promise<Item[]> {
    while (!this.#end) await once(this.#news, 'news');
    if (this.#end.failure) throw errorOf(this.#end.failure);
    return this.items;
  }
  input(input: Input): void {
    this.#send({ type: 'input', id: this.#id, input });
  }
  cancel(): void {
    this.#send({ type: 'cancel', id: this.#id });
  }

  take(message: Extract<ServerMessage, { id: number }>): void {
    if (message.type === 'item') this.items.push(message.item as Item);
    else this.#end ??= message;
    this.#news.emit('news');
  }
}

const errorOf = (failure: Omit<WebUiCallFailure, 'isPassing'>): Error =>
  Object.assign(new Error(failure.message), failure);

export class TestTab {
  readonly socket: WebSocket;
  readonly #calls: TestCall<unknown, unknown>[] = [];

  constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (data: Buffer) => {
      const message = JSON.parse(data.toString()) as ServerMessage;
      if ('id' in message) this.#calls[message.id]?.take(message);
    });
    socket.on('close', () => {
      const failure = { code: 'CLOSED', message: 'the socket is closed', isPassing: true };
      for (const [id, call] of this.#calls.entries()) call.take({ type: 'end', id, failure });
    });
  }

  call<Name extends WebUiCallName>(name: Name, request: CallRequest<Name>): TestCall<CallItem<Name>, CallInput<Name>> {
    return this.callAny(name, request) as TestCall<CallItem<Name>, CallInput<Name>>;
  }
  /** Also for calls that the page would not make. */
  callAny(name: string, request: unknown): TestCall<unknown, unknown> {
    const send = (message: TabMessage): void => this.socket.send(JSON.stringify(message));
    const id = this.#calls.length;
    const call = new TestCall(id, send);
    this.#calls.push(call);
    send({ type: 'call', id, name, request });
    return call;
  }
  /** Returns the first item that fits, and cancels the call. */
  async ask<Name extends WebUiCallName>(
    name: Name,
    request: CallRequest<Name>,
    fits?: (item: CallItem<Name>) => unknown,
  ): Promise<CallItem<Name>> {
    const call = this.call(name, request);
    const item = await call.next(fits);
    call.cancel();
    return item;
  }
}
