// Tier: rest
/** Two hosts with a backup target and a file of the managers. h1 is the manager, h2 the worker, and h3 replaces h1. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { sqliteImage } from '../../images/sqlite.js';
import { until } from '../../lab/run.js';
import { GUESTBOOK_SERVICE, readGuestbook, signGuestbook } from '../../load/guestbook.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder, OTHER_DISK } from '../folder.js';
import { Vault } from '../sets/vault.js';

const STACK = {
  'x-backup': { to: 'vault', schedule: '@never' },
  services: { web: GUESTBOOK_SERVICE },
  volumes: { data: { 'x-on-loss': { action: 'restore', after: '3m', max_age: '1h' } } },
};

test('two hosts: the site outlives the manager, and after its replacement the worker', async (t) => {
  // No node must count as down only because the test's machine is busy.
  const cluster = await clusterWith(t, [sqliteImage()], () => Cluster.up(t, 3, 2, 1, {}, ['--down-after', '30s']));
  if (!cluster) return;
  const { lab } = cluster;
  const project = dirname(folder(t)('compose.yaml', JSON.stringify(STACK)));
  const type = async (host: string, script: string): Promise<string> => {
    const said = await lab.must(host, ['sh', '-ec', `exec 2>&1; cd ${project}\n${script.replaceAll('host-', 'h')}`]);
    t.diagnostic(`${host}$ ${script}\n${said}`);
    return said;
  };
  const sign = (host: string, entry: number) =>
    until(`the site takes entry ${entry}`, () => signGuestbook(lab, host, entry), { everyMs: 2000 });
  const read = async (host: string): Promise<number[]> => [...new Set(await readGuestbook(lab, host))];
  const readStatus = async (): Promise<string> => (await lab.exec('h3', ['swarm', 'status'])).stdout;
  const chapter = chapters(t);

  await chapter('the data moves to the worker, and the manager is backed up', async () => {
    await new Vault(t, OTHER_DISK).addAsOnlyTarget(cluster);
    await cluster.swarm('node', 'update', '--availability', 'pause', 'h2');
    await type('h1', 'swarm stack deploy --resolve-image never shop; swarm node update --availability active h2');
    await sign('h1', 1);
    assert.match(await type('h1', 'swarm status || true'), /would cost a volume:\n.*: shop_data\n/);
    await type('h1', 'swarm volume move shop_data h2');
    await sign('h2', 2); // a restore would replace a task that is newer than the backup
    await type('h1', 'swarm manager backup swarm-backup');
  });

  await chapter(
    'without the manager, the worker keeps serving, and a new host takes over with no restart',
    async () => {
      const before = await cluster.containers('h2', 'shop_web');
      await lab.powerOff('h1');
      await sign('h2', 3);
      await lab.startSwarmd('h3');
      const said = await type(
        'h3',
        'swarm manager restore swarm-backup; swarm node rm --force h1; swarm join-token worker',
      );
      await type('h2', must(/swarm join --token .*/.exec(said)?.[0], 'the command to join'));
      const lacksOnlyBackup = /^No problems, but 1 risk\. 2 nodes.*1 volume has no backup/s;
      await until('the swarm is whole', async () => lacksOnlyBackup.test(await readStatus()), { everyMs: 2000 });
      await sign('h3', 4);
      assert.deepEqual(await read('h3'), [1, 2, 3, 4]);
      assert.deepEqual(await cluster.containers('h2', 'shop_web'), before);
    },
  );

  await chapter("without the worker, the manager's host serves the last backup by itself", async () => {
    await type('h3', 'swarm stack backup shop');
    assert.match(await type('h3', 'swarm status'), /of writes \(backup on another disk\): shop_data\n/);
    await sign('h3', 5);
    await lab.powerOff('h2');
    await until('the worker is down', async () => /node h2 is down/.test(await readStatus()), { everyMs: 5000 });
    await type('h3', 'swarm status || true');
    await sign('h3', 6);
    assert.deepEqual(await read('h3'), [1, 2, 3, 4, 6]);
  });
});
