import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { makeConfig, makeNetwork, makeNode, makeSecret, makeService, makeTask } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { filterNodes } from './filters.js';
import { resolveConfig, resolveNetwork, resolveNode, resolveSecret, resolveService, resolveTask } from './resolve.js';

test('a node that has a name is found by its hostname as well', async () => {
  const node = (id: string, hostname: string, name: string) =>
    ({ action: 'create', kind: 'node', object: makeNode({ id, description: { hostname }, spec: { name } }) }) as const;
  const { view } = await storeWith(new SimClock(0), [node('n1', 'host-1', 'special'), node('n2', 'host-2', 'host-3')]);
  const found = ['special', 'host-1', 'host-3', 'host-2'].map((ref) => resolveNode(view, ref).id);
  assert.deepEqual(found, ['n1', 'n1', 'n2', 'n2']);
  const listed = filterNodes(view.nodes.values(), { filters: { name: { values: ['host-1'] } } });
  assert.deepEqual(
    listed.map(({ id }) => id),
    ['n1'],
  );
});

test('an ambiguous reference to nodes shows their states: one may be the dead node of a reinstalled host', async () => {
  const node = (id: string, state: 'ready' | 'down') =>
    ({
      action: 'create',
      kind: 'node',
      object: makeNode({ id, description: { hostname: 'h2' }, status: { state } }),
    }) as const;
  const { view } = await storeWith(new SimClock(0), [node('ovlp', 'ready'), node('ovkek', 'down')]);
  const message = (ref: string, ids: string) =>
    `node ${ref} is ambiguous (2 matches found): use an id in place of it: ${ids}`;
  assert.throws(() => resolveNode(view, 'h2'), { message: message('h2', 'ovlp (Ready), ovkek (Down)') });
  assert.throws(() => resolveNode(view, 'ov'), { message: message('ov', 'ovlp (h2, Ready), ovkek (h2, Down)') });
});

test('a misspelled name is answered with the right one, for every kind of object', async () => {
  const { view } = await storeWith(new SimClock(0), [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', description: { hostname: 'host-1' } }) },
    { action: 'create', kind: 'service', object: makeService({ id: 's1', spec: { name: 'shop_web' } }) },
    { action: 'create', kind: 'network', object: makeNetwork({ id: 'o1', spec: { name: 'front' } }) },
    { action: 'create', kind: 'secret', object: makeSecret({ id: 'k1', spec: { name: 'password' } }) },
    { action: 'create', kind: 'config', object: makeConfig({ id: 'c1', spec: { name: 'nginx.conf' } }) },
    { action: 'create', kind: 'task', object: makeTask({ id: 't1', service_id: 's1', service_name: 'web', slot: 1 }) },
  ]);
  const cases = [
    [() => resolveNode(view, 'hots-1'), 'node hots-1 not found: did you mean "host-1"?'],
    [() => resolveNode(view, 'host-2'), 'node host-2 not found'],
    [() => resolveService(view, 'shop_wbe'), 'service shop_wbe not found: did you mean "shop_web"?'],
    [() => resolveService(view, 'web'), 'service web not found: did you mean "shop_web"?'],
    [() => resolveNetwork(view, 'fornt'), 'network fornt not found: did you mean "front"?'],
    [() => resolveSecret(view, 'pasword'), 'secret pasword not found: did you mean "password"?'],
    [() => resolveConfig(view, 'ngnix.conf'), 'config ngnix.conf not found: did you mean "nginx.conf"?'],
    [() => resolveTask(view, 'wbe.1'), 'task wbe.1 not found: did you mean "web.1"?'],
  ] as const;
  for (const [find, message] of cases) assert.throws(find, { code: 'NOT_FOUND', message });
});
