/**
 * Lazy lists, which may be too large to build in memory. Their items are converted and written no faster than the
 * consumer reads them.
 */
import { nextTurn } from './clock.js';

/** The items of a list, which may be iterable only once. Items from another node are streamed while they are read. */
export type LazyList<Item> = Iterable<Item> | AsyncIterable<Item>;

/**
 * A slice (a batch of encoded items) is full at this size. It takes a few milliseconds to encode, and most lists fit
 * into one.
 */
export const SLICE_BYTES = 64 * 1024;

/** Converts each item when it is read, so that an unread list consists of references only. */
export function* mapLazily<From, To>(items: readonly From[], convert: (item: From) => To): Iterable<To> {
  for (const item of items) yield convert(item);
}

/** Like `mapLazily`, for any lazy list. */
export function mapLazyList<From, To>(items: LazyList<From>, convert: (item: From) => To): LazyList<To> {
  return (async function* () {
    for await (const item of items) yield convert(item);
  })();
}

export async function* filterLazyList<Item>(
  items: LazyList<Item>,
  predicate: (item: Item) => boolean,
): AsyncIterable<Item> {
  let count = 0;
  for await (const item of items) {
    if (predicate(item)) yield item;
    if (++count % SLICE_ITEMS === 0) await nextTurn(); // the consumer pauses only for matching items
  }
}

/** If the consumer never blocks, iteration still yields to the event loop after this many items. */
export const SLICE_ITEMS = 250;

export async function collectItems<Item>(items: LazyList<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) if (all.push(item) % SLICE_ITEMS === 0) await nextTurn();
  return all;
}

/**
 * Encodes the items, and passes each full slice to `write`. The next slice begins after `write` has resolved and other
 * events have had their turn. Returns the last, incomplete slice, which for a short list is the whole list.
 */
export async function writeSlices<Item, Part extends string | Buffer>(
  items: LazyList<Item>,
  encode: (item: Item) => Part,
  write: (slice: Part[]) => Promise<void>,
): Promise<Part[]> {
  const slice: Part[] = [];
  let size = 0;
  // A separate function, since a variable in the loop would keep the last part in memory while the loop waits.
  const add = (item: Item): void => {
    const part = encode(item);
    slice.push(part);
    size += part.length;
  };
  for await (const item of items) {
    add(item);
    if (size < SLICE_BYTES) continue;
    size = 0;
    await write(slice.splice(0));
    await nextTurn();
  }
  return slice;
}
