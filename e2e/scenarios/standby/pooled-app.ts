/** The app of pool-server.ts, as a service on h1. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SystemClock } from '../../../lib/clock.js';
import { file, layerOf } from '../../images/layer.js';
import { loadImage } from '../../images/load.js';
import { nodeLayer } from '../../images/programs.js';
import { modules } from '../../images/voting-app.js';
import { asSoonAs, until } from '../../lab/run.js';
import type { Bank } from './bank.js';
import { failOver, type Strike } from './failovers.js';

const POOL_SIZE = 10;
const PORT = 8080;
const BUSY = `SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'`;

export async function createPooledApp({ cluster }: Bank): Promise<void> {
  const server = file('app/server.mjs', join(import.meta.dirname, 'pool-server.js'));
  const layers = [await nodeLayer(), await layerOf([server, ...(await modules(['pg']))])];
  const config = { Cmd: ['node', '/app/server.mjs'], Env: ['PGHOST=db', 'PGUSER=shop', 'PGPASSWORD=open'] };
  await loadImage(cluster.lab, { name: 'pooled:latest', config, layers }, ['h1']);
  await cluster.swarm(
    ...['service', 'create', '--detach', '--no-resolve-image', '--name', 'pooled', '--network', 'shop_default'],
    ...['--constraint', 'node.hostname==h1', '--restart-condition', 'none'],
    ...['--publish', `published=${PORT},target=80,mode=host`, 'pooled'],
  );
}

/**
 * Fails over while each connection of the pool silently waits for an answer. The primary's host stays away until the app
 * serves again. Returns the pause of `failOver`, and the time from the strike until then, in milliseconds.
 */
export async function failOverBusyPool(bank: Bank, strike: Strike): Promise<{ writes: number; app: number }> {
  const { cluster } = bank;
  const clock = new SystemClock();
  const visit = (seconds: number, ...flags: string[]) =>
    cluster.lab.exec('h1', ['curl', '--silent', ...flags, `http://${cluster.address('h1')}:${PORT}/${seconds}`]);
  const serves = () => asSoonAs('the app serves', async () => (await visit(0, '--fail')).code === 0, { everyMs: 100 });
  let app = 0;
  const writes = await failOver(bank, async (_, host) => {
    await serves();
    const waiting = Promise.all(Array.from({ length: POOL_SIZE }, () => visit(86_400)));
    await until('all connections are busy', async () => Number(await bank.sql(BUSY)) === POOL_SIZE);
    const begun = clock.monotonic();
    const undo = await strike(bank, host);
    await serves();
    app = clock.monotonic() - begun;
    for (const { stdout } of await waiting) assert.match(stdout, /ECONNRESET/);
    return undo;
  });
  return { writes, app };
}
