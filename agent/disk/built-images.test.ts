import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { FakeImages } from '../testing/fake-images.js';
import { BuiltImageCleaner } from './built-images.js';

const web = (tag: string): string => `swarm.internal/shop/web:${tag}`;

function setUp(...tags: string[]) {
  const [clock, engine] = [new SimClock(), new FakeImages()];
  for (const tag of tags) engine.add(tag, [web(tag)]);
  const built = new BuiltImageCleaner(engine, { clock, log: silentLog });
  const clean = (...needed: string[]) => built.clean(new Set(needed.map(web)), new AbortController().signal);
  return { clock, engine, built, clean };
}

test('built images: only builds go that nothing needs and nobody else has named, also on a full disk', async () => {
  const { clock, engine, clean } = setUp('old', 'needed', 'stopped');
  engine.use('stopped');
  engine.add('named', [web('named'), 'mine:1']);
  engine.add('shared', ['swarm.internal/shop/worker:a', web('shared')]);
  engine.add('derived', ['derived:1'], { Labels: { 'swarm-ts.built': '' } });
  engine.add('dangling', []);
  assert.deepEqual(await clean('needed', 'shared'), { again: 2 * HOUR });
  await clock.advance(2 * HOUR);
  engine.isFull = true;
  assert.deepEqual(await clean('needed', 'shared'), {});
  assert.deepEqual(engine.ids, ['dangling', 'derived', 'named', 'needed', 'shared', 'stopped']);
});

test('built images: one stays for its deploy after it has arrived, or a deploy was told that it is here', async () => {
  const { clock, engine, built, clean } = setUp('1', '2', '3');
  await clean('1', '2', '3');
  await clock.advance(DAY);
  engine.add('sent', [web('sent')]);
  await built.markRequested(web('1'));
  await clean('3');
  assert.deepEqual(engine.ids, ['1', '3', 'sent']);
  await clock.advance(2 * HOUR);
  await clean('3');
  assert.deepEqual(engine.ids, ['3']);
});

test('built images: the last one of a removed service stays a day, for its layers', async () => {
  const { clock, engine, clean } = setUp('1', '2');
  await clean('1', '2');
  await clock.advance(2 * HOUR);
  assert.deepEqual(await clean(), { again: 22 * HOUR });
  assert.deepEqual(engine.ids, ['2']);
  await clock.advance(22 * HOUR);
  await clean();
  assert.deepEqual(engine.ids, []);
});

test('built images: a question about an image that is being removed is answered after that', async () => {
  const { clock, engine, built, clean } = setUp('1', '2');
  await clean('2');
  await clock.advance(DAY);
  const remove = engine.delete.bind(engine);
  let seen: Promise<string[]> | undefined;
  engine.delete = async (path) => {
    await Promise.resolve();
    seen ??= built.markRequested(web('1')).then(() => engine.ids);
    await new Promise(setImmediate);
    return remove(path);
  };
  await clean('2');
  assert.deepEqual(await seen, ['2']);
});
