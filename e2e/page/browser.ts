import { chromium, type Browser } from 'playwright-core';
import { takeTurns } from '../lab/priority.js';
import { pathOf } from '../lab/ready.js';

const NO_BROWSER = 'the page needs chromium for its tests (scripts/setup.sh --lenient installs it on Debian)';

/** Returns why this machine cannot show the page, or undefined if it can. */
export const browserProblem = (): string | undefined => (pathOf('chromium') === undefined ? NO_BROWSER : undefined);

/** Starts the machine's Chromium without a window. It reaches only 127.0.0.1, to which it resolves `localName`. */
export async function launchBrowser(localName?: string): Promise<Browser> {
  const executablePath = pathOf('chromium');
  if (executablePath === undefined) throw new Error(NO_BROWSER);
  const local = localName === undefined ? '' : `MAP ${localName} 127.0.0.1, `;
  const browser = await chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--disable-quic', `--host-resolver-rules=${local}MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`],
    timeout: 0,
    // The caller removes its lab first.
    handleSIGINT: false,
    handleSIGTERM: false,
    handleSIGHUP: false,
  });
  await raisePriority(browser);
  return browser;
}

/** Playwright starts the browser in a session of its own, which would get almost no processor time beside labs. */
async function raisePriority(browser: Browser): Promise<void> {
  const devTools = await browser.newBrowserCDPSession();
  const { processInfo } = await devTools.send('SystemInfo.getProcessInfo');
  await devTools.detach();
  const main = processInfo.find(({ type }) => type === 'browser');
  if (main) takeTurns(`/proc/${main.id}/autogroup`);
}
