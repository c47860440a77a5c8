import type { EventOf, StoreEvent } from './types.js';
import type { StoreKind } from './kinds.js';

/** Handlers for store events, by the kind of object to watch. */
export type StoreEventHandlers = { readonly [K in StoreKind]?: (event: EventOf<K>) => void };

export function dispatchStoreEvent(handlers: StoreEventHandlers, event: StoreEvent): void {
  (handlers[event.kind] as ((event: StoreEvent) => void) | undefined)?.(event);
}
