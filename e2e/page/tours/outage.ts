/** Managers die while the page is open. Nobody loads it again. */
import assert from 'node:assert/strict';
import type { Tour } from '../stage.js';

const OLD = 'This may be out of date.';

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const { lab } = cluster;
  await cluster.waitLongForNodes();
  const hosts = lab.hosts.map(({ name }) => name);
  const leader = await cluster.agreed(hosts);
  const [own, third] = hosts.filter((host) => host !== leader) as [string, string];
  const tab = await stage.open('/', stage.serve(own));
  let loads = 0;
  tab.page.on('load', () => loads++);

  const seesChange = async (word: string): Promise<void> => {
    await cluster.leader(own);
    const name = stage.name(word);
    await cluster.on(own, 'service', 'create', '--detach', '--name', name, '--replicas', '0', 'busybox');
    await tab.sees(name);
    await tab.seesNo(OLD);
  };

  await stage.step('the leader dies, and the page goes on', async () => {
    await lab.kill(leader, 'swarmd');
    await seesChange('after-election');
    await tab.sees('2 of 3 managers');
  });

  await stage.step('without a majority, it keeps its data, and says how old that is', async () => {
    await lab.kill(third, 'swarmd');
    await tab.sees(OLD);
    await tab.sees('Last updated');
    await tab.sees(stage.name('after-election'));
    await tab.check();
  });

  await stage.step('it recovers with the majority', async () => {
    await Promise.all([leader, third].map((host) => lab.startSwarmd(host)));
    await cluster.agreed(hosts);
    await seesChange('with-majority');
  });

  await stage.step('it recovers when its own manager restarts', async () => {
    await lab.kill(own, 'swarmd');
    await tab.sees(OLD);
    await lab.startSwarmd(own);
    await cluster.agreed(hosts);
    await seesChange('after-restart');
    assert.equal(loads, 0);
  });
};
