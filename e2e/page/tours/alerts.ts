/** The view Alerts, with its actions. */
import assert from 'node:assert/strict';
import { serve } from '../../receivers/receiver.js';
import { confirm, dialogOf } from '../action-dialog.js';
import { HIDDEN, HOSTILE } from '../shop.js';
import type { Tour } from '../stage.js';

const PORT = 9191;
const RECEIVER = `require('http').createServer((request, response) => request.resume().on('end', () => response.end())).listen(${PORT})`;

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const service = stage.name('web');
  await cluster.swarm('service', 'create', '--detach', '--name', service, '--replicas', '0', 'busybox');
  const tab = await stage.open('/alerts');
  const { page } = tab;
  const dialog = dialogOf(tab);

  await stage.step('a silence and a channel are added', async () => {
    await page.getByRole('button', { name: 'Add a silence' }).click();
    await dialog.getByRole('combobox').selectOption(`service/${service}`);
    await dialog.getByRole('button', { name: '30m' }).click();
    await dialog.getByLabel('Comment').fill(`${HOSTILE.markup} ${HOSTILE.long.slice(0, 120)}`);
    await confirm(tab, 'Silence for 30m', `No alerts about service ${service} for 30 minutes`);

    await serve(cluster.lab, 'h1', PORT, [process.execPath, '-e', RECEIVER]);
    await page.getByRole('button', { name: 'Add a channel' }).click();
    await dialog.getByLabel('URL', { exact: true }).fill(` http://h1:${PORT}/${HIDDEN} `);
    await dialog.getByRole('textbox', { name: 'Name' }).fill('team');
    await dialog.getByRole('button', { name: 'Test and add' }).click();
    assert.match(await page.getByLabel('Signing secret').inputValue(), /^whsec_/);
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByRole('button', { name: 'Test team' }).click();
    await confirm(tab, 'Send a test message', 'A test message was delivered to team');
    await tab.check();
  });

  await stage.step('the role view sees them and the rules, without a URL or a button', async () => {
    const viewer = await stage.open('/alerts', 'view');
    for (const text of [HOSTILE.markup, 'Last delivery', 'no task of a service is ready']) await viewer.sees(text);
    assert.equal(await viewer.page.getByRole('button', { name: /^(Add|Test|Remove|End)/ }).count(), 0);
  });

  await stage.step('both are ended', async () => {
    await page.getByRole('button', { name: 'Remove team' }).click();
    await tab.sees('nobody will get alerts', dialog);
    await confirm(tab, 'Remove team', 'The channel team is removed');
    await page.getByRole('button', { name: `End the silence of ${service}` }).click();
    await confirm(tab, 'End the silence', 'has ended');
    await tab.seesNo(HOSTILE.markup);
    await tab.seesNo('Last delivery');
  });
};
