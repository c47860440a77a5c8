import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import type { StoreView } from '../../store/types.js';
import { newNode } from '../../testing/dispatcher.js';
import { storeWith } from '../../testing/store.js';
import { StatusWriter } from './status-writer.js';

test('status writer: reports of attached containers that share a transaction read the stored tasks once', async () => {
  const ids = Array.from({ length: 10 }, (_, at) => `n${at}`);
  const store = await storeWith(
    new SimClock(0),
    ids.map((id) => newNode(id)),
  );
  let reads = 0;
  const counted = (view: StoreView): StoreView =>
    new Proxy(view, {
      get(target, key) {
        if (key === 'tasks') reads++;
        return Reflect.get(target, key) as unknown;
      },
    });
  const update: typeof store.update = (decide) => store.update((view) => decide(counted(view)));
  const writer = new StatusWriter(Object.assign(Object.create(store) as typeof store, { update }), silentLog);
  const container = { network_id: 'open', name: 'shell', aliases: [] };
  await Promise.all(
    ids.map((id, at) => {
      const own = { container_id: id, mac: `0a:00:00:00:00:0${at}`, addresses: [`fd00::${at}`] };
      return writer.writeNodePatch(id, { attached: [{ ...container, ...own }] });
    }),
  );
  assert.deepEqual(
    ids.map((id) => store.view.nodes.get(id)?.attached.length),
    ids.map(() => 1),
  );
  assert.equal(reads, 1);
});
