import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, SimClock } from '../../../lib/clock.js';
import { makeNode } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { ListenerFinder } from './listener-finder.js';

/** The node `old` does not tell all its ports, and `silent` does not answer. */
async function createSwarm(programs: Record<string, string[]>) {
  const clock = new SimClock();
  const nodes = Object.keys(programs).map((id) => makeNode({ id, description: { hostname: id } }));
  const { view } = await storeWith(
    clock,
    nodes.map((object) => ({ action: 'create', kind: 'node', object })),
  );
  const asked: string[] = [];
  const finder = new ListenerFinder({
    view,
    clock,
    query: async (id, wanted) => {
      asked.push(id);
      const ports = [...(programs[id] ?? [])];
      const listeners = ports
        .filter((port) => wanted.includes(port))
        .map((port) => ({ port, address: '', program: '' }));
      return id === 'silent' ? undefined : { listeners, listening_ports: id === 'old' ? null : { ports } };
    },
  });
  const find = async (port: string) => {
    const { listeners } = await finder.find({ ports: [port] });
    return { asked: asked.splice(0), found: listeners.map(({ hostname }) => hostname) };
  };
  return { clock, find };
}

test('listeners: just after all nodes have answered, only those that had the port are asked', async () => {
  const programs = { h1: ['tcp/22'], h2: ['tcp/22', 'tcp/80'] };
  const { find } = await createSwarm(programs);
  assert.deepEqual(await find('tcp/1'), { asked: ['h1', 'h2'], found: [] });
  assert.deepEqual(await find('tcp/2'), { asked: [], found: [] });
  assert.deepEqual(await find('tcp/80'), { asked: ['h2'], found: ['h2'] });
  programs.h2.pop();
  assert.deepEqual(await find('tcp/80'), { asked: ['h2'], found: [] });
});

test('listeners: a program that has just started is found by a later request', async () => {
  const programs = { h1: ['tcp/22'], h2: ['tcp/22'] };
  const { clock, find } = await createSwarm(programs);
  await find('tcp/1');
  await clock.advance(MINUTE);
  programs.h1.push('tcp/80');
  assert.deepEqual((await find('tcp/80')).found, ['h1']);
});

test('listeners: a node that has not told its ports is always asked', async () => {
  const { find } = await createSwarm({ h1: [], old: ['tcp/80'], silent: [] });
  await find('tcp/1');
  assert.deepEqual(await find('tcp/80'), { asked: ['old', 'silent'], found: ['old'] });
});
