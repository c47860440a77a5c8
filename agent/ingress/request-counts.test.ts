import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../lib/assert.js';
import type { StatsRow } from './command-output.js';
import { parseOutcomes, subtractOutcomes } from './outcomes.js';
import { RequestCounter } from './request-counts.js';
import { changesOf, recordsOf, service, target } from './testing/records.js';
import { WAITING_ROOM } from './waiting-room.js';

const NOTHING = { isClosed: false, weight: 1, open: 0, answers: 0, errors: 0, failures: 0, latency: 0 };
const row = (task: string | undefined, figures: Partial<StatsRow>): StatsRow => ({
  ...NOTHING,
  ...figures,
  backend: 'web:80:http:turns',
  server: task && `${task}:10.0.0.1:80:http`,
});

test('request counts: sums up workers, and gives a canary its failures, also after its removal', () => {
  const records = recordsOf({
    update_routes: [service('web', 'a.test:80')],
    update_targets: [target('web', 1), target('web', 2, { canary: true })],
  });
  const counts = new RequestCounter(records, 0);
  counts.updateCanaries();
  counts.add([{ rows: [row('t1', { answers: 10, latency: 10 }), row(undefined, { answers: 11, errors: 1 })] }]);
  records.apply(changesOf({ remove_targets: ['t2'] }), 'increment');
  counts.updateCanaries();
  const rows = [
    row('t1', { answers: 30, latency: 50 }),
    row('t2', { answers: 4, errors: 1, failures: 2, latency: 500 }),
    row(undefined, { answers: 36, errors: 3 }),
  ];
  counts.add([{ rows }]);
  const web = { service_id: 'web', seconds: 10 };
  assert.deepEqual(counts.takeSamples(10_000), [
    { ...web, canary: false, requests: 41, errors: 1, latency: 0.04 },
    { ...web, canary: true, requests: 6, errors: 3, latency: 0.5 },
  ]);
  assert.deepEqual(counts.takeSamples(20_000), [{ ...web, canary: false, requests: 0, errors: 0 }]);
});

test("request counts: a held request counts once, and only the proxy's own errors count as lost", () => {
  const counts = new RequestCounter(recordsOf({ update_routes: [service('web', 'a.test:80')] }), 0);
  // Five were held, two of them in vain. The task has answered a sixth with an error of its own.
  const room = { ...row(undefined, { answers: 5, errors: 2, latency: 9_000 }), server: WAITING_ROOM };
  const rows = [room, row('t1', { answers: 4, errors: 1, latency: 10 }), row(undefined, { answers: 11, errors: 5 })];
  counts.add([{ rows }]);
  assert.deepEqual(counts.getRecentTotals('web'), {
    requests: 6,
    errors: 3,
    disrupted: { held: 3, lost: 2, waiting: 0, errors: 0, waits: {} },
  });
  assert.equal(counts.takeSamples(10_000)[0]?.latency, 0.01);
});

test("request counts: a worker's tables replace its statistics, and only the last reading says what waits", () => {
  const read = (totals: string, inRoom: number, answered: number) =>
    must(
      parseOutcomes(`# table: outcomes, type: string, size:102400, used:1
0x7f4b9b510d10: key=web:80:http:turns use=0 exp=0 shard=0 ${totals}

# table: unanswered, type: string, size:10240, used:2
0x7f4b9b510888: key=web:80:http:turns use=0 exp=558 shard=0 conn_cur=${inRoom}
0x7f4b9b59a188: key=web:80:http:turns/answered use=0 exp=536 shard=0 conn_cur=${answered}

# table: waits, type: string, size:10240, used:1
0x7f4b9b59a288: key=web:80:http:turns/waited/12 use=0 exp=0 shard=0 gpc0=4
`),
      'the outcomes',
    );
  const counts = new RequestCounter(recordsOf({ update_routes: [service('web', 'a.test:80')] }), 0);
  const [first, second] = [read('gpc0=4 gpc1=3 gpc2=1', 9, 2), read('gpc0=10 gpc1=4 gpc2=1', 2, 2)];
  counts.add([{ rows: [row(undefined, { answers: 20, errors: 6 })], outcomes: first }]);
  assert.deepEqual(counts.getRecentTotals('web').disrupted, {
    held: 4,
    lost: 2,
    waiting: 7,
    errors: 1,
    waits: { 12: 4 },
  });
  counts.add([{ rows: [], outcomes: subtractOutcomes(second, first) }]);
  assert.deepEqual(counts.getRecentTotals('web').disrupted, {
    held: 10,
    lost: 3,
    waiting: 0,
    errors: 1,
    waits: { 12: 4 },
  });
  assert.equal(parseOutcomes('No such table\n\nNo such table\n'), undefined);
});
