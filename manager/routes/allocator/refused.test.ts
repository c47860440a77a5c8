/** The allocator's loop when the store refuses its decisions. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { ServiceInput } from '../../../proto/gen/swarm/v1/Service.js';
import { makeNetwork, makeService } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { Allocator } from './allocator.js';

/** Starts an allocator, and lets it finish. Returns a function for the number of ports that a service has. */
async function started(store: Store, clock: SimClock) {
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const allocator = new Allocator({ store, clock, random: new SeededRandom(1), log: silentLog, onFatal });
  allocator.start();
  await clock.advance(0);
  const portsOf = (id: string) => store.view.services.get(id)?.endpoint?.ports.length;
  return { allocator, portsOf };
}

test('a service gets what it needs once the service that might have taken its port back can no longer do so', async () => {
  const clock = new SimClock();
  const endpoint_spec = { ports: [{ target_port: 80, published_port: 80 }] };
  const update_config = { failure_action: 'rollback' } as const;
  const web = makeService({
    id: 'web',
    spec: { name: 'web', update_config },
    previous_spec: { name: 'web', endpoint_spec },
  });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'network', object: makeNetwork({ id: 'mesh', spec: { name: 'mesh', ingress: true } }) },
    { action: 'create', kind: 'service', object: web },
    { action: 'create', kind: 'service', object: makeService({ id: 'proxy', spec: { name: 'proxy', endpoint_spec } }) },
  ]);
  const change = (over: Partial<typeof web>): Promise<void> =>
    store.update((view) => [
      { action: 'update', kind: 'service', object: { ...must(view.services.get('web'), 'web'), ...over } },
    ]);
  await change({
    update_status: {
      state: 'updating',
      started_at: '',
      completed_at: '',
      message: '',
      undated: false,
      reason_code: '',
      awaited_services: [],
      canary: null,
    },
  });
  const { allocator, portsOf } = await started(store, clock);
  assert.equal(portsOf('proxy'), undefined);
  await change({ previous_spec: null });
  await clock.advance(0);
  assert.equal(portsOf('proxy'), 1);
  await allocator.stop();
});

test('a service whose write is refused does not block others', async () => {
  const clock = new SimClock();
  const endpoint_spec = { ports: [{ target_port: 80, published_port: 80 }] };
  const services: ServiceInput[] = [
    {
      id: 'web',
      spec: { name: 'web', update_config: { failure_action: 'rollback' } },
      previous_spec: { endpoint_spec },
    },
    { id: 'proxy', spec: { name: 'proxy', endpoint_spec } },
    { id: 'shop', spec: { name: 'shop', endpoint_spec: { ports: [{ target_port: 80, published_port: 81 }] } } },
  ];
  const store = await storeWith(clock, [
    { action: 'create', kind: 'network', object: makeNetwork({ id: 'mesh', spec: { name: 'mesh', ingress: true } }) },
    ...services.map((input) => ({ action: 'create', kind: 'service', object: makeService(input) }) as const),
  ]);
  const status: Service['update_status'] = {
    state: 'updating',
    started_at: '',
    completed_at: '',
    message: '',
    undated: false,
    reason_code: '',
    awaited_services: [],
    canary: null,
  };
  await store.update((view) => [
    { action: 'update', kind: 'service', object: { ...must(view.services.get('web'), 'web'), update_status: status } },
  ]);
  const { allocator, portsOf } = await started(store, clock);
  assert.deepEqual([portsOf('proxy'), portsOf('shop')], [undefined, 1]);
  await allocator.stop();
});
