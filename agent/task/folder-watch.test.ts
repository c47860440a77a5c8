import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, SECOND } from '../../lib/clock.js';
import { setUp } from '../testing/task.js';

const mounts = ['/srv/site', '/mnt/nfs/uploads'].map((source) => ({ type: 'bind' as const, source, target: source }));

for (const [call, state] of [
  ['create', 'preparing'],
  ['start', 'starting'],
] as const)
  test(`folders: a task names the folder for which the engine’s ${call} waits`, async () => {
    const { clock, engine, statuses, unresponsive, run } = setUp();
    const getStatus = () => [statuses.last('t1')?.state, statuses.last('t1')?.err];
    engine.latency[call] = MINUTE;
    run({ spec: { container_spec: { image: 'app', mounts } } });
    await clock.advance(12 * SECOND);
    assert.deepEqual(getStatus(), [state, ''], 'a slow engine is not blamed on a folder');
    unresponsive.add('/mnt/nfs/uploads');
    await clock.advance(10 * SECOND);
    assert.deepEqual(getStatus(), [state, 'the file system of /mnt/nfs/uploads does not respond on its node']);
    unresponsive.clear();
    await clock.advance(10 * SECOND);
    assert.deepEqual(getStatus(), [state, '']);
    unresponsive.add('/mnt/nfs/uploads');
    await clock.advance(2 * MINUTE);
    assert.deepEqual(getStatus(), ['running', '']);
  });
