/** Restores to a moment, of methods that keep no log. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, formatRfc3339 } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeService, makeStackRevision } from '../../../proto/objects.js';
import type { StackRevision } from '../../../proto/types.js';
import { BackupWorld } from './testing/backup-world.js';

/** Makes a backup of this text, and returns a moment an hour later. */
async function backUp(world: BackupWorld, text: string): Promise<string> {
  world.nodes.data.set('h1:data', text);
  await world.backUp();
  await world.pass(HOUR);
  return formatRfc3339(world.cluster.clock.now());
}

async function release({ cluster }: BackupWorld, number: number, cause: StackRevision['cause']): Promise<void> {
  const service = cluster.view.services.get('db')!;
  const object = makeService({ ...service, spec: { ...service.spec, labels: { [STACK_LABEL]: 'shop' } } });
  await cluster.write({ action: 'update', kind: 'service', object });
  const revision = makeStackRevision({ id: `shop.${number}`, stack: 'shop', number, cause });
  await cluster.write({ action: 'create', kind: 'stack_revision', object: revision });
}

test('moment: it takes the last backup before, and says so', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  await backUp(world, 'first');
  const at = await backUp(world, 'second');
  await world.pass(HOUR);
  await backUp(world, 'third');
  const result = await world.restore({ replace: true, backup: { at } });
  assert.match(result, /from the backup aaaaaaa2 .*\. That is the last one before 2026-01-01T02:00:20Z\./);
  assert.equal(world.nodes.data.get('h1:data'), 'second');
});

test('moment: one before all backups is refused before the question, with the time of the first', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  await backUp(world, 'first');
  await assert.rejects(
    world.restore({ backup: { at: '2025-12-31T23:00:00+01:00' } }),
    /no complete backup of data from before 2025-12-31T22:00:00Z\. The first one is from 2026-01-01T00:00:0\dZ/,
  );
  await assert.rejects(world.restore({ backup: { at: 'noon' } }), { code: 'INVALID_FIELD' });
  await assert.rejects(world.restore({ backup: { at: '2026-01-01' }, before_revision: 1 }), { code: 'USAGE' });
});

test('moment: a revision means the time at which it was stored, also for a copy in another volume', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  await release(world, 1, 'found');
  await backUp(world, 'before');
  await release(world, 2, 'deployed');
  await backUp(world, 'migrated');
  await assert.rejects(
    world.restore({ before_revision: 3 }),
    /stack shop has no revision 3. Available revisions: 1, 2/,
  );
  await assert.rejects(world.restore({ before_revision: 1 }), /no deploy has made revision 1/);
  await assert.rejects(world.restore({ ref: 'copy', before_revision: 2 }), /no service uses it/);
  await world.restore({ ref: 'copy', node: 'h2', before_revision: 2, backup: { volume_id: 'data' } });
  assert.deepEqual(Object.fromEntries(world.nodes.data), { 'h1:data': 'migrated', 'h2:copy': 'before' });
});
