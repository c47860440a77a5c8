/** One end of a gRPC call, with as much of grpc-js's streams as handlers and clients use. */
import { EventEmitter } from 'node:events';
import { Metadata, type MethodDefinition, type status, type StatusObject } from '@grpc/grpc-js';

/** Like a stream of objects in Node.js, it asks its writer to wait when so many are on their way. */
const HIGH_WATER = 16;

export type Method = MethodDefinition<object, object>;

export const ending = (code: status, details: string): StatusObject => ({ code, details, metadata: new Metadata() });

/** What one end of a call hears from the other. Messages cross as bytes. */
export interface ToServer {
  message(bytes: Buffer): void;
  halfClose(): void;
  cancel(): void;
}
export interface ToClient {
  metadata(metadata: Metadata): void;
  message(bytes: Buffer): void;
  status(status: StatusObject): void;
}

export interface Outlet {
  write(message: object, arrived: () => void): void;
  end(): void;
}

export class Stream extends EventEmitter {
  writableNeedDrain = false;
  writableEnded = false;
  destroyed = false;
  readonly #outlet: Outlet;
  /** Null: the end. */
  readonly #inbox: (object | null)[] = [];
  #isFlowing = false;
  #isPaused = false;
  #underWay = 0;

  constructor(outlet: Outlet) {
    super();
    this.#outlet = outlet;
  }

  write(message: object, done?: () => void): boolean {
    if (this.destroyed) return false;
    if (this.writableEnded) throw new Error('write after end');
    this.#outlet.write(message, () => {
      done?.();
      if (--this.#underWay > 0 || !this.writableNeedDrain) return;
      this.writableNeedDrain = false;
      this.emit('drain');
    });
    if (++this.#underWay >= HIGH_WATER) this.writableNeedDrain = true;
    return !this.writableNeedDrain;
  }
  end(): this {
    if (this.writableEnded) return this;
    this.writableEnded = true;
    this.#outlet.end();
    return this;
  }
  destroy(): this {
    this.destroyed = true;
    return this;
  }

  /** Messages wait until there is a listener for them. */
  override on(event: string | symbol, listener: Parameters<EventEmitter['on']>[1]): this {
    if (event === 'data' && !this.#isPaused) this.resume();
    return super.on(event, listener);
  }
  pause(): this {
    this.#isPaused = true;
    this.#isFlowing = false;
    return this;
  }
  resume(): this {
    this.#isPaused = false;
    queueMicrotask(() => {
      this.#isFlowing = !this.#isPaused;
      this.#flow();
    });
    return this;
  }
  /** Takes a message from the other end, or null after its last one. */
  push(message: object | null): void {
    this.#inbox.push(message);
    this.#flow();
  }
  #flow(): void {
    while (this.#isFlowing && !this.destroyed) {
      const message = this.#inbox.shift();
      if (message === undefined) return;
      if (message) this.emit('data', message);
      else this.emit('end');
    }
  }
}
