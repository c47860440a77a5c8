import assert from 'node:assert/strict';
import test from 'node:test';
import type { WalReplayEnd, StoredBackup } from '../../../model/volume/calls/backup.js';
import { checkReplayCompleteness } from './completeness.js';
import type { FoundWal } from './search.js';

const at = (hour: number): string => `2025-12-01T0${hour}:00:00.000Z`;
const BACKUP: StoredBackup = { snapshot: 'a', time: at(1), kind: 'base', bytes: 9, node: 'h1', generation: 1 };
const LOG: FoundWal = {
  replay: { parts: [], at: '' },
  until: at(5),
  position: '1/A0',
  holeAfter: '',
  unflushed: '',
  leftAt: '',
};
const END: WalReplayEnd = { reached: '1/A0', lastRecord: '1/00000080', isPastMoment: false };
const to = (hour: number): Partial<FoundWal> => ({ replay: { parts: [], at: at(hour) } });
const STOPPED = { reached: '0/40', lastRecord: '0/20', isPastMoment: true };

/** The last commit that was replayed is from 3 o'clock. */
const CASES: [string, Partial<FoundWal>, Partial<WalReplayEnd>, number, RegExp][] = [
  ['all is replayed', {}, {}, 5, /^$/],
  [
    'it ends before the recorded position',
    {},
    { reached: '0/FF00', lastRecord: '0/FE00' },
    3,
    /0\/FF00, but .* 1\/A0$/,
  ],
  ['an old chain has records behind a break', { position: '' }, { reached: '1/80' }, 3, /ended at the WAL position/],
  ['an old chain has none', { position: '' }, {}, 5, /^$/],
  ['a former primary has gone on after a failover', { until: at(1), leftAt: at(2) }, {}, 2, /^$/],
  ['a part is missing', { position: '', holeAfter: '07' }, {}, 3, /lacks the WAL after the segment 07/],
  ['no part is stored yet', { position: '', until: '' }, {}, 3, /^$/],
  ['it stops at the moment, before a hole', { ...to(4), holeAfter: '07' }, STOPPED, 4, /^$/],
  ['it stops before the commit that it should stop after', to(4), { ...STOPPED, reached: '0/20' }, 3, /ended at/],
  ['no commit follows the moment', to(4), {}, 4, /^$/],
  ['a later commit proves a moment after the span', to(6), STOPPED, 6, /^$/],
  ['nothing proves a moment after the span', to(6), {}, 5, /the archive ends before \S+T06:00:00Z/],
];

for (const [name, log, end, hour, shortfall] of CASES)
  test(`completeness: ${name}`, () => {
    const found = checkReplayCompleteness(
      BACKUP,
      { ...LOG, ...log },
      { lastCommit: at(3), missing: '', end: { ...END, ...end } },
    );
    assert.equal(found.moment, at(hour));
    assert.match(found.shortfall, shortfall);
  });

test('completeness: the end of a chain says nothing about a replay without commits', () => {
  const found = checkReplayCompleteness(
    BACKUP,
    { ...LOG, until: '', leftAt: at(2) },
    { lastCommit: '', missing: '', end: END },
  );
  assert.equal(found.moment, at(1));
});
