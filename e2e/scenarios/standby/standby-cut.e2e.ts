// Tier: promises
// Promise: PostgreSQL survives the loss of its host
// Failure: the primary's host is cut off, while a client on it still writes
import assert from 'node:assert/strict';
import test from 'node:test';
import { Bank } from './bank.js';
import { failOver, STRIKES } from './failovers.js';

test('standby: it takes over from a primary that is cut off, with every confirmed row', async (t) => {
  const bank = await Bank.open(t, 15);
  if (!bank) return;
  await failOver(bank, STRIKES['a cut link']);
  await bank.isProtected();
  assert.equal(await bank.sql('SELECT sync_state FROM pg_stat_replication'), 'sync');
});
