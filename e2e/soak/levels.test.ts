import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import type { Gauge, Sample } from './gauges.js';
import { judgeLevels } from './levels.js';

const MIB = 2 ** 20;
const GAUGES: Gauge[] = ['memory', 'files', 'containers', 'volumes', 'logs', 'archive', 'state', 'engine'];

/** Judges two hours of two hosts. All is flat, except for one gauge of h2. */
function judgeCourse(changed: Gauge, change: (minute: number) => Partial<Sample>): string {
  const samples = Array.from({ length: 120 }, (_, minute) =>
    GAUGES.flatMap((gauge) => {
      const flat = { at: minute * MINUTE, gauge, life: 0, value: 10 };
      return [
        { ...flat, host: 'h1' },
        { ...flat, host: 'h2', ...(gauge === changed && change(minute)) },
      ];
    }),
  ).flat();
  return judgeLevels({ samples, errors: [] }).objections.join('\n');
}

test('soak levels: warming up, garbage, a peak and a new role are no leak', () => {
  const shapes = [
    (minute: number) => Math.min(minute, 40) * 3 * MIB,
    (minute: number) => (100 + (minute % 5) * 20) * MIB,
    (minute: number) => (minute > 110 ? 300 : 100) * MIB,
    (minute: number) => (minute > 70 ? 140 : 100) * MIB,
  ];
  for (const shape of shapes)
    assert.equal(
      judgeCourse('memory', (minute) => ({ value: shape(minute) })),
      '',
    );
});

test('soak levels: a steady growth fails each gauge', () => {
  for (const gauge of GAUGES) {
    const step = ['files', 'containers', 'volumes'].includes(gauge) ? 0.25 : 4 * MIB;
    assert.match(
      judgeCourse(gauge, (minute) => ({ value: minute * step })),
      /^[\w ]+: h2 [^\n]+$/,
      gauge,
    );
  }
});

test('soak levels: memory may neither jump far nor creep', () => {
  const jumps = (minute: number) => ({ value: (minute < 80 ? 100 : 150) * MIB });
  assert.equal(judgeCourse('memory', jumps), 'memory of swarmd: h2 100.0 MiB to 150.0 MiB');
  const creeps = (minute: number) => ({ value: Math.floor(minute / 20) * 6 * MIB });
  assert.equal(judgeCourse('memory', creeps), 'memory of swarmd: h2 12.0 MiB to 18.0 MiB to 24.0 MiB to 30.0 MiB');
});

test('soak levels: kept logs may be over their limit only for a compaction', () => {
  const logs = (mibAt: (minute: number) => number) => judgeCourse('logs', (minute) => ({ value: mibAt(minute) * MIB }));
  assert.equal(
    logs((minute) => (minute === 3 ? 4.6 : 2)),
    '',
  );
  assert.equal(
    logs((minute) => (minute === 3 ? 7 : 2)),
    'kept logs: h2 2.0 MiB (peak 7.0 MiB)',
  );
  assert.equal(
    logs((minute) => (minute >= 90 ? 3 : 2)),
    'kept logs: h2 3.0 MiB (peak 3.0 MiB)',
  );
});

test('soak levels: restarts cannot hide a leak', () => {
  const restarted = (minute: number) => ({ life: 1 + Math.floor(minute / 30), value: (minute % 30) * 10 * MIB });
  assert.equal(judgeCourse('memory', restarted), 'memory of swarmd: too few hosts were seen for long enough');
});

test('soak levels: a host that could not be measured is an objection', () => {
  const errors = ['h2 cannot be measured: no swarmd'];
  assert.equal(judgeLevels({ samples: [], errors }).objections[0], errors[0]);
});
