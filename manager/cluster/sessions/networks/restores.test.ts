import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../../lib/clock.js';
import type { NetworkChanges } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import { getCodec } from '../../../../proto/messages.js';
import { makeService, makeVolume } from '../../../../proto/objects.js';
import { makeStackBackup, makeStackOperation } from '../../../../proto/stack-backup-objects.js';
import type { StackOperation } from '../../../../proto/types.js';
import type { StoreChange } from '../../../store/types.js';
import { newNode } from '../../../testing/dispatcher.js';
import { apply, emptyRecords, network } from '../../../testing/networks.js';
import { storeWith } from '../../../testing/store.js';
import { computeNodeRecords, NodeNetworkCursor } from './node-networks.js';
import { NetworkProjection } from './projection.js';

const changesCodec = getCodec<object, NetworkChanges>('NetworkChanges');
const ports = [{ target_port: 80, published_port: 8080, publish_mode: 'ingress' as const }];
const RESTORE = makeStackOperation({
  kind: 'restore',
  phase: 'copying',
  volumes: [{ id: 'data' }],
  services: [makeService({ spec: { task_template: { networks: [{ target: '7' }] }, endpoint_spec: { ports } } })],
});

test('restores: nodes have the networks of services that do not exist yet, until the restore ends', async () => {
  const store = await storeWith(new SimClock(), [
    ...[network('5', 5, true), network('8', 8), newNode('n1'), newNode('n2')],
    { action: 'create', kind: 'volume', object: makeVolume({ id: 'data', name: 'data', node_id: 'n1' }) },
    { action: 'create', kind: 'stack_backup', object: makeStackBackup({ id: 'shop' }) },
  ]);
  const projection = new NetworkProjection(store.view);
  const agents = ['n1', 'n2'].map((id) => ({
    id,
    sent: new NodeNetworkCursor(projection, id, ''),
    has: emptyRecords(),
  }));
  store.watch((commit) => {
    const { nodes } = projection.applyCommit(commit);
    for (const { id, sent } of agents) if (nodes.has(id)) sent.markStale();
  });
  const listNetworks = (): string[] =>
    agents.map(({ id, sent, has }) => {
      apply(has, changesCodec.decode(Buffer.concat(sent.takeDelta().fields)));
      assert.deepEqual(has, computeNodeRecords(new NetworkProjection(store.view), id));
      return [...has.networks.keys()].sort().join();
    });
  const setOperation = (operation: StackOperation | null) =>
    store.update(({ stackBackups }) =>
      [...stackBackups.values()].map((record): StoreChange => ({
        action: 'update',
        kind: 'stack_backup',
        object: { ...record, operation },
      })),
    );

  assert.deepEqual(listNetworks(), ['', '']);
  await setOperation(RESTORE);
  assert.deepEqual(listNetworks(), ['5', '5']);
  await store.update(() => [network('7', 7)]);
  assert.deepEqual(listNetworks(), ['5,7', '5'], 'a network may become usable after the restore has begun');
  await setOperation({ ...RESTORE, phase: 'starting' });
  assert.deepEqual(listNetworks(), ['5,7', '5']);
  await setOperation(null);
  assert.deepEqual(listNetworks(), ['', '']);
  await setOperation({ ...RESTORE, kind: 'test', phase: 'removing' });
  assert.deepEqual(listNetworks(), ['', '']);
});
