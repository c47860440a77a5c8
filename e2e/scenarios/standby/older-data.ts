/** Older data is put into the primary's volume. The standby is then ahead, and acknowledges commits that it lacks. */
import assert from 'node:assert/strict';
import type { Cluster } from '../cluster.js';
import type { Bank } from './bank.js';

const ARCHIVE = '/var/lib/shop_db.tar';
const FOLDER = '/var/lib/docker/volumes/shop_db';

type Copier = Record<'save' | 'putBack', (cluster: Cluster, host: string) => Promise<unknown>>;

export const BY_VOLUME_CP: Copier = {
  save: (cluster, host) => cluster.swarm('volume', 'cp', `${host}:shop_db`, ARCHIVE),
  putBack: (cluster, host) => cluster.swarm('volume', 'cp', '--replace', ARCHIVE, `${host}:shop_db`),
};

/** As with a snapshot of the disk, the managers hear nothing, and the volume keeps its mark. */
export const BY_SNAPSHOT: Copier = {
  save: ({ lab }, host) => lab.must(host, ['tar', '-C', FOLDER, '-cf', ARCHIVE, '.']),
  putBack: ({ lab }, host) => lab.must(host, ['sh', '-ec', `rm -r ${FOLDER}/_data/*; tar -C ${FOLDER} -xf ${ARCHIVE}`]),
};

export async function switchesOverAfterOlderData(bank: Bank, { save, putBack }: Copier): Promise<void> {
  const { cluster } = bank;
  const { primary } = await bank.isProtected();
  await cluster.swarm('service', 'stop', 'shop_db');
  await save(cluster, primary);
  const saved = bank.confirmedIds();
  await cluster.swarm('service', 'start', 'shop_db');
  await bank.isProtected();
  // More WAL than the clients write until the switchover, but within the same segment.
  await bank.sql('CREATE TABLE IF NOT EXISTS oops AS SELECT generate_series(1, 20000)');

  await cluster.swarm('service', 'stop', 'shop_db');
  await putBack(cluster, primary);
  bank.giveUpAllBut(saved);
  await cluster.swarm('service', 'start', 'shop_db');

  const { standby } = await bank.isProtected();
  await cluster.swarm('volume', 'move', 'shop_db');
  await bank.hasAllRows();
  assert.ok(await bank.serves(standby));
  assert.equal(await bank.sql(`SELECT to_regclass('oops')`), '');
}
