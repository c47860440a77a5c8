import assert from 'node:assert/strict';
import test from 'node:test';
import type { TimelineEvent } from '../../protocol/timeline.js';
import { groupOverlappingMarks, buildMarks, findMarkGroupAtPointer } from './marks.js';

const at = (id: string, time: number, more: Partial<TimelineEvent> = {}): TimelineEvent =>
  ({ id, time, until: time, kind: 'changes', tone: 'plain', parts: [], ...more }) as TimelineEvent;

test('marks: a beginning lasts until its end, and the failures of a deploy lead to its row', () => {
  const marks = buildMarks([
    at('deploy', 50, { until: 70, parts: [at('step', 55), at('crash', 60, { kind: 'tasks' })] }),
    at('again', 40, { edge: { of: 'h1', is: 'begin' } }),
    at('back', 30, { edge: { of: 'h1', is: 'end' } }),
    at('other', 20, { edge: { of: 'h2', is: 'end' } }),
    at('down', 10, { edge: { of: 'h1', is: 'begin' } }),
  ]);
  assert.deepEqual(
    marks.map(({ id, from, to, rows }) => `${id} ${from}-${to} ${rows.join()}`),
    [
      'down 10-30 down,back',
      'other 20-20 other',
      'again 40-Infinity again',
      'deploy 50-70 deploy',
      'crash 60-60 deploy',
    ],
  );
});

test('marks: their number depends on the width, and a failure is the first of its cluster', () => {
  const many = Array.from({ length: 1000 }, (_, time) => at(String(time), time, time === 3 ? { tone: 'bad' } : {}));
  const clusters = groupOverlappingMarks(buildMarks(many), { from: 0, to: 1000 }, 120);
  assert.deepEqual([clusters.length, clusters[0]?.marks[0].id, clusters[0]?.marks[1]?.id], [10, '3', '99']);
});

test('marks: a short one can be pointed at within a long one', () => {
  const marks = buildMarks([at('short', 500), at('long', -100, { until: 800 })]);
  const clusters = groupOverlappingMarks(marks, { from: 0, to: 1000 }, 1000);
  const idAt = (time: number) => findMarkGroupAtPointer(clusters, { at: time, pixel: 1 })?.marks[0].id;
  assert.deepEqual([505, 600, 900].map(idAt), ['short', 'long', undefined]);
});
