// Tier: rest
/** The actions of the page that take a while, in a browser. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { PATIENCE_S } from '../../lab/patience.js';
import { confirm, dialogOf, propose } from '../../page/action-dialog.js';
import { browserProblem } from '../../page/browser.js';
import { deploy, SHOP } from '../../page/shop.js';
import { Stage, type Tour } from '../../page/stage.js';
import { inVenue } from '../../page/tours.js';
import { AUTHOR } from '../../page/ui-process.js';
import { Cluster } from '../cluster.js';
import { hostOf } from '../probe.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

/** It ends at once if BROKEN is set. */
const COMMAND = ['sh', '-c', 'env | grep ^BROKEN= && exit 3; sleep 1d'];

const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const tab = await stage.open('/');
  const { page } = tab;
  const dialog = dialogOf(tab);
  const runs = (name: string, count: number, fits: (image: string) => boolean = () => true): Promise<void> =>
    cluster.until(`${name} runs`, () => {
      const tasks = cluster.running(name);
      const isOver = cluster.service(name).update_status?.state.endsWith('completed') ?? true;
      return isOver && tasks.length === count && tasks.every(({ spec }) => fits(spec.container_spec.image));
    });

  await stage.step('a change breaks a service: the first view names it, and its button rolls it back', async () => {
    await cluster.swarm('service', 'create', '--name', 'api', '--init', 'busybox', ...COMMAND);
    await cluster.swarm('service', 'update', '--detach', '--env-add', 'BROKEN=1', 'api');
    await tab.sees(/before, \S+ changed environment\.BROKEN \(revision 2\)/);
    await page.getByRole('button', { name: 'Roll back', exact: true }).click();
    await tab.sees('swarm service rollback --to 1 api', dialog);
    await tab.check();
    await confirm(tab, 'Roll back to revision 1', 'api is being rolled back');
    await tab.sees(/^No problems/);
    const history = await cluster.swarm('service', 'history', '--format', '{{.Cause}} by {{.Author}}', 'api');
    assert.ok(history.includes(`rollback to 1 by ${AUTHOR}`), history);
  });

  await stage.step('the same for a deploy, whose whole stack goes back', async () => {
    const file = (environment: object) => ({
      services: { app: { image: 'busybox', init: true, command: COMMAND, environment } },
    });
    await deploy(cluster, 'blog', file({}));
    await deploy(cluster, 'blog', file({ BROKEN: 1 }), '--detach');
    await tab.sees('(revision 2 of stack blog)');
    await page.getByRole('button', { name: 'Roll back stack blog' }).click();
    await tab.sees('swarm stack rollback blog 1', dialog);
    await confirm(tab, 'Roll back', 'blog is being rolled back to revision 1');
    await tab.sees(/^No problems/);
  });

  await stage.step('a restart by a double click happens once', async () => {
    await propose(tab, 'Restart api');
    await dialog.getByRole('button', { name: 'Restart api' }).dblclick();
    await tab.sees('api is being restarted');
    await cluster.caughtUp();
    await runs('api', 1);
    assert.equal(cluster.service('api').spec.task_template.force_update, 1);
  });

  await stage.step('a new image runs as a canary, and is promoted', async () => {
    for (const host of ['h1', 'h2', 'h3']) await cluster.lab.must(host, ['docker', 'tag', 'busybox', 'busybox:next']);
    await cluster.swarm('service', 'update', '--canary', 'tasks=1,promote=manual', 'api');
    await propose(tab, 'Change the image of api');
    await dialog.getByRole('textbox').fill(' busybox:next ');
    await confirm(tab, 'Change the image', 'api is being updated to busybox:next');
    await cluster.until('the canary holds', () => cluster.service('api').update_status?.canary?.phase === 'holding');
    await page.getByRole('link', { name: 'Watch' }).click();
    await page.getByRole('button', { name: 'Promote', exact: true }).first().click();
    await confirm(tab, 'Promote', 'canaries of service api are promoted');
    await runs('api', 1, (image) => image === 'busybox:next');
  });

  const dbHost = (): string =>
    cluster
      .running(SHOP.db)
      .map((task) => hostOf(cluster, task))
      .join();

  await stage.step('a volume moves, and its task with it', async () => {
    const target = dbHost() === 'h2' ? 'h3' : 'h2';
    await tab.open(`/volumes/${SHOP.volume}`);
    await page.getByRole('button', { name: 'Move', exact: true }).click();
    await dialog.getByRole('combobox').selectOption(target);
    await tab.sees(`then continues on ${target}: ${SHOP.db}.1`, dialog);
    await confirm(tab, `Move to ${target}`, `is being moved to ${target}`);
    await cluster.until('the task runs there', () => dbHost() === target);
  });

  await stage.step('a drain tells what stays behind, and takes the volume along on request', async () => {
    const host = dbHost();
    await propose(tab, `Drain ${host}`);
    await tab.sees(/Local volumes stay on/, dialog);
    await dialog.getByRole('checkbox').check();
    await tab.sees(`together with the data, after a short stop: ${SHOP.db}.1`, dialog);
    await tab.check();
    await confirm(tab, `Drain ${host}`, `${host} is being drained`);
    await cluster.until('the task has moved', () => ![host, ''].includes(dbHost()));
    await propose(tab, `Activate ${host}`);
    await confirm(tab, `Activate ${host}`, `${host} takes tasks again`);
  });

  await stage.step('without a connection, the dialog says so and runs nothing', async () => {
    const site = stage.serve();
    const lost = await stage.open('/', site);
    await propose(lost, 'Restart api');
    await lost.sees('swarm service update --force api');
    await site.process.stop();
    await lost.sees('The connection to the server is lost', dialogOf(lost));
    assert.ok(await dialogOf(lost).getByRole('button', { name: 'Restart api' }).isDisabled());
  });
};

test('page-actions', { skip }, async (t) => {
  const cluster = await Cluster.up(t, 3);
  await cluster.swarm('update', '--alert-delay', '2s');
  await inVenue(cluster, (PATIENCE_S / 2) * 1000, (venue) => Stage.run(t, venue, tour));
});
