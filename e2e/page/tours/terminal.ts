/** Terminals in a task on another node. */
import assert from 'node:assert/strict';
import type { Tour } from '../stage.js';
import { AUTHOR } from '../ui-process.js';

const PASTED_LINES = 5_000;

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const name = stage.name('box');
  const place = ['--constraint', 'node.hostname==h2'];
  await cluster.swarm('service', 'create', '--name', name, '--init', ...place, 'busybox:latest', 'sleep', '1d');
  const site = stage.serve();
  const tab = await stage.open(`/logs?service=${name}`, site);
  const { page } = tab;
  const drawer = page.getByRole('region', { name: 'Terminals' });
  const button = (label: string | RegExp) => page.getByRole('button', { name: label, exact: true });
  const run = async (command: string, answer: string | RegExp): Promise<void> => {
    await page.keyboard.insertText(command);
    await page.keyboard.press('Enter');
    await tab.sees(answer, drawer);
  };
  const openShell = async (label: string): Promise<void> => {
    await button(label).click();
    await tab.sees('built-in shell', drawer);
    await drawer.locator('textarea:focus').waitFor();
  };
  /** Resolves when no shell is left in the task. */
  const noShell = () =>
    cluster.swarm('exec', name, 'sh', '-c', 'while ps | grep -q "[s]leep 777\\|[k]ill -HUP"; do sleep 0.1; done');

  await stage.step('a shell gets keys, sizes and a large paste, and survives a flood', async () => {
    await page.getByRole('combobox', { name: 'Task' }).selectOption({ label: `${name}.1` });
    await openShell('Terminal');
    await run(
      "printf '\\342\\202'; sleep 0.1; printf '\\254 \\033]8;;http://h1/\\007a link\\033]8;;\\007\\n'",
      '€ a link',
    );
    assert.equal(await drawer.locator('[class*=xterm-underline]').count(), 0);
    await page.keyboard.press('Control+k');
    await run('rows=$(stty size | cut -d" " -f1); echo "has $rows rows"', /has \d+ rows/);
    assert.equal(await page.getByRole('dialog').count(), 0);
    await drawer.getByRole('separator').press('ArrowUp');
    await drawer.locator('.xterm').click();
    await run('until [ $(stty size | cut -d" " -f1) -gt $rows ]; do sleep 0.1; done; echo has gr""own', 'has grown');

    await run(`stty -echo; echo wa""its; head -n ${PASTED_LINES} | wc -c; stty echo`, 'waits');
    await page.evaluate(`navigator.clipboard.writeText("${'x'.repeat(59)}\\n".repeat(${PASTED_LINES}))`);
    await page.keyboard.press('Control+Shift+V');
    await tab.sees(String(60 * PASTED_LINES), drawer);
    await run('yes flo""od', 'flood');
    await page.keyboard.press('Control+c');
    await run('clear; echo ca""lm', 'calm');
  });

  await stage.step('the drawer stays in other views, and the timeline names the user', async () => {
    await page.keyboard.press('Control+F6');
    await drawer.locator('button:focus').waitFor();
    await page.getByRole('main').getByRole('link', { name: 'Timeline' }).click();
    await tab.sees(`${AUTHOR} opened a terminal in ${name}.1`, page.getByRole('main'));
    await tab.seesNo('kill -HUP', page.getByRole('main'));
    await page.goBack();
    await button('Minimise the terminals').click();
    await tab.seesNo('calm', drawer);
    await button('Show the terminals').click();
    await drawer.locator('textarea:focus').waitFor();
    await page.keyboard.type('exit 3\n');
    await tab.sees('exit code 3', drawer);
    await tab.check();
  });

  await stage.step("a terminal from a task's details gets the keys", async () => {
    const other = await stage.open(`/services/${name}`, site);
    await other.page.getByRole('link', { name: 'Task 1', exact: true }).click();
    await other.page.getByRole('dialog').getByRole('button', { name: 'Terminal' }).click();
    await other.page.getByRole('region', { name: 'Terminals' }).locator('textarea:focus').waitFor();
    await other.close();
  });

  await stage.step('no shell outlives its tab or its server, and a label forbids new ones', async () => {
    await openShell('New shell');
    await run('echo sle""eps; sleep 777', 'sleeps');
    await button(/^Close the terminal/).click();
    await noShell();

    await cluster.swarm('service', 'update', '--detach', '--label-add', 'swarm.exec=off', name);
    await button('Terminal').click();
    await tab.sees('the label swarm.exec=off of its service forbids it', drawer);
    await cluster.swarm('service', 'update', '--detach', '--label-rm', 'swarm.exec', name);

    await openShell('New shell');
    await run('echo sle""eps; sleep 777', 'sleeps');
    await site.process.stop();
    await tab.sees('The connection to the server is lost', drawer);
    await noShell();
  });
};
