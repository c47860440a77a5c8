import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Lab } from '../e2e/lab/lab.js';
import { measureLoss } from './postgres/loss.js';
import { measureRate } from './postgres/rate.js';
import { Shop } from './postgres/shop.js';

/*
 * Measures the backup method `postgres`: `npm run bench:postgres -- [rate] [loss] --seconds 30 --rounds 2 --mib 1024`.
 * Default: both steps, with PostgreSQL 15. `--version 18` needs micromamba.
 *
 * Uses three lab hosts: a manager with the clients, and two workers. The target is a folder on the machine's disk. All
 * share the machine's cores and disk, so the receiver and restic take from the database what real hosts would not.
 *
 * rate: pgbench with 4 clients, against two databases on one host. One has our method. The other has only a
 * `pg_receivewal --synchronous` with a slot, on the host of our receiver. Their rounds alternate as A B B A. After ours,
 * the next round waits until the target has the log, so that our work does not slow the other. Aim: 90%.
 *
 * loss: a database of `--mib` gets a base backup, and then `--seconds` of pgbench. Another client commits a row each
 * 10 ms, and notes those that are confirmed. Then the host loses power. The loss is the time from the last restored row
 * to the last confirmed one. Aim: 1 s. The restore's time runs from its command until a client writes again. Aim: 60 s.
 *
 * Exit code 1 if an aim is missed. The machine must be idle.
 */

const STEPS = ['rate', 'loss'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '30' },
    rounds: { type: 'string', default: '2' },
    mib: { type: 'string', default: '1024' },
    version: { type: 'string', default: '15' },
  },
});
const steps = positionals.length > 0 ? positionals : STEPS;
if (!steps.every((step) => STEPS.includes(step))) throw new Error(`the steps are ${STEPS.join(' and ')}`);
if (!['15', '18'].includes(values.version)) throw new Error('the versions are 15 and 18');
const [seconds, rounds, mib] = [Number(values.seconds), Number(values.rounds), Number(values.mib)];

const folder = mkdtempSync(join(tmpdir(), 'swarm-bench-postgres-'));
const lab = await Lab.up({ name: `postgres-${process.pid}`, hosts: 3, owned: true });
try {
  const shop = await Shop.open(lab, folder, values.version === '18' ? 18 : 15);
  const met = [
    !steps.includes('rate') || (await measureRate(shop, { seconds, rounds })),
    !steps.includes('loss') || (await measureLoss(shop, { seconds, mib })),
  ];
  process.exitCode = met.every(Boolean) ? 0 : 1;
} finally {
  await lab.down();
  rmSync(folder, { recursive: true, force: true });
}
