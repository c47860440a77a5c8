// Tier: rest
/** A team runs a stack from the web UI, after one deploy from a laptop. A visitor of the site is the judge. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { confirm, dialogOf } from '../../page/action-dialog.js';
import { browserProblem } from '../../page/browser.js';
import { HIDDEN, SHOP } from '../../page/shop.js';
import { Stage } from '../../page/stage.js';
import { STEP_PATIENCE, WINDOWS } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Laptop } from '../remote/laptop.js';
import { tourFollowedStack } from './followed-stack.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const HOST = 'blog.example.test';
const DEPLOY = 'swarm stack deploy --build';
/** The page shows something of each source: the file, a stored variable, .env, ./conf, a secret and the image. */
const FILE = `name: blog
# The password of the old server was ${HIDDEN}
x-backup: {to: vault, schedule: '0 3 1 1 *', max_pause: 10m}
services:
  web:
    build: {context: app, network: none, dockerfile_inline: "FROM busybox\\nCOPY . /app"}
    init: true
    command:
      - sh
      - -c
      - echo $$GREETING $$TOKEN $$COLOUR $$(cat /conf/motd /run/secrets/key /app/version) >/data/index.html;
        exec httpd -f -p 8000 -h /data
    environment:
      GREETING: hello
      TOKEN: \${TOKEN}
      COLOUR: \${COLOUR}
    secrets: [key]
    volumes: ['./conf:/conf:ro', 'data:/data']
    deploy:
      x-route: {host: ${HOST}, port: 8000, tls: none}
      update_config: {monitor: 1s}
secrets:
  key: {file: ./key}
volumes:
  data:`;
/** Only ./conf shows that api has a caller, which decides its update order. */
const MOUNTS_FILE = `services:
  front: {image: busybox, init: true, command: sleep 1d, volumes: ['./conf:/conf:ro', './uploads:/uploads']}
  api: {image: busybox, init: true, command: sleep 1d, healthcheck: {test: 'true', interval: 2s}}`;
const formatPage = (greeting: string): string => `${greeting} t0ken green from-conf s3cret 1`;

