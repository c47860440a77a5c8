/** What all views share: the sign-in, the navigation, and the keyboard. */
import assert from 'node:assert/strict';
import { SHOP } from '../shop.js';
import type { Tour } from '../stage.js';
import type { Tab } from '../tab.js';
import { AUTHOR } from '../ui-process.js';
import { viewsOf } from '../views.js';

const PATHS = [...viewsOf({ ...SHOP, service: SHOP.web, node: 'h1' }).values()];
const COUNT = /^\d+ services$/;
const ONLY_FOR_OPERATORS = ['/deploy', '/access'];

const navigation = ({ page }: Tab) => page.getByRole('navigation', { name: 'Views', exact: true });

async function linksOf(tab: Tab): Promise<string[]> {
  const links = await navigation(tab).getByRole('listitem').getByRole('link').all();
  return Promise.all(links.map(async (link) => (await link.getAttribute('href')) ?? ''));
}

async function openView(tab: Tab, path: string): Promise<void> {
  await tab.open(path);
  const failures = tab.page.getByText(/^(Not found|This cannot be shown now)$/);
  assert.deepEqual(await failures.allTextContents(), [], path);
}

export const tour: Tour = async (stage) => {
  await stage.step('a link signs in once, and the sign-in lasts until it is ended', async () => {
    const link = await stage.serve().process.link();
    const tab = await stage.visit(link);
    await tab.sees(AUTHOR, navigation(tab));
    assert.equal(new URL(tab.page.url()).hash, '');
    assert.deepEqual(await tab.page.context().cookies(), []);
    await tab.open('/');
    await tab.sees(COUNT);

    const late = await stage.visit(link);
    await late.sees('Sign in with a link');
    await late.sees(/has been used/);
    await late.check();

    const copy = await stage.visit(tab.page.url(), { storageState: await tab.page.context().storageState() });
    await copy.sees(COUNT);
    await tab.page.getByRole('button', { name: 'Sign out' }).click();
    for (const each of [tab, copy]) {
      await each.sees('Sign in with a link');
      await each.seesNo(COUNT);
    }
  });

  await stage.step('every view opens for the role admin, fits a phone, and passes axe', async () => {
    const tab = await stage.open('/');
    const known = PATHS.map((path) => path.replace(/\?.*/, ''));
    for (const path of await linksOf(tab)) assert.ok(known.includes(path), `views.ts lacks ${path}`);
    for (const path of PATHS) {
      await openView(tab, path);
      await tab.check();
    }
    await tab.open('/no/such/view');
    await tab.sees('There is no view at this address');
  });

  await stage.step('every view opens for the role view, or says that it needs more', async () => {
    const tab = await stage.open('/', 'view');
    for (const path of await linksOf(tab)) assert.ok(!ONLY_FOR_OPERATORS.includes(path), path);
    for (const path of PATHS) {
      await openView(tab, path);
      const isRefused = await tab.page.getByText('This needs the role').isVisible();
      assert.equal(isRefused, ONLY_FOR_OPERATORS.includes(path), path);
    }
  });

  await stage.step('the keyboard reaches the views, and the focus follows', async () => {
    const tab = await stage.open('/');
    const { page } = tab;
    const focus = page.locator(':focus');
    await page.keyboard.press('Tab');
    assert.equal(await focus.textContent(), 'Skip to the content');
    while ((await focus.getAttribute('href')) !== '/services') {
      await page.keyboard.press('Tab');
      assert.equal(await navigation(tab).locator(':focus').count(), 1, 'the focus has passed the link to Services');
    }
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1, name: 'Services' }).waitFor();
    await page.locator('main:focus').waitFor();
    await page.goBack();
    await navigation(tab).locator('[aria-current=page][href="/"]').waitFor();
  });

  await stage.step('a phone reaches the other views by its menu', async () => {
    const tab = await stage.open('/');
    await tab.setLook({ width: 'narrow', colours: 'light' });
    await tab.page.getByRole('button', { name: 'More', exact: true }).click();
    await navigation(tab).getByRole('link', { name: 'Volumes' }).click();
    await tab.page.getByRole('heading', { level: 1, name: 'Volumes' }).waitFor();
    await navigation(tab).waitFor({ state: 'hidden' });
  });
};
