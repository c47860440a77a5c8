import type { EventOf, Kind, StoreEvent } from './types.js';

/** Handlers for store events, by the kind of object to watch. */
export type Watches = { readonly [K in Kind]?: (event: EventOf<K>) => void };

export function dispatchStoreEvent(watches: Watches, event: StoreEvent): void {
  (watches[event.kind] as ((event: StoreEvent) => void) | undefined)?.(event);
}
