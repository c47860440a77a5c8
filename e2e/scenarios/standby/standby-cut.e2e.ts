// Tier: promises
// Promise: The swarm survives the loss of a host
// Failure: the primary's host is cut off, while a client on it still writes
import assert from 'node:assert/strict';
import test from 'node:test';
import { chapters } from '../chapters.js';
import { Bank } from './bank.js';
import { STRIKES } from './failovers.js';
import { BY_VOLUME_CP, switchesOverAfterOlderData } from './older-data.js';
import { createPooledApp, failOverBusyPool } from './pooled-app.js';

test('standby: it takes over with every confirmed row', async (t) => {
  const bank = await Bank.open(t, 15);
  if (!bank) return;
  const chapter = chapters(t);

  await chapter('after "volume cp --replace" has put older data into the primary', () =>
    switchesOverAfterOlderData(bank, BY_VOLUME_CP),
  );

  await chapter('from a primary that is cut off, and an app whose pool waits for it serves again', async () => {
    await createPooledApp(bank);
    await failOverBusyPool(bank, STRIKES['a cut link']);
    await bank.isProtected();
    assert.equal(await bank.sql('SELECT sync_state FROM pg_stat_replication'), 'sync');
  });
});
