/** Each history that breaks a promise has a control, which differs in one thing and passes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CommandRecord, Effect, History, StatusReport } from '../history.js';
import {
  command,
  database,
  deployFile,
  failBetween,
  fault,
  judge,
  range,
  report,
  reportRisk,
  withSqlite,
} from './testing/histories.js';

const [ON_H1, ON_H2] = ['h1:volume/shop_db1', 'h2:volume/shop_db1'];
const FAILED = { outcome: 'failed' } as const;

/** At 102 s, a new server finds the numbers of the first `seconds`. */
const judgeRestore = (parts: Partial<History>, seconds: number): string[] =>
  judge(
    { runs: [database('a', ON_H1, 0, 102), database('b', ON_H1, 102)], ...parts },
    { contents: { b: range(0, seconds) } },
  );
const RESTORE = command(100, 'volume restore --yes shop_db1');

test('history checker: a restore returns what was confirmed before its backup began', () => {
  const commands = [command(50, 'volume backup shop_db1'), RESTORE];
  assert.deepEqual(judgeRestore({ commands }, 50), []);
  assert.deepEqual(judgeRestore({ commands }, 0), ['incomplete restore']);
  assert.deepEqual(judgeRestore({ commands }, 49), ['incomplete restore']);
  assert.deepEqual(judgeRestore({ commands: [command(50, 'volume backup shop_db1', '', FAILED), RESTORE] }, 20), []);
});

test('history checker: a volume that a set lacks owes what the plan has named instead', () => {
  const judgePlan = (volume: string, seconds: number): string[] => {
    const plan =
      'Stack shop: backup set abc of 1970-01-01T00:01:30Z\n' +
      `Warning: the backup set abc lacks the volume ${volume}, which gets its backup of 1970-01-01T00:00:50Z instead`;
    return judgeRestore({ commands: [command(100, 'stack restore --set abc --allow-partial shop', plan)] }, seconds);
  };
  assert.deepEqual(judgePlan('shop_db1', 50), []);
  assert.deepEqual(judgePlan('shop_db1', 49), ['incomplete restore']);
  assert.deepEqual(judgePlan('shop_files1', 50), ['incomplete restore']);
});

test('history checker: the way back from an upgrade gives up no more than status has said', () => {
  const line = 'stack restore --set abc --allow-partial shop';
  const judgeOffer = (loss: string, seconds: number): string[] => {
    const status = command(
      95,
      'status',
      `use "swarm ${line}". The set lacks a volume. That gives up ${loss} of writes`,
    );
    return judgeRestore({ commands: [status, command(100, line)] }, seconds);
  };
  assert.deepEqual(judgeOffer('84 seconds', 11), []);
  assert.deepEqual(judgeOffer('84 seconds', 10), ['false promise']);
  assert.deepEqual(judgeOffer('under a minute', 35), []);
  assert.deepEqual(judgeOffer('under a minute', 34), ['false promise']);
  assert.deepEqual(judgeOffer('an unknown span', 0), []);
});

test('history checker: a standby has what was confirmed before it began, and what status has counted on', () => {
  const standby = { ...database('s', '', 30, 101, 'h2'), service: 'swarm-standby-x', env: {}, mounts: [] };
  const runs = [database('a', ON_H1, 0, 102), standby, database('b', ON_H2, 102, undefined, 'h2')];
  const judgePromotion = (seconds: number, reports: StatusReport[] = []): string[] =>
    judge(
      { runs, reports, commands: [command(100, 'volume use --standby shop_db1')] },
      { contents: { b: range(0, seconds) } },
    );
  assert.deepEqual(judgePromotion(30), []);
  assert.deepEqual(judgePromotion(0), ['incomplete restore']);
  const reports = [reportRisk(70, 'standby', 60), reportRisk(95, 'backup', 10)];
  assert.deepEqual(judgePromotion(60, reports), []);
  assert.deepEqual(judgePromotion(59, reports), ['false promise']);
});