async function tour(stage: Stage, laptop: Laptop): Promise<void> {
  const { cluster } = stage;
  const { lab } = cluster;
  const visit = async (path = '/'): Promise<string> => {
    const curl = ['curl', '-s', '-m', '5', '--noproxy', '*', '--resolve', `${HOST}:80:${cluster.address('h1')}`];
    return (await lab.exec('h2', [...curl, `http://${HOST}${path}`])).stdout.trim();
  };
  const serves = (greeting: string): Promise<void> =>
    until(`the site says ${greeting}`, async () => (await visit()) === formatPage(greeting));
  const listContainers = async (): Promise<string> =>
    (await lab.must('h1', ['docker', 'ps', '-qf', 'name=blog_web'])).trim();
  const writeNote = async (note: string): Promise<string> =>
    lab.must('h1', ['docker', 'exec', await listContainers(), 'sh', '-c', `echo ${note} >/data/note`]);

  await cluster.swarm('stack', 'rm', SHOP.stack);
  await laptop.type('cat >compose.yaml; mkdir conf; echo from-conf >conf/motd; echo s3cret >key', FILE);
  await laptop.type(`echo COLOUR=green >.env; swarm stack env set blog TOKEN=t0ken; ${DEPLOY}`);
  await serves('hello');

  const tab = await stage.open('/stacks/blog');
  const { page } = tab;
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const editor = page.getByRole('textbox', { name: 'Text of compose.yaml' });
  const openEditor = async (): Promise<void> => {
    await page.getByRole('link', { name: 'Edit and deploy' }).click();
    await tab.sees('1 service, no problems');
  };

  await stage.step('the stack links to its site, and a viewer gets neither files nor actions', async () => {
    assert.equal(await page.getByRole('link', { name: HOST }).first().getAttribute('href'), `http://${HOST}`);
    await tab.sees('blog_key', page.getByRole('table', { name: 'Secrets and configs' }));
    await tab.check();
    const viewer = await stage.open('/stacks/blog', 'view');
    await viewer.sees(HOST);
    assert.deepEqual(await viewer.page.locator('.view-head :is(a.button, button)').allInnerTexts(), ['Logs']);
    await viewer.open('/timeline');
    await viewer.open('/deploy?stack=blog');
    await viewer.sees('This needs the role');
    await viewer.close();
    await press('Back up now');
    await writeNote('before');
    await confirm(tab, 'Back up', 'blog is being backed up');
    await tab.sees(/^Backup.*Succeeded/, page.getByRole('row'));
    await serves('hello');
  });

  await stage.step('the files open with their variables unexpanded, and change nothing', async () => {
    await openEditor();
    await tab.sees('${TOKEN}', editor);
    assert.equal(await page.getByLabel('Variables').inputValue(), 'COLOUR=green');
    await tab.check();
    await press('Show the plan');
    await tab.sees('Nothing would change');
    await press('Back');
  });

  await stage.step('an edit is deployed, and keeps ./conf, the secret, the variables and the built image', async () => {
    await editor.fill(FILE.replace('GREETING: hello', 'GREETING: edited'));
    await tab.sees('1 service, no problems');
    await press('Show the plan');
    await tab.sees('environment.GREETING');
    await tab.check();
    await page.getByRole('dialog').getByRole('button', { name: 'Deploy' }).click();
    await tab.sees('Revision 2 has succeeded');
    await serves('edited');
    assert.match(await laptop.type(`${DEPLOY} --dry-run 2>&1`), /replaces an edit of stack blog .* in the web UI/);
    await tab.open('/stacks/blog');
    await openEditor();
    await tab.sees('GREETING: edited', editor);
    await tab.open('/stacks/blog');
  });

  await stage.step(
    'uploaded and host folders stay, a new one is empty, and a stack without files gets advice',
    async () => {
      const deployMounts = (stack: string): string =>
        `mkdir -p ${stack}/conf ${stack}/uploads; cd ${stack}; cat >compose.yaml; echo 'proxy_pass http://api:8000' | ` +
        'tee conf/site >uploads/logo; swarm stack deploy --resolve-image never';
      await laptop.type(deployMounts('sent'), MOUNTS_FILE);
      await lab.must('h1', ['sh', '-ec', `cd /var/lib; ${deployMounts('bound')}`], { input: MOUNTS_FILE });
      assert.match(await cluster.swarm('service', 'inspect', 'bound_front'), /"Source": "\/var\/lib\/bound\/conf"/);
      assert.match(await cluster.swarm('service', 'inspect', 'sent_api'), /"Order": "start-first"/);
      for (const stack of ['bound', 'sent']) {
        await tab.open(`/deploy?stack=${stack}`);
        await tab.sees(stack === 'bound' ? /Tasks mount \/var\/lib\/bound\/conf.* from a host/ : 'uploads/logo');
        await press('Show the plan');
        await tab.sees('Nothing would change');
      }
      for (const [mount, answer] of [
        ["'./conf:/conf:ro', './new:/new:ro'", 'Tasks get an empty folder for ./new'],
        ["'./conf:/conf'", './conf changes between read-only and writable'],
      ] as const) {
        await press('Back');
        await editor.fill(MOUNTS_FILE.replace("'./conf:/conf:ro'", mount));
        await press('Show the plan');
        await tab.sees(answer);
      }
      const label = 'com.docker.stack.namespace=old';
      await cluster.swarm(
        'service',
        'create',
        '-d',
        '--replicas=0',
        '--label',
        label,
        '--name=old_web',
        '--no-resolve-image',
        'busybox',
      );
      await tab.open('/deploy?stack=old');
      await tab.sees('The files of stack old are not stored');
      await tab.check();
      const loose = ['--name=loose', '--no-resolve-image', '--init', '--mount=type=volume,src=loose,dst=/d'];
      await cluster.swarm('service', 'create', '-d', ...loose, 'busybox', 'sh', '-c', 'echo x >/d/f; exec sleep 1d');
      await tab.open('/');
      await tab.sees(/only stacks are backed up by default/, page.getByRole('region', { name: 'Risks' }));
      await tab.check();
      await cluster.swarm('service', 'rm', 'loose');
      await cluster.swarm('stack', 'rm', 'sent', 'bound', 'old');
      await tab.open('/stacks/blog');
    },
  );

  await stage.step(
    'the dialog of a new variable opens without an error, and the volume names its schedule',
    async () => {
      await press('Add a variable');
      await dialogOf(tab).waitFor();
      await tab.settled();
      assert.equal(await dialogOf(tab).getByRole('alert').locator('.notice').count(), 0);
      await tab.open('/volumes/blog_data');
      await tab.sees('With its stack');
      await tab.open('/stacks/blog');
    },
  );

  await stage.step('the maintenance page is turned on and off', async () => {
    await press('Start maintenance');
    await dialogOf(tab).getByLabel('Message').fill('Back at 14:00');
    await tab.sees("--message 'Back at 14:00'", dialogOf(tab));
    await confirm(tab, 'Show the maintenance page', 'is on');
    await until('visitors get the page', async () => (await visit()).includes('Back at 14:00'));
    await press('End maintenance');
    await confirm(tab, 'Serve the sites again', 'is off');
    await serves('edited');
  });

  await stage.step('the stack is stopped and started', async () => {
    await press('Stop');
    await tab.sees(`${HOST}, is down until you start it again`, dialogOf(tab));
    await tab.check();
    await confirm(tab, 'Stop blog', 'blog is being stopped');
    await until('its container is gone', async () => (await listContainers()) === '');
    assert.notEqual(await visit(), formatPage('edited'));
    await press('Start');
    await confirm(tab, 'Start blog', 'blog is being started');
    await serves('edited');
  });

  await stage.step('a restore begins with its loss, needs the name, and brings back data and files', async () => {
    await writeNote('after');
    await press('List the sets');
    await page.getByRole('button', { name: /^Restore the set/ }).click();
    const dialog = dialogOf(tab);
    await dialog.getByRole('combobox').selectOption({ label: 'In place' });
    await tab.sees('Its last start took', dialog);
    assert.match(await dialog.locator('form').innerText(), /^Stack blog loses all that was written after /);
    await dialog.getByLabel('Type blog to confirm').fill('blo');
    await tab.check();
    await page.keyboard.press('Enter');
    assert.ok(await dialog.locator('.danger').isDisabled());
    assert.equal(await visit('/note'), 'after');
    await dialog.getByLabel('Type blog to confirm').fill('blog');
    await confirm(tab, 'Restore in place', 'blog is being restored');
    await tab.sees(/^Stack blog: restored/);
    await serves('hello');
    assert.equal(await visit('/note'), 'before');
    await openEditor();
    await tab.sees('GREETING: hello', editor);
  });

  await stage.step(
    'a renamed volume is asked about, also on a phone, and the rollback brings its data back',
    async () => {
      const dialog = page.getByRole('dialog');
      const acceptLoss = async (loss: RegExp, button: string): Promise<void> => {
        await tab.sees(loss, dialog);
        await tab.check();
        await tab.setLook({ width: 'narrow', colours: 'light' });
        const firstNotice = dialog.locator('.notice').first();
        assert.match((await firstNotice.innerText()).split('\n')[0] ?? '', loss);
        const box = await firstNotice.locator('strong').first().boundingBox();
        assert.ok(box && box.y >= 0 && box.y + box.height <= WINDOWS.narrow.height, `the loss is at ${box?.y}`);
        assert.ok(await dialog.getByRole('button', { name: button, exact: true }).isDisabled());
        await dialog.getByLabel('Type blog to confirm').fill('blog');
        await dialog.getByRole('button', { name: button, exact: true }).click();
        await tab.setLook({ width: 'wide', colours: 'light' });
      };
      const mistyped = FILE.replace("'data:/data'", "'date:/data'").replace(/data:$/, 'date:');
      await editor.fill(mistyped.replace('>/data/index.html', '>/dev/null'));
      await tab.sees('1 service, no problems');
      await press('Show the plan');
      await acceptLoss(
        /its new volume blog_date at \/data starts empty.* stays in the volume blog_data on h1/,
        'Deploy',
      );
      await tab.sees(/Revision \d+ has succeeded/, dialog);
      await until('the site lacks the note', async () => (await visit('/note')).includes('404'));
      await tab.open('/stacks/blog');
      // This is the first write to the volume, so its node cannot have seen one when the plan is made.
      await writeNote('late');
      await press('Roll back');
      await acceptLoss(/would get older data from the volume blog_data .* the volume blog_date /, 'Roll back');
      await until('the site has the note again', async () => (await visit('/note')) === 'before');
      await tab.seesNo('Rolling back');
    },
  );

  await stage.step('the stack is removed, is found again, and a rollback brings it back with its data', async () => {
    await tab.open('/stacks/blog');
    await press('Remove');
    await dialogOf(tab).getByLabel('Type blog to confirm').fill('blog');
    await tab.check();
    await confirm(tab, 'Remove blog', 'blog is removed');
    await until('its container is gone', async () => (await listContainers()) === '');
    assert.doesNotMatch(await cluster.swarm('secret', 'ls'), /blog_key/);
    await tab.open('/');
    await page.keyboard.press('Control+k');
    await page.getByRole('dialog').getByRole('combobox').fill('blog');
    await page.getByRole('option').filter({ hasText: 'Removed stack' }).click();
    await page.waitForURL('**/stacks/blog');
    await tab.open('/stacks');
    const row = page.getByRole('table', { name: 'Removed stacks' }).getByRole('row').filter({ hasText: 'blog' });
    await tab.sees('48 more hours', row);
    await tab.check();
    await row.getByRole('button', { name: 'Roll back' }).click();
    await confirm(tab, 'Roll back', 'blog is being rolled back');
    await serves('hello');
    assert.equal(await visit('/note'), 'before');
  });

  await stage.step('an edit of a mounted file serves, and its patch brings it into the checkout', async () => {
    await tab.open('/stacks/blog');
    await openEditor();
    await editor.fill(FILE.replace('GREETING: hello', 'GREETING: patched'));
    await page.getByRole('button', { name: 'conf/motd mounted' }).click();
    await page.getByRole('textbox', { name: 'Text of conf/motd' }).fill('new-conf\n');
    await tab.sees('1 service, no problems');
    await tab.check();
    const isGuarded = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    assert.equal(await page.evaluate(isGuarded), true, 'a reload asks first');
    await press('Show the plan');
    await tab.sees('conf/motd', page.getByRole('dialog'));
    await tab.check();
    await page.getByRole('dialog').getByRole('button', { name: 'Deploy' }).click();
    await tab.sees(/Revision \d+ has succeeded/);
    await until('the site has both edits', async () => (await visit()) === 'patched t0ken green new-conf s3cret 1');
    assert.equal(await page.evaluate(isGuarded), false);

    await tab.open('/deploy?stack=blog');
    await tab.sees('Edited here: ');
    await press('Patch');
    await tab.sees('+new-conf');
    await tab.check();
    const [download] = await Promise.all([page.waitForEvent('download'), press('Download')]);
    const patch = readFileSync(await download.path(), 'utf8');
    assert.equal(await laptop.type('swarm stack export --patch blog'), patch);
    assert.match(await laptop.type(`${DEPLOY} --dry-run 2>&1`), /replaces an edit .* conf\/motd/);
    await laptop.type('git init -q; git apply', patch);
    assert.match(await laptop.type(`${DEPLOY} 2>&1`), /Nothing changed/);
    assert.equal(await laptop.type('cat conf/motd; swarm stack export --patch blog'), 'new-conf\n');
  });

  await stage.step("a failed deploy shows the task's last lines, and offers the rollback", async () => {
    await tab.open('/stacks/blog');
    await openEditor();
    await editor.fill(
      FILE.replace('exec httpd', 'echo no database; exit 1; httpd').replace('1s}', '1s, failure_action: pause}'),
    );
    await tab.sees('1 service, no problems');
    await press('Show the plan');
    const dialog = page.getByRole('dialog', { name: 'Deploy blog' });
    await dialog.getByRole('button', { name: 'Deploy' }).click();
    await tab.sees(/^no database$/, dialog);
    assert.doesNotMatch(await dialog.innerText(), /swarm (service|stack)/);
    await tab.check();
    await dialog.getByRole('button', { name: 'Roll back' }).click();
    await dialogOf(tab)
      .getByRole('button', { name: /^Roll back to revision/ })
      .click();
    await until('the site is back', async () => (await visit()).startsWith('patched'));
    await tab.close();
  });

  await tourFollowedStack(stage);
}

test('page-stack', { skip }, async (t) => {
  const [restic, haproxy] = [await available(t, resticImage()), await available(t, haproxyImage())];
  if (!restic || !haproxy) return;
  const cluster = await Cluster.up(t, 2, 1);
  for (const image of [restic, haproxy]) await loadImage(cluster.lab, image);
  const write = folder(t);
  const password = write('password', 'a long password');
  const keys = ['--password-file', password, '--recovery-key-file', write('key', 'a recovery key that is long enough')];
  await cluster.swarm('backup-target', 'create', ...keys, 'vault', dirname(password));
  await cluster.swarm('update', '--default-backups=false');
  const laptop = await Laptop.at(cluster.lab, 'h2');
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, (stage) => tour(stage, laptop)));
});
