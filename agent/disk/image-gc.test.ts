import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { ImageGarbageCollector } from './image-gc.js';

const GB = 1e9;
const TEN_MINUTES = 600_000;

/** Starts an engine with images of 2 GB each. */
async function setUp({ size, free, images }: { size: number; free: number; images: string[] }) {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: Object.fromEntries(images.map((name) => [name, {}])) });
  const stop = new AbortController();
  const space = () => ({ size, free: free + 2 * GB * (images.length - engine.images.size) });
  const isNeeded = (digest: string): boolean => digest === 'sha256:needed';
  const room = new ImageGarbageCollector({ engine, disk: space, isNeeded, clock, log: silentLog });
  const running = room.watch('/images', stop.signal);
  await clock.advance(0);
  const end = (): Promise<void> => {
    stop.abort();
    return running;
  };
  return { clock, engine, room, space, left: () => [...engine.images.keys()], end };
}

test('room for images: on a disk that is nearly full, removes as many images of earlier versions as necessary', async () => {
  const images = ['web@sha256:1', 'web@sha256:needed', 'mine:1', 'web@sha256:2', 'web@sha256:3', 'web@sha256:4'];
  const { left, end } = await setUp({ size: 40 * GB, free: 5 * GB, images });
  assert.deepEqual(left(), ['web@sha256:needed', 'mine:1', 'web@sha256:3', 'web@sha256:4']);
  await end();
});

test('room for images: with enough space, also on a large disk, sends no request to the engine', async () => {
  for (const [size, free] of [
    [40 * GB, 7 * GB],
    [4000 * GB, 21 * GB],
  ] as const) {
    const { clock, engine, end } = await setUp({ size, free, images: ['web@sha256:1'] });
    await clock.advance(TEN_MINUTES);
    assert.deepEqual(engine.calls, []);
    await end();
  }
});

test('room for images: if one image cannot be removed, the others still are', async () => {
  const images = ['web@sha256:1', 'web@sha256:2'];
  const { clock, engine, left, end } = await setUp({ size: 40 * GB, free: 0, images: [] });
  for (const image of images) engine.images.set(image, {});
  engine.failNext('remove-image', swarmError('ENGINE_REFUSED', { action: 'removing', detail: 'input/output error' }));
  await clock.advance(TEN_MINUTES);
  assert.deepEqual(left(), ['web@sha256:1']);
  await end();
});

test('room for images: retries when the engine does not answer; images of containers stay', async () => {
  const images = ['web@sha256:1', 'web@sha256:2'];
  const { clock, engine, left, end } = await setUp({ size: 40 * GB, free: 0, images: [] });
  for (const image of images) engine.images.set(image, {});
  await engine.createContainer({ name: 'old', Image: 'web@sha256:1', Labels: {} });
  engine.failNext('images', swarmError('ENGINE_UNREACHABLE', { addr: 'x', detail: 'refused' }));
  await clock.advance(TEN_MINUTES);
  assert.deepEqual(left(), images);
  await clock.advance(TEN_MINUTES);
  assert.deepEqual(left(), ['web@sha256:1']);
  await end();
});

test('room for images: a pull that lacks room removes old images until it fits, or none is left', async () => {
  const images = ['web@sha256:needed', 'mine:1', ...[1, 2, 3, 4, 5, 6].map((n) => `web@sha256:${n}`)];
  const { engine, room, space, left, end } = await setUp({ size: 20 * GB, free: 4 * GB, images });
  const pull = (bytes: number, detail = 'write /layer: no space left on device'): Promise<void> => {
    engine.pullImage = (image) =>
      space().free < bytes ? Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail })) : Promise.resolve();
    return room.pullImage('new', '');
  };
  await assert.rejects(pull(Infinity, 'unauthorized'));
  assert.deepEqual(left(), images);
  await pull(5 * GB);
  assert.deepEqual(left(), images.toSpliced(2, 2));
  await assert.rejects(pull(Infinity), /no space left/);
  assert.deepEqual(left(), ['web@sha256:needed', 'mine:1']);
  await end();
});
