// Tier: promises
// Promise: Work from a laptop or a pipeline
// Failure: a migration fails, and somebody removes production
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { CHECKOUT } from '../../lab/programs.js';
import { until } from '../../lab/run.js';
import { confirm, dialogOf } from '../../page/action-dialog.js';
import { browserProblem, launchBrowser } from '../../page/browser.js';
import { Site } from '../../page/site.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { chapters } from '../chapters.js';
import { teamWithApp } from './team.js';

const PLANTED = 'pl4nted';
const KEY = `${PLANTED} $HOME "quoted" {{.Task.ID}}\n#second line`;
const [SHOP, STAGING] = ['shop.example.com', 'staging.example.com'];
const DOTENV = `DOMAIN=${SHOP}\nDB_PASSWORD=${PLANTED}\nSESSION_KEY='${KEY}'\n`;

const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
const guide = readFileSync(join(CHECKOUT, 'docs/guides/staging.md'), 'utf8');
const commandsOf = (heading: string): string =>
  must(/```sh\n([^]*?)```/.exec(guide.slice(guide.indexOf(`## ${heading}`)))?.[1], heading);

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test("a team's week: only one laptop has the .env", { skip }, async (t) => {
  const team = await teamWithApp(t);
  if (!team) return;
  const { cluster, ana, ci, visit, untilServed, transcript } = team;
  const { lab } = cluster;
  const chapter = chapters(t);
  const commit = (statement: string) => ana(`echo '${statement}' >>schema/migrations.sql; git commit -qam Migrate`);

  await chapter('a .env from Windows is imported, and CI deploys from a fresh clone', async () => {
    const bytes = Buffer.from(`\ufeff${DOTENV.replaceAll('\n', '\r\n')}`, 'utf16le').toString('base64');
    await ana(`echo ${bytes} | base64 -d >.env; swarm stack env import shop`);
    assert.match(
      await ci('git clone -q ../ana .; test ! -e .env; swarm stack deploy'),
      /^Target: new stack shop .*compose\.yaml; variables from the cluster\n/,
    );
    await untilServed(SHOP);
    assert.deepEqual(await visit(SHOP, 'real'), {
      notes: ['real'],
      runs: [1],
      release: 1,
      banner: 'none',
      key: digest(KEY),
    });
    assert.match(await ana('echo DB_PASSWORD=dev >.env; swarm stack plan'), /Stack shop: \d+ unchanged\n/);
  });

  await chapter("the guide's staging has a copy of the data, and passwords of its own", async () => {
    await ci(commandsOf('Make a staging stack') + commandsOf("Copy production's data"));
    const { notes, key } = await visit(STAGING, 'test');
    assert.deepEqual([notes, (await visit(SHOP)).notes], [['real', 'test'], ['real']]);
    assert.ok(key !== digest(KEY) && key !== digest(''));
    assert.doesNotMatch(
      await ana('swarm stack rm --volumes staging >&2; swarm stack env ls staging').then((text) =>
        text.slice(text.indexOf('NAME')),
      ),
      /DB_PASSWORD/,
    );
  });

  await chapter('a changed variable restarts only its user, and a rollback restores it', async () => {
    const db = await cluster.containers('h2', 'shop_db');
    await ci(`cd /; echo ${PLANTED}-2 | swarm stack env set shop SESSION_KEY`);
    assert.equal((await visit(SHOP)).key, digest(`${PLANTED}-2`));
    await ci('swarm stack rollback shop');
    const { key, runs } = await visit(SHOP);
    assert.deepEqual([key, runs, await cluster.containers('h2', 'shop_db')], [digest(KEY), [1], db]);
  });

  await chapter('a migration that fails runs once, and the old release keeps its route and its console', async () => {
    await commit('ALTER TABLE notes ADD pinned boolean');
    await ci('git pull -q; swarm stack deploy');
    await commit('ALTER TABLE missing ADD typo text');
    const told = await ci("git pull -q; sed -i 's/x-route: /&new./' compose.yaml; ! swarm stack deploy --format json");
    assert.match(told, /^\{"status":"failed".*"code":"\w+"/m);
    assert.match(
      await ci(
        "git checkout -q .; swarm run --entrypoint node shop_web -p \"fs.readFileSync('/schema/migrations.sql') + 'end'\"",
      ),
      /boolean\nend/,
    );
    const { release, runs } = await visit(SHOP);
    assert.deepEqual([release, runs], [2, [1, 2, 3]]);
  });

  await chapter('a rollback runs no migration', async () => {
    await ci('swarm stack rollback shop 1');
    const { release, runs } = await visit(SHOP);
    assert.deepEqual([release, runs], [1, [1, 2, 3]]);
  });

  await chapter('a mistaken removal is undone without the files', async () => {
    const before = await visit(SHOP);
    await ci('swarm stack rm shop');
    await until('the containers are gone', async () => (await cluster.containers('h2')).length === 0);
    await ci('cd /; swarm stack rollback shop');
    await untilServed(SHOP);
    assert.deepEqual(await visit(SHOP), before);
  });

  await chapter('the web UI lists the variables, and sets one', async () => {
    const browser = await launchBrowser();
    const site = new Site(browser, lab.controlSocket('h1'));
    try {
      const tab = await site.tab({ patience: STEP_PATIENCE, onFault: assert.ifError });
      tab.page.on('websocket', (socket) =>
        socket.on('framereceived', ({ payload }) => transcript.push(String(payload))),
      );
      for (const path of ['/services/shop_db', '/timeline', '/stacks/shop']) await tab.open(path);
      await tab.sees('SESSION_KEY', tab.page.getByRole('table', { name: 'Variables' }));
      await tab.check();
      await tab.page.getByRole('button', { name: 'Add a variable' }).click();
      await dialogOf(tab).getByRole('textbox', { name: 'Name' }).fill('BANNER');
      await dialogOf(tab).getByRole('textbox', { name: 'Value' }).fill(`${PLANTED}-3`);
      await tab.sees('stored.BANNER', dialogOf(tab));
      await confirm(tab, 'Set the variable', 'BANNER of stack shop is set');
      await until('the site has it', async () => (await visit(SHOP)).banner === `${PLANTED}-3`);
    } finally {
      await Promise.all([browser.close(), site.process.stop()]);
    }
  });

  await chapter("the planted password is in no output, log or page, and not on the manager's disk", async () => {
    await ana(`swarm stack env ls; swarm stack history --no-trunc; swarm stack diff --show-passwords 1; swarm stack logs
      swarm service inspect shop_web shop_db; swarm timeline --format json`);
    const { id } = must((await cluster.containers('h2', 'shop_db'))[0], 'the database');
    const reads = {
      h1: ['services', 'tasks', 'secrets', `node/h2/containers/${id}/json`],
      h2: [`containers/${id}/json`],
    };
    for (const [host, paths] of Object.entries(reads)) {
      const urls = paths.map((path) => `http://localhost/${path}`);
      transcript.push(
        await lab.must(host, ['curl', '-sSf', '--unix-socket', '/run/swarm/read-only/docker.sock', ...urls]),
      );
    }
    assert.deepEqual(
      transcript.filter((text) => text.includes(PLANTED)),
      [],
    );
    const filesWithIt = async (host: string, ...folders: string[]) =>
      (await lab.exec(host, ['grep', '-rlF', PLANTED, ...folders])).stdout;
    assert.equal(await filesWithIt('h1', '/var/lib/swarm', '/var/lib/docker', '/run/lab'), '');
    // An engine stores the environment of its containers.
    assert.equal(await filesWithIt('h2', '--exclude-dir=docker', '/var/lib/swarm', '/run/lab'), '');
    assert.match(await filesWithIt('h2', '/var/lib/docker/containers'), /config/, 'the search finds what is there');
  });
});
