import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, sleep } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import { LogLineSorter, markEndOfBacklog } from './merged-lines.js';

const line = (task_id: string, second: number): LogLine => ({
  ...{ task_id, node_id: 'n1', stream: 'stdout', data: Buffer.from(`${task_id}${second}`) },
  timestamp: `2026-01-01T00:00:${String(second).padStart(2, '0')}.000000000Z`,
});
const texts = (lines: readonly LogLine[]): string => lines.map(({ data }) => data.toString()).join(' ');

test('lines of several tasks are merged by time; lines with the same time keep their order', () => {
  const merged = new LogLineSorter();
  assert.deepEqual(merged.add([line('b', 2), line('b', 4), line('b', 5)]), []);
  assert.deepEqual(merged.add([line('a', 1), line('a', 2), line('a', 6)]), []);
  assert.equal(texts(merged.flush()), 'a1 b2 a2 b4 b5 a6');
  assert.deepEqual(merged.flush(), []);
});

test('when too many lines wait, the oldest ones are returned first', () => {
  const merged = new LogLineSorter(900);
  assert.equal(texts(merged.add([line('b', 4), line('b', 5), line('a', 1), line('a', 2)])), '');
  assert.equal(texts(merged.add([line('a', 3)])), 'a1 a2 a3');
  assert.equal(texts(merged.flush()), 'b4 b5');
});

test('the past of a followed stream ends half a second after its first part, also while nothing comes', async () => {
  const clock = new SimClock();
  async function* parts(): AsyncIterable<string> {
    for (const [part, after] of [
      ['a', 2_000],
      ['b', 400],
      ['c', 5_000],
      ['d', 0],
    ] as const) {
      await sleep(clock, after);
      yield part;
    }
  }
  const got: string[] = [];
  const reading = (async () => {
    for await (const part of markEndOfBacklog(parts(), clock)) got.push(part);
  })();
  await clock.advance(3_000);
  assert.deepEqual(got, ['a', 'b', 'end of past']);
  await clock.advance(5_000);
  await reading;
  assert.deepEqual(got.slice(3), ['c', 'd']);
});
