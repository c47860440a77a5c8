/** The step `rate` of ../postgres.ts. */
import { until } from '../../e2e/lab/run.js';
import { HOME, type Database, type Shop } from './shop.js';

const SHARE = 0.9;
const SCALE = 8;

/** Returns whether the aim is met. */
export async function measureRate(shop: Shop, { seconds, rounds }: { seconds: number; rounds: number }) {
  await startReceiver(shop);
  for (const database of ['ours', 'plain'] as const) await shop.fill(database, SCALE);
  const sums = { ours: 0, plain: 0 };
  const order = Array.from({ length: rounds }, (_, round): Database[] =>
    round % 2 === 0 ? ['ours', 'plain'] : ['plain', 'ours'],
  ).flat();
  for (const [at, database] of order.entries()) {
    if (database === 'plain' && order[at - 1] === 'ours') await shop.untilStored();
    const rate = await shop.pgbench(database, seconds);
    if (!(await isStreaming(shop, database))) throw new Error(`the receiver of ${database} does not stream`);
    sums[database] += rate;
    console.log(`${database === 'ours' ? 'our method' : 'by hand   '}: ${rate.toFixed(0)} transactions a second`);
  }
  const share = sums.ours / sums.plain;
  console.log(`pgbench reaches ${(100 * share).toFixed(1)}% of its rate beside pg_receivewal (aim: ${100 * SHARE}%)`);
  return share >= SHARE;
}

async function startReceiver(shop: Shop): Promise<void> {
  const admit = 'echo "host replication postgres all scram-sha-256" >>"$PGDATA/pg_hba.conf"';
  await shop.lab.must(HOME, await shop.inContainer(HOME, 'plain', 'sh', '-c', admit));
  await shop.sql('plain', "SELECT pg_reload_conf(), pg_create_physical_replication_slot('hand', true)");
  // The image's own volume, so that it writes to the same kind of folder as ours.
  const receive =
    'mkdir -p "$PGDATA"; pg_receivewal --host plain --slot hand --synchronous -D "$PGDATA" >/dev/null 2>&1 &';
  const host = await shop.receiverHost();
  await shop.lab.must(host, await shop.inContainer(host, 'tools', 'sh', '-c', receive));
  await until('pg_receivewal streams', () => isStreaming(shop, 'plain'), { everyMs: 500 });
}

const isStreaming = async (shop: Shop, database: Database): Promise<boolean> =>
  (await shop.sql(database, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")) !== '0';
