import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import { HIDDEN, HOSTILE, SHOP } from '../shop.js';
import type { Tour } from '../stage.js';

const SCRIPT = '[ -z "$PASSWORD" ] && exec sleep 1d; echo "$0"; exit 3';

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const service = stage.name(String(process.pid)); // a lab that stays up remembers the services of earlier runs
  const flags = ['--detach', '--name', service, '--init', '--restart-condition', 'none'];
  await cluster.swarm('service', 'create', ...flags, 'busybox', 'sh', '-c', SCRIPT, HOSTILE.markup);
  const tab = await stage.open(`/timeline?subject=${service}&since=15m`, 'view');
  const { page } = tab;
  const failure = page.getByRole('button', { name: /failed on .*\(3\)/ });

  await stage.step('a failure appears with its last lines, and leads to the change before it', async () => {
    await cluster.swarm('service', 'update', '--detach', '--env-add', `PASSWORD=${HIDDEN}`, service);
    await failure.click();
    await tab.sees(HOSTILE.markup, page.getByRole('group', { name: 'Its last lines' }));
    await page.getByRole('button', { name: 'What changed before?' }).click();
    await tab.sees('environment.PASSWORD', page.getByRole('group', { name: 'What changed before' }));
    await tab.check();
  });

  await stage.step('a row and its mark point at each other', async () => {
    await failure.click();
    await failure.hover();
    const mark = page.locator('.timeline-lane[data-kind=tasks] [data-pointed=true]');
    const { x, y } = must(await mark.boundingBox(), 'the mark');
    await page.mouse.move(x - 2, y);
    await page.locator('.story-row[data-pointed=true]').filter({ has: failure }).waitFor();
  });

  await stage.step('a drag zooms, and Back undoes it', async () => {
    const { x, y, width } = must(await page.getByRole('slider', { name: /^Memory/ }).boundingBox(), 'the chart');
    await page.mouse.move(x + width / 4, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + width / 2, y + 10);
    await page.mouse.up();
    await tab.sees(`Nothing has happened to ${service} in this time`);
    assert.match(page.url(), /since=\d{4}-.*&until=\d{4}-/);
    await page.goBack();
    await failure.waitFor();
  });

  await stage.step('one kind is shown alone, with the command that prints it', async () => {
    await page.getByRole('button', { name: 'Changes', exact: true }).click();
    await failure.waitFor({ state: 'detached' });
    await tab.sees(`swarm timeline --kind changes --since 15m ${service}`);
  });

  await stage.step('a deploy is one row, which opens to its parts', async () => {
    await page.getByLabel('Service, stack or node').fill(SHOP.stack);
    await page.getByRole('button', { name: '90d' }).click();
    const deploy = page.getByRole('button', { name: `deployed stack ${SHOP.stack} (revision 1)` });
    await deploy.first().click();
    await tab.sees(`service ${SHOP.web} was created`);
  });
};
