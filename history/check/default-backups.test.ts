import assert from 'node:assert/strict';
import test from 'node:test';
import type { FaultRecord, History } from '../history.js';
import { command, database, fault, judge, reportRisk, SECONDS } from './testing/histories.js';

const LOSS = { ...fault('power-loss', 100, SECONDS, 'h2'), isPermanent: true };

/** The host of the database is lost, and the operator starts it empty, as `status` advises. */
function breaksPromise(parts: Partial<History>): boolean {
  const run = database('a', 'h2:volume/shop_db1', 0, 100, 'h2');
  const commands = [command(200, 'volume use --empty shop_db1', '', { isAdvised: true })];
  return judge({ runs: [run], commands, faults: [LOSS], reports: [reportRisk(90, 'backup', 60)], ...parts }).includes(
    'missing backup',
  );
}

test('a promised backup must be there after the loss of its volume, unless a second fault has taken it', () => {
  assert.ok(breaksPromise({}));
  assert.ok(breaksPromise({ faults: [LOSS, fault('cut', 110, 120)] }), 'a holder that has returned has its backups');
  const empty = command(200, 'volume use --empty shop_db1', '', { isAdvised: true });
  assert.ok(breaksPromise({ commands: [command(80, 'stack restore --yes shop'), empty] }), 'no command ends backups');
  assert.ok(!breaksPromise({ reports: [reportRisk(90, 'none')] }));
  assert.ok(breaksPromise({ faults: [LOSS, fault('full-disk', 85, 199)] }), 'a full holder keeps its backups');
  assert.ok(!breaksPromise({ faults: [LOSS, fault('cut', 150, 210)] }));
});

test('no write may fail while backups have room to give, unless they may be the only copy', () => {
  const isCrowded = (backupShare: number, ...faults: FaultRecord[]): boolean =>
    judge({ failedWrites: [{ at: 150_000, host: 'h1', backupShare }], faults }).includes('crowded disk');
  assert.deepEqual([isCrowded(0.1), isCrowded(0), isCrowded(0.1, LOSS)], [true, false, false]);
});
