import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { makeNetwork, makeService, makeTask } from '../../../proto/objects.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { AddressTable } from './address-table.js';

const task = (host: number): StoreChange => {
  const networks = [{ network_id: 'n', addresses: [`10.0.0.${host}/29`] }];
  const object = makeTask({
    id: `t${host}`,
    service_id: 'web',
    desired_state: 'running',
    status: { state: 'running' },
    networks,
  });
  return { action: 'create', kind: 'task', object };
};

test('address table: commits count once, at whichever step of the loading they arrive', async () => {
  const state = { vni: 4096, ipam: [{ subnet: '10.0.0.0/29', gateway: '10.0.0.1' }] };
  const network: StoreChange = { action: 'create', kind: 'network', object: makeNetwork({ id: 'n', state }) };
  const service: StoreChange = { action: 'create', kind: 'service', object: makeService({ id: 'web' }) };
  for (let steps = 0; steps <= 5; steps++) {
    const store = await storeWith(new SimClock(), [network, service, task(2), task(3)]);
    const table = new AddressTable(store.view);
    store.watch(({ events }) => events.forEach((event) => table.apply(event)));
    for (let step = 0; step < steps; step++) table.loading.next();
    await store.update((view) => [
      { action: 'remove', kind: 'task', object: must(view.tasks.get('t3'), 't3') },
      task(5),
    ]);
    runToCompletion(table.loading);
    assert.deepEqual([...must(table.getPools('n')[0], 'a pool').listFreeOffsets()], [6, 3, 4], `after ${steps} steps`);
  }
});
