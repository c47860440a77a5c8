import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import { SimClock } from '../../lib/clock.js';
import { COPY_PUBLISHED_PORTS_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import type { ContainerDetails } from '../engine/engine.js';
import { RESPONSIVE_RUNTIME } from '../testing/builders.js';
import { FakeProbes } from '../testing/probes.js';
import { ListenerWatcher } from './listener-watch.js';

function watch(health: ContainerDetails['health'] = 'none', reports_listener = true, service_labels = {}) {
  const task = makeTask({ reports_listener, service_labels, networks: [{ addresses: ['10.0.0.2/24'] }] });
  const [clock, fake] = [new SimClock(), new FakeProbes()];
  fake.accepts = ({ port }) => port === 22;
  fake.listeners = () => [{ host: '127.0.0.11', port: 40_000 }];
  const reported: string[] = [];
  const deps = { runtime: RESPONSIVE_RUNTIME, clock, probes: fake.probes };
  const watcher: ListenerWatcher = new ListenerWatcher(deps, task.status, () => reported.push(watcher.status));
  watcher.start(task, { health, pid: 1 } as ContainerDetails);
  return { clock, fake, watcher, reported };
}

test('listener: it is awaited until the program listens on more than loopback', async () => {
  const { clock, fake, watcher, reported } = watch();
  await clock.advance(5_000);
  assert.deepEqual([watcher.status, reported], ['awaited', []]);
  fake.listeners = () => [{ host: '0.0.0.0', port: 3306 }];
  await clock.advance(5_000);
  assert.deepEqual(reported, ['open']);
});

test('listener: a program is silent after the time of a hold, until it listens after all', async () => {
  const { clock, fake, reported } = watch();
  await clock.advance(limits.route_hold_ms);
  assert.deepEqual(reported, ['silent']);
  fake.listeners = () => [{ host: '::', port: 3306 }];
  await clock.advance(limits.route_hold_ms);
  assert.deepEqual(reported, ['silent', 'open']);
});

test('listener: nothing is awaited with a health check, or if no route waits', () => {
  assert.deepEqual([watch('starting').watcher.status, watch('none', false).watcher.status], ['unknown', 'unknown']);
});

test('listener: a copy listens once all ports of its original accept', async () => {
  const { clock, fake, reported } = watch('none', true, { [COPY_PUBLISHED_PORTS_LABEL]: '22,3000' });
  fake.listeners = () => [{ host: '0.0.0.0', port: 22 }];
  await clock.advance(30_000);
  assert.deepEqual(reported, []);
  fake.accepts = () => true;
  await clock.advance(5_000);
  assert.deepEqual(reported, ['open']);
});
