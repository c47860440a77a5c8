import type { EventOf, Kind, StoreEvent } from './types.js';

/** The kinds of objects that somebody watches, each with what to do about a change. */
export type Watches = { readonly [K in Kind]?: (event: EventOf<K>) => void };

export function dispatch(watches: Watches, event: StoreEvent): void {
  (watches[event.kind] as ((event: StoreEvent) => void) | undefined)?.(event);
}
