import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { makeNodeDescription, makeService, makeTask } from '../../../proto/objects.js';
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

test("status writer: a node's start record is stored no later than the status that follows it, also behind a backlog", async () => {
  const others = Array.from({ length: limits.transaction_changes_max }, (_, at) => `n${at}`);
  const store = await storeWith(new SimClock(0), [
    ...['own', ...others].map((id) => newNode(id)),
    { action: 'create', kind: 'service', object: makeService({ id: 's', spec: { name: 'db' } }) },
    { action: 'create', kind: 'task', object: makeTask({ id: 't', service_id: 's', node_id: 'own' }) },
  ]);
  const recordsAtStatus: (number | undefined)[] = [];
  store.watch(({ events }) => {
    if (events.some(({ kind }) => kind === 'task'))
      recordsAtStatus.push(store.view.nodes.get('own')?.description?.write_records.length);
  });
  const writer = new StatusWriter(store, silentLog);
  await Promise.all([
    ...others.map((id) => writer.writeNodePatch(id, { status: { message: 'busy' } })),
    writer.writeNodePatch('own', { description: makeNodeDescription({ write_records: [{ service: 'db' }] }) }),
    writer.writeTaskStatus('own', 't', makeTask({ status: { state: 'failed' } }).status),
  ]);
  assert.deepEqual(recordsAtStatus, [1]);
});
