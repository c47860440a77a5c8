import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { toImageCopyName } from '../../model/image/pulled.js';
import { setUp } from '../testing/task.js';

const image = `shop.example/web:1@sha256:${'1'.repeat(64)}`;
const registry_auth = Buffer.from('{"password":"expired"}').toString('base64url');
const spec = { container_spec: { image, pull_options: { registry_auth } } };

test('after one failed pull, a task waits for a copy, which a task without that right does not use', async () => {
  const { clock, engine, statuses, run } = setUp({});
  run({ id: 'own', expects_image: true, spec });
  await clock.advance(MINUTE);
  assert.deepEqual([statuses.last('own')?.reason_code, engine.pulls.length], ['awaits_image', 1]);
  engine.images.set(toImageCopyName(image), {});
  run({ id: 'other', spec });
  await clock.advance(MINUTE);
  assert.deepEqual([statuses.last('own')?.state, statuses.last('other')?.state], ['running', 'rejected']);
});

for (const [detail, code] of [
  ['unauthorized: authentication required', 'login_refused'],
  ['write /layer: no space left on device', 'no_room_for_image'],
  ['manifest unknown', ''],
] as const)
  test(`without a copy, a task is rejected with "${detail}" and its code`, async () => {
    const { clock, engine, statuses, run } = setUp({});
    engine.pullImage = () => Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail }));
    const runner = run({ expects_image: true, spec });
    await clock.advance(MINUTE);
    runner.update({ ...runner.task, expects_image: false });
    await clock.advance(MINUTE);
    const { state, err, reason_code } = statuses.last('t1') ?? {};
    assert.deepEqual([state, err, reason_code], ['rejected', `No such image: ${image}: ${detail}`, code]);
  });

test("without a registry, a task takes its node's own image of that tag only if no copy comes", async () => {
  const { clock, engine, statuses, run } = setUp({});
  const detail = 'dial tcp 192.0.2.1:443: connect: connection refused';
  engine.pullImage = () => Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail }));
  engine.images.set('shop.example/web:1', {});
  const runner = run({ expects_image: true, spec });
  await clock.advance(MINUTE);
  assert.equal(statuses.last('t1')?.reason_code, 'awaits_image');
  runner.update({ ...runner.task, expects_image: false });
  await clock.advance(MINUTE);
  const { state, err, reason_code } = statuses.last('t1') ?? {};
  assert.deepEqual([state, err, reason_code], ['running', '', '']);
});
