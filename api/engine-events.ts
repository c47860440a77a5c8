/**
 * Streams the events of this host's engine. Events about the bridge that backs an overlay network are rewritten to name
 * the cluster's network. Clients that send the same request share one stream from the engine.
 */
import type { IncomingMessage } from 'node:http';
import type { Cancel } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import { replyOf, type EngineClient, type EngineReply } from '../engine/client.js';
import { lineOf, type Line } from './events.js';
import { linesOf } from '../engine/streams/lines.js';
import type { Overlay, Overlays } from '../engine/overlays.js';
import { redactedEvent } from './sealed-values.js';

export interface Listener {
  event(line: Line): void;
  /** Called when the engine has ended the stream. */
  end(): void;
}

interface Stream {
  listeners: Set<Listener>;
  /** Resolves with undefined when the stream begins, or with the engine's error reply. */
  opened: Promise<EngineReply | undefined>;
  stop: AbortController;
}

interface EngineEvent {
  Type?: string;
  Action?: string;
  Actor?: { ID?: string; Attributes?: Record<string, string> };
}

export class EngineEvents {
  readonly #log: Log;
  readonly #engine: EngineClient;
  readonly #overlays: Overlays;
  readonly #streams = new Map<string, Stream>();

  constructor(engine: EngineClient, overlays: Overlays, log: Log) {
    this.#log = log;
    this.#engine = engine;
    this.#overlays = overlays;
  }

  /**
   * Adds a listener to the stream for `url`, which has the filters but no times, in the client's API version. Resolves
   * when the stream has begun, with a function that unsubscribes, or else with the engine's error reply. Throws
   * ENGINE_UNREACHABLE.
   */
  async subscribe(url: string, asked: number, listener: Listener): Promise<EngineReply | Cancel> {
    const key = `${asked} ${url}`;
    const stream = this.#streams.get(key) ?? this.#open(key, url, asked);
    stream.listeners.add(listener);
    const leave = (): void => {
      stream.listeners.delete(listener);
      if (stream.listeners.size > 0) return;
      stream.stop.abort(new Error('nobody listens'));
      if (this.#streams.get(key) === stream) this.#streams.delete(key);
    };
    try {
      const refusal = await stream.opened;
      if (refusal) leave();
      return refusal ?? leave;
    } catch (error) {
      leave();
      throw error;
    }
  }

  /** Returns all events of a past period, or the engine's error reply. Throws ENGINE_UNREACHABLE. */
  async between(url: string, asked: number, signal: AbortSignal): Promise<EngineReply | Line[]> {
    const answer = await this.#engine.open('GET', url, { asked, signal });
    if (answer.statusCode !== 200) return replyOf(answer);
    const lines: Line[] = [];
    await this.#read(answer, (line) => lines.push(line));
    return lines;
  }

  #open(key: string, url: string, asked: number): Stream {
    const listeners = new Set<Listener>();
    const stop = new AbortController();
    const opened = this.#engine.open('GET', url, { asked, signal: stop.signal }).then((answer) => {
      if (answer.statusCode !== 200) return replyOf(answer);
      void this.#relay(answer, listeners).finally(() => {
        this.#forget(key, listeners);
        for (const listener of listeners) listener.end();
      });
      return undefined;
    });
    const stream = { listeners, opened, stop };
    this.#streams.set(key, stream);
    opened.catch(() => this.#forget(key, listeners)); // subscribers receive the error
    return stream;
  }
  #forget(key: string, listeners: Set<Listener>): void {
    if (this.#streams.get(key)?.listeners === listeners) this.#streams.delete(key);
  }
  async #relay(answer: IncomingMessage, listeners: ReadonlySet<Listener>): Promise<void> {
    try {
      await this.#read(answer, (line) => {
        for (const listener of listeners) listener.event(line);
      });
    } catch (error) {
      this.#log.debug({ reason: messageOf(error) }, "the engine's events were cut short");
    }
  }

  async #read(answer: IncomingMessage, tell: (line: Line) => void): Promise<void> {
    for await (const line of linesOf(answer)) {
      if (line.trim() === '') continue;
      const shown = line.includes('"network"') ? await this.#translated(line) : line;
      if (shown !== undefined) tell(lineOf(redactedEvent(shown)));
    }
  }

  /**
   * Rewrites an event about an overlay's bridge to name the overlay. Returns undefined if clients must not see the
   * event.
   */
  async #translated(line: string): Promise<string | undefined> {
    const event = JSON.parse(line) as EngineEvent;
    if (event.Type !== 'network' || !event.Actor?.ID) return line;
    const overlay: Overlay | undefined = await this.#overlays.ofEngine(event.Actor.ID);
    if (!overlay) return line;
    // All other changes to overlay networks are reported by the cluster's own events.
    if (event.Action !== 'connect' && event.Action !== 'disconnect') return undefined;
    const Attributes = { ...event.Actor.Attributes, name: overlay.name, type: 'overlay' };
    return JSON.stringify({ ...event, Actor: { ID: overlay.id, Attributes } });
  }
}
