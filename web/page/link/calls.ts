/** Helpers with which views call the server, and keep the call open across lost connections. */
import { effect, untracked } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { CallName, ItemOf, RequestOf } from '../../protocol/calls.js';
import type { Failure } from '../../protocol/messages.js';
import { open, status, type Handlers } from './connection.js';
import { clock } from './time.js';

const RETRY: Millis = 2_000;

export interface Following<Item> extends Handlers<Item> {
  /** Whether to retry after a failure. By default, only transient failures (`isPassing`) are retried. */
  retries?: (failure: Failure) => boolean;
}

/**
 * Makes a call, and retries it after a lost connection or a transient failure. `getRequest` is called for each attempt,
 * so that a retry can resume where the last attempt ended.
 */
export function follow<Name extends CallName>(
  name: Name,
  request: () => RequestOf<Name>,
  handlers: Following<ItemOf<Name>>,
): Cancel {
  let isOver = false;
  return effect(() => {
    if (status.value.is !== 'open' || isOver) return undefined;
    let cancel: Cancel;
    const call = (): void => {
      const opened = open(name, untracked(request), {
        onItem: (item) => handlers.onItem(item),
        onEnd: (failure) => {
          isOver = !failure || !(handlers.retries?.(failure) ?? failure.isPassing);
          if (!isOver) cancel = clock.after(RETRY, call);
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
  failure?: Failure;
}

/**
 * Keeps a call open while the component is mounted, and returns its latest item. A null request makes no call.
 * NOT_FOUND is retried, since the object may still be created. With `keep`, the response to the previous request is
 * returned until the new request has one.
 */
export function useAnswer<Name extends CallName>(
  name: Name,
  request: RequestOf<Name> | null,
  { keep = false } = {},
): CallState<ItemOf<Name>> {
  const key = JSON.stringify([name, request]);
  const [state, setState] = useState<{ key: string; answer: CallState<ItemOf<Name>> }>({ key, answer: {} });
  useEffect(() => {
    if (request === null) return undefined;
    let last: CallState<ItemOf<Name>> = {};
    return follow(name, () => request, {
      onItem: (data) => setState({ key, answer: (last = { data }) }),
      onEnd: (failure) => failure && setState({ key, answer: { ...(failure.isPassing && last), failure } }),
      retries: ({ isPassing, code }) => isPassing || code === 'NOT_FOUND',
    });
  }, [key]);
  return state.key === key || keep ? state.answer : {};
}
