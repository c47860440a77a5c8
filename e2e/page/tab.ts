/** A tab of the browser that shows the page, and notices what must never happen in it. */
import assert from 'node:assert/strict';
import axe from 'axe-core';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { PATIENCE_S } from '../lab/patience.js';

/** For tests. A step must fail before its file counts as hung, or there would be no picture of it. */
export const STEP_PATIENCE: Millis = (PATIENCE_S / 2) * 1000;

export interface Look {
  width: 'wide' | 'narrow';
  colours: 'light' | 'dark';
}

export const WINDOWS = { wide: { width: 1360, height: 820 }, narrow: { width: 390, height: 800 } };
const USUAL: Look = { width: 'wide', colours: 'light' };
const OPPOSITE: Look = { width: 'narrow', colours: 'dark' };

/** A browser only logs a violation of the content security policy. This makes it an error of the page. */
const REPORT_VIOLATIONS = `addEventListener('securitypolicyviolation', ({ violatedDirective, blockedURI }) =>
  reportError(new Error('the policy ' + violatedDirective + ' has blocked ' + blockedURI)))`;
const NEXT_FRAME = 'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))';
/** Colours that still change have no contrast to judge. Animations without an end do not count. */
const ANIMATIONS_END = `Promise.allSettled(document.getAnimations()
  .filter(({ effect }) => effect.getComputedTiming().endTime !== Infinity).map(({ finished }) => finished))`;

export interface TabOptions {
  origin: string;
  /** How long a step may wait. */
  patience: Millis;
  onFault: (fault: Error) => void;
  /** Text that the server must never send to this tab. */
  hidden?: string;
  context?: BrowserContextOptions;
}

export class Tab {
  /** Playwright's page, for all that a user does. */
  readonly page: Page;

  private constructor(page: Page) {
    this.page = page;
  }

  /** The tab is empty, and shares no storage with others. */
  static async create(browser: Browser, options: TabOptions): Promise<Tab> {
    const context = await browser.newContext({
      baseURL: options.origin,
      viewport: WINDOWS.wide,
      locale: 'en-GB',
      timezoneId: 'UTC',
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
      ...options.context,
    });
    context.setDefaultTimeout(options.patience);
    await context.addInitScript(REPORT_VIOLATIONS);
    context.on('page', (page) => watch(page, options));
    return new Tab(await context.newPage());
  }

  /** The column with the links to all views. */
  get navigation(): Locator {
    return this.page.getByRole('navigation', { name: 'Views', exact: true });
  }

  /** Loads a path or a link, and waits until the view is complete. */
  async open(address: string): Promise<void> {
    await this.page.goto(address);
    await this.page.locator('h1').first().waitFor();
    await this.settled();
  }

  /** Waits until nothing loads any more. One answer may start the next call. */
  async settled(): Promise<void> {
    const busy = this.page.locator('[aria-busy=true]');
    do {
      await busy.first().waitFor({ state: 'detached' });
      await this.page.evaluate(NEXT_FRAME);
    } while ((await busy.count()) > 0);
  }

  /** Waits until the text is visible. */
  async sees(text: string | RegExp, within: Locator | Page = this.page): Promise<void> {
    await within.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** Waits until the text is not visible. */
  async seesNo(text: string | RegExp, within: Locator | Page = this.page): Promise<void> {
    await within.getByText(text).filter({ visible: true }).first().waitFor({ state: 'detached' });
  }

  async setLook({ width, colours }: Look): Promise<void> {
    await this.page.setViewportSize(WINDOWS[width]);
    await this.page.emulateMedia({ colorScheme: colours });
    await this.settled();
    await this.page.evaluate(ANIMATIONS_END);
  }

  /**
   * Checks what the tab shows now, narrow and dark, then wide and light: axe-core finds no serious fault, and nothing
   * is wider than the window.
   */
  async check(): Promise<void> {
    if (!(await this.page.evaluate<boolean>('"axe" in window'))) await this.page.evaluate(axe.source);
    for (const look of [OPPOSITE, USUAL]) {
      await this.setLook(look);
      const where = `${new URL(this.page.url()).pathname}, ${look.width} and ${look.colours}`;
      const excess = await this.page.evaluate<number>('document.documentElement.scrollWidth - innerWidth');
      assert.ok(excess <= 0, `${where}: ${excess} px wider than the window`);
      const faults = await this.#seriousFaults();
      assert.ok(faults.length === 0, `${where}:\n${faults.join('\n')}`);
    }
  }

  close(): Promise<void> {
    return this.page.context().close();
  }

  async #seriousFaults(): Promise<string[]> {
    const violations = await this.page.evaluate<axe.Result[]>(
      'axe.run({ resultTypes: ["violations"], preload: false }).then(({ violations }) => violations)',
    );
    return violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .flatMap(({ id, nodes }) => nodes.slice(0, 3).map((node) => `${id}: ${node.html}\n${node.failureSummary}`));
  }
}

function watch(page: Page, { origin, hidden, onFault }: TabOptions): void {
  const fault = (what: string): void => onFault(new Error(`${page.url()}: ${what}`));
  const checkHost = (url: string): void => {
    const { protocol, host } = new URL(url);
    if (/^(http|ws)s?:$/.test(protocol) && host !== new URL(origin).host) fault(`a request to ${url}`);
  };
  page.on('pageerror', (error) => fault(error.stack || error.message));
  page.on('crash', () => fault('the tab has crashed'));
  page.on('request', (request) => checkHost(request.url()));
  page.on('response', (response) => {
    if (response.status() === 404) fault(`${response.url()} does not exist`);
  });
  page.on('dialog', (dialog) => {
    // The page has its own dialogs, so this one comes from a user's text.
    if (dialog.type() !== 'beforeunload') fault(`a script has opened a dialog: ${dialog.message()}`);
    dialog.accept().catch((error: unknown) => page.isClosed() || fault(getErrorMessage(error)));
  });
  page.on('websocket', (socket) => {
    checkHost(socket.url());
    if (hidden === undefined) return;
    socket.on('framereceived', ({ payload }) => {
      const at = payload.indexOf(hidden);
      if (at >= 0)
        fault(`the server has sent a hidden value: ${String(payload).slice(Math.max(0, at - 200), at + 80)}`);
    });
  });
}
