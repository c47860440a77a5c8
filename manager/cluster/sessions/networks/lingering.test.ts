import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '../../../../lib/limits.js';
import { makeNetwork, makeService, makeTask } from '../../../../proto/objects.js';
import type { StoreChange } from '../../../store/types.js';
import { change, cluster } from '../../../testing/dispatcher.js';

const NETWORK = makeNetwork({
  id: '7',
  spec: { name: 'public' },
  state: { vni: 7, ipam: [{ subnet: '10.0.7.0/24' }] },
});
const service = (id: string, labels: Record<string, string>): StoreChange => ({
  action: 'create',
  kind: 'service',
  object: makeService({ id, spec: { name: id, labels } }),
});
const task = (id: string, service_id: string): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({
    id,
    service_id,
    node_id: 'n1',
    status: { state: 'running' },
    desired_state: 'running',
    networks: [{ network_id: NETWORK.id, addresses: [] }],
  }),
});

test('lingering: a task behind Traefik serves until Traefik has requested the list again, if others can replace it', async () => {
  const { dispatcher, store, join, clock } = await cluster(
    { action: 'create', kind: 'network', object: NETWORK },
    service('site', { 'traefik.enable': 'true' }),
    service('plain', {}),
  );
  const agent = await join('n1');
  await store.update(() => [task('a', 'site'), task('b', 'site'), task('c', 'plain'), task('d', 'plain')]);
  const acknowledge = (): void => {
    const sequence = agent.got.findLast(({ assignments }) => assignments)?.assignments?.sequence ?? 0;
    agent.session.receive({ network_ack: { sequence: Number(sequence), err: '' } });
  };
  const stopAfter = async (id: string): Promise<number> => {
    await change(store, id, { desired_state: 'shutdown' });
    acknowledge();
    const since = clock.monotonic();
    while (!agent.assignments.some((each) => each.endsWith(`+${id}:shutdown`))) {
      agent.session.receive({ heartbeat: {} });
      await clock.advance(limits.endpoint_settle_ms);
    }
    return clock.monotonic() - since;
  };
  assert.equal(await stopAfter('c'), limits.endpoint_settle_ms);
  assert.equal(await stopAfter('a'), limits.endpoint_linger_ms);
  assert.equal(await stopAfter('b'), limits.endpoint_settle_ms, 'the last one: nobody else could serve');
  await dispatcher.stop();
});
