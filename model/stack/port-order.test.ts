import assert from 'node:assert/strict';
import test from 'node:test';
import type { PortConfigInput } from '../../proto/gen/swarm/v1/PortConfig.js';
import { makeService, makeServiceSpec } from '../../proto/objects.js';
import { sortPortReleasersFirst } from './port-order.js';

const spec = (name: string, ports: (number | PortConfigInput)[], needs: string[] = []) =>
  makeServiceSpec({
    name,
    depends_on: needs.map((service) => ({ service })),
    task_template: { container_spec: { image: 'x' } },
    endpoint_spec: {
      ports: ports.map((port) => (typeof port === 'number' ? { published_port: port, target_port: 80 } : port)),
    },
  });
type Ports = (number | PortConfigInput)[];
const order = (services: Record<string, { before?: Ports; after: Ports; needs?: string[] }>): string[] =>
  sortPortReleasersFirst(
    Object.entries(services).map(([name, { before, after, needs }]) => ({
      current: before ? makeService({ id: name, spec: spec(name, before) }) : null,
      spec: spec(name, after, needs),
    })),
  ).map((one) => one.spec.name);

test('ports: a service that releases a port comes before the one that takes it, also in a chain', () => {
  assert.deepEqual(order({ a: { after: [1] }, b: { before: [2], after: [2] }, c: { before: [1], after: [] } }), [
    ...['c', 'a', 'b'],
  ]);
  const chain = { a: { before: [1], after: [2] }, b: { before: [2], after: [3] }, c: { before: [3], after: [4] } };
  assert.deepEqual(order(chain), ['c', 'b', 'a']);
  assert.deepEqual(order({ a: { after: [1] }, b: { before: [1], after: [1] } }), ['a', 'b'], 'a conflict is not ours');
});

test('ports: an exchange is refused, except in host mode and between different protocols', () => {
  assert.throws(() => order({ a: { before: [1], after: [2] }, b: { before: [2], after: [1] } }), {
    code: 'PORTS_SWAPPED',
    message: /^services a, b exchange published ports/,
  });
  const host = (published_port: number) => ({ published_port, target_port: 80, publish_mode: 'host' }) as const;
  assert.deepEqual(order({ a: { before: [host(1)], after: [host(2)] }, b: { before: [host(2)], after: [host(1)] } }), [
    ...['a', 'b'],
  ]);
  const kept = { a: { after: [1] }, b: { before: [host(1)], after: [host(1)] } };
  assert.deepEqual(order(kept), ['a', 'b'], 'a port that stays is not given up');
  const udp = { published_port: 1, target_port: 80, protocol: 'udp' } as const;
  assert.deepEqual(order({ a: { after: [udp] }, b: { before: [1], after: [] } }), ['a', 'b']);
});

test('ports: dependencies of a service that releases a port come before it, if possible', () => {
  const web = { before: [1], after: [] };
  const plain = { after: [] };
  assert.deepEqual(order({ proxy: { after: [1] }, cache: plain, web: { ...web, needs: ['cache'] } }), [
    ...['cache', 'web', 'proxy'],
  ]);
  const chain = {
    proxy: { after: [1] },
    db: plain,
    api: { after: [], needs: ['db'] },
    web: { ...web, needs: ['api'] },
  };
  assert.deepEqual(order(chain), ['db', 'api', 'web', 'proxy']);
  const circle = {
    proxy: { after: [1] },
    api: { after: [], needs: ['proxy'] },
    web: { ...web, needs: ['api', 'proxy'] },
  };
  assert.deepEqual(order(circle), ['api', 'web', 'proxy']);
  const two = { a: { after: [2] }, proxy: { after: [1] }, web: { before: [1, 2], after: [], needs: ['proxy'] } };
  assert.deepEqual(order(two), ['web', 'a', 'proxy'], 'no exchange of ports');
  const stopped = { proxy: { after: [1] }, web: { ...web, needs: ['db'] }, db: plain };
  assert.deepEqual(order(stopped), ['web', 'proxy', 'db'], 'what came after it stays there');
});
