/** Reads the response of a Docker Engine to GET /events, and passes each event to a listener. */
import type { IncomingMessage } from 'node:http';
import type { Cancel } from '../../lib/clock.js';
import type { RawEngineEvent } from './docker-inspect.js';
import { readJsonLines } from '../../engine/streams/lines.js';

export interface EventStreamHandlers<Event> {
  /** Returns undefined for events that the listener does not need. */
  convert: (response: RawEngineEvent) => Event | undefined;
  convertError: (error: unknown) => Error;
  listener: (event: Event) => void;
  /** Called when the stream has ended or failed, unless the reading was cancelled. */
  onEnd: (reason: Error) => void;
}

/** Reads in the background, until the stream ends or the returned function is called. */
export function readEventStream<Event>(
  stream: IncomingMessage,
  { convert, convertError, listener, onEnd }: EventStreamHandlers<Event>,
): Cancel {
  let isCancelled = false;
  const consumeEvents = async (): Promise<Error> => {
    try {
      for await (const line of readJsonLines(stream)) {
        const event = isCancelled ? undefined : convert(line as RawEngineEvent);
        if (event) listener(event);
      }
      return convertError(new Error('the event stream ended'));
    } catch (error) {
      return convertError(error);
    }
  };
  void consumeEvents().then((reason) => {
    if (!isCancelled) onEnd(reason);
  });
  return () => {
    isCancelled = true;
    stream.destroy();
  };
}