test('history checker: replicas that start in turn after a restore are one server, but not those on another copy', () => {
  const judgeReplica = (directory: string): string[] => {
    const runs = [database('a', ON_H1, 0, 102), database('b', ON_H1, 110), database('c', directory, 112)].map((run) =>
      withSqlite(run),
    );
    const pickServer = (second: number): string => (second < 102 ? 'a' : second < 112 || second % 2 ? 'b' : 'c');
    const answer = (second: number) =>
      second >= 102 && second < 112 ? ({ outcome: 'failed', status: 503 } as const) : undefined;
    const rules = judge({ runs, commands: [RESTORE] }, { pickServer, answer, contents: { c: range(0, 50) } });
    return rules.filter((rule) => rule !== 'unannounced failures');
  };
  assert.deepEqual(judgeReplica(ON_H1), []);
  assert.deepEqual(judgeReplica(ON_H2), ['lost numbers']);
});

test('history checker: a restore to a time owes what was confirmed before it, whatever is saved since', () => {
  const reports = [reportRisk(95, 'wal', 90)];
  const restore = command(100, 'volume restore --at 1970-01-01T00:00:20Z --yes shop_db1');
  const commands = [command(50, 'volume backup shop_db1'), restore];
  assert.deepEqual(judgeRestore({ commands, reports }, 20), []);
  assert.deepEqual(judgeRestore({ commands, reports }, 19), ['incomplete restore']);
  assert.deepEqual(judgeRestore({ commands: [RESTORE], reports }, 20), ['false promise']);
  assert.deepEqual(judgeRestore({ commands: [{ ...restore, isAdvised: true }], reports }, 20), ['harmful advice']);
});

test('history checker: the way back to a former database owes its numbers, but none of the new one', () => {
  const line = 'volume restore --at 1970-01-01T00:01:00Z --allow-partial shop_db1';
  const status = command(
    90,
    'status',
    `use "swarm ${line}", which sets aside all that was written to the new database`,
  );
  const restore = command(100, line);
  const runs = [database('a', ON_H1, 0, 50), database('new', ON_H1, 50, 102), database('b', ON_H1, 102)];
  assert.deepEqual(judgeRestore({ runs, commands: [status, restore] }, 50), []);
  assert.deepEqual(judgeRestore({ runs, commands: [status, restore] }, 49), ['incomplete restore']);
  assert.deepEqual(judgeRestore({ runs, commands: [restore] }, 50), ['incomplete restore']);
});

test('history checker: a backup set has what was confirmed before the time that its restore names', () => {
  const plan = 'Stack shop: backup set 4f2a of 1970-01-01T00:01:00Z (40 seconds ago)';
  const commands = [command(30, 'stack backup shop'), command(100, 'stack restore --yes shop', plan)];
  assert.deepEqual(judgeRestore({ commands }, 60), []);
  assert.deepEqual(judgeRestore({ commands }, 30), ['incomplete restore']);
});

/** h2 has the data, and is lost from 100 s to `end`. At 290 s, a server on h1 finds the numbers of the first `seconds`. */
function judgeLoss(onLoss: unknown, seconds: number, reports: StatusReport[] = [], end = 320): string[] {
  const parts = {
    commands: [deployFile({ volumes: { db1: { 'x-on-loss': onLoss } } })],
    runs: [database('a', ON_H2, 0, 100, 'h2'), database('b', ON_H1, 290)],
    faults: [fault('power-loss', 100, end, 'h2')],
    reports,
  };
  const losses = judge(parts, { ...failBetween(100, 290), contents: { b: range(0, seconds) } });
  return losses.filter((rule) => rule !== 'unannounced failures');
}
const AUTOMATIC = { action: 'restore', after: '3m' };

