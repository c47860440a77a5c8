/** One tab visits three views in each minute, without a new load, while the cluster keeps changing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { processorSeconds, residentBytes } from '../../e2e/lab/processes.js';
import type { Tab } from '../../e2e/page/tab.js';
import type { Changes } from './churn.js';

const VIEWS = { Map: '/map', Services: '/services', Now: '/' };
const STAY_MS = 60_000 / Object.keys(VIEWS).length;

/** `takeLongest()` returns the longest frame since its last call. */
const PROBE = `{
  let longest = 0;
  const note = (frames) => (longest = Math.max(longest, ...frames.map(({ duration }) => duration)));
  const observer = new PerformanceObserver((list) => note(list.getEntries()));
  observer.observe({ type: 'long-animation-frame' });
  window.takeLongest = () => {
    const taken = note(observer.takeRecords());
    longest = 0;
    return taken;
  };
}`;

export interface Minute {
  /** The longest frames of each view, in milliseconds. */
  frames: Map<string, { opening: number; open: number }>;
  /** After a collection of garbage. */
  heapMb: number;
  serverMb: number;
  /** Of one core. */
  serverPercent: number;
  changesPerSecond: number;
}

export async function underLoad(tab: Tab, serverPid: number, minutes: number, changes: Changes): Promise<Minute[]> {
  const { page } = tab;
  const server = `/proc/${serverPid}`;
  await tab.open('/');
  await page.evaluate(PROBE);
  const tools = await page.context().newCDPSession(page);
  const look = () => ({ at: performance.now() / 1000, worked: processorSeconds(server), changes: changes() });
  const results: Minute[] = [];
  while (results.length < minutes) {
    const before = look();
    const frames = await visitViews(tab);
    await tools.send('HeapProfiler.collectGarbage');
    const heapMb = (await tools.send('Runtime.getHeapUsage')).usedSize / 1e6;
    const serverMb = residentBytes(server) / 1e6;
    const after = look();
    const perSecond = (key: 'worked' | 'changes'): number => (after[key] - before[key]) / (after.at - before.at);
    const [serverPercent, changesPerSecond] = [100 * perSecond('worked'), perSecond('changes')];
    results.push({ frames, heapMb, serverMb, serverPercent, changesPerSecond });
    console.error(`minute ${results.length}: heap ${heapMb.toFixed(1)} MB, server ${serverMb.toFixed(0)} MB`);
  }
  return results;
}

async function visitViews(tab: Tab): Promise<Minute['frames']> {
  const longest = (): Promise<number> => tab.page.evaluate<number>('takeLongest()');
  const frames: Minute['frames'] = new Map();
  for (const [view, path] of Object.entries(VIEWS)) {
    const stay = sleep(STAY_MS);
    await longest(); // forgets the collection of garbage
    await tab.page.locator(`#side li a[href="${path}"]`).click();
    await tab.settled();
    const opening = await longest();
    await stay;
    frames.set(view, { opening, open: await longest() });
  }
  return frames;
}
