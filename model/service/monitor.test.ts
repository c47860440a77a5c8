import assert from 'node:assert/strict';
import test from 'node:test';
import type { HealthConfigInput } from '../../proto/gen/swarm/v1/HealthConfig.js';
import type { ReadyCheckInput } from '../../proto/gen/swarm/v1/ReadyCheck.js';
import type { UpdateConfigInput } from '../../proto/gen/swarm/v1/UpdateConfig.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { listMonitorWarnings } from '../warnings/monitor.js';
import { computeMonitorPeriods } from './monitor.js';

const DOCKERS: HealthConfigInput = { test: ['CMD', 'true'] };
const ROLLBACK: UpdateConfigInput = { failure_action: 'rollback' };

/** Returns the seconds that an update waits, those within which a failure counts, and the number of warnings. */
function judged(
  update_config: UpdateConfigInput | null,
  healthcheck: HealthConfigInput | null,
  ready: ReadyCheckInput | null = null,
) {
  const spec = makeServiceSpec({ update_config, task_template: { container_spec: { healthcheck }, ready } });
  const { finalWait: waits, failureWindow: counts } = computeMonitorPeriods(spec.update_config, spec.task_template);
  return [waits / 1e9, counts / 1e9, listMonitorWarnings(spec).length];
}

test('monitor: without a check, it is that of Docker', () => {
  assert.deepEqual(judged(null, null), [5, 5, 0]);
  assert.deepEqual(judged(ROLLBACK, { test: ['NONE'] }), [5, 5, 0]);
});

test('monitor: the default covers quick checks, and slow ones only for a rollback', () => {
  assert.deepEqual(judged(null, { ...DOCKERS, interval: 3e9, timeout: 1e9 }), [14, 27, 0]);
  assert.deepEqual(judged(null, null, { path: '/' }), [11, 11, 0]);
  assert.deepEqual(judged(null, DOCKERS), [5, 195, 0]);
  assert.deepEqual(judged(null, DOCKERS, { path: '/' }), [11, 195, 0]);
  assert.deepEqual(judged(ROLLBACK, DOCKERS), [95, 195, 0]);
  assert.deepEqual(judged({ ...ROLLBACK, monitor: 5e9 }, DOCKERS), [95, 195, 0], 'as the docker command sends it');
});

test('monitor: a value of the user holds, and a warning says if a check needs longer', () => {
  assert.deepEqual(judged({ ...ROLLBACK, monitor: 20e9 }, DOCKERS, { path: '/' }), [20, 20, 1]);
  assert.deepEqual(judged({ ...ROLLBACK, monitor: 1e9 }, DOCKERS, { path: '/' }), [1, 1, 2]);
  assert.deepEqual(judged({ ...ROLLBACK, monitor: 90e9 }, DOCKERS), [90, 90, 0]);
  assert.deepEqual(judged(ROLLBACK, { ...DOCKERS, interval: 300e9 }), [5, 1005, 1]);
});
