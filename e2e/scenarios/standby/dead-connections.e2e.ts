// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { Talk } from '../../networks/stage.js';
import { chapters } from '../chapters.js';
import { psql } from '../data/postgres-stack.js';
import { Bank } from './bank.js';

test('standby: nobody waits for a replaced task, even without keepalives', async (t) => {
  const bank = await Bank.open(t, 15);
  if (!bank) return;
  const { cluster } = bank;
  const chapter = chapters(t);

  await chapter('a replaced client loses its row lock, and one that is only unreachable commits later', async () => {
    const { standby: host } = await bank.isProtected();
    await bank.sql(`CREATE TABLE counts AS SELECT unnest('{worker,shop_client}'::text[]) AS service, 0 AS n`);
    const admit = (name: string) => cluster.swarm('node', 'update', '--label-add', 'works=yes', name);
    await admit(host);
    await cluster.swarm(
      ...['service', 'create', '--no-resolve-image', '--name', 'worker', '--network', 'shop_default', '--init'],
      ...['--constraint', 'node.labels.works==yes', '--env', 'PGPASSWORD=open', 'postgres:15', 'sleep', '1d'],
    );
    await admit('h1');
    const count = (service: string): string => `UPDATE counts SET n = n + 1 WHERE service = '${service}' RETURNING n;`;
    const lockRow = async (service: string): Promise<Talk> => {
      const { id } = must(
        (await cluster.containers(host, service)).find(({ running }) => running),
        service,
      );
      const talk = new Talk(cluster.lab.start(host, ['docker', 'exec', '-i', id, ...psql('shop'), 'host=db']));
      t.after(() => talk.end());
      talk.say(`BEGIN; ${count(service)}`);
      assert.equal(await talk.next(), '1');
      return talk;
    };
    await lockRow('worker');
    const stranded = await lockRow('shop_client'); // a global service

    await cluster.lab.cut(host);
    assert.equal(await bank.sql(count('worker')), '1');
    await cluster.lab.heal(host);
    stranded.say(`COMMIT; ${count('shop_client')}`);
    assert.equal(await stranded.next(), '2');
  });
});
