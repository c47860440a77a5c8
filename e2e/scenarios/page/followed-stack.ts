/** Chapters of page-stack.e2e.ts: a stack follows a real repository, and is run only from the web UI and by pushes. */
import assert from 'node:assert/strict';
import { LabGitServer } from '../../lab/git-server.js';
import { until } from '../../lab/run.js';
import { confirm, dialogOf } from '../../page/action-dialog.js';
import type { Stage } from '../../page/stage.js';

const PORT = 8090;
const HOSTILE_SUBJECT = '<img src=x onerror=alert(1)> & "more"';
const formatFile = (greeting: string, volume = 'data'): string => `services:
  web:
    image: busybox
    pull_policy: never
    init: true
    command: sh -c 'echo ${greeting} >/data/index.html; exec httpd -f -p 8000 -h /data'
    ports: ['${PORT}:8000']
    volumes: ['${volume}:/data']
    deploy: {update_config: {monitor: 1s}}
volumes: {${volume}: {}}`;

/** h2 has the repository. */
export async function tourFollowedStack(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const git = await LabGitServer.start(cluster.lab, 'h2');
  const tab = await stage.open('/stacks');
  const { page } = tab;
  const [card, dialog] = [page.getByRole('region', { name: 'Git' }), dialogOf(tab)];
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const serves = (greeting: string): Promise<void> =>
    until(`the site says ${greeting}`, async () => {
      const curl = ['curl', '-s', '-m', '2', '--noproxy', '*', `http://${cluster.address('h1')}:${PORT}/`];
      return (await cluster.lab.exec('h2', curl)).stdout.trim() === greeting;
    });
  const checkNow = async (): Promise<void> => {
    await press('Check now');
    await dialog.getByRole('button', { name: 'Check now' }).click();
    await dialog.waitFor({ state: 'detached' });
  };
  const push = async (subject: string, file: string): Promise<string> => {
    const commit = await git.push(subject, { 'site/compose.yaml': file });
    await checkNow();
    return commit.slice(0, 7);
  };

  await stage.step(
    "one form makes a stack follow a branch, with the server's fingerprint and a deploy key",
    async () => {
      const commit = await git.push(HOSTILE_SUBJECT, { 'site/compose.yaml': formatFile('one') });
      const [, fingerprint = ''] = (await git.run('ssh-keygen -l -f /run/lab/ssh/host')).split(' ');
      await press('Follow a branch');
      await dialog.getByLabel('Stack', { exact: true }).fill('wiki');
      await dialog.getByLabel(/^Repository/).fill('https://git.invalid/wiki.git');
      await dialog.getByLabel(/^Token/).fill('t0ken');
      await tab.sees('--token-file', dialog);
      await dialog.getByLabel(/^Folder/).fill('site');
      await dialog.getByLabel(/^Repository/).fill(git.sshUrl);
      await tab.sees(`has the host key ${fingerprint}`, dialog);
      await dialog.getByText('More settings').click();
      await tab.check();
      await confirm(tab, 'Follow the branch', 'wiki follows branch main');
      await tab.sees('Permission denied', card);
      await tab.check();
      await press('Copy the deploy key');
      await git.authorize(await page.evaluate<string>('navigator.clipboard.readText()'));
      await checkNow();
      await serves('one');
      await tab.sees('Following', card);
      const described = `${commit.slice(0, 7)} ${HOSTILE_SUBJECT} by Ana`;
      await tab.sees(described, card);
      await tab.sees(described, page.getByRole('region', { name: 'Revisions' }));
      await tab.sees(/Ana.*deployed.*onerror/, page.getByRole('region', { name: 'What happened' }));
      await tab.check();
    },
  );

  await stage.step('the log of a build is shown while it runs, with its newest line in view', async () => {
    const build = `build: {context: ., network: none, dockerfile_inline: "FROM busybox\\nRUN seq 1001 1100; sleep 1h"}`;
    await push('Build the site', formatFile('two').replace(/image: busybox\n.*/, build));
    const log = card.getByRole('region', { name: 'Log' });
    await tab.sees(/1099[^]*1100/, log);
    await tab.sees('Preparing', card);
    const isScrolled = () => log.evaluate((element: { scrollTop: number }) => element.scrollTop > 0);
    await until('the log has scrolled', isScrolled);
    await tab.check();
  });

  await stage.step('a broken commit shows its log, and a commit that needs consent its question', async () => {
    await push('Break the file', formatFile('two').replace('image:', 'imag:'));
    await tab.sees('Commit failed', card);
    await tab.sees('imag', card.getByRole('region', { name: 'Log' }));
    const commit = await push('Rename the volume', formatFile('two', 'other'));
    await tab.sees(/stays in the volume wiki_data/, card.getByRole('status'));
    await tab.check();
    const viewer = await stage.open('/stacks/wiki', 'view');
    await viewer.sees('Waits for consent');
    assert.deepEqual(await viewer.page.getByRole('button', { name: /Approve|Pause|Settings/ }).all(), []);
    await viewer.close();
    await serves('one');
    await press('Approve');
    await tab.sees(/update service wiki_web[^]*echo one.*echo two/, dialog);
    await tab.sees('Downtime: wiki_web is down', dialog);
    await dialog.getByLabel('Type wiki to confirm').fill('wiki');
    await confirm(tab, 'Deploy the commit', `${commit} is being deployed`);
    await serves('two');
    await tab.sees('Following', card);
  });

  await stage.step('an edit says that it pauses the following, and a resume undoes the edit', async () => {
    await page.getByRole('link', { name: 'Edit and deploy' }).click();
    await tab.sees('A deploy from here pauses the following');
    await page.getByRole('textbox', { name: 'Text of compose.yaml' }).fill(formatFile('edited', 'other'));
    await tab.sees('1 service, no problems');
    await tab.check();
    await press('Show the plan');
    await tab.sees(/follows branch main.*pauses/, page.getByRole('dialog'));
    await page.getByRole('dialog').getByRole('button', { name: 'Deploy' }).click();
    await serves('edited');
    await tab.open('/stacks');
    await tab.sees('Paused', page.getByRole('row').filter({ hasText: 'wiki' }));
    await tab.check();
    await tab.open('/stacks/wiki');
    await tab.sees('Paused after an edit', card);
    await press('Resume');
    await tab.sees('undoes what was changed by hand', dialog);
    await tab.check();
    await confirm(tab, 'Resume', 'follows branch main again');
    await serves('two');
    await tab.sees('Following', card);
  });

  await stage.step('a removed stack is listed as removed, although its following is only paused', async () => {
    await cluster.swarm('stack', 'rm', 'wiki');
    await tab.open('/stacks');
    const row = page.getByRole('table', { name: 'Removed stacks' }).getByRole('row').filter({ hasText: 'wiki' });
    await row.getByRole('button', { name: 'Roll back' }).click();
    await confirm(tab, 'Roll back', 'wiki is being rolled back');
    await tab.open('/stacks/wiki');
    await press('Resume');
    await confirm(tab, 'Resume', 'follows branch main again');
    await serves('two');
  });

  await stage.step('the following is paused and stopped, and the stack keeps serving', async () => {
    await press('Pause');
    await confirm(tab, 'Pause', 'following is paused');
    await tab.sees('Paused by', card);
    await press('Stop following');
    await tab.sees('deletes the deploy key', dialog);
    await confirm(tab, 'Stop following', 'follows no branch');
    await card.waitFor({ state: 'detached' });
    await serves('two');
  });
}