test('history checker: x-on-loss gives up writes only after its wait, and within its max_age', () => {
  assert.deepEqual(judgeLoss(AUTOMATIC, 30), []);
  assert.deepEqual(judgeLoss('wait', 30), ['lost numbers']);
  assert.deepEqual(judgeLoss('restore', 30), ['lost numbers']);
  assert.deepEqual(judgeLoss(AUTOMATIC, 30, [], 200), ['lost numbers']);
  assert.deepEqual(judgeLoss({ ...AUTOMATIC, max_age: '1m' }, 40), []);
  assert.deepEqual(judgeLoss({ ...AUTOMATIC, max_age: '1m' }, 30), ['incomplete restore']);
});

test('history checker: a lost host costs no more than status has said', () => {
  assert.deepEqual(judgeLoss(AUTOMATIC, 60, [reportRisk(95, 'backup', 60), report(200)]), []);
  assert.deepEqual(judgeLoss(AUTOMATIC, 59, [reportRisk(95, 'backup', 60), report(200)]), ['false promise']);
  assert.deepEqual(judgeLoss(AUTOMATIC, 60, [reportRisk(95, 'synchronous')]), ['no failover', 'false promise']);
  assert.deepEqual(judgeLoss(AUTOMATIC, 60, [reportRisk(80, 'synchronous'), reportRisk(95, 'standby', 60)]), []);
});

test('history checker: numbers that a site has got back are owed again', () => {
  const runs = [
    database('a', ON_H1, 0, 52),
    database('b', ON_H2, 52, 102, 'h2'),
    database('c', ON_H1, 102, 202),
    database('d', ON_H1, 202),
  ];
  const commands = [
    command(50, 'volume use --empty shop_db1'),
    command(100, 'volume use shop_db1 h1'),
    command(200, 'volume restore --yes shop_db1'),
  ];
  const judgeBackup = (d: bigint): string[] =>
    judge({ runs, commands, reports: [reportRisk(190, 'backup', 90)] }, { contents: { d } });
  assert.deepEqual(judgeBackup(range(0, 52)), []);
  assert.deepEqual(judgeBackup(range(52, 90)), ['false promise']);
});

test('history checker: advice must not give up writes that a host of the swarm still has', () => {
  const runs = [database('a', ON_H2, 0, 102, 'h2'), database('b', ON_H1, 102)];
  const choice = command(100, 'volume use shop_db1 h1');
  const commands = [{ ...choice, isAdvised: true }];
  assert.deepEqual(judge({ runs, commands }), ['harmful advice']);
  assert.deepEqual(judge({ runs, commands: [choice] }), []);
  assert.deepEqual(judge({ runs, commands, faults: [fault('power-loss', 99, 150, 'h2')] }), []);
  assert.deepEqual(judge({ runs, commands, faults: [fault('power-loss', 20, 30, 'h2')] }), ['harmful advice']);
  const forked = [...runs, database('x', ON_H1, 20, 30)];
  assert.ok(!judge({ runs: forked, commands }).includes('harmful advice'));
});

test('history checker: advice may start a site on the copy that was chosen while the host was away', () => {
  const runs = [database('a', ON_H2, 0, 40, 'h2'), database('b', ON_H1, 202)];
  const advise = (at: number, line: string): CommandRecord => command(at, line, '', { isAdvised: true });
  const faults = [fault('power-loss', 40, 100, 'h2')];
  const judgeAdvice = (...commands: CommandRecord[]): string[] =>
    judge({ runs, faults, commands }, failBetween(40, 202)).filter((rule) => rule !== 'unannounced failures');
  const [use, move] = ['volume use shop_db1 h1', 'volume move shop_uploads1 h1'];
  assert.deepEqual(judgeAdvice(advise(45, use), advise(200, move)), []);
  assert.deepEqual(judgeAdvice(advise(200, move)), ['harmful advice']);
  assert.deepEqual(judgeAdvice(advise(190, use), advise(200, move)), ['harmful advice']);
  assert.deepEqual(judgeAdvice(advise(45, use), advise(200, use)), ['harmful advice']);
});

