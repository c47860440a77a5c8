import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { limits } from '../../../lib/limits.js';
import { until } from '../../lab/run.js';
import { dialogOf } from '../action-dialog.js';
import type { Tour } from '../stage.js';

const PORT = 8091;
const FILE = `services:
  web:
    image: busybox:latest
    pull_policy: never
    network_mode: host
    init: true
    environment: {DB_PASSWORD: '\${DB_PASSWORD}'}
    command: sh -c 'echo \${COLOUR} $$(cat /html/* /data/*) >/tmp/index.html; exec httpd -f -p ${PORT} -h /tmp'
    volumes: ['./html:/html:ro', './data:/data']
    deploy:
      placement: {constraints: [node.hostname == h1]}
      update_config: {monitor: 1s, order: stop-first, failure_action: pause}
`;
const formatEnvFile = (colour: string): string => `COLOUR=${colour}\nDB_PASSWORD=s3cret\n`;
const LARGE = 'x'.repeat(limits.page_upload_bytes_max + 1);

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const stack = stage.name('site');
  using folder = mkdtempDisposableSync(join(tmpdir(), 'project-'));
  const cwd = folder.path;
  const write = (files: Record<string, string>): void => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    }
  };
  const serves = (text: string): Promise<void> =>
    until(`the site says ${text}`, async () => {
      const curl = ['curl', '-s', '-m', '2', '--noproxy', '*', `http://127.0.0.1:${PORT}/`];
      return (await cluster.lab.exec('h1', curl)).stdout.trim() === text;
    });

  const tab = await stage.open(`/deploy?stack=${stack}`);
  const { page } = tab;
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const editor = page.getByRole('textbox', { name: 'Text of compose.yml' });
  const dialog = page.getByRole('dialog', { name: `Deploy ${stack}` });
  const isGuarded = (): Promise<boolean> =>
    page.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  /** Playwright cannot drop a folder, but the browser's own protocol can. */
  const dropFolder = async (): Promise<void> => {
    const session = await page.context().newCDPSession(page);
    const data = { items: [], files: [cwd], dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: 700, y: 40, data });
  };
  const deploy = async (outcome: string): Promise<void> => {
    await press('Show the plan');
    // The second click lands on what the first one has put there.
    await dialog.getByRole('button', { name: 'Deploy' }).dblclick({ delay: 50 });
    await tab.sees(outcome, dialog);
  };
  const closeDialog = (): Promise<void> => dialog.getByRole('button', { name: 'Close' }).last().click();

  await stage.step('a dropped project runs with its mounts, without its database and its ignored files', async () => {
    write({
      'compose.yml': FILE,
      '.env': formatEnvFile('red'),
      '.swarmignore': '*.log',
      'html/a': 'a\n',
      'html/b': 'b\n',
    });
    write({ 'html/build.log': LARGE, 'data/PG_VERSION': '18', 'data/base': LARGE });
    await dropFolder();
    await page.getByRole('button', { name: 'html/ 2 files' }).click();
    await tab.check();
    await page.getByLabel('Roll back on failure').check();
    await deploy('Revision 1 has succeeded');
    await serves('red a b');
    await closeDialog();
    await page.getByRole('heading', { name: `Edit ${stack}` }).waitFor();
    assert.equal(await isGuarded(), false);
  });

  await stage.step("a colleague's new, deleted and changed files arrive in the open editor", async () => {
    const other = await stage.open(`/deploy?stack=${stack}`);
    await other.page.getByRole('button', { name: 'Remove html/a' }).click();
    await other.page.getByRole('button', { name: 'New file' }).click();
    await other.page.getByLabel('Path of the new file').fill('html/c');
    await other.check();
    await other.page.getByRole('button', { name: 'Create' }).click();
    await other.page.getByRole('textbox', { name: 'Text of html/c' }).fill('c\n');
    await other.page.getByRole('button', { name: 'Show the plan' }).click();
    await other.page.getByRole('dialog').getByRole('button', { name: 'Deploy' }).click();
    await other.sees('Revision 2 has succeeded');
    await other.close();
    await serves('red b c');
    await page.getByRole('button', { name: 'html/c mounted' }).waitFor();
  });

  await stage.step('an edit outlives its failed deploy, the rollback and a reload', async () => {
    await editor.fill(FILE.replace('exec httpd', 'exit 1; httpd'));
    await page.getByLabel('Roll back on failure').uncheck();
    await deploy('Revision 3 has failed');
    await dialog.getByRole('button', { name: 'Roll back' }).click();
    await dialogOf(tab)
      .getByRole('button', { name: /^Roll back to revision/ })
      .click();
    await tab.sees('Revision 4 has succeeded', dialog);
    assert.equal(await dialog.getByRole('button', { name: 'Roll back' }).count(), 0);
    await tab.check();
    await closeDialog();
    await tab.settled();
    await tab.sees('exit 1', editor);
    assert.equal(await isGuarded(), true);
    await press('Start over');
    await tab.check();
    await press('Keep editing');
    await tab.sees('exit 1', editor);
    await tab.open(`/deploy?stack=${stack}`);
    await tab.seesNo('exit 1', editor);
    await tab.check();
    await press('Open that edit');
    await tab.sees('exit 1', editor);
    const [download] = await Promise.all([page.waitForEvent('download'), press('Download the files')]);
    assert.match(String(execFileSync('tar', ['-xzOf', await download.path(), 'compose.yml'])), /exit 1/);
  });

  await stage.step(
    'a folder replaces typed text only after a question, and brings its .env and its files',
    async () => {
      await editor.fill(`${FILE}# typed`);
      rmSync(join(cwd, 'html/b'));
      write({ '.env': formatEnvFile('blue'), 'html/c': 'c\n', 'html/d': 'd\n' });
      await dropFolder();
      await tab.sees('This discards what you have typed into compose.yml');
      await press('Discard');
      await page.getByRole('button', { name: 'html/ 3 files' }).waitFor();
      await press('Show the plan');
      await tab.sees(/replaces an edit .* in the web UI/, dialog);
      await tab.check();
      await dialog.getByLabel(`Type ${stack} to confirm`).fill(stack);
      await dialog.getByRole('button', { name: 'Deploy' }).click();
      await serves('blue a c d');
      await tab.sees('Revision 5 has succeeded', dialog);
    },
  );

  await stage.step('two edits in a row arrive whole in a git checkout, whose .env keeps its password', async () => {
    const git = (...args: string[]): string =>
      String(execFileSync('git', ['-c', 'user.name=Ana', '-c', 'user.email=ana@example.test', ...args], { cwd }));
    const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');
    const applyPatch = async (name: string): Promise<void> => {
      await closeDialog();
      await press('Patch');
      await tab.sees(`git apply ${name}`);
      await tab.check();
      const [download] = await Promise.all([page.waitForEvent('download'), press('Download')]);
      assert.equal(download.suggestedFilename(), name);
      git('apply', await download.path());
    };
    write({ '.gitignore': '.env\n*.log\n*.env\ndata/\n' });
    git('init', '-q');
    git('add', '.');
    git('commit', '-qm', 'Begin');

    await tab.open(`/deploy?stack=${stack}`);
    await press('Remove html/a');
    await page.getByLabel('Folder for added files').selectOption('html');
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('Add files')]);
    await chooser.setFiles({ name: 'e', mimeType: 'text/plain', buffer: Buffer.from('e\n') });
    await page.getByRole('button', { name: 'html/e mounted' }).waitFor();
    await editor.fill(FILE.replace('echo', 'echo first'));
    await tab.check();
    await deploy('Revision 6 has succeeded');
    await serves('first blue c d e');
    await applyPatch(`${stack}.patch`);

    await tab.open(`/deploy?stack=${stack}`);
    await editor.fill(FILE.replace('echo', 'echo second'));
    await press('Remove html/d');
    await deploy('Revision 7 has succeeded');
    await serves('second blue c e');
    await applyPatch(`${stack}-2.patch`);
    const checkFolder = (): void => {
      assert.equal(git('status', '--short'), ' M compose.yml\n D html/a\n D html/d\n?? html/e\n');
      const expected = [FILE.replace('echo', 'echo second'), 'e\n', formatEnvFile('blue')];
      assert.deepEqual(['compose.yml', 'html/e', '.env'].map(read), expected);
    };
    checkFolder();

    await tab.open(`/deploy?stack=${stack}`);
    const [download] = await Promise.all([page.waitForEvent('download'), press('Download the files')]);
    execFileSync('tar', ['-xzf', await download.path()], { cwd });
    checkFolder();
  });

  await stage.step('the form for a new stack forgets a failed one, and replaces no stack unasked', async () => {
    const failed = stage.name('failed');
    const formatFile = (command: string): string =>
      `services: {web: {image: busybox, pull_policy: never, command: '${command}'}}\n`;
    const [name, plan] = [page.getByRole('textbox', { name: /^Name/ }), page.getByRole('dialog')];
    await tab.open('/deploy');
    await name.fill(failed);
    await editor.fill(formatFile('false'));
    await press('Show the plan');
    await plan.getByRole('button', { name: 'Deploy' }).click();
    await tab.sees('Revision 1 has failed', plan);
    await plan.getByRole('link', { name: 'Open the stack' }).click();
    await tab.navigation.getByRole('link', { name: 'Stacks' }).click();
    await page.getByRole('link', { name: 'Deploy a stack' }).click();
    await tab.sees('Begin with an example');
    assert.equal(await name.inputValue(), '');

    await name.fill(stack);
    await editor.fill(`name: other\n${formatFile('sleep 1d')}`);
    await press('Show the plan');
    await tab.sees(`These files name the stack other, but this deploy replaces stack ${stack}`, plan);
    assert.ok(await plan.getByRole('button', { name: 'Deploy' }).isDisabled());
  });

  await stage.step('a plain variable opens with its value, and advice has buttons', async () => {
    await cluster.swarm('stack', 'env', 'set', '--plain', stack, 'SIZE=large');
    await tab.open(`/stacks/${stack}`);
    await press('Change SIZE');
    assert.equal(await dialogOf(tab).getByRole('textbox', { name: 'Value' }).inputValue(), 'large');
    await tab.open('/');
    await tab.check();
    await press('New channel');
    await dialogOf(tab).waitFor();
    const viewer = await stage.open('/backup-sets', 'view');
    assert.equal(await viewer.page.getByRole('button', { name: 'List the sets' }).count(), 0);
  });
};
