import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test from 'node:test';
import { DAY, SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { formatPartialImageName } from '../../model/image/partial.js';
import { BuiltImageCleaner } from '../disk/built-images.js';
import { FakeImages } from '../testing/fake-images.js';
import { createLayerHandlers } from './present-layers.js';

const web = (tag: string): string => `swarm.internal/shop/web:${tag}`;
const { signal } = new AbortController();
const context = { signal, progress: () => undefined, upload: Readable.from([]), download: () => Promise.resolve() };

test('present layers: an old build stays while a deploy relies on its layers', async () => {
  const [clock, engine] = [new SimClock(), new FakeImages()];
  for (const tag of ['1', '2', '3']) engine.add(tag, [web(tag)], { RootFS: { Layers: ['base', tag] } } as object);
  const built = new BuiltImageCleaner(engine, { clock, log: silentLog });
  const clean = () => built.clean(new Set([web('3')]), signal);
  await clean();
  await clock.advance(DAY);
  const answer = await createLayerHandlers(engine, built)['image-layers']({ layers: ['base', '1', 'new'] }, context);
  assert.deepEqual(answer, { present: 2, image: '1', partial: [] });
  await clean();
  assert.deepEqual(engine.ids, ['1', '3']);
});

test('present layers: only partial images that the new image contains are named, and no other image is removed', async () => {
  const engine = new FakeImages();
  const add = (id: string, name: string, ...Layers: string[]) =>
    engine.add(id, [name], { RootFS: { Layers } } as object);
  add('lower', formatPartialImageName('lower'), 'base');
  add('other', formatPartialImageName('other'), 'base', 'other');
  add('whole', web('1'), 'base', '1');
  const calls = createLayerHandlers(engine, { markRequested: () => Promise.resolve() });
  const { partial = [] } = await calls['image-layers']({ layers: ['base', '1'] }, context);
  await calls['image-remove-partial']({ names: [...partial, web('1')] }, context);
  assert.deepEqual(engine.ids, ['other', 'whole']);
});
