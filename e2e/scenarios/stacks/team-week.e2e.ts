// Tier: rest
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
const [SHOP, STAGING, PREVIEW] = ['shop.example.com', 'staging.example.com', 'pr-7.preview.example.com'];
const DOTENV = `DOMAIN=${SHOP}\nDB_PASSWORD=${PLANTED}\nSESSION_KEY='${KEY}'\n`;

/** Each service has a slip by which an engine or a program repeats the password. */
const SLIPS = `x-app: &app
  image: notes
  pull_policy: never
  init: false
  entrypoint: [node, -e, 'process.title = "serve --requirepass " + process.env.PW; setInterval(() => {}, 1000)']
  environment: [PW]
  stop_grace_period: 1s
  deploy: { restart_policy: { condition: none } }
services:
  command: { <<: *app, entrypoint: ['redis-server --requirepass \${PW}'] }
  health:
    <<: *app
    healthcheck: { test: [CMD, 'redis-cli -a \${PW} ping'], interval: 1s, retries: 1, start_period: 1s }
  ready:
    <<: *app
    x-ready: { command: [node, -e, 'console.error("denied", process.env.PW); process.exit(1)'], start_period: 1s }`;

const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
const guide = readFileSync(join(CHECKOUT, 'docs/guides/staging.md'), 'utf8');
const commandsOf = (heading: string): string =>
  must(/```sh\n([^]*?)```/.exec(guide.slice(guide.indexOf(`## ${heading}`)))?.[1], heading);

/** Prints the different notes that 20 new connections to `web`, and 20 to `db`, find. */
const CALLS = `
  const { Client } = require('module').createRequire('/app/main.mjs')('pg');
  (async () => {
    const found = new Set();
    for (let call = 0; call < 20; call++) {
      const page = await fetch('http://web:8080/', { headers: { connection: 'close' } });
      found.add('web ' + (await page.json()).notes);
      const client = new Client(process.env.DATABASE_URL);
      await client.connect();
      found.add('db ' + (await client.query('SELECT text FROM notes')).rows.map((row) => row.text));
      await client.end();
    }
    console.log([...found].join());
  })()`;

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test("a team's week: only one laptop has the .env", { skip }, async (t) => {
  const team = await teamWithApp(t);
  if (!team) return;
  const { cluster, ana, ci, visit, untilServed, transcript } = team;
  const { lab } = cluster;
  const chapter = chapters(t);
  const commit = (statement: string) => ana(`echo '${statement}' >>schema/migrations.sql; git commit -qam Migrate`);

  await chapter('a .env from Windows is imported, and CI deploys from a fresh clone', async () => {
    const bytes = Buffer.from(`\ufeff${DOTENV.replaceAll('\n', '\r\n')}`).toString('base64');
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

  await chapter("the guide's preview shares a network with production, and each reaches its own services", async () => {
    // Production's database is private, and the preview's is in the shared network.
    const override = `${must(/```yaml\n([^]*?)```/.exec(guide)?.[1], 'staging.yaml')}services: { db: { networks: [default, proxy] } }`;
    const told = await ci(`NUMBER=7; echo '${override}' >staging.yaml
      ${commandsOf('A preview for each pull request')}rm staging.yaml`);
    assert.doesNotMatch(told + (await ana('swarm status || true')), /ambiguous|hostname/);
    await untilServed(PREVIEW);
    await visit(PREVIEW, 'draft');
    assert.equal(await ana(`swarm exec shop_web node -e "${CALLS}"`), 'web real,db real\n');

    assert.match(await ci(`swarm run --entrypoint node pr-7_web --eval "${CALLS}"`), /^web draft,db draft$/m);

    const edge = `{ services: { nginx: { image: notes, pull_policy: never, environment: [UPSTREAM=web], networks: [proxy], deploy: { replicas: 0 } } }, networks: { proxy: { external: true } } }`;
    const ambiguous = /n network proxy, the name "web" \(pr-7_web, shop_web\) is ambiguous for edge_nginx/;
    assert.match(
      await ana(
        `mkdir ../edge; cd ../edge; echo '${edge}' >compose.yaml; swarm stack deploy --accept ambiguous-name edge`,
      ),
      ambiguous,
    );
    assert.match(await ci('swarm status || true'), ambiguous);
    assert.match(await ana('swarm stack plan'), ambiguous);
    await ana('swarm network verify; swarm stack rm edge; swarm stack rm --volumes pr-7');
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

  await chapter('a failing command shows the placeholder of its password, and a process list hides it', async () => {
    const viewer = await team.member('viewer', '--role', 'view');
    const read = async (host: string, path: string): Promise<string> => {
      const socket = ['--unix-socket', '/run/swarm/read-only/docker.sock'];
      transcript.push(await lab.must(host, ['curl', '-sSf', ...socket, `http://localhost/${path}`]));
      return transcript.at(-1) ?? '';
    };
    const since = Math.floor(Date.now() / 1000);
    const deployed = await ci(`mkdir ../slips; cd ../slips; cat >compose.yaml <<'END'\n${SLIPS}\nEND
      printf '%s "é"\\n%s' ${PLANTED} ${PLANTED} | swarm stack env set pr-9 PW; ! swarm stack deploy pr-9`);
    assert.match(deployed, /\$\{stored:PW\}/);
    const quotes = [
      '"redis-server --requirepass ${stored:PW}"',
      'redis-cli -a ${stored:PW} ping',
      'denied ${stored:PW}',
    ];
    await until('each task has failed with its placeholder', async () => {
      const tasks = await viewer('swarm stack ps --no-trunc pr-9');
      assert.ok(!tasks.includes(PLANTED), tasks);
      return quotes.every((quote) => tasks.includes(quote));
    });
    await viewer('swarm status || true; swarm task why pr-9_command.1; swarm task why pr-9_health.1');
    assert.match(await viewer('swarm timeline --format json'), /requirepass \$\{stored:PW\}/);
    for (const name of ['command', 'health']) {
      const id = (await ana(`swarm service ps -q --no-trunc pr-9_${name}`)).trim();
      assert.match(await read('h2', `containers/pr-9_${name}.1.${id}/json`), /"(Error|Output)":"\(hidden\)"/);
    }
    await read('h1', 'tasks');
    const events = `events?since=${since}&until=${Math.floor(Date.now() / 1000)}`;
    for (const text of [await read('h2', events), await read('h1', `node/h2/${events}`)])
      assert.match(text, /exec_create: \(hidden\)/);

    await ci(`cd ../slips; sed -i '/^  command:/,$d' compose.yaml; echo '  title: *app' >>compose.yaml
      swarm stack deploy --prune pr-9`);
    const { id } = must((await cluster.containers('h2', 'pr-9_title'))[0], 'its container');
    assert.match(
      await cluster.swarm('top', 'pr-9_title'),
      new RegExp(`serve --requirepass ${PLANTED}`),
      'an administrator sees it',
    );
    assert.match(await ci('swarm top pr-9_title'), /serve \(hidden\)/);
    assert.match(await read('h2', `containers/${id}/top`), /serve \(hidden\)/);
    await ana('swarm stack rm --volumes pr-9');
    assert.match((await lab.exec('h2', ['grep', '-rhF', 'start refused', '/run/lab'])).stdout, /stored:PW/);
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
    // An engine stores the environment of its containers, and logs a command that it cannot start.
    assert.equal(
      await filesWithIt('h2', '--exclude-dir=docker', '--exclude=engine.log', '/var/lib/swarm', '/run/lab'),
      '',
    );
    assert.match(await filesWithIt('h2', '/var/lib/docker/containers'), /config/, 'the search finds what is there');
  });
});
