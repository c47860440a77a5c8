import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { setUp } from '../testing/task.js';

test('a task whose image was pruned waits for a copy, but not for ever, nor when managers have none', async () => {
  const { clock, engine, statuses, run } = setUp({});
  const ids = ['copied', 'lost', 'forgotten'];
  const [, lost] = ids.map((id) =>
    run({ id, expects_image: true, spec: { container_spec: { image: id, never_pull: true } } }),
  );
  const states = () => ids.map((id) => statuses.last(id)?.state);
  await clock.advance(MINUTE);
  assert.match(statuses.last('copied')?.err ?? '', /was removed from this node/);
  engine.images.set('copied', {});
  lost?.update({ ...lost.task, expects_image: false });
  await clock.advance(MINUTE);
  assert.deepEqual(states(), ['running', 'rejected', 'preparing']);
  await clock.advance(limits.image_regain_ms);
  assert.deepEqual(states(), ['running', 'rejected', 'rejected']);
});
