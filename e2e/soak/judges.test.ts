import assert from 'node:assert/strict';
import test from 'node:test';
import { SECOND } from '../../lib/clock.js';
import { audit, judgeBackups, judgeOrders, judgeRounds, judgeStatus, outagesOf } from './judges.js';
import { nothingSeen, type Look, type Played, type Seen, type Verdict, type Visit } from './seen.js';

const objections = (judge: (seen: Seen) => Verdict, seen: Partial<Seen>): string =>
  judge({ ...nothingSeen(), ...seen }).objections.join('\n');

/** One order a second, for five minutes. */
const visitsWith = (fails: (second: number) => boolean): Visit[] =>
  Array.from({ length: 300 }, (_, second) => ({
    at: second * SECOND,
    took: 0,
    address: '10.77.0.1',
    order: `order-${second}`,
    ...(fails(second) ? { version: '', failure: 'status 500' } : { version: '1', failure: '' }),
  }));

const look = (second: number, rule = '', service = ''): Look => ({
  from: second * SECOND,
  to: (second + 1) * SECOND,
  problems: rule ? [{ rule, service }] : [],
});

test('soak judges: a confirmed order must be stored, and an unconfirmed one may be', () => {
  const visits = visitsWith((second) => second > 1);
  for (const [of, judge] of [
    ['database', judgeOrders],
    ['backup', judgeBackups],
  ] as const) {
    const [whole, lossy] = [audit(of, 0, visits, ['order-0', 'order-1', 'order-2']), audit(of, 0, visits, ['order-0'])];
    assert.equal(objections(judge, { audits: [whole] }), '');
    assert.match(objections(judge, { audits: [lossy, whole] }), /1 missing, such as order-1$/);
    assert.match(objections(judge, { audits: [audit(of, 0, [], [])] }), /no confirmed order was checked/);
  }
  assert.match(objections(judgeBackups, { audits: [audit('database', 0, visits, [])] }), /no confirmed order/);
});

test('soak judges: an outage is a minute of failures, of all requests or of some', () => {
  const between = (from: number, to: number, step = 1) =>
    outagesOf(visitsWith((second) => second >= from && second <= to && second % step === 0).reverse());
  assert.deepEqual(between(20, 79), []);
  assert.deepEqual(between(20, 80), [{ from: 20_000, to: 80_000, isTotal: true }]);
  assert.deepEqual(between(20, 80, 4), [{ from: 20_000, to: 80_000, isTotal: false }]);
  assert.deepEqual(between(0, 299, 20), []);
});

test('soak judges: status must name an outage from its second minute on, until it ends', () => {
  const visits = visitsWith((second) => second >= 20 && second <= 140);
  const judged = (...looks: Look[]): string => objections(judgeStatus, { visits, looks });
  const told = look(85, 'awaits_data', 'shop_db');
  assert.equal(judged(look(70), told, look(140), look(200)), '');
  assert.match(judged(told, look(100)), /at 00:01:40, it did not name the outage from 00:00:20 to 00:02:20/);
  assert.match(judged(look(70), look(200, 'no_task', 'shop_web')), /no answer has named/);
  for (const other of [look(90, 'deploy_rolled_back'), look(90, 'no_task', 'shop_worker'), look(90, 'node_down')])
    assert.match(judged(other), /did not name/);
});

test('soak judges: a node that is down explains the failure of some requests', () => {
  const visits = visitsWith((second) => second % 4 === 0);
  assert.equal(objections(judgeStatus, { visits, looks: [look(90, 'node_down')] }), '');
});

test('soak judges: a run without an outage proves nothing about status', () => {
  assert.match(objections(judgeStatus, { visits: visitsWith(() => false) }), /there was no such outage/);
});

test('soak judges: each round must end well', () => {
  const round = { at: 0, work: { kind: 'flood' } } as const;
  const judged = (...played: Played[]): string => objections(judgeRounds, { played });
  const good = { round, complaints: [], recovery: 0 };
  assert.equal(judged(good), '');
  assert.match(
    judged(good, { round, complaints: [] }),
    /^round 2 \(a flood of log lines\): the shop did not come back$/,
  );
  assert.match(judged({ ...good, complaints: ['exit code 1'] }), /exit code 1$/);
});
