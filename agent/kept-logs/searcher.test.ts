import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { DAY, SECOND } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { compilePattern } from '../../model/logs/pattern.js';
import { toLogStamp } from '../../lib/log-stamp.js';
import { LogWorld } from '../testing/kept-logs.js';

/** Two services take turns, with a line each second. */
async function worldWith(t: TestContext, texts: readonly string[]): Promise<LogWorld> {
  const world = await LogWorld.create(t);
  for (const [i, text] of texts.entries()) {
    world.print(i % 2 ? 'b' : 'a', [text], i % 3 ? 'stdout' : 'stderr');
    await world.clock.advance(SECOND);
  }
  await world.remove('a');
  await world.remove('b');
  return world;
}

test('search: order, times, streams, limits and counts', async (t) => {
  const world = await worldWith(t, [...'012345']);
  const at = (second: number): string => toLogStamp(world.clock.now() + (second - 6) * SECOND);
  const found = async (query: Parameters<LogWorld['search']>[0]) => (await world.search(query)).texts.join('');
  assert.equal(await found({}), '012345');
  assert.equal(await found({ service: 'b' }), '135');
  assert.equal(await found({ since: at(1), until: at(4) }), '123');
  assert.equal(await found({ stdout: false }), '03');
  assert.equal(await found({ newest_first: true, limit: 3 }), '543');
  assert.equal(await found({ newest_first: true, task_limit: 1 }), '54');
  assert.deepEqual((await world.search({ since: at(-2), until: at(7), spans: 3 })).counts, [1, 3, 2]);
});

test('search: finds exactly the lines that the pattern matches one by one', async (t) => {
  const texts = ['', 'Error: 500', 'error 404', 'a.b', 'axb', 'ÄRGER', 'ärger', 'time out', 'timeout', 'x{2}', 'xx'];
  const world = await worldWith(t, texts);
  for (const pattern of ['error', 'a\\.b', 'ärger', 'rgerx', 'x\\{2\\}', '^$', 'error.*0|time ?out'])
    for (const ignore_case of [false, true]) {
      const matches = await compilePattern({ pattern, ignore_case });
      const wanted = texts.filter((text) => matches(Buffer.from(text)));
      assert.deepEqual((await world.search({ pattern, ignore_case })).texts, wanted, `${pattern} ${ignore_case}`);
    }
});

test('search: kept and live lines match as they look, and keep their colours', async (t) => {
  const error = '\x1b[31mERROR\x1b[39m payment failed';
  const status = '\x1b[38;5;9m\x1b[Kgröße\x1b(B\x1b[m=\x1b[1m500\x1b[0m';
  const texts = ['\x1b[0m', error, 'took 31ms', status, 'last'];
  const world = await LogWorld.create(t);
  world.print('web', texts);
  await world.untilFound('last');
  const cases = {
    'ERROR payment': error,
    '^ERROR': error,
    '\\bERROR\\b': error,
    'größe=500': status,
    'e=5\\d+$': status,
    '31m': 'took 31ms',
    last: 'last',
  };
  for (const [pattern, line] of Object.entries(cases))
    for (const ignore_case of [false, true]) {
      const matches = await compilePattern({ pattern, ignore_case });
      const live = texts.filter((text) => matches(Buffer.from(text)));
      const { texts: kept } = await world.search({ pattern, ignore_case });
      assert.deepEqual({ live, kept }, { live: [line], kept: [line] }, pattern);
    }
});

test('search: a slow pattern is stopped in the middle of a line, and other searches run meanwhile', async (t) => {
  const world = await LogWorld.create(t);
  const line = Array.from({ length: 2 ** 20 }, (_, i) => (Math.sin(i * i) > 0 ? 'a' : 'b')).join('');
  world.print('web', [line, 'plain']);
  await world.untilFound('plain');
  const slow = { isOver: false };
  const refused = assert.rejects(world.search({ pattern: '\\b[ab]*a[ab]{999}[ab]{999}[ab]{999}\\d' }), {
    code: 'LOG_PATTERN_SLOW',
  });
  void refused.finally(() => (slow.isOver = true));
  while (!slow.isOver) {
    assert.deepEqual((await world.search({ pattern: 'plain' })).texts, ['plain']);
    await world.clock.advance(limits.log_pattern_ms / 10);
  }
  await refused;
});

test('search: names a task whose log cannot be read', async (t) => {
  const world = await LogWorld.create(t);
  world.run('web', { refusal: 'configured logging driver does not support reading' });
  while ((await world.search()).missing.length === 0);
  assert.match(
    (await world.search()).missing.join(),
    /^node h1 lacks lines of web\.1\.web: .*does not support reading$/,
  );
});

test('search: asks the engine for lines that are too old to be kept, unless newer ones are enough', async (t) => {
  const world = await LogWorld.create(t);
  world.print('web', ['old']);
  await world.untilFound('old');
  world.clock.adjust(20 * DAY);
  world.print('web', ['new']);
  await world.untilFound('new');
  assert.deepEqual((await world.search()).texts, ['old', 'new']);
  assert.deepEqual((await world.search({ newest_first: true, limit: 5 })).texts, ['new', 'old']);
  const { readings } = world;
  assert.deepEqual((await world.search({ newest_first: true, limit: 1 })).texts, ['new']);
  assert.deepEqual((await world.search({ newest_first: true, task_limit: 1 })).texts, ['new']);
  assert.equal(world.readings, readings);
});
