/** How views ask the server: once, or for as long as they are shown. */
import { effect, untracked } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { CallName, ItemOf, RequestOf } from '../../protocol/calls.js';
import type { Failure } from '../../protocol/messages.js';
import { open, status, type Handlers } from './connection.js';
import { clock } from './time.js';

const RETRY: Millis = 2_000;

export interface Following<Item> extends Handlers<Item> {
  /** Whether to call again after a failure. Default: if it is passing. */
  retries?: (failure: Failure) => boolean;
}

/**
 * Makes a call, and makes it again after a lost connection or a passing failure. `request` is asked each time, so it can
 * continue from where the last call ended.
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

/** Neither is set while the first answer is awaited. With both, `data` is the last answer before the failure. */
export interface CallState<Item> {
  data?: Item;
  failure?: Failure;
}

/**
 * Returns the latest item of a call. A null request makes none. An object that is not found is asked for again, since it
 * may be created. With `keep`, the answer to the last request stays until the new one is answered.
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
