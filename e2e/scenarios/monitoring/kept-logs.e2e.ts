// Tier: promises
// Software: current
// Promise: You see what happened
// Failure: a task dies, ten releases follow, its stack is removed, and all daemons are killed
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { browserProblem, launchBrowser } from '../../page/browser.js';
import { Site } from '../../page/site.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const HOSTS = ['h1', 'h2'];
const LAST_WORDS = 'Error: order 4711 has no address';
const RELEASES = 10;

test('kept logs: the last line of a task outlives its container, its stack and the daemons', async (t) => {
  const cluster = await Cluster.up(t, HOSTS.length);
  const { lab } = cluster;
  await cluster.waitLongForNodes();
  const chapter = chapters(t);
  const write = folder(t);
  const deploy = (host: string, script: string, ...flags: string[]): Promise<string> => {
    const web = {
      image: 'busybox',
      command: ['sh', '-c', script],
      stop_signal: 'SIGKILL',
      deploy: {
        placement: { constraints: [`node.hostname==${host}`] },
        restart_policy: { condition: 'none' },
        update_config: { monitor: '1ms' },
      },
    };
    const file = write('shop.yml', JSON.stringify({ services: { web } }));
    return cluster.swarm('stack', 'deploy', '--resolve-image', 'never', ...flags, '-c', file, 'shop');
  };

  await chapter('a task prints one line and dies, and ten releases follow', async () => {
    await deploy('h2', `echo "${LAST_WORDS}"; exit 1`, '--detach');
    const hasDied = (): boolean => cluster.tasks('shop_web').some(({ status }) => status.state === 'failed');
    await cluster.until('the task has died', () => cluster.services.length > 0 && hasDied());
    for (let release = 1; release <= RELEASES; release++)
      await deploy(release % 2 === 0 ? 'h2' : 'h1', `echo release ${release}; exec sleep 1d`);
    await cluster.until('old tasks are forgotten', () => cluster.tasks('shop_web').length < RELEASES);
    assert.doesNotMatch(await cluster.swarm('logs', 'shop_web'), /release 1$/m, 'without flags, it reads containers');
  });

  await chapter('the stack is removed, and all daemons are killed and start again', async () => {
    await cluster.clear();
    for (const host of HOSTS) await lab.kill(host, 'swarmd');
    await Promise.all(HOSTS.map((host) => lab.startSwarmd(host)));
    const search = ['swarm', 'logs', '--since', '1h', 'shop_web'];
    await until('all nodes answer', async () => (await lab.exec('h1', search)).code === 0);
  });

  await chapter('the commands of the guide find the line', async () => {
    const commands = printedIn('logs.md', '# Logs').trim().split('\n');
    for (const command of commands.filter((line) => line.includes('--grep'))) {
      const found = await lab.must('h1', ['bash', '-c', command]);
      assert.match(found, new RegExp(`^(shop_)?web\\.1\\.\\w+@h2 +\\| ${LAST_WORDS}\\n$`), command);
    }
  });

  await chapter('the error for the removed stack leads to all its lines, by time across the nodes', async () => {
    const { stderr } = await cluster.trySwarm('stack', 'logs', 'shop');
    const advice = /it was removed at .* run "swarm (.*)"/.exec(stderr)?.[1] ?? assert.fail(stderr);
    const releases = Array.from({ length: RELEASES }, (_, i) => `release ${i + 1}\n`);
    assert.equal(await cluster.swarm(...advice.split(' '), '--raw'), [`${LAST_WORDS}\n`, ...releases].join(''));
  });

  await t.test('the page finds the line, and leads to the lines around it', { skip }, async (inner) => {
    const browser = await launchBrowser();
    const site = new Site(browser, lab.controlSocket('h1'), 'view');
    inner.after(() => Promise.all([browser.close(), site.process.stop()]));
    const tab = await site.tab({ patience: STEP_PATIENCE, onFault: assert.fail });
    const { page } = tab;
    const log = page.getByRole('log');
    await tab.open('/logs');
    await page.getByRole('region', { name: 'Removed' }).getByRole('link', { name: 'Stack shop' }).click();
    await page.getByRole('heading', { level: 1, name: 'shop' }).waitFor();
    await page.getByRole('searchbox').fill('order 4711');
    await tab.sees('1 matching line');
    await tab.seesNo(/^release/, log);
    await log.locator('.logs-row', { hasText: LAST_WORDS }).getByRole('link').first().click();
    await tab.sees(LAST_WORDS, log.locator('.logs-marked'));
    await tab.sees(/^release 1$/, log);
  });
});
