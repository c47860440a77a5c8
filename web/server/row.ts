/**
 * Defines the handlers for the calls that a browser tab makes over its WebSocket, and helpers for the two common kinds:
 * queries with one response, and live queries.
 */
import * as v from 'valibot';
import { swarmError } from '../../lib/errors.js';
import type { Sink } from '../../model/cluster-api.js';
import type { Call, Nothing, Role } from '../protocol/messages.js';
import type { Context } from './context.js';
import { repeat, type Pace } from './repeat.js';

export type Shape<T> = v.GenericSchema<unknown, T>;

export interface Channel<Item, Input = never> extends Sink<Item> {
  /** Inputs that arrive before there is a listener are dropped. */
  onInput(listener: (input: Input) => void): void;
}

export interface Row<Request, Item, Input = never> {
  /** The lowest role that may make the call. */
  role: Role;
  request: Shape<Request>;
  input?: Shape<Input>;
  /** The call ends when the returned promise settles. It must settle soon after `context.call.signal` is aborted. */
  serve(request: Request, context: Context, channel: Channel<Item, Input>): Promise<void>;
}

/** A handler for each of these calls. */
export type Rows<Calls> = {
  [Name in keyof Calls]: Calls[Name] extends Call<infer Request, infer Item, infer Input>
    ? Row<Request, Item, Input>
    : never;
};

export const nothing: Shape<Nothing> = v.object({});
/** The name or id of an object. */
export const name: Shape<string> = v.pipe(v.string(), v.nonEmpty(), v.maxLength(512));

/** Validates `value` against the schema, and returns the parsed value. Throws PAGE_REQUEST_INVALID. */
export function checked<T>(shape: Shape<T>, value: unknown): T {
  const result = v.safeParse(shape, value, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw swarmError('PAGE_REQUEST_INVALID', { field: v.getDotPath(issue) ?? 'request', why: issue.message });
}

type Answer<Request, Item> = (request: Request, context: Context) => Item | Promise<Item>;

/** Defines a call with a single response. */
export function query<Request, Item>(
  role: Role,
  request: Shape<Request>,
  answer: Answer<Request, Item>,
): Row<Request, Item> {
  return { role, request, serve: async (asked, context, channel) => void channel.write(await answer(asked, context)) };
}

const USUAL_PACE: Pace = { least: 200, most: 3_000 };

/**
 * Defines a call that responds immediately, and again whenever the result changes. The result is recomputed when the
 * server's cached cluster state (`context.mirror`) changes, within the bounds of `interval`.
 */
export function live<Request, Item>(
  role: Role,
  request: Shape<Request>,
  answer: Answer<Request, Item>,
  pace: Pace = USUAL_PACE,
): Row<Request, Item> {
  const serve = async (asked: Request, context: Context, channel: Channel<Item>): Promise<void> => {
    let sent: string | undefined;
    await context.mirror.loaded(context.call.signal);
    await repeat(context, context.call.signal, pace, async () => {
      const item = await answer(asked, context);
      const json = JSON.stringify(item);
      if (json !== sent && !channel.write(item)) await drained(channel);
      sent = json;
    });
  };
  return { role, request, serve };
}

/** Resolves when the reader has caught up, or has disconnected. */
export const drained = (sink: Pick<Sink<never>, 'onDrain'>): Promise<void> =>
  new Promise((resolve) => sink.onDrain(resolve));