test('history checker: a harmless command succeeds, unless something has disturbed the swarm', () => {
  const refused = command(100, 'stack deploy shop', 'Error: no', { ...FAILED, expects: [] });
  const judgeRefusal = (parts: Partial<History>): string[] => judge({ commands: [refused], ...parts });
  assert.deepEqual(judgeRefusal({}), ['needless refusal']);
  assert.deepEqual(judge({ commands: [{ ...refused, expects: undefined }] }), []);
  assert.deepEqual(judgeRefusal({ faults: [fault('cut', 90, 110)], reports: [report(80)] }), []);
  assert.deepEqual(judgeRefusal({ faults: [fault('cut', 20, 30)], reports: [report(95, 'node_down')] }), []);
  assert.deepEqual(judgeRefusal({ faults: [fault('cut', 20, 30)], reports: [report(95)] }), ['needless refusal']);
  const commands = [command(80, 'stack deploy --detach shop'), refused];
  assert.deepEqual(judge({ commands, reports: [{ ...report(95), isBusy: true }] }), []);
  assert.deepEqual(judge({ commands, reports: [report(95)] }), ['needless refusal']);
});

test('history checker: a harmless command has its effect', () => {
  const moved = database('b', ON_H2, 102, undefined, 'h2');
  const runs = [database('a', ON_H1, 0, 102), { ...moved, env: { ...moved.env, RELEASE: '2' } }];
  const judgeEffect = (effect: Effect, at = 100): string[] =>
    judge(
      { runs, commands: [command(at, 'stack deploy shop', '', { expects: [effect] })] },
      { contents: { b: range(0, 102) } },
    );
  const containers = { type: 'containers', service: 'shop_db' } as const;
  const move = { type: 'move', volume: 'shop_db1' } as const;
  for (const effect of [{ ...containers, env: { RELEASE: '2' } }, { ...containers, areNew: true }, move]) {
    assert.deepEqual(judgeEffect(effect), []);
    assert.deepEqual(judgeEffect(effect, 20), ['no effect']);
  }
  assert.deepEqual(judgeEffect({ ...containers, count: 2 }), ['no effect']);
  assert.deepEqual(judgeEffect({ ...move, to: 'h3' }), ['no effect']);
});

test('history checker: after the recovery, a backup succeeds, and so does the next scheduled one', () => {
  const file = deployFile({ 'x-backup': { schedule: '* * * * *' }, volumes: { db1: {} } });
  const judgeBackups = (backups: CommandRecord[], savedUntil = 360): string[] =>
    judge({
      commands: [file, ...backups],
      reports: [reportRisk(390, 'backup', savedUntil)],
      recovery: { start: 100_000, end: 400_000 },
    });
  const [failure, success] = [command(110, 'stack backup shop', '', FAILED), command(130, 'stack backup shop')];
  assert.deepEqual(judgeBackups([failure]), ['no backup']);
  assert.deepEqual(judgeBackups([failure, success]), []);
  assert.deepEqual(judgeBackups([success], 131), ['missed schedule']);
});

