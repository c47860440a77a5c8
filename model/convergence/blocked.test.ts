import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService, makeTask } from '../../proto/objects.js';
import type { TaskState, UpdateStatus } from '../../proto/types.js';
import { failStuckServices } from './blocked.js';
import { createObservedState, applyWatchEvent, type ConvergenceVerdict } from './observed.js';

type Phase = ConvergenceVerdict['phase'] | 'loops';

/**
 * Takes services as `[name, dependencies, phase, what its task waits for, what its update waits for]`, and returns
 * their verdicts.
 */
function look(
  ...rows: [name: string, on: string[], phase: Phase, task?: string | undefined, update?: string][]
): string[] {
  const seen = createObservedState();
  for (const [name, on, phase, task, update] of rows) {
    const depends_on = on.map((service) => ({ service, condition: 'completed' as const, required: true }));
    const labels = name.startsWith('shop_') ? { 'com.docker.stack.namespace': 'shop' } : {};
    const status: UpdateStatus | null = update
      ? {
          state: 'updating',
          started_at: '',
          completed_at: '',
          message: '',
          undated: false,
          reason_code: 'awaits_dependencies',
          awaited_services: [update],
          canary: null,
        }
      : null;
    applyWatchEvent(seen, {
      action: 'update',
      service: makeService({ id: name, spec: { name, labels, depends_on }, update_status: status }),
    });
    if (task === undefined && phase !== 'loops') continue;
    const made = makeTask({ id: `${name}.1`, service_id: name, desired_state: 'running' });
    applyWatchEvent(seen, {
      action: 'update',
      task: { ...made, status: { ...made.status, state: 'new', awaited_services: task ? [task] : [] } },
    });
  }
  const verdicts = rows.map(([, , phase]): ConvergenceVerdict => {
    const verdict = { running: 0, wanted: 1, rollingBack: false, slots: [], message: '' };
    return phase === 'loops' ? { ...verdict, phase: 'waiting', loop: 'it fails' } : { ...verdict, phase };
  });
  const names = rows.map(([name]) => name);
  return failStuckServices(seen, names, verdicts).map(({ phase, message }) => `${phase} ${message}`.trim());
}

test('services that wait for a failed service, directly or through others, have failed too', () => {
  assert.deepEqual(
    look(['web', ['api'], 'waiting', 'api'], ['api', ['setup'], 'waiting', 'setup'], ['setup', [], 'failed']),
    [
      'failed it waits for service api, which has failed',
      'failed it waits for service setup, which has failed',
      'failed',
    ],
  );
});

test('a delayed update waits as its tasks would', () => {
  const rows = look(['api', ['setup'], 'waiting', undefined, 'setup'], ['setup', [], 'failed']);
  assert.deepEqual(rows[0], 'failed it waits for service setup, which has failed');
});

test('a service that does not wait for the failed one has not failed', () => {
  const rows = look(
    ['api', ['db', 'setup'], 'waiting', 'db'],
    ['db', [], 'waiting'],
    ['setup', [], 'failed'],
    ['web', ['setup'], 'waiting'],
    ['done', ['setup'], 'converged'],
  );
  assert.deepEqual(rows, ['waiting', 'waiting', 'failed', 'waiting', 'converged']);
});

const atOnce = (name: string): string => `Once the cause is gone, "swarm service update --force ${name}" tries at once`;
const loops = (name: string): string =>
  `failed it fails. Swarm keeps trying. Use "swarm service update ${name}" to change the service, or "swarm service rm ${name}" to remove it. ${atOnce(name)}`;

test('a service whose tasks fail repeatedly has failed when there is nothing else to wait for', () => {
  assert.deepEqual(look(['web', [], 'loops'], ['db', [], 'waiting']), ['waiting', 'waiting']);
  assert.deepEqual(look(['web', [], 'loops'], ['db', [], 'converged']), [loops('web'), 'converged']);
  assert.deepEqual(look(['shop_web', [], 'loops']), [
    `failed it fails. Swarm keeps trying. Change the stack file and deploy it again, or use "swarm stack rm shop" to remove the stack. ${atOnce('shop_web')}`,
  ]);
  const front = look(['db', [], 'loops'], ['web', ['db'], 'waiting', 'db']);
  assert.deepEqual(front, [loops('db'), 'failed it waits for service db, which has failed']);
});

test('only a new attempt shows that a service still fails', () => {
  const seen = createObservedState();
  const fail = (id: string): void =>
    applyWatchEvent(seen, { action: 'create', task: makeTask({ id, service_id: 's' }) });
  const waiting: ConvergenceVerdict = {
    phase: 'waiting',
    running: 0,
    wanted: 1,
    rollingBack: false,
    slots: [],
    message: '',
  };
  const phase = () => failStuckServices(seen, ['s'], [{ ...waiting, loop: 'it fails' }])[0]?.phase;
  fail('before');
  applyWatchEvent(seen, { action: 'create', synced: { index: 7 } });
  assert.equal(phase(), 'waiting', 'the user may have removed the cause since then');
  fail('after');
  assert.equal(phase(), 'failed');
});

test('logs are only recommended if a container has run', () => {
  const advice = (state: TaskState, reason_code = '', version = 7): string => {
    const seen = createObservedState();
    applyWatchEvent(seen, {
      action: 'create',
      service: makeService({ id: 's', spec: { name: 'web' }, spec_version: { index: 7 } }),
    });
    const task = makeTask({
      id: 't',
      service_id: 's',
      spec_version: { index: version },
      status: { state, reason_code },
    });
    applyWatchEvent(seen, { action: 'create', task });
    const verdict: ConvergenceVerdict = {
      phase: 'waiting',
      running: 0,
      wanted: 1,
      rollingBack: false,
      slots: [],
      message: '',
    };
    return failStuckServices(seen, ['s'], [{ ...verdict, loop: 'it fails' }])[0]?.message ?? '';
  };
  assert.match(advice('failed'), /Swarm keeps trying\. "swarm service logs web" may show the cause\. Use/);
  assert.doesNotMatch(advice('rejected'), /logs/);
  assert.doesNotMatch(advice('failed', 'start_failed'), /logs/, 'its program does not exist');
  assert.doesNotMatch(advice('running', '', 3), /logs/, 'this task runs the previous version of the service');
});

test('a service of a stack whose tasks succeed is told how to run once', () => {
  const advice = (state: TaskState): string => {
    const seen = createObservedState();
    applyWatchEvent(seen, {
      action: 'create',
      service: makeService({ id: 's', spec: { labels: { 'com.docker.stack.namespace': 'shop' } } }),
    });
    applyWatchEvent(seen, { action: 'create', task: makeTask({ id: 't', service_id: 's', status: { state } }) });
    const verdict: ConvergenceVerdict = {
      phase: 'waiting',
      running: 0,
      wanted: 1,
      rollingBack: false,
      slots: [],
      message: '',
    };
    return failStuckServices(seen, ['s'], [{ ...verdict, loop: 'it ends' }])[0]?.message ?? '';
  };
  assert.match(advice('complete'), /give it restart: "no"/);
  assert.doesNotMatch(advice('failed'), /restart/);
});
