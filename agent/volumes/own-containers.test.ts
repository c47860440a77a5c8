import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeEngine } from '../testing/volume-engine.js';

const HALF = 'com.docker.swarm.half-volume';

test('volumes: no label of an image removes a volume, and what an earlier version has left is removed', async (t) => {
  const engine = new FakeEngine(t);
  const ofImage = {
    loader: 'swarm-load-0123456789abcdefghijklmno',
    pin: 'swarm-pin-0123456789abcdefghijklmno',
    earlierPin: 'happy_turing',
    byHand: 'job-complete',
  };
  for (const [id, name] of Object.entries(ofImage)) {
    engine.make(`bank_${id}`, { file: 'data' });
    engine.leave(id, { [HALF]: `bank_${id}` });
    engine.names.set(id, name);
    engine.inheriting.add(id);
  }
  const before = engine.volumes();
  engine.make('copy-1', { file: 'half' });
  engine.leave('earlier', { [HALF]: 'copy-1' });
  engine.names.set('earlier', 'sad_hopper');

  await engine.removeLeft();
  assert.deepEqual(engine.volumes(), before);
  assert.deepEqual([...engine.containers.keys()], Object.keys(ofImage));
});
