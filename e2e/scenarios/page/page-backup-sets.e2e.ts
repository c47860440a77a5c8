// Tier: rest
/** Backups and restores of a stack in a browser, with real restic. The file in the volume is the judge. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import type { Locator } from 'playwright-core';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { deployData } from '../../lab/deploy.js';
import { until } from '../../lab/run.js';
import { confirm, dialogOf } from '../../page/action-dialog.js';
import { browserProblem } from '../../page/browser.js';
import { deploy, SHOP } from '../../page/shop.js';
import { Stage } from '../../page/stage.js';
import { STEP_PATIENCE, type Tab } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const RELEASE = '<b>v1</b>';
/** A copy with this note never becomes healthy, so its test lasts until it is cancelled. */
const STUCK = 'stuck';
const FILE = {
  'x-backup': { to: 'vault', schedule: '@never', max_pause: '10m' },
  services: {
    app: {
      image: 'busybox',
      init: true,
      command: ['sleep', '1d'],
      volumes: ['data:/data'],
      environment: { SERVICE: '{{.Service.Name}}' },
      healthcheck: { test: `[ $$SERVICE = notes_app ] || ! grep ${STUCK} /data/note`, interval: '5s', retries: 1000 },
    },
  },
  volumes: { data: {} },
};

const setsIn = ({ page }: Tab): Locator => page.getByRole('table', { name: 'Stored sets' });
const press = ({ page }: Tab, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

/** `age` 0: the newest set. */
async function chooseSet(tab: Tab, age: number, mode: string): Promise<Locator> {
  await setsIn(tab)
    .getByRole('button', { name: /^Restore the set/ })
    .nth(age)
    .click();
  await dialogOf(tab).getByRole('combobox').selectOption({ label: mode });
  return dialogOf(tab);
}

/** Waits until the last operation has this text. */
async function ends({ page }: Tab, text: RegExp): Promise<void> {
  await page
    .getByRole('table', { name: 'Last operations' })
    .getByRole('row')
    .nth(1)
    .filter({ hasText: text })
    .waitFor();
}

async function tour(stage: Stage, createTarget: string[]): Promise<void> {
  const { cluster } = stage;
  const { lab } = cluster;
  const docker = async (...args: string[]): Promise<string> => (await lab.must('h1', ['docker', ...args])).trim();
  const inTask = async (stack: string, script: string): Promise<string> => {
    let id = '';
    await until(
      `${stack} runs`,
      async () => (id = await docker('ps', '-qf', `name=${stack}_app`, '-f', 'health=healthy')) !== '',
    );
    return docker('exec', id, 'sh', '-c', script);
  };
  const noteOf = (stack: string): Promise<string> => inTask(stack, 'cat /data/note');
  await cluster.swarm(...createTarget);
  await cluster.swarm('update', '--default-backups=false');
  await deploy(cluster, 'notes', FILE, '--message', RELEASE);
  let tab = await stage.open(`/stacks/${SHOP.stack}`);

  await stage.step('only a stack with x-backup has backups, and each new set appears in the open list', async () => {
    assert.equal(await tab.page.getByRole('region', { name: 'Backups' }).count(), 0);
    await cluster.swarm('stack', 'rm', SHOP.stack);
    await tab.open('/stacks/notes');
    await press(tab, 'List the sets');
    await tab.sees('No backup set was found');
    for (const [index, note] of ['first', STUCK].entries()) {
      await inTask('notes', `echo ${note} >/data/note`);
      await press(tab, 'Back up now');
      await confirm(tab, 'Back up', 'notes is being backed up');
      await setsIn(tab).getByText(RELEASE).nth(index).waitFor();
    }
    await inTask('notes', 'echo third >/data/note');
  });

  await stage.step('a viewer sees the sets and a test under way, and only the admin can cancel it', async () => {
    await chooseSet(tab, 0, 'As a test');
    await confirm(tab, 'Test the restore', 'is being tested');
    const viewer = await stage.open('/stacks/notes', 'view');
    await press(viewer, 'List the sets');
    await viewer.sees(RELEASE, setsIn(viewer));
    await viewer.sees('waiting for the services to become healthy');
    assert.equal(await viewer.page.getByRole('button', { name: /^(Back up|Restore|Cancel)/ }).count(), 0);
    await viewer.close();
    await tab.check();
    await press(tab, 'Cancel the test of notes-rehearsal');
    await confirm(tab, 'Stop the operation', 'is being cancelled');
    await ends(tab, /^Restore test.*Cancelled/);
    assert.doesNotMatch(await docker('volume', 'ls', '-q'), /rehearsal/);
  });

  await stage.step('a copy gets the chosen set and an internal network, and leaves the original alone', async () => {
    const dialog = await chooseSet(tab, 1, 'As a copy');
    await dialog.getByLabel('Name of the copy').fill('');
    await tab.sees('The copy needs a name', dialog);
    await dialog.getByLabel('Name of the copy').fill('staging');
    await tab.sees('--as staging notes', dialog);
    await tab.check();
    await confirm(tab, 'Restore the copy', 'staging is being restored');
    await tab.sees(/^Stack staging: restored/);
    assert.deepEqual([await noteOf('staging'), await noteOf('notes')], ['first', 'third']);
    assert.match(await cluster.swarm('network', 'inspect', 'staging_default'), /"Internal": true/);
  });

  await stage.step('a restore in place warns, and then brings back the older set', async () => {
    const dialog = await chooseSet(tab, 1, 'In place');
    await tab.sees('Stack notes loses all that was written after', dialog);
    await dialog.getByLabel('Type notes to confirm').fill('notes');
    assert.equal(await noteOf('notes'), 'third');
    await confirm(tab, 'Restore in place', 'notes is being restored');
    await tab.sees(/^Stack notes: restored/);
    assert.equal(await noteOf('notes'), 'first');
    await tab.close();
  });

  await stage.step('a new cluster that has only the target finds the sets, and restores one', async () => {
    await lab.swarm('h1', ['leave', '--force']);
    await until('the containers are gone', async () => (await docker('ps', '-aqf', 'volume=notes_data')) === '');
    await docker('volume', 'rm', 'notes_data');
    await lab.swarm('h1', ['init', '--advertise-addr', cluster.address('h1')]);
    await lab.swarm('h1', createTarget);
    tab = await stage.open('/stacks', stage.serve());
    await tab.page.getByRole('link', { name: 'Restore from a backup set' }).click();
    await press(tab, 'List the sets');
    await tab.sees('From another cluster', setsIn(tab));
    await tab.check();
    await chooseSet(tab, 0, 'In place');
    await confirm(tab, 'Restore in place', 'notes is being restored');
    await ends(tab, /^Restore.*Succeeded/);
    assert.equal(await noteOf('notes'), STUCK);
  });

  await stage.step("one button brings back a lost host's data from its default backup", async () => {
    const swarm = async (...args: string[]): Promise<string> => (await lab.swarm('h1', args)).trim();
    const token = await swarm('join-token', '--quiet', 'worker');
    await lab.swarm('h2', ['join', '--token', token, `${cluster.address('h1')}:2377`]);
    await swarm('node', 'update', '--availability', 'pause', 'h1');
    await deployData(lab, 'diary', { services: FILE.services, volumes: FILE.volumes });
    await swarm('node', 'update', '--availability', 'active', 'h1');
    await swarm('exec', 'diary_app', 'sh', '-c', 'echo saved >/data/note');
    await swarm('stack', 'backup', 'diary');
    await lab.powerOff('h2');
    await tab.open('/');
    await press(tab, 'Restore the lost data');
    await tab.sees(/^diary_data loses .* of writes/, dialogOf(tab));
    await tab.check();
    assert.doesNotMatch(await docker('volume', 'ls', '-q'), /diary/);
    await confirm(tab, 'Restore the backups', 'restoring 1 volume');
    assert.equal(await noteOf('diary'), 'saved');
  });
}

test('page-backup-sets', { skip }, async (t) => {
  const image = await available(t, resticImage());
  if (!image) return;
  const cluster = await Cluster.up(t, 2, 1);
  await loadImage(cluster.lab, image);
  const write = folder(t);
  const password = write('password', 'a long password');
  const keys = ['--password-file', password, '--recovery-key-file', write('key', 'a recovery key that is long enough')];
  const createTarget = ['backup-target', 'create', ...keys, 'vault', dirname(password)];
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, (stage) => tour(stage, createTarget)));
});
