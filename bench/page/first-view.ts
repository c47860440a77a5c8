import type { Tab } from '../../e2e/page/tab.js';

const ROUNDS = 5;

/** Runs before the page's own script. It resolves after the first frame that shows the cluster with nothing loading. */
const PROBE = `window.firstView = new Promise((resolve) => {
  const report = () => resolve({
    ms: performance.now(),
    bytes: performance.getEntriesByType('resource')
      .filter(({ name }) => name.endsWith('.js'))
      .reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0),
  });
  const look = () => {
    if (document.querySelector('#side') && !document.querySelector('[aria-busy=true]')) setTimeout(report);
    else requestAnimationFrame(look);
  };
  requestAnimationFrame(look);
})`;

export interface FirstView {
  /** From the start of the navigation. */
  ms: number;
  /** Of all scripts, as they were sent. */
  bytes: number;
}

/**
 * Each round has a new tab, which is signed in and has an empty cache. In the first one, the server may still be
 * reading the cluster.
 */
export async function firstViews(newTab: () => Promise<Tab>): Promise<FirstView[]> {
  const views: FirstView[] = [];
  while (views.length < ROUNDS) {
    const tab = await newTab();
    await tab.page.addInitScript(PROBE);
    await tab.page.goto('/');
    views.push(await tab.page.evaluate<FirstView>('firstView'));
    await tab.close();
  }
  return views;
}
