/**
 * Defines the handlers for the calls that a browser tab makes over its WebSocket, and helpers for the two common kinds:
 * queries with one response, and live queries.
 */
import * as v from 'valibot';
import { swarmError } from '../../lib/errors.js';
import type { StreamSink } from '../../model/cluster-api.js';
import type { CallSignature, EmptyRequest, Role } from '../protocol/messages.js';
import type { WebUiCallContext } from './context.js';
import { repeatOnChange, type RefreshInterval } from './repeat.js';

export type InputSchema<T> = v.GenericSchema<unknown, T>;

export interface CallChannel<Item, Input = never> extends StreamSink<Item> {
  /** Inputs that arrive before there is a listener are dropped. */
  onInput(listener: (input: Input) => void): void;
}

export interface WebUiCallHandler<Request, Item, Input = never> {
  /** The lowest role that may make the call. */
  role: Role;
  request: InputSchema<Request>;
  input?: InputSchema<Input>;
  /** The call ends when the returned promise settles. It must settle soon after `context.call.signal` is aborted. */
  serve(request: Request, context: WebUiCallContext, channel: CallChannel<Item, Input>): Promise<void>;
}

/** A handler for each of these calls. */
export type CallHandlerMap<Calls> = {
  [Name in keyof Calls]: Calls[Name] extends CallSignature<infer Request, infer Item, infer Input>
    ? WebUiCallHandler<Request, Item, Input>
    : never;
};

export const emptySchema: InputSchema<EmptyRequest> = v.object({});
/** The name or id of an object. */
export const nameSchema: InputSchema<string> = v.pipe(v.string(), v.nonEmpty(), v.maxLength(512));

/**
 * Validates `value` against the schema, and returns the parsed value. Throws PAGE_REQUEST_INVALID ("page" means the web
 * UI).
 */
export function parseInput<T>(schema: InputSchema<T>, value: unknown): T {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw swarmError('PAGE_REQUEST_INVALID', { field: v.getDotPath(issue) ?? 'request', why: issue.message });
}

type QueryResolver<Request, Item> = (request: Request, context: WebUiCallContext) => Item | Promise<Item>;

/** Defines a call with a single response. */
export function defineQuery<Request, Item>(
  role: Role,
  schema: InputSchema<Request>,
  resolve: QueryResolver<Request, Item>,
): WebUiCallHandler<Request, Item> {
  return {
    role,
    request: schema,
    serve: async (request, context, channel) => void channel.write(await resolve(request, context)),
  };
}

const DEFAULT_INTERVAL: RefreshInterval = { minMs: 200, maxMs: 3_000 };

/**
 * Defines a call that responds immediately, and again whenever the result changes. The result is recomputed when the
 * server's cached cluster state (`context.mirror`) changes, within the bounds of `interval`.
 */
export function defineLiveQuery<Request, Item>(
  role: Role,
  schema: InputSchema<Request>,
  resolve: QueryResolver<Request, Item>,
  interval: RefreshInterval = DEFAULT_INTERVAL,
): WebUiCallHandler<Request, Item> {
  const serve = async (request: Request, context: WebUiCallContext, channel: CallChannel<Item>): Promise<void> => {
    let lastSentJson: string | undefined;
    await context.mirror.waitUntilLoaded(context.call.signal);
    await repeatOnChange(context, context.call.signal, interval, async () => {
      const item = await resolve(request, context);
      const json = JSON.stringify(item);
      if (json !== lastSentJson && !channel.write(item)) await waitForDrain(channel);
      lastSentJson = json;
    });
  };
  return { role, request: schema, serve };
}

/** Resolves when the reader has caught up, or has disconnected. */
export const waitForDrain = (sink: Pick<StreamSink<never>, 'onDrain'>): Promise<void> =>
  new Promise((resolve) => sink.onDrain(resolve));