test('history checker: a volume needs no backup once the operator has seen that no service mounts it', () => {
  const file = deployFile({ volumes: { db1: { 'x-backup': { schedule: '* * * * *' } } } });
  const inspect = (at: number, Source: string, more = {}): CommandRecord => {
    const services = [{ Spec: { TaskTemplate: { ContainerSpec: { Mounts: [{ Source }] } } } }];
    return command(at, 'service inspect shop_db', JSON.stringify(services), more);
  };
  const judgeBackups = (...commands: CommandRecord[]): string[] =>
    judge({
      commands: [file, ...commands].sort((a, b) => a.start - b.start),
      reports: [reportRisk(390, 'backup', 90)],
      recovery: { start: 100_000, end: 400_000 },
    });
  for (const [backup, rule] of [
    [command(110, 'volume backup shop_db1', '', FAILED), 'no backup'],
    [command(110, 'volume backup shop_db1'), 'missed schedule'],
  ] as const) {
    assert.deepEqual(judgeBackups(backup, inspect(120, 'shop_db2')), []);
    assert.deepEqual(judgeBackups(backup), [rule]);
    assert.deepEqual(judgeBackups(backup, inspect(120, 'shop_db1')), [rule]);
    assert.deepEqual(judgeBackups(backup, inspect(120, 'shop_db{{.Task.Slot}}')), [rule]);
    assert.deepEqual(judgeBackups(backup, inspect(100, 'shop_db2')), [rule]);
    assert.deepEqual(judgeBackups(backup, inspect(120, 'shop_db2', FAILED)), [rule]);
    assert.deepEqual(judgeBackups(backup, inspect(120, 'shop_db2'), inspect(130, 'shop_db1')), [rule]);
  }
  assert.deepEqual(judgeBackups(command(110, 'stack backup shop', '', FAILED), inspect(120, 'shop_db2')), [
    'no backup',
  ]);
});

test('history checker: a backup is suspect only after the operator has given up data', () => {
  const suspect = command(110, 'volume backup db1', 'Error: stored the backup 1 in vault, but it is suspect', FAILED);
  const listRules = (...earlier: CommandRecord[]): string[] => judge({ commands: [...earlier, suspect] });
  assert.ok(listRules().includes('false suspicion'));
  assert.ok(!listRules(command(100, 'volume use --empty db1')).includes('false suspicion'));
});

test('history checker: an empty backup is rightly suspect only if its program has never saved', () => {
  const isFalse = (env: Record<string, string>, exitCode: number, size = '0B'): boolean => {
    const output = `Error: shop_db1: stored the backup 1 in vault, but it is suspect: it has only ${size}`;
    const runs = [{ ...database('a', ON_H1, 0, 50), exitCode }, database('b', ON_H1, 50)];
    const commands = [command(110, 'volume backup shop_db1', output, FAILED)];
    return judge({ commands, runs: runs.map((run) => withSqlite(run, env)) }).includes('false suspicion');
  };
  assert.equal(isFalse({ SAVES_AT_STOP: '1' }, 255), false);
  assert.equal(isFalse({ SAVES_AT_STOP: '1' }, 0), true);
  assert.equal(isFalse({ SAVES_AT_STOP: '1' }, 255, '2kB'), true);
  assert.equal(isFalse({}, 255), true);
  assert.equal(isFalse({ DATABASE_HOST: 'db' }, 0, '0B. Its tasks were stopped for 1.4 s'), false);
  assert.equal(isFalse({ DATABASE_HOST: 'db' }, 0, '2kB'), true);
});

test('history checker: a site fails over within a minute, if status has called its data safe', () => {
  const judgeFailover = (at: number, protection: 'synchronous' | 'none'): string[] => {
    const runs = [database('a', ON_H2, 0, 100, 'h2'), database('b', ON_H1, at)];
    const parts = { runs, faults: [fault('power-loss', 100, 300, 'h2')], reports: [reportRisk(95, protection)] };
    return judge(parts, { ...failBetween(100, at), contents: { b: range(0, 100) } });
  };
  assert.deepEqual(judgeFailover(150, 'synchronous'), []);
  assert.deepEqual(judgeFailover(200, 'synchronous'), ['no failover']);
  assert.deepEqual(judgeFailover(200, 'none'), []);
});

test('history checker: a read has no number that nobody has added', () => {
  assert.deepEqual(judge({}, { contents: { a: range(0, 1) } }), []);
  assert.deepEqual(judge({}, { contents: { a: range(900, 901) } }), ['invented numbers']);
  assert.deepEqual(judge({}, { contents: { a: range(5, 6) } }), ['invented numbers']);
});
