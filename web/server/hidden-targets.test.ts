/** The web UI's server reads the cluster with full rights, also for a tab of the role `view`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { writeNotes } from '../../manager/store/origin.js';
import { TimelineWorld } from '../../manager/testing/timeline.js';
import { makeBackupTarget, makeVolume } from '../../proto/objects.js';
import { apiOf, pageOn } from './testing/twins.js';

test('web UI: neither the summary nor the timeline has the address of a backup target, also after its removal', async (t) => {
  const world = await TimelineWorld.create();
  t.after(() => world.close());
  const { stream: timeline } = await world.start('h1');
  const message = 'the folder /mnt/hideout does not exist';
  const target = makeBackupTarget({ id: 'v', spec: { name: 'vault', address: '/mnt/hideout' } });
  const policy = { backup: { target: 'vault' } };
  const volume = makeVolume({ id: 'data', name: 'data', in_use: true, policy, backup_status: { failure: message } });
  await world.store.update(() => [
    { action: 'create', kind: 'backup_target', object: target },
    { action: 'create', kind: 'volume', object: volume },
  ]);
  await writeNotes(world.store, { type: 'managers_backup.failed', subject: { name: 'vault' }, facts: { message } });
  const viewer = await pageOn(t, world, apiOf(world, { timeline }))('view');
  const story = { subject: '', kind: '', since: '', until: '', most: 50 } as const;
  const hasFailure = (item: unknown): boolean => JSON.stringify(item).includes('does not exist');

  const summary = await viewer.ask('picture', {}, hasFailure);
  await world.store.update((view) => [
    { action: 'remove', kind: 'volume', object: must(view.volumes.get('data'), 'a volume') },
  ]);
  await world.store.update((view) => [
    { action: 'remove', kind: 'backup_target', object: must(view.backupTargets.get('v'), 'a target') },
  ]);
  for (const item of [summary, await viewer.ask('timeline.story', story, hasFailure)]) {
    assert.doesNotMatch(JSON.stringify(item), /hideout/);
    assert.match(JSON.stringify(item), /the folder \(target vault\) does not exist/);
  }
});
