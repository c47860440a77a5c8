import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { makeCluster } from '../../../proto/objects.js';
import { cluster } from '../../testing/dispatcher.js';

/** A node with a minute of `down_after`, which falls silent now. */
async function distant() {
  const scene = await cluster();
  const agent = await scene.join('n1');
  const node = () => must(scene.store.view.nodes.get('n1'), 'n1');
  const set = (down_after: number) =>
    scene.store.update(() => [
      { action: 'update', kind: 'node', object: { ...node(), spec: { ...node().spec, down_after } } },
    ]);
  const after = async (seconds: number): Promise<string> => {
    await scene.clock.advance(seconds * 1000);
    return `${node().status.state} ${node().status.reason_code}`.trim();
  };
  await set(60e9);
  return { ...scene, agent, set, after };
}

test('down-after: a silent node is unreachable until then, and gets the whole time again after a return', async () => {
  const { after, join } = await distant();
  assert.equal(await after(4), 'ready unreachable');
  assert.equal(await after(55), 'ready unreachable');
  await join('n1');
  assert.equal(await after(1), 'ready');
  assert.equal(await after(58), 'ready unreachable');
  assert.equal(await after(3), 'down no_heartbeat');
});

test('down-after: a new leader waits too, until the setting is removed', async () => {
  const { after, dispatcher, set } = await distant();
  await after(10);
  await dispatcher.stop();
  dispatcher.start();
  assert.equal(await after(55), 'ready unreachable');
  await set(0);
  assert.equal(await after(1), 'down no_heartbeat');
});

test('down-after: a node that says that its engine has stopped is not waited for', async () => {
  const { after, agent } = await distant();
  agent.session.receive({
    farewell: { why: 'its container engine does not answer', returns: false, leaves: false, keeps_containers: false },
  });
  agent.session.onClose();
  assert.equal(await after(4), 'down farewell');
});

test("down-after: the swarm's time applies to a node that has none of its own", async () => {
  for (const [own, seconds] of [
    [0, 15],
    [5e9, 5],
    [60e9, 60],
  ] as const) {
    const { after, set, store } = await distant();
    const object = makeCluster({ id: 'swarm', spec: { down_after: 15e9 } });
    // If n2 ran out of time too, the rate limit would delay both evictions.
    await store.update(({ nodes }) => [
      { action: 'create', kind: 'cluster', object },
      { action: 'remove', kind: 'node', object: must(nodes.get('n2'), 'n2') },
    ]);
    await set(own);
    assert.equal(await after(seconds - 1), 'ready unreachable');
    assert.equal(await after(3), 'down no_heartbeat');
  }
});
