// Tier: rest
/** Failovers of mixed kinds, one after the other. SWARM_FAILOVERS says how many, and SWARM_POSTGRES=18 on what. */
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { chapters } from '../chapters.js';
import { Bank } from './bank.js';
import { failOver, STRIKES } from './failovers.js';

const KINDS = Object.entries(STRIKES);
const COUNT = Number(process.env['SWARM_FAILOVERS'] ?? KINDS.length);

test('standby: failovers in a row lose no confirmed row', async (t) => {
  const bank = await Bank.open(t, process.env['SWARM_POSTGRES'] === '18' ? 18 : 15);
  if (!bank) return;
  const chapter = chapters(t);
  for (let at = 0; at < COUNT; at++) {
    const [name, strike] = must(KINDS[at % KINDS.length], 'a kind of failover');
    await chapter(`${at + 1}: after ${name}`, async () => {
      t.diagnostic(`${name}: no writes for ${(await failOver(bank, strike)).toFixed(0)} ms`);
    });
  }
  t.diagnostic(`${bank.confirmed().length} confirmed rows`);
});
