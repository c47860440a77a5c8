import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listOverlayWarnings } from './overlay.js';

const createSpec = (variable: string, { target = 'shop_default', publishes = false } = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'grid',
    task_template: { container_spec: { env: [variable] }, networks: [{ target }] },
    endpoint_spec: { ports: publishes ? [{ target_port: 80, publish_mode: 'ingress' }] : [] },
  });
const warn = (spec: ServiceSpec, before: ServiceSpec | null = null): string =>
  listOverlayWarnings({ services: [{ spec, before }] }).join('\n');

test('overlay: a service that gets a multicast address is told once', () => {
  const spec = createSpec('GROUP=udp://239.1.2.3:5701');
  assert.match(warn(spec), /^grid: .*multicast does not reach other nodes/);
  assert.equal(warn(spec, spec), '');
  assert.equal(warn(createSpec('GROUP=239.1.2.3', { target: 'host' })), '');
  for (const value of ['224.0.0.0/4', '10.224.0.1', '223.1.2.3', '240.1.2.3', 'v230.1.2.3'])
    assert.equal(warn(createSpec(`A=${value}`)), '', value);
});

test('overlay: eth0 and the address of the host name matter only in the ingress network', () => {
  const [closed, published] = [createSpec('BIND=eth0'), createSpec('BIND=eth0', { publishes: true })];
  assert.equal(warn(closed), '');
  assert.match(warn(published, closed), /^grid: the settings name eth0/);
  assert.equal(warn(createSpec('RUN=serve $(hostname -i)')), '');
  assert.match(warn(createSpec('RUN=serve $(hostname -i)', { publishes: true })), /Set "hostname"/);
  assert.equal(warn(createSpec('BIND=veth01', { publishes: true })), '');
});
