import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { sleep } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { describeStackOperationProgress } from '../../../model/stack/operation-text.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

test('a backup shows how far its image is read and stored', async () => {
  const world = await SetWorld.open();
  const { clock, store } = world.cluster;
  const task_template = { container_spec: { image: 'own:1', never_pull: true } };
  const labels = { [STACK_LABEL]: 'shop' };
  await world.cluster.deployAll({ shop_own: { labels, stack_backup: { target: 'vault' }, mounts: [], task_template } });

  async function* read(): AsyncGenerator<Buffer> {
    for (let piece = 0; piece < 2; piece++) {
      yield Buffer.alloc(1024);
      await sleep(clock, 5000);
    }
  }
  const entries: { config: string }[] = [];
  const fromManager = async (_own: unknown, _name: string, _signal: unknown, onBytes: (count: number) => void) => {
    for await (const { length } of read()) onBytes(length);
    entries.push({ config: JSON.stringify({ rootfs: { diff_ids: [`sha256:${'a'.repeat(64)}`] } }) });
  };
  const on = (_node: string, _signal: unknown, use: () => Promise<void>) => use();
  const layerSupply = { withNode: on, options: { layers: { find: () => ({ size: 2048 }), read } } };
  Object.assign(world.cache, { listComplete: () => entries, fetchFromManager: fromManager, layerSupply });

  const seen = new Set<string>();
  store.watch(() => {
    const { operation } = world.record();
    if (operation?.progress) seen.add(describeStackOperationProgress(operation));
  });
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual(
    [...seen],
    [
      'reading the image own:1 (1KiB)',
      'reading the image own:1 (2KiB)',
      'storing the images (1KiB of 2KiB)',
      'storing the images (2KiB of 2KiB)',
    ],
  );
  assert.equal(world.record().history.at(-1)?.progress, null);
});
