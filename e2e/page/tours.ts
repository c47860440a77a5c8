/** Runs the files of tours/ in one cluster, with one browser. */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Millis } from '../../lib/clock.js';
import type { Role } from '../../web/protocol/messages.js';
import { CHECKOUT } from '../lab/programs.js';
import type { Cluster } from '../scenarios/cluster.js';
import { launchBrowser } from './browser.js';
import { deployShop } from './shop.js';
import { Site } from './site.js';
import { Stage, type Tour, type Venue } from './stage.js';

/** The only one that CI takes. */
export const OVERVIEW = 'overview';
/** It kills managers, so it comes last, and only in a lab of its own. */
export const OUTAGE = 'outage';

/** Returns the names of all tours, in their order. The sources count: dist/ keeps files that were removed. */
export function tourNames(): string[] {
  const names = readdirSync(join(CHECKOUT, 'e2e/page/tours')).map((file) => basename(file, '.ts'));
  return [...names.filter((name) => name !== OUTAGE).sort(), OUTAGE];
}

export function runTours(t: TestContext, cluster: Cluster, names: string[], patience: Millis): Promise<void> {
  return inVenue(cluster, patience, async (venue) => {
    for (const name of names) {
      await t.test(name, async (inner) => {
        const { tour } = (await import(`./tours/${name}.js`)) as { tour: Tour };
        await Stage.run(inner, venue, tour);
      });
    }
  });
}

/** Starts a browser and deploys the shop for `work`. */
export async function inVenue(
  cluster: Cluster,
  patience: Millis,
  work: (venue: Venue) => Promise<void>,
): Promise<void> {
  const browser = await launchBrowser();
  const sites = new Map<Role, Site>();
  const site = (role: Role): Site =>
    sites.getOrInsertComputed(role, () => new Site(browser, cluster.lab.controlSocket('h1'), role));
  const venue: Venue = { cluster, browser, site, patience };
  try {
    await deployShop(cluster);
    await work(venue);
  } finally {
    await browser.close();
    await Promise.all([...sites.values()].map(({ process }) => process.stop()));
  }
}
