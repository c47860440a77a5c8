import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideDrainAction, type ClosedServer } from './drain.js';
import { parseServerName } from './setup.js';
import { recordsOf, service, target } from './testing/records.js';

/** Returns the first action, and its second. The service's grace period is two minutes. */
function firstAction(state: Partial<ClosedServer>, more = {}): string {
  const update_routes = [{ ...service('web', 'a.test:80'), expects_task: true, drain: 120e9 }];
  const records = recordsOf({ update_routes, update_targets: [target('web', 2)], ...more });
  const closed = {
    backend: 'web:80:http:turns',
    server: parseServerName('t1:10.0.0.1:80:http'),
    closedAt: 0,
    open: 1,
    streams: 0,
    ...state,
  };
  for (let second = 0; second < 3_600; second++) {
    const action = decideDrainAction(closed, records, second * 1_000);
    if (action !== 'wait') return `${action} at ${second}`;
  }
  return 'none';
}
const [LAST, LOST] = [{ update_targets: [] }, { update_lost: [{ key: 't1' }] }];

test('drain: a request has the whole grace period, but the last task gets its signal after the usual time', () => {
  assert.equal(firstAction({}), 'reset at 120');
  assert.equal(firstAction({ open: 2, streams: 1 }, LAST), 'release at 30');
});

test('drain: visitors do not wait through a long grace period for what may be a stream', () => {
  assert.equal(firstAction({ backend: 'web:80:h2c:turns' }, LAST), 'reset at 30');
  assert.equal(firstAction({ streams: undefined }, LAST), 'reset at 30');
});

test('drain: streams get no more time by a grace period, and none while visitors wait', () => {
  assert.equal(firstAction({ streams: 1 }), 'shutdown at 30');
  assert.equal(firstAction({ streams: 1 }, LAST), 'shutdown at 0');
});

test('drain: if a reset has no effect, only the requests of a lost task are ended soon', () => {
  assert.equal(firstAction({}, LOST), 'reset at 0');
  assert.equal(firstAction({ resetAt: 0 }, LOST), 'shutdown at 1');
  assert.equal(firstAction({ resetAt: 0 }), 'shutdown at 120');
});

const [STOPPING, DRAINING] = [
  { update_stopping: [{ key: 't1' }] },
  { update_stopping: [{ key: 't1', is_draining: true }] },
];

test('drain: only a draining task has its time from the last progress, even while its successor restarts', () => {
  assert.equal(firstAction({ progressAt: 300_000 }, DRAINING), 'reset at 420');
  assert.equal(firstAction({ progressAt: 300_000 }, { ...DRAINING, ...LAST }), 'reset at 420');
  assert.equal(firstAction({ progressAt: 300_000 }, STOPPING), 'reset at 120');
});

test('drain: a task that awaits its signal gets it while its streams are open', () => {
  assert.equal(firstAction({ streams: 1 }, STOPPING), 'release at 30');
  assert.equal(firstAction({ streams: 1 }, { ...STOPPING, ...LAST }), 'release at 0');
  assert.equal(firstAction({ open: 2, streams: 1 }, STOPPING), 'abandon at 120');
});

test('drain: the streams of a released task are closed for it only while visitors wait', () => {
  assert.equal(firstAction({ streams: 1, releasedAt: 0 }, { ...STOPPING, ...LAST }), 'shutdown at 5');
  assert.equal(firstAction({ streams: 1, releasedAt: 0 }, DRAINING), 'none');
});
