/** What all views share: the sign-in, the navigation, and the keyboard. */
import assert from 'node:assert/strict';
import { SIGN_IN_PATH } from '../../../web/protocol/messages.js';
import type { Tour } from '../stage.js';
import { AUTHOR } from '../ui-process.js';

const COUNT = /^\d+ services$/;

export const tour: Tour = async (stage) => {
  await stage.step('a link signs in once, and the sign-in lasts until it is ended', async () => {
    const link = await stage.serve().process.link();
    const tab = await stage.visit(link);
    await tab.sees(AUTHOR, tab.navigation);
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

  await stage.step('a link signs in although the answer takes a minute', async () => {
    const link = await stage.serve().process.link();
    const tab = await stage.visit(new URL(link).origin);
    const { page } = tab;
    await page.clock.install();
    await page.route(
      `**${SIGN_IN_PATH}`,
      async (route) => {
        const response = await route.fetch();
        await page.clock.fastForward('01:00');
        await route.fulfill({ response });
      },
      { times: 1 },
    );
    await page.goto(link);
    const refusal = page.getByText(/has been used/);
    await tab.navigation.or(refusal).waitFor();
    assert.equal(await refusal.count(), 0, 'the tab has sent the link twice');
  });

  await stage.step('the keyboard reaches the views, and the focus follows', async () => {
    const tab = await stage.open('/');
    const { page } = tab;
    const focus = page.locator(':focus');
    await page.keyboard.press('Tab');
    assert.equal(await focus.textContent(), 'Skip to the content');
    while ((await focus.getAttribute('href')) !== '/services') {
      await page.keyboard.press('Tab');
      assert.equal(await tab.navigation.locator(':focus').count(), 1, 'the focus has passed the link to Services');
    }
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1, name: 'Services' }).waitFor();
    await page.locator('main:focus').waitFor();
    await page.goBack();
    await tab.navigation.locator('[aria-current=page][href="/"]').waitFor();
  });

  await stage.step('a phone reaches the other views by its menu', async () => {
    const tab = await stage.open('/');
    await tab.setLook({ width: 'narrow', colours: 'light' });
    await tab.page.getByRole('button', { name: 'More', exact: true }).click();
    await tab.navigation.getByRole('link', { name: 'Volumes' }).click();
    await tab.page.getByRole('heading', { level: 1, name: 'Volumes' }).waitFor();
    await tab.navigation.waitFor({ state: 'hidden' });
  });
};
