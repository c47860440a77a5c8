/** Measures what the eye would notice in a layout. */
import type { Locator } from 'playwright-core';
import { must } from '../../lib/assert.js';
import type { Tab } from './tab.js';

/** Longer words may be too wide for any column. */
const WORD_MAX = 16;

/** Returns the words of the view that begin on one line and end on the next. Flags and counts have their signs. */
export const brokenWords = (tab: Tab): Promise<string[]> =>
  tab.page.evaluate<string[]>(`{
    const broken = [];
    const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
    for (let text; (text = texts.nextNode()); )
      for (const { 0: word, index } of text.data.matchAll(/((?<!\\S)(--|\\+))?[a-z0-9]+/gi)) {
        const range = new Range();
        range.setStart(text, index);
        range.setEnd(text, index + word.length);
        const lines = new Set([...range.getClientRects()].filter(({ width }) => width > 0).map(({ top }) => top));
        if (lines.size > 1 && word.length <= ${WORD_MAX}) broken.push(word);
      }
    broken;
  }`);

/** Returns the names that end in an ellipsis. */
const cutNames = (tab: Tab): Promise<string[]> =>
  tab.page.evaluate<string[]>(`[...document.querySelectorAll('main .name')]
    .filter((name) => name.scrollWidth > name.clientWidth).map((name) => name.textContent)`);

async function boxOf(part: Locator): Promise<{ top: number; bottom: number }> {
  const { y, height } = must(await part.boundingBox(), 'the box of a part');
  return { top: y, bottom: y + height };
}

async function isOneLine(parts: Locator): Promise<boolean> {
  const boxes = await Promise.all((await parts.all()).map(boxOf));
  return boxes.length > 1 && boxes.every(({ top }) => boxes.every(({ bottom }) => top < bottom));
}

/** Returns what is wrong with the lists, at a desk and on a phone. It needs a stack, and a volume. */
export async function layoutFaults(tab: Tab): Promise<string[]> {
  const { page } = tab;
  const faults: string[] = [];
  const findCutNames = async (where: string): Promise<void> =>
    void faults.push(...(await cutNames(tab)).map((name) => `${where}: ${name} is cut`));

  await tab.setLook({ width: 'wide', colours: 'light' });
  for (const path of ['/map', '/stacks']) {
    await tab.open(path);
    if (!(await isOneLine(page.locator('.view-head > .row > *')))) faults.push(`${path}: the toolbar wraps`);
  }
  await tab.open('/services');
  await findCutNames('/services');

  await tab.setLook({ width: 'narrow', colours: 'light' });
  await findCutNames('/services on a phone');
  for (const [path, name] of Object.entries({ '/nodes': 'Disk', '/volumes': 'Last backup' })) {
    await tab.open(path);
    if (!(await page.getByRole('columnheader', { name }).isVisible())) faults.push(`${path} on a phone: no ${name}`);
  }
  await tab.open('/timeline');
  const entry = await boxOf(page.locator('.story-row').first());
  const bar = await boxOf(page.getByRole('navigation', { name: 'Main views' }));
  if (entry.bottom > bar.top) faults.push('/timeline on a phone: the first screen has no entry');

  await tab.setLook({ width: 'wide', colours: 'light' });
  return faults;
}
