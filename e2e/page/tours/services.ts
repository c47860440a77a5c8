import assert from 'node:assert/strict';
import { HIDDEN, HOSTILE, SHOP } from '../shop.js';
import type { Tour } from '../stage.js';

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const name = stage.name('web');
  const quick = ['--no-resolve-image', '--init', '--update-monitor', '1s', '--restart-delay', '1h'];
  const program = ['busybox', 'sh', '-c', '[ "$MODE" != broken ] && exec sleep 1d; exit 7'];
  await cluster.swarm('service', 'create', '--detach', '--name', name, ...quick, '--env', `MODE=${HIDDEN}`, ...program);

  const viewer = await stage.open('/services', 'view');
  await stage.step('the filter finds a service, and its view links to what it uses', async () => {
    const { page } = viewer;
    await page.getByRole('searchbox').fill('shop web');
    await viewer.seesNo(SHOP.db);
    await page.getByRole('link', { name: SHOP.web }).click();
    const about = page.getByRole('region', { name: 'About' });
    for (const other of [SHOP.db, SHOP.network]) await about.getByRole('link', { name: other }).waitFor();
    await viewer.sees('2 of 2 up');
  });

  await stage.step('view gets the keys of the settings, but no values of the environment and no actions', async () => {
    const { page } = viewer;
    await page.getByRole('button', { name: 'Settings' }).click();
    await viewer.sees(/environment\.PASSWORD\s*hidden/);
    await viewer.sees(/deploy\.resources\.limits\.memory\s*64M/);
    assert.equal(await page.getByRole('button', { name: /^(Scale|Restart|Terminal)/ }).count(), 0);
  });

  const tab = await stage.open(`/services/${SHOP.web}?show=settings`);
  const { page } = tab;
  await stage.step('an operator gets the values, and they stay text', async () => {
    await tab.sees(HOSTILE.markup);
    await tab.seesNo(HIDDEN);
    await page.getByRole('button', { name: 'Show environment.PASSWORD' }).click();
    await tab.sees(HIDDEN);
    await tab.check();
  });

  await stage.step('the view shows which change has broken a service', async () => {
    await page.goto(new URL(`/services/${name}`, page.url()).href);
    await tab.sees('1 of 1 up');
    await cluster.swarm('service', 'update', '--detach', '--no-resolve-image', '--env-add', 'MODE=broken', name);
    const update = page.getByRole('region', { name: 'Update', exact: true });
    await tab.sees(/^Paused$/, update);
    await update
      .getByRole('img', { name: /^Waiting .*Starting/ })
      .first()
      .waitFor();
    await tab.sees('non-zero exit (7)', update);
    await tab.sees('broken', page.getByRole('region', { name: 'Revisions' }));
    await tab.check();
  });

  await stage.step('it returns to the revision before, and keeps the failed task', async () => {
    await page.getByRole('button', { name: 'Return to this one: revision 1' }).click();
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Roll back/ })
      .click();
    await tab.sees('Rolled back to 1');
    await tab.sees('1 of 1 up');
    await page.getByRole('button', { name: 'Earlier tasks' }).click();
    await tab.sees('exit code 7', page.getByRole('region', { name: 'Earlier tasks' }));
  });

  await stage.step('a service that is removed says so', async () => {
    await cluster.swarm('service', 'rm', name);
    await tab.sees('Not found');
  });
};
