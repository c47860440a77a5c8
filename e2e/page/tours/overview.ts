/** Every view once, and one action. CI takes only this tour, on one host, so it must stay short. */
import assert from 'node:assert/strict';
import { confirm, propose } from '../action-dialog.js';
import { layoutFaults } from '../layout.js';
import { SHOP } from '../shop.js';
import type { Tour } from '../stage.js';
import type { Tab } from '../tab.js';
import { viewsOf } from '../views.js';

const PATHS = [...viewsOf({ ...SHOP, service: SHOP.web, node: 'h1' }).values()];
const ONLY_FOR_OPERATORS = ['/deploy', '/access'];

async function linksOf(tab: Tab): Promise<string[]> {
  const links = await tab.navigation.getByRole('listitem').getByRole('link').all();
  return Promise.all(links.map(async (link) => (await link.getAttribute('href')) ?? ''));
}

async function openView(tab: Tab, path: string): Promise<void> {
  await tab.open(path);
  const failures = tab.page.getByText(/^(Not found|This cannot be shown now)$/);
  assert.deepEqual(await failures.allTextContents(), [], path);
}

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const tab = await stage.open('/');

  await stage.step('every view opens for the role admin, fits a phone, and passes axe', async () => {
    const known = PATHS.map((path) => path.replace(/\?.*/, ''));
    for (const path of await linksOf(tab)) assert.ok(known.includes(path), `views.ts lacks ${path}`);
    for (const path of PATHS) {
      await openView(tab, path);
      await tab.check();
    }
    await tab.open('/no/such/view');
    await tab.sees('There is no view at this address');
  });

  await stage.step(
    'Now counts a job, whose runs are no changes, and the lists have room for what matters',
    async () => {
      const job = stage.name('migrate-orders');
      await cluster.swarm(
        'service',
        'create',
        '--name',
        job,
        '--mode',
        'replicated-job',
        '--no-resolve-image',
        'busybox',
        'true',
      );
      await tab.open('/');
      await tab.page.getByRole('link', { name: /^\d+ jobs?$/ }).waitFor();
      const changes = tab.page.getByRole('region', { name: 'Last changes' });
      await tab.sees(`created service ${job}`, changes);
      assert.deepEqual(await changes.getByText(new RegExp(`job ${job}|${job}\\S* completed`)).allTextContents(), []);
      assert.deepEqual(await layoutFaults(tab), []);
    },
  );

  await stage.step('every view opens for the role view, or says that it needs more', async () => {
    const viewer = await stage.open('/', 'view');
    for (const path of await linksOf(viewer)) assert.ok(!ONLY_FOR_OPERATORS.includes(path), path);
    for (const path of PATHS) {
      await openView(viewer, path);
      const isRefused = await viewer.page.getByText('This needs the role').isVisible();
      assert.equal(isRefused, ONLY_FOR_OPERATORS.includes(path), path);
    }
  });

  await stage.step('a new stack gets an empty form, and the edit of another stack is kept for that one', async () => {
    const { page } = tab;
    const [editor, name] = [page.getByRole('textbox', { name: /^Text of / }), page.getByLabel('Name')];
    const goToStacks = () => tab.navigation.getByRole('link', { name: 'Stacks', exact: true }).click();
    await tab.open(`/deploy?stack=${SHOP.stack}`);
    await tab.sees(`Edit ${SHOP.stack}`);
    await editor.fill('services: { edited: { image: busybox } }');
    await tab.sees('1 service, no problems');

    await goToStacks();
    await page.getByRole('link', { name: 'Deploy a stack' }).click();
    await editor.waitFor();
    assert.equal(await name.inputValue(), '');
    assert.doesNotMatch(await editor.innerText(), /edited/);
    await editor.fill('{ name: other, services: { web: { image: busybox } } }');
    await tab.sees('This will be a new stack');
    await page.getByRole('button', { name: 'Start over' }).click();
    await page.getByRole('button', { name: 'Discard' }).click();

    await goToStacks();
    await page.getByRole('link', { name: SHOP.stack, exact: true }).click();
    await page.getByRole('link', { name: 'Edit and deploy' }).click();
    await tab.sees('edited', editor);
    await page.getByRole('button', { name: 'Start over' }).click();
    await page.getByRole('button', { name: 'Discard' }).click();
  });

  await stage.step('the plan follows the field, and is made again if the service changes before Enter', async () => {
    const service = stage.name('web');
    const idle = ['--detach', '--replicas', '0', '--init', 'busybox', 'sleep', '1d'];
    await cluster.swarm('service', 'create', '--name', service, ...idle);
    await tab.open('/services');
    const dialog = await propose(tab, `Scale ${service}`);
    await dialog.getByLabel('Replicas').fill('many');
    await tab.sees('must be a whole number', dialog);
    await dialog.getByLabel('Replicas').fill(' 1 ');
    await tab.sees(`swarm service scale ${service}=1`, dialog);
    await tab.sees('starts 1 task', dialog);
    await tab.check();
    await cluster.swarm('service', 'update', '--detach', '--label-add', 'changed=yes', service);
    await tab.page.keyboard.press('Enter');
    await tab.sees('Nothing was done', dialog);
    await confirm(tab, 'Scale to 1', `${service} is being scaled to 1 replica`);
    await cluster.until('its task runs', () => cluster.running(service).length === 1);
  });
};
