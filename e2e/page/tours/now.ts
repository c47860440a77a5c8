import type { Tour } from '../stage.js';

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const service = stage.name('homeless');
  const tab = await stage.open('/');
  const verdict = tab.page.getByRole('heading', { level: 1 });

  await stage.step('a problem appears by itself, with its reason, and goes when it is solved', async () => {
    const nowhere = ['--constraint', 'node.labels.zone==moon'];
    const reason = `${service} runs 0 of 1 task: no suitable node`;
    await cluster.swarm('service', 'create', '--detach', '--name', service, ...nowhere, 'busybox', 'sleep', '1d');
    await tab.sees(/\d problem/, verdict);
    await tab.sees(reason);
    await tab.check();
    await cluster.swarm('service', 'rm', service);
    await tab.seesNo(reason);
  });

  await stage.step('the counts lead to the services', async () => {
    await tab.page.getByRole('link', { name: /^\d+ services$/ }).click();
    await tab.page.getByRole('heading', { level: 1, name: 'Services' }).waitFor();
  });
};
