import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { limits } from '../../../lib/limits.js';
import { HIDDEN, HOSTILE, SHOP } from '../shop.js';
import type { Tour } from '../stage.js';

const FILE = `services:
  web:
    image: busybox:latest
    pull_policy: never
    network_mode: host
    init: true
    command: sleep 1d
    env_file: ../web.env
    secrets: [key]
    "${HOSTILE.markup}": 1
secrets:
  key:
    file: secrets/key
`;

export const tour: Tour = async (stage) => {
  const stack = stage.name('new');
  const tab = await stage.open(`/deploy?stack=${stack}`);
  const { page } = tab;
  const editor = page.getByRole('textbox', { name: 'Text of compose.yml' });
  const choose = async (button: string, files: string) => {
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      page.getByRole('button', { name: button }).click(),
    ]);
    await chooser.setFiles(files);
  };

  await stage.step(
    'a folder gives the files that its stack names, and problems are marked at their place',
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'stack-'));
      try {
        mkdirSync(join(folder, 'secrets'));
        const text = FILE.replaceAll('\n', '\r\n');
        writeFileSync(join(folder, 'compose.yml'), `\uFEFF${text}`);
        writeFileSync(join(folder, 'secrets/key'), Buffer.from([0, 255]));
        writeFileSync(join(folder, 'unnamed'), Buffer.alloc(limits.page_upload_bytes_max + 1));
        await choose('Open a folder', folder);
        await tab.sees(`unknown key "${HOSTILE.markup}"`);
        await page.getByRole('button', { name: 'Remove secrets/key' }).waitFor();
        await choose('Add files', join(folder, 'unnamed'));
        await tab.sees('unnamed was not added');
      } finally {
        rmSync(folder, { recursive: true });
      }
      await tab.sees('../web.env', page.locator('.cm-lintRange-error'));
      await tab.check();
      await page.getByRole('button', { name: 'compose.yml:10:5' }).click();
      await editor.and(page.locator(':focus')).waitFor();
      await page.keyboard.type('#');
      await page.keyboard.press('Tab');
      assert.equal(await editor.and(page.locator(':focus')).count(), 0);
    },
  );

  await stage.step('the draft outlives a visit to another view, and a dropped file completes it', async () => {
    await page.getByRole('link', { name: 'Stacks', exact: true }).click();
    await page.getByRole('link', { name: 'Deploy a stack' }).waitFor();
    await page.goBack();
    await page.getByRole('button', { name: 'Choose ../web.env' }).waitFor();
    const dataTransfer = await page.evaluateHandle(`{
      const data = new DataTransfer();
      data.items.add(new File(['PASSWORD=${HIDDEN}'], 'web.env'));
      data;
    }`);
    await editor.dispatchEvent('drop', { dataTransfer });
    await tab.sees('1 service, no problems');
  });

  await stage.step('the plan comes first, and then the deploy to its end', async () => {
    await page.getByRole('button', { name: 'Show the plan' }).click();
    await tab.sees(`swarm stack deploy -c compose.yml ${stack}`);
    await page.getByRole('dialog').getByRole('button', { name: 'Deploy' }).click();
    await tab.sees('Revision 1 has succeeded');
    await tab.sees('1 out of 1 tasks');
  });

  const viewer = await stage.open(`/stacks/${stack}?revision=1`, 'view');
  await stage.step('view sees what a revision has set, without values and without actions', async () => {
    await viewer.page.getByText(/^\d+ settings$/).click();
    await viewer.sees('environment.PASSWORD');
    assert.equal(await viewer.page.getByRole('main').getByRole('link', { name: 'Edit and deploy' }).count(), 0);
  });

  await stage.step('a stack leads to its network and its volume', async () => {
    const { page: shown } = viewer;
    await shown.getByRole('link', { name: 'Stacks', exact: true }).first().click();
    await shown.getByRole('link', { name: SHOP.stack, exact: true }).click();
    const services = shown.getByRole('region', { name: 'Services', exact: true });
    await viewer.sees(/Then\s*web.*Waits for\s*db/, services);
    await viewer.check();
    await services.getByRole('link', { name: 'back' }).first().click();
    await viewer.sees(`${SHOP.web}.2`, shown.getByRole('table', { name: 'Addresses' }));
    await shown.goBack();
    await services.getByRole('link', { name: 'data' }).click();
    await viewer.sees(`${SHOP.db}.1`);
    assert.equal(await shown.getByRole('button', { name: 'Move' }).count(), 0);
  });
};
