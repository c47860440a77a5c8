/** How long a change takes to appear. The time starts before the request, so it includes the commit. */
import { setTimeout as sleep } from 'node:timers/promises';
import { patiently } from '../../e2e/lab/patience.js';
import type { Tab } from '../../e2e/page/tab.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { unary } from '../../proto/rpc/client.js';

const ROUNDS = 9;
const SERVICE = 'bench-probe';
/** The changes must not all fall on the same moment of the server's rhythm. */
const pause = (): Promise<void> => sleep(500 + 500 * Math.random());

const specOf = (name: string, image: string) => ({
  name,
  mode: { replicated: { replicas: 0 } },
  task_template: { container_spec: { image } },
});

/** Returns the delays in milliseconds, by the name of the view. */
export async function changeDelays(tab: Tab, control: ControlClient): Promise<Map<string, number[]>> {
  const delays = new Map<string, number[]>();
  const created: string[] = [];
  const create = async (name: string): Promise<void> => {
    created.push((await unary(control, 'CreateService', { spec: specOf(name, 'app:0') })).id);
  };
  const rounds = async (view: string, path: string, round: (number: number) => Promise<number>): Promise<void> => {
    await tab.open(path);
    const times: number[] = [];
    while (times.length < ROUNDS) times.push(await pause().then(() => round(times.length + 1)));
    delays.set(view, times);
  };
  try {
    await create(SERVICE);
    await rounds('Services', `/services?q=${SERVICE}`, (number) =>
      delayOf(tab, `${SERVICE}-${number}`, () => create(`${SERVICE}-${number}`)),
    );
    await rounds('a service', `/services/${SERVICE}`, async (number) => {
      const { id, version } = await unary(control, 'GetService', { ref: SERVICE });
      const image = `app:${number}`;
      const request = { ref: id, version: version?.index ?? 0, spec: specOf(SERVICE, image) };
      return delayOf(tab, image, () => unary(control, 'UpdateService', request));
    });
    await rounds('Now', '/', async (number) => {
      const count = /\d+(?= services)/.exec(await tab.page.locator('main a[href="/services"]').first().innerText());
      return delayOf(tab, `${Number(count?.[0]) + 1} services`, () => create(`${SERVICE}-now-${number}`));
    });
  } finally {
    for (const ref of created) await unary(control, 'RemoveService', { ref });
  }
  return delays;
}

/** The browser notes the time of the first frame with the text. Both run on this machine, so they have one clock. */
async function delayOf({ page }: Tab, text: string, change: () => Promise<unknown>): Promise<number> {
  await page.evaluate(`void (window.shownAt = new Promise((resolve) => {
    const main = document.querySelector('main');
    const observer = new MutationObserver(() => {
      if (!main.textContent.includes(${JSON.stringify(text)})) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
    });
    observer.observe(main, { subtree: true, childList: true, characterData: true });
  }))`);
  const since = Date.now();
  await change();
  return (await patiently(`the page shows "${text}"`, page.evaluate<number>('shownAt'))) - since;
}
