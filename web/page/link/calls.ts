/**
 * Helpers with which views call the web UI's server, and keep the call open across lost connections. A call is a
 * streaming RPC: one request gets any number of responses ("items").
 */
import { effect, untracked } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { WebUiCallName, CallItem, CallRequest } from '../../protocol/calls.js';
import type { WebUiCallFailure } from '../../protocol/messages.js';
import { openCall, connectionStatus, type CallCallbacks } from './connection.js';
import { clock } from './time.js';

const RETRY_DELAY_MS: Millis = 2_000;

export interface FollowCallbacks<Item> extends CallCallbacks<Item> {
  /** Whether to retry after a failure. By default, only transient failures (`isPassing`) are retried. */
  retries?: (failure: WebUiCallFailure) => boolean;
}

/**
 * Makes a call, and retries it after a lost connection or a transient failure. `getRequest` is called for each attempt,
 * so that a retry can resume where the last attempt ended.
 */
export function followCall<Name extends WebUiCallName>(
  name: Name,
  getRequest: () => CallRequest<Name>,
  handlers: FollowCallbacks<CallItem<Name>>,
): Cancel {
  let isFinished = false;
  return effect(() => {
    if (connectionStatus.value.is !== 'open' || isFinished) return undefined;
    let cancel: Cancel;
    const call = (): void => {
      const opened = openCall(name, untracked(getRequest), {
        onItem: (item) => handlers.onItem(item),
        onEnd: (failure) => {
          isFinished = !failure || !(handlers.retries?.(failure) ?? failure.isPassing);
          if (!isFinished) cancel = clock.after(RETRY_DELAY_MS, call);
          handlers.onEnd(failure);
        },
      });
      cancel = () => opened.cancel();
    };
    call();
    return () => cancel();
  });
}

/**
 * Neither field is set while the first response is pending. If both are set, `data` is the last response before the
 * failure.
 */
export interface CallState<Item> {
  data?: Item;
  failure?: WebUiCallFailure;
}

/**
 * Keeps a call open while the component is mounted, and returns its latest item. A null request makes no call.
 * NOT_FOUND is retried, since the object may still be created. With `keep`, the response to the previous request is
 * returned until the new request has one.
 */
export function useServerCall<Name extends WebUiCallName>(
  name: Name,
  request: CallRequest<Name> | null,
  { keep = false } = {},
): CallState<CallItem<Name>> {
  const key = JSON.stringify([name, request]);
  const [state, setState] = useState<{ key: string; answer: CallState<CallItem<Name>> }>({ key, answer: {} });
  useEffect(() => {
    if (request === null) return undefined;
    let lastState: CallState<CallItem<Name>> = {};
    return followCall(name, () => request, {
      onItem: (data) => setState({ key, answer: (lastState = { data }) }),
      onEnd: (failure) => failure && setState({ key, answer: { ...(failure.isPassing && lastState), failure } }),
      retries: ({ isPassing, code }) => isPassing || code === 'NOT_FOUND',
    });
  }, [key]);
  return state.key === key || keep ? state.answer : {};
}
