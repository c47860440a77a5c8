/** What a tour works with: the cluster, and tabs that show it. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Role } from '../../web/protocol/messages.js';
import { CHECKOUT } from '../lab/programs.js';
import { chapters } from '../scenarios/chapters.js';
import type { Cluster } from '../scenarios/cluster.js';
import { Site } from './site.js';
import { Tab } from './tab.js';

export type Tour = (stage: Stage) => Promise<void>;

const FAILURES = join(CHECKOUT, 'pictures/failures');

/** What all tours share. */
export interface Venue {
  cluster: Cluster;
  browser: Browser;
  /** The page on h1. */
  site: (role: Role) => Site;
  /** How long a step in the browser may wait. */
  patience: Millis;
}

export class Stage {
  readonly cluster: Cluster;
  readonly #t: TestContext;
  readonly #venue: Venue;
  readonly #chapter: ReturnType<typeof chapters>;
  readonly #tabs: Tab[] = [];
  readonly #sites: Site[] = [];
  readonly #names = new Set<string>();
  readonly #faulted: Promise<never>;
  #onFault: (fault: Error) => void = () => undefined;
  #hasPictures = false;

  private constructor(t: TestContext, venue: Venue) {
    this.cluster = venue.cluster;
    this.#t = t;
    this.#venue = venue;
    this.#chapter = chapters(t);
    this.#faulted = new Promise((_, reject) => (this.#onFault = reject));
  }

  /** Runs a tour as the test `t`, and removes what it leaves. */
  static async run(t: TestContext, venue: Venue, tour: Tour): Promise<void> {
    const stage = new Stage(t, venue);
    try {
      await stage.#watched(() => tour(stage));
    } finally {
      await stage.#clear();
    }
  }

  /** Runs a part of the tour as a test of its own. After a failure, the other parts are skipped. */
  step(name: string, work: () => Promise<void>): Promise<void> {
    return this.#chapter(name, () => this.#watched(work));
  }

  /** Opens a path in a new tab that is signed in. `as`: a role, or what `serve` has returned. */
  async open(path: string, as: Role | Site = 'admin'): Promise<Tab> {
    const site = typeof as === 'string' ? this.#venue.site(as) : as;
    return this.#show(await site.tab({ patience: this.#venue.patience, onFault: this.#onFault }), path);
  }

  /** Opens a whole URL in a new tab that is not signed in. */
  async visit(url: string, context: BrowserContextOptions = {}): Promise<Tab> {
    const { browser, patience } = this.#venue;
    const options = { origin: new URL(url).origin, patience, onFault: this.#onFault, context };
    return this.#show(await Tab.create(browser, options), url);
  }

  /** Starts a `swarm ui` for this tour alone. */
  serve(host = 'h1', role: Role = 'admin'): Site {
    const site = new Site(this.#venue.browser, this.cluster.lab.controlSocket(host), role);
    this.#sites.push(site);
    return site;
  }

  /** Returns a name that no other tour uses. A service or a stack with this name is removed after the tour. */
  name(word: string): string {
    const name = `${this.#t.name}-${word}`;
    this.#names.add(name);
    return name;
  }

  async #show(tab: Tab, address: string): Promise<Tab> {
    this.#tabs.push(tab);
    await tab.open(address);
    return tab;
  }

  /** Fails as soon as a tab has a fault. */
  async #watched(work: () => Promise<void>): Promise<void> {
    try {
      await Promise.race([this.#faulted, work()]);
    } catch (error) {
      const pictures = await this.#takePictures();
      throw pictures.length === 0
        ? error
        : new Error([getErrorMessage(error), ...pictures].join('\n'), { cause: error });
    }
  }

  /** Only the first failure is worth a picture. */
  async #takePictures(): Promise<string[]> {
    if (this.#hasPictures) return [];
    this.#hasPictures = true;
    mkdirSync(FAILURES, { recursive: true });
    const pages = this.#tabs.map(({ page }) => page).filter((page) => !page.isClosed());
    const pictures = pages.map(async (page, index) => {
      const path = join(FAILURES, `${this.#t.name}-${index + 1}.png`);
      await page.screenshot({ path });
      return `a picture of ${page.url()}: ${path}`;
    });
    return Promise.all(pictures.map((picture) => picture.catch((error) => `no picture: ${getErrorMessage(error)}`)));
  }

  async #clear(): Promise<void> {
    await Promise.all(this.#tabs.map((tab) => tab.close()));
    await Promise.all(this.#sites.map(({ process }) => process.stop()));
    if (this.#names.size === 0) return;
    await this.cluster.caughtUp();
    const all = this.cluster.services.map(({ spec }) => spec.name);
    const services = all.filter((name) => this.#names.has(name));
    const stacks = [...this.#names].filter((stack) => all.some((name) => name.startsWith(`${stack}_`)));
    if (services.length > 0) await this.cluster.swarm('service', 'rm', ...services);
    if (stacks.length > 0) await this.cluster.swarm('stack', 'rm', '--purge', ...stacks);
  }
}
