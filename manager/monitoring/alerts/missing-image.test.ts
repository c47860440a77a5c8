import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { AlertWorld } from '../../testing/alerts.js';

for (const [image, isSuspect] of [
  ['swarm.internal/shop/web:2', false],
  ['wbe:2', true],
] as const)
  test(`the alert about the missing image ${image} ${isSuspect ? 'names' : 'does not name'} the last change`, async () => {
    const world = await AlertWorld.start();
    await world.addService('web', { task_template: { container_spec: { image, never_pull: true } } });
    await world.pass(MINUTE);
    await world.setNode('n1', { images: [{ name: image, presence: 'unobtainable' }] });
    await world.pass(3 * MINUTE);
    assert.deepEqual(world.messages, ['firing: the image of web is missing']);
    assert.equal(world.notices[0]?.text.includes(' before, '), isSuspect);
  });
