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

for (const [reason_code, advice] of [
  ['login_refused', /"docker login shop\.example", and then "swarm service update --with-registry-auth web"/],
  ['no_room_for_image', /"swarm image prune --all"/],
] as const)
  test(`the alert about a task with the reason ${reason_code} names the remedy`, async () => {
    const world = await AlertWorld.start();
    const task_template = {
      container_spec: { image: 'shop.example/web' },
      restart_policy: { condition: 'none' },
    } as const;
    await world.addService('web', { task_template });
    await world.pass(MINUTE);
    for (const task of [...world.store.view.tasks.values()]) await world.fail(task, { state: 'rejected', reason_code });
    await world.pass(5 * MINUTE);
    assert.match(world.notices[0]?.text ?? '', advice);
  });
