/** The view Logs. */
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { until } from '../../lab/run.js';
import { HOSTILE, SHOP } from '../shop.js';
import type { Tour } from '../stage.js';

const BURST = 'seq 2500 | sed "s/^/line /"; head -c 1000000 /dev/zero | tr "\\0" x; printf "\\nbad \\377 byte\\r\\n"';

export const tour: Tour = async (stage) => {
  const name = stage.name(`burst${process.pid}`); // a lab keeps the lines of an earlier run
  const program = ['busybox:latest', 'sh', '-c', `${BURST}; sleep 1d`];
  await stage.cluster.swarm('service', 'create', '--name', name, '--init', ...program);

  await stage.step('the role view chooses a stack, and searches its lines, which stay text', async () => {
    const tab = await stage.open('/logs?q=shop_', 'view');
    const { page } = tab;
    const log = page.getByRole('log');
    await page.getByRole('link', { name: 'Whole stack' }).first().click();
    await tab.sees(/^tick \d+$/, log);
    await tab.open(`/logs?stack=${SHOP.stack}&at=2000-01-01T00:00:00Z`); // the stack may have run for long
    const search = page.getByRole('searchbox');
    await search.fill('ONERROR');
    await tab.sees(HOSTILE.markup, log);
    await tab.seesNo(/^tick/, log);
    assert.equal(await log.locator('mark').first().textContent(), 'onerror');
    await search.fill('');
    await page.getByRole('button', { name: 'Errors' }).click();
    await tab.sees('at pay (checkout.js:40:3)', log);
    await log.getByRole('button', { name: 'Fields' }).last().click();
    await log.getByRole('term').getByText('order').waitFor();
    await tab.check();

    await page.getByRole('button', { name: 'All', exact: true }).click();
    await page.getByRole('button', { name: 'Regular expression' }).click();
    await search.fill('(unclosed');
    await tab.sees('missing closing )', page.getByRole('alert'));
    await search.fill('(W+)+!|red.* and plain$');
    await log.locator('mark', { hasText: 'red' }).first().waitFor();
    await log.getByRole('link', { name: 'web.2' }).last().click();
    await page.getByRole('heading', { level: 1, name: `${SHOP.web}.2` }).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Terminal' }).count(), 0);
  });

  await stage.step('a long log is read in pages, pauses while one reads, and has its events', async () => {
    const tab = await stage.open(`/logs?service=${name}`);
    const { page } = tab;
    const log = page.getByRole('log');
    await tab.sees('bad \ufffd byte', log);
    await tab.sees(/KiB more are truncated/, log);

    await log.press('Home');
    await tab.sees('Paused');
    await stage.cluster.swarm('exec', name, 'sh', '-c', 'echo news >/proc/1/fd/1');
    await tab.sees('1 new line');
    const earlier = log.getByRole('button', { name: 'Load earlier lines' });
    while ((await earlier.count()) > 0) {
      await earlier.click();
      await tab.settled();
    }
    await log.press('Home');
    await tab.sees(`created service ${name}`, log);
    const moment = await log
      .locator('.logs-row', { hasText: /line 3$/ })
      .getByRole('link')
      .first()
      .getAttribute('href');
    await page.getByRole('button', { name: '1 new line' }).click();
    await tab.sees('news', log);

    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download these lines' }).click();
    const file = await text(await (await download).createReadStream());
    assert.deepEqual(
      file.match(/(?<=\| line )\d+/g)?.map(Number),
      Array.from({ length: 2_500 }, (_, index) => index + 1),
    );

    await tab.open(moment ?? '');
    await tab.sees(/^line 3$/, log.locator('.logs-marked'));
    await page.getByRole('button', { name: 'Latest lines' }).click();
    await tab.sees('news', log);
  });

  await stage.step('a search counts its matches, is followed and read in pages, and the chart narrows it', async () => {
    const tab = await stage.open(`/logs?service=${name}`, 'view');
    const { page } = tab;
    const [log, chart] = [page.getByRole('log'), page.getByRole('slider', { name: 'Matches over time' })];
    await page.getByRole('searchbox').fill('LINE ');
    await tab.sees('2,500 matching lines');
    await stage.cluster.swarm('exec', name, 'sh', '-c', 'printf "other\\nline of today\\n" >/proc/1/fd/1');
    await tab.sees('line of today', log);
    await tab.seesNo('other', log);
    await log.press('Home');
    const earlier = log.getByRole('button', { name: 'Load earlier matches' });
    while ((await earlier.count()) > 0) {
      await earlier.click();
      await tab.settled();
    }
    await tab.sees('2,501 lines');
    await tab.check();

    await chart.press('Home');
    const count = /^[\d,]+/.exec((await chart.getAttribute('aria-valuetext')) ?? '')?.[0];
    await chart.press('Enter');
    await page.waitForURL(/since=.*until=/);
    await tab.seesNo('Following');
    const shared = await stage.open(page.url(), 'view');
    await shared.sees(`${count ?? 'some'} matching line`);
    await shared.seesNo('line of today');
    const command = await shared.page.getByText(/^swarm service logs/).textContent();
    const printed = await stage.cluster.lab.must('h1', ['sh', '-c', `${command ?? 'false'} | wc -l`]);
    assert.equal(Number(printed).toLocaleString('en'), count);
    await shared.check();

    await page.getByLabel('Since').fill('soon');
    await page.getByRole('button', { name: 'Apply' }).click();
    await tab.sees('"soon" is not a valid time');
    await page.getByLabel('Since').fill('yesterday 22:00');
    await page.getByLabel('Until').fill('');
    await page.getByRole('button', { name: 'Apply' }).click();
    await page.waitForURL(/since=[\d-]+T22%3A00%3A00Z/);
    await tab.sees('2,501 matching lines');
    await page.getByRole('button', { name: 'Match case' }).click();
    await tab.sees('No line matches');
  });

  await stage.step('a failed task and its incident lead to the lines after the service is removed', async () => {
    const gone = stage.name(`gone${process.pid}`);
    const flags = ['--detach', '--restart-condition', 'none', '--no-resolve-image'];
    await stage.cluster.swarm('service', 'create', '--name', gone, ...flags, 'busybox', 'sh', '-c', 'seq 300; exit 3');
    const tab = await stage.open(`/services/${gone}?show=ended`, 'view');
    const { page } = tab;
    const ofTask = await page.getByRole('link', { name: /^Logs at the end of/ }).getAttribute('href');
    const atItsTime = page.getByRole('link', { name: 'Logs', exact: true }).and(page.locator('[href*="at="]'));
    const ofIncident = await atItsTime.getAttribute('href');
    await stage.cluster.swarm('service', 'rm', gone);
    const containers = ['docker', 'ps', '--all', '--quiet', '--filter', `name=${gone}`];
    for (const { name: host } of stage.cluster.lab.hosts)
      await until('its container is gone', async () => (await stage.cluster.lab.must(host, containers)) === '');

    await tab.open(ofTask ?? '');
    await page.getByRole('heading', { level: 1, name: `${gone}.1` }).waitFor();
    await tab.sees(/^300$/, page.getByRole('log'));
    await tab.open(ofIncident ?? '');
    await tab.sees(/^300$/, page.getByRole('log'));
    await tab.open(`/timeline?subject=${gone}`);
    await page
      .getByRole('button', { name: /failed/ })
      .first()
      .click();
    await page.getByRole('link', { name: 'Logs at that time' }).click();
    await tab.sees(/^300$/, page.getByRole('log'));
    await tab.open('/logs');
    await page.getByRole('region', { name: 'Removed' }).getByRole('link', { name: gone }).click();
    await page.getByRole('searchbox').fill('111');
    await tab.sees('1 matching line');
  });
};
