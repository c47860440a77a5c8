// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { outliveReceiver } from './archive-faults.js';
import { ArchivedShop } from './archived-shop.js';

test("archive: a receiver that is away does not fill the database's disk, and a base backup ends the gap", async (t) => {
  const shop = await ArchivedShop.up(t, 1, [postgresImage()]);
  if (!shop) return;
  await shop.deploy({ image: 'postgres:15', mount: postgresFolders(15).volume });
  const database = await shop.place();
  await outliveReceiver(shop);
  assert.deepEqual(await shop.place(), database);
});
