import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeService, makeServiceSpec, makeTask } from '../../proto/objects.js';
import { assessDisruption, type DisruptionContext, type DisruptiveAction } from './disruption.js';
import { adviseOnOverlap } from '../convergence/paused.js';

function assess(action: DisruptiveAction, input: ServiceSpecInput, facts: Partial<DisruptionContext> = {}): string {
  const { kind, reason } = assessDisruption(makeServiceSpec({ name: 'web', ...input }), action, {
    allowsOverlap: (source) => source === 'conf',
    servingTasks: 1,
    affectedTasks: 1,
    ...facts,
  });
  return `${kind} ${reason.code}`;
}

const mounting = (
  type: 'bind' | 'volume' | 'tmpfs',
  source: string,
  read_only = false,
  target = '/x',
): ServiceSpecInput => ({
  task_template: { container_spec: { mounts: [{ type, source, target, read_only }] } },
});
const ROUTED = { routes: [{ host: 'a.test', port: 80 }] };
const THREE = { servingTasks: 3, affectedTasks: 3 };

test('a task without state moves start-first', () => {
  for (const input of [
    {},
    mounting('tmpfs', ''),
    mounting('volume', 'data', true),
    mounting('volume', 'conf'),
    mounting('volume', '', false, '/app/node_modules'),
    mounting('bind', '/etc/localtime', true),
    mounting('bind', '/etc/localtime'),
    { update_config: { parallelism: 1, failure_action: 'rollback', order_unset: true } } as const,
  ])
    assert.equal(assess('move', input), 'start_first default', JSON.stringify(input));
});

test('state and a written order make a move stop first', () => {
  assert.equal(assess('move', mounting('volume', 'data')), 'outage volume');
  assert.equal(assess('move', mounting('volume', '', false, '/data')), 'outage volume');
  assert.equal(assess('move', mounting('bind', '/srv/data')), 'outage folder');
  assert.equal(assess('move', { endpoint_spec: { ports: [{ publish_mode: 'host' }] } }), 'outage host_port');
  assert.equal(assess('move', { update_config: { order: 'stop_first' } }), 'outage configured');
});

test('an update is an outage only if it stops all tasks at once and no route holds requests', () => {
  assert.equal(assess('update', {}), 'outage default');
  assert.equal(assess('update', ROUTED), 'held default');
  assert.equal(assess('update', { routes: [{ host: 'a.test', port: 80, hold_off: true }] }), 'outage default');
  assert.equal(assess('update', {}, THREE), 'rolling default');
  assert.equal(assess('update', { update_config: { parallelism: 0 } }, THREE), 'outage configured');
  assert.equal(assess('update', {}, { servingTasks: 0, affectedTasks: 0 }), 'none default');
  assert.equal(assess('node_stop', ROUTED), 'outage no_other_node');
});

test('a rollback has its own order, and an exclusion overrides any', () => {
  const input = { update_config: { order: 'start_first' } } as const;
  assert.equal(assess('update', input), 'start_first configured');
  assert.equal(assess('rollback', input), 'outage default');
  assert.equal(assess('update', input, { exclusion: { code: 'pod' } }), 'outage pod');
});

test('members are replaced one at a time, but a backup stops them together', () => {
  const members = { ...mounting('volume', 'data-{{.Task.Slot}}'), mode: { replicated: { replicas: 3 } } };
  assert.match(assess('update', { ...members, update_config: { parallelism: 0 } }, THREE), /^one_member/);
  assert.equal(assess('backup', members, THREE), 'outage backup');
});

test('a start-first update that fails beside the old task names the order', () => {
  const [before, after] = ['2026-01-01T00:00:00Z', '2026-01-02T00:00:00Z'];
  const advise = (order: 'start_first' | 'stop_first', status: object) =>
    adviseOnOverlap(
      makeService({ spec: { update_config: { order } }, update_status: { state: 'paused', started_at: after } }),
      [
        makeTask({ created_at: before, desired_state: 'running', status: { state: 'running' } }),
        makeTask({ created_at: after, status }),
      ],
    );
  const overdue = { state: 'starting', reason_code: 'port_overdue' };
  assert.match(advise('start_first', overdue) ?? '', /--update-order stop-first/);
  assert.match(advise('start_first', { state: 'failed' }) ?? '', /--update-order stop-first/);
  assert.equal(advise('start_first', { state: 'failed', reason_code: 'out_of_memory' }), undefined);
  assert.equal(advise('stop_first', overdue), undefined);
});
