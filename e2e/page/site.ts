import type { Browser, BrowserContextOptions } from 'playwright-core';
import { getErrorMessage } from '../../lib/errors.js';
import type { Role } from '../../web/protocol/messages.js';
import { HIDDEN } from './shop.js';
import { Tab, type TabOptions } from './tab.js';
import { AUTHOR, UiProcess } from './ui-process.js';

type Options = Omit<TabOptions, 'origin' | 'hidden'>;
type Storage = NonNullable<BrowserContextOptions['storageState']>;

/** The page as one `swarm ui` serves it, with one sign-in for all of its tabs. */
export class Site {
  readonly process: UiProcess;
  readonly #browser: Browser;
  readonly #role: Role;
  #signIn: Promise<{ origin: string; storageState: Storage }> | undefined;

  constructor(browser: Browser, socket: string, role: Role = 'admin') {
    this.process = new UiProcess(socket, { role, author: AUTHOR });
    this.#browser = browser;
    this.#role = role;
  }

  /** Returns an empty tab that is signed in. */
  async tab(options: Options): Promise<Tab> {
    const { origin, storageState } = await (this.#signIn ??= this.#useLink(options));
    return Tab.create(this.#browser, {
      ...options,
      origin,
      context: { ...options.context, storageState },
      ...(this.#role === 'view' && { hidden: HIDDEN }),
    });
  }

  async #useLink(options: Options): Promise<{ origin: string; storageState: Storage }> {
    const link = await this.process.link();
    const { origin } = new URL(link);
    const { page } = await Tab.create(this.#browser, { ...options, origin });
    try {
      await page.goto(link);
      await page.locator('#side').waitFor({ state: 'attached' });
      return { origin, storageState: await page.context().storageState() };
    } catch (error) {
      const text = await page.locator('body').innerText().catch(getErrorMessage);
      throw new Error(`the link has not signed in, and the tab shows: ${JSON.stringify(text)}`, { cause: error });
    } finally {
      await page.context().close();
    }
  }
}
