import assert from 'node:assert/strict';
import test from 'node:test';
import type { CallRecord, History, StatusReport } from '../history.js';
import { checkSavedData, checkUndo } from './saved-data.js';
import { command, database, deployFile, range, report, reportRisk, SITE } from './testing/histories.js';

const [MINUTE, HOUR] = [60, 3600];

/** The site gets the number N in minute N, and is read then. */
function buildHistory(parts: Partial<History>, laterCalls: CallRecord[] = []): History {
  const calls = Array.from({ length: 120 }, (_, number) => [
    call(number * MINUTE, { request: { type: 'add', number } }),
    call(number * MINUTE + 1, { numbers: range(0, number + 1) }),
  ]);
  return {
    ...{ start: 0, hosts: ['h1'], managers: ['h1'], sites: [SITE], edits: [], faults: [], absences: [], reports: [] },
    commands: [deployFile({})],
    calls: [...calls.flat(), ...laterCalls],
    runs: [database('a', 'h1:volume/shop_db1', 0)],
    recovery: { start: 0, end: Infinity },
    ...parts,
  };
}

const call = (at: number, more: Partial<CallRecord>): CallRecord => ({
  ...{ site: SITE.name, host: 'h1', outcome: 'ok', status: 200, server: 'a', request: { type: 'read' } },
  ...{ start: at * 1000, end: at * 1000, ...more },
});

test('written data has a recent backup or an alert, unless its file has decided otherwise', () => {
  const isUnsaved = (status: StatusReport, file = {}): boolean =>
    checkSavedData(buildHistory({ reports: [status], commands: [deployFile(file)] })).length > 0;
  assert.ok(isUnsaved(reportRisk(HOUR, 'none')));
  assert.ok(isUnsaved(report(HOUR, 'node_down')));
  assert.ok(isUnsaved(reportRisk(HOUR, 'backup', 30 * MINUTE)));
  assert.ok(!isUnsaved(reportRisk(HOUR, 'backup', 45 * MINUTE)));
  assert.ok(!isUnsaved(reportRisk(10 * MINUTE, 'none')));
  assert.ok(!isUnsaved(report(HOUR, 'backup_overdue')));
  assert.ok(!isUnsaved(reportRisk(HOUR, 'none'), { 'x-backup': false }));
});

test('the undo of a mistake costs 15 minutes of writes for three hours, and later an hour', () => {
  const isLasting = (restoredUntil: number, delay: number, outcome: 'ok' | 'failed' = 'ok'): boolean => {
    const at = 100 * MINUTE + delay;
    const commands = [deployFile({}), command(at, 'stack restore --yes --at TIME shop', '', { outcome })];
    const read = call(at + MINUTE, { numbers: range(0, restoredUntil + 1) });
    return checkUndo(buildHistory({ commands, mistake: { numbers: [100] } }, [read]), SITE).length > 0;
  };
  assert.deepEqual(
    [100, 99, 85, 80].map((minute) => isLasting(minute, HOUR)),
    [true, false, false, true],
  );
  assert.deepEqual(
    [40, 35].map((minute) => isLasting(minute, 4 * HOUR)),
    [false, true],
  );
  assert.ok(isLasting(99, HOUR, 'failed'));
});
