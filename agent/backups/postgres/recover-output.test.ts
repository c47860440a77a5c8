import assert from 'node:assert/strict';
import test from 'node:test';
import {
  parseLastCommitTime,
  formatWaldumpTime,
  parseMajorVersion,
  findMissingSegment,
  parseRecoveryTarget,
} from './recover-output.js';

const MIB = 1024 * 1024;
const segment = (high: number, low: number): string =>
  [2, high, low].map((number) => number.toString(16).toUpperCase().padStart(8, '0')).join('');

test('recovery: a missing segment is found, also where the names carry over', () => {
  const others = ['00000002.history', 'archive_status', ''];
  assert.equal(findMissingSegment([segment(1, 0), ...others, segment(0, 0xff), segment(0, 0xfe)], 16 * MIB), '');
  assert.equal(findMissingSegment([segment(0, 9), segment(0, 11), segment(0, 13)], 16 * MIB), segment(0, 10));
  assert.equal(findMissingSegment([segment(0, 0x3f), segment(1, 0)], 64 * MIB), '');
  assert.equal(findMissingSegment([segment(0, 0x3f), segment(1, 0)], 16 * MIB), segment(0, 0x40));
});

test('recovery: times and versions are read as PostgreSQL prints them', () => {
  assert.equal(formatWaldumpTime('2026-12-27T14:05:00+01:00'), '2026-12-27 13:05:00.000999');
  const line = 'LOG:  last completed transaction was at log time 2026-12-27 13:04:59.994282+00';
  assert.equal(parseLastCommitTime(line), '2026-12-27T13:04:59.994Z');
  assert.deepEqual(parseRecoveryTarget('0/030000C0 2026-12-27 13:04:59.994282\n'), {
    settings: ['-c', 'recovery_target_lsn=0/030000C0'],
    lastCommit: '2026-12-27T13:04:59.994Z',
    position: '0/030000C0',
  });
  assert.deepEqual(
    [parseRecoveryTarget('immediate\n').settings, parseRecoveryTarget('').settings],
    [['-c', 'recovery_target=immediate'], []],
  );
  assert.equal(parseMajorVersion('postgres (PostgreSQL) 15.4 (Debian 15.4-1)'), '15');
  assert.equal(parseMajorVersion('postgres (PostgreSQL) 19beta1'), '19');
});
