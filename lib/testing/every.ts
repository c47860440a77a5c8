import assert from 'node:assert/strict';
import { inspect } from 'node:util';

/** Asserts that there are items, and that `holds` is true of each. `Array.every` would accept an empty list. */
export function assertEvery<Item>(
  items: readonly Item[],
  holds: (item: Item, index: number) => unknown,
  claim = String(holds),
): void {
  assert.ok(items.length > 0, `${claim}: the list is empty`);
  const wrong = items.filter((item, index) => !holds(item, index));
  if (wrong.length > 0)
    assert.fail(`${claim}: false for ${wrong.length} of ${items.length} items, such as ${inspect(wrong[0])}`);
}
