/** Lists that may be too large to build whole. Their items are converted and written no faster than they are read. */
import { nextTurn } from './clock.js';

/** The items of a list, which may be read only once. Those of another node arrive while they are read. */
export type Listing<Item> = Iterable<Item> | AsyncIterable<Item>;

/** A slice is full at this size. It takes a few milliseconds to make, and most lists fit into one. */
export const SLICE_BYTES = 64 * 1024;

/** Converts each item when it is read, so that an unread list consists of references only. */
export function* mapLazily<From, To>(items: readonly From[], convert: (item: From) => To): Iterable<To> {
  for (const item of items) yield convert(item);
}

/** The same for any list. */
export function mapListing<From, To>(items: Listing<From>, convert: (item: From) => To): Listing<To> {
  return (async function* () {
    for await (const item of items) yield convert(item);
  })();
}

export async function* filterListing<Item>(items: Listing<Item>, fits: (item: Item) => boolean): AsyncIterable<Item> {
  let count = 0;
  for await (const item of items) {
    if (fits(item)) yield item;
    if (++count % SLICE_ITEMS === 0) await nextTurn(); // the reader pauses only for the items that it gets
  }
}

/** For readers that never lag: other events get a turn after this many items. */
export const SLICE_ITEMS = 250;

export async function collect<Item>(items: Listing<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) if (all.push(item) % SLICE_ITEMS === 0) await nextTurn();
  return all;
}

/**
 * Encodes the items, and passes each full slice to `write`. The next slice begins when that has resolved and other
 * events have had their turn. Returns the rest, which is the whole of a short list.
 */
export async function writeSlices<Item, Part extends string | Buffer>(
  items: Listing<Item>,
  encode: (item: Item) => Part,
  write: (slice: Part[]) => Promise<void>,
): Promise<Part[]> {
  const slice: Part[] = [];
  let size = 0;
  // A function of its own, since a variable of the loop would keep the last part in memory while the loop waits.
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
