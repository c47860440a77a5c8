/**
 * Streams the events of this host's engine. The engine knows each overlay network only as a local bridge network, so
 * events about such a bridge are rewritten to name the overlay. Clients that send the same request share one stream
 * from the engine.
 */
import type { IncomingMessage } from 'node:http';
import type { Cancel } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import { readReply, type EngineClient, type EngineReply } from '../engine/client.js';
import { toEventLine, type EventLine } from './events.js';
import { readLines } from '../engine/streams/lines.js';
import type { Overlay, OverlayTranslator } from '../engine/overlays.js';
import { redactEvent } from './sealed-values.js';

export interface EngineEventListener {
  onEvent(line: EventLine): void;
  /** Called when the engine has ended the stream. */
  onEnd(): void;
}

interface SharedStream {
  listeners: Set<EngineEventListener>;
  /** Resolves with undefined when the stream begins, or with the engine's error reply. */
  opened: Promise<EngineReply | undefined>;
  controller: AbortController;
}

interface EngineEvent {
  Type?: string;
  Action?: string;
  Actor?: { ID?: string; Attributes?: Record<string, string> };
}

export class EngineEventStreams {
  readonly #log: Log;
  readonly #engine: EngineClient;
  readonly #overlays: OverlayTranslator;
  readonly #streams = new Map<string, SharedStream>();

  constructor(engine: EngineClient, overlays: OverlayTranslator, log: Log) {
    this.#log = log;
    this.#engine = engine;
    this.#overlays = overlays;
  }

  /**
   * Adds a listener to the engine's stream for `url`, an `/events` path with filters but without `since` and `until`.
   * `apiVersion` is the client's version of the Docker API. Resolves when the stream has begun, with a function that
   * unsubscribes, or else with the engine's error reply. Throws ENGINE_UNREACHABLE.
   */
  async subscribe(url: string, apiVersion: number, listener: EngineEventListener): Promise<EngineReply | Cancel> {
    const key = `${apiVersion} ${url}`;
    const stream = this.#streams.get(key) ?? this.#open(key, url, apiVersion);
    stream.listeners.add(listener);
    const unsubscribe = (): void => {
      stream.listeners.delete(listener);
      if (stream.listeners.size > 0) return;
      stream.controller.abort(new Error('nobody listens'));
      if (this.#streams.get(key) === stream) this.#streams.delete(key);
    };
    try {
      const errorReply = await stream.opened;
      if (errorReply) unsubscribe();
      return errorReply ?? unsubscribe;
    } catch (error) {
      unsubscribe();
      throw error;
    }
  }

  /** Returns all events of a past period, or the engine's error reply. Throws ENGINE_UNREACHABLE. */
  async listPastEvents(url: string, apiVersion: number, signal: AbortSignal): Promise<EngineReply | EventLine[]> {
    const response = await this.#engine.open('GET', url, { apiVersion, signal });
    if (response.statusCode !== 200) return readReply(response);
    const lines: EventLine[] = [];
    await this.#readEvents(response, (line) => lines.push(line));
    return lines;
  }

  #open(key: string, url: string, apiVersion: number): SharedStream {
    const listeners = new Set<EngineEventListener>();
    const controller = new AbortController();
    const opened = this.#engine.open('GET', url, { apiVersion, signal: controller.signal }).then((response) => {
      if (response.statusCode !== 200) return readReply(response);
      void this.#relay(response, listeners).finally(() => {
        this.#removeStream(key, listeners);
        for (const listener of listeners) listener.onEnd();
      });
      return undefined;
    });
    const stream = { listeners, opened, controller };
    this.#streams.set(key, stream);
    opened.catch(() => this.#removeStream(key, listeners)); // subscribers receive the error
    return stream;
  }
  #removeStream(key: string, listeners: Set<EngineEventListener>): void {
    if (this.#streams.get(key)?.listeners === listeners) this.#streams.delete(key);
  }
  async #relay(response: IncomingMessage, listeners: ReadonlySet<EngineEventListener>): Promise<void> {
    try {
      await this.#readEvents(response, (line) => {
        for (const listener of listeners) listener.onEvent(line);
      });
    } catch (error) {
      this.#log.debug({ reason: getErrorMessage(error) }, "the engine's events were cut short");
    }
  }

  async #readEvents(response: IncomingMessage, onLine: (line: EventLine) => void): Promise<void> {
    for await (const line of readLines(response)) {
      if (line.trim() === '') continue;
      const visibleLine = line.includes('"network"') ? await this.#translateNetworkEvent(line) : line;
      if (visibleLine !== undefined) onLine(toEventLine(redactEvent(visibleLine)));
    }
  }

  /**
   * Rewrites an event about an overlay's bridge to name the overlay. Returns undefined if clients must not see the
   * event.
   */
  async #translateNetworkEvent(line: string): Promise<string | undefined> {
    const event = JSON.parse(line) as EngineEvent;
    if (event.Type !== 'network' || !event.Actor?.ID) return line;
    const overlay: Overlay | undefined = await this.#overlays.findByEngineId(event.Actor.ID);
    if (!overlay) return line;
    // All other changes to overlay networks are reported by the cluster's own events.
    if (event.Action !== 'connect' && event.Action !== 'disconnect') return undefined;
    const Attributes = { ...event.Actor.Attributes, name: overlay.name, type: 'overlay' };
    return JSON.stringify({ ...event, Actor: { ID: overlay.id, Attributes } });
  }
}
