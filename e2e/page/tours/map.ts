import { HOSTILE, SHOP } from '../shop.js';
import type { Tour } from '../stage.js';

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const service = stage.name('homeless');
  const label = `${service}-zone`;
  const tab = await stage.open('/map', 'view');
  const { page } = tab;
  const dialog = page.getByRole('dialog');
  const chip = page.getByRole('link', { name: SHOP.db });

  await stage.step('choosing a service dims the tasks of the others, and is in the address', async () => {
    // In a lab that others use too, there may be too many services for buttons.
    const field = page.getByLabel('Highlight a service or stack');
    await ((await field.isVisible()) ? field.fill(SHOP.web) : page.getByTitle(`${SHOP.web}: `).click());
    await page.waitForURL(`**/map?service=${SHOP.web}`);
    await chip.and(page.locator('[data-dimmed]')).waitFor();
  });

  await stage.step('a task opens its details', async () => {
    await chip.click();
    await dialog.getByRole('link', { name: SHOP.network }).waitFor();
    await dialog.getByRole('button', { name: 'Why this node?' }).click();
    await tab.sees('the task is here', dialog);
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  });

  await stage.step('a task without a node lies in the tray, and goes to the node that gets its label', async () => {
    const there = ['--constraint', `node.labels.${label}-fits==yes`];
    await cluster.swarm(
      'service',
      'create',
      '--detach',
      '--init',
      '--name',
      service,
      ...there,
      'busybox',
      'sleep',
      '1d',
    );
    const tray = page.getByRole('region', { name: 'Without a node' });
    const waiting = tray.getByRole('listitem').filter({ hasText: service });
    await tab.sees('No suitable node', waiting);
    await waiting.getByRole('button', { name: 'Reasons by node' }).click();
    await waiting.getByRole('link', { name: 'h2' }).waitFor();

    await cluster.swarm('node', 'update', '--label-add', `${label}=${HOSTILE.markup}${HOSTILE.long}`, 'h2');
    await page.getByRole('combobox', { name: 'Group the nodes' }).selectOption(`By label ${label}`);
    await page.getByRole('heading', { name: HOSTILE.markup }).waitFor();
    await tab.check();
    await cluster.swarm('node', 'update', '--label-add', `${label}-fits=yes`, 'h2');
    await page.getByRole('list', { name: HOSTILE.markup }).getByRole('link', { name: service }).waitFor();
    await waiting.waitFor({ state: 'detached' });
  });

  await stage.step('the table has the same tasks, and leads to a node with what its tasks use', async () => {
    await tab.open(`/map?as=table&q=${service}`);
    await page
      .getByRole('row', { name: `${service}.1 Running h2` })
      .getByRole('link', { name: 'h2' })
      .click();
    await page.getByRole('heading', { level: 1, name: 'h2' }).waitFor();
    await tab.sees(`${label}=${HOSTILE.markup}`);
    await tab.sees(/\d\s[KM]iB/, page.getByRole('table', { name: 'Tasks' }));
    await tab.check();
  });

  await stage.step('the nodes can be filtered by a label', async () => {
    await page.getByRole('navigation', { name: 'Trail' }).getByRole('link', { name: 'Nodes' }).click();
    await page.getByRole('searchbox', { name: 'Filter nodes' }).fill(label);
    const table = page.getByRole('table', { name: 'Nodes' });
    await table.getByRole('link', { name: 'h1' }).waitFor({ state: 'detached' });
    await table.getByRole('link', { name: 'h2' }).waitFor();
  });

  await cluster.swarm('node', 'update', '--label-rm', label, '--label-rm', `${label}-fits`, 'h2');
};
