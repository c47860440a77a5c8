import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { limits } from '../../../../lib/limits.js';
import { getCodec } from '../../../../proto/messages.js';
import type { IncidentInput } from '../../../../proto/gen/swarm/v1/Incident.js';
import type { TaskStatusInput } from '../../../../proto/gen/swarm/v1/TaskStatus.js';
import { makeNode, makeService, makeTask } from '../../../../proto/objects.js';
import type { Incident, TaskStatus } from '../../../../proto/types.js';
import { migrateObjects } from '../testing/migrate.js';

async function migrateStatus(status: TaskStatusInput): Promise<TaskStatus> {
  const view = await migrateObjects([
    { action: 'create', kind: 'service', object: makeService({ id: 's' }) },
    { action: 'create', kind: 'task', object: makeTask({ id: 't', service_id: 's', status }) },
  ]);
  return must(view.tasks.get('t'), 'the task').status;
}

test('migrations: the message of a task gets its code, unless it has one', async () => {
  const down = 'its node is down: waiting up to a minute for it, since';
  const cases: [TaskStatusInput, string][] = [
    [{ state: 'new', message: 'created', err: 'network a not found' }, 'awaits_addresses'],
    [{ state: 'running', err: 'its node is down, and no other may run it' }, 'node_down'],
    [{ state: 'running', err: `${down} its volume would be empty elsewhere` }, 'awaits_node'],
    [{ state: 'running', err: `${down} the task may still run there` }, 'awaits_node'],
    [{ state: 'shutdown', err: 'stopped first: its successor needs its place' }, 'stopped_first'],
    [{ state: 'running', err: 'its container has ended' }, 'container_ended'],
    [{ state: 'failed', message: 'starting', err: 'no such program' }, 'start_failed'],
    [{ state: 'failed', err: 'task: non-zero exit (137): out of memory' }, 'out_of_memory'],
    [{ state: 'failed', message: 'starting', reason_code: 'never_ready' }, 'never_ready'],
    [{ state: 'failed', message: 'started' }, ''],
    [{ state: 'starting', message: 'starting' }, ''],
  ];
  for (const [status, code] of cases)
    assert.equal((await migrateStatus(status)).reason_code, code, JSON.stringify(status));

  const message = 'waiting for service db to be healthy (0 of 1 tasks), service a.b to be created';
  const { reason_code, awaited_services } = await migrateStatus({ state: 'new', message, err: 'network a not found' });
  assert.deepEqual([reason_code, awaited_services], ['awaits_dependencies', ['db', 'a.b']]);
});

test('migrations: the messages of nodes and updates get their codes', async () => {
  for (const [message, code] of [
    ['its daemon restarts', 'restarting'],
    ['not alone: another', 'copied'],
    ['refused: field', 'refused'],
    ['in another swarm: its host', 'in_another_swarm'],
    ['', ''],
  ] as const) {
    const view = await migrateObjects([
      { action: 'create', kind: 'node', object: makeNode({ id: 'n', status: { message } }) },
    ]);
    assert.equal(view.nodes.get('n')?.status.reason_code, code);
  }
  for (const [message, ...expected] of [
    ['update waits for service db to be healthy', 'awaits_dependencies', ['db']],
    ['update paused; the version before has failed too', 'previous_failed_too', []],
    ['update completed', '', []],
  ] as const) {
    const object = makeService({ id: 's', update_status: { message } });
    const status = (await migrateObjects([{ action: 'create', kind: 'service', object }])).services.get(
      's',
    )?.update_status;
    assert.deepEqual([status?.reason_code, status?.awaited_services], expected);
  }
});

test('migrations: a long status is shortened', async () => {
  const { message, err } = await migrateStatus({ message: 'm'.repeat(300_000), err: 'e'.repeat(300_000) });
  const lengths = [message, err].map((text) => Buffer.byteLength(text));
  assert.deepEqual(lengths, [limits.status_text_bytes_max, limits.status_text_bytes_max]);
});

test('migrations: a node that is down gets the time of its last write, and an incident the problems of its title', async () => {
  const incident = getCodec<IncidentInput, Incident>('Incident').canonical({ id: 'i', version: {}, problems: ['a'] });
  const { nodes, incidents } = await migrateObjects([
    { action: 'create', kind: 'node', object: makeNode({ id: 'down', status: { state: 'down' } }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'up', status: { state: 'ready' } }) },
    { action: 'create', kind: 'incident', object: incident },
  ]);
  assert.deepEqual(
    [nodes.get('down')?.status.down_since, nodes.get('up')?.status.down_since, incidents.get('i')?.titled],
    [must(nodes.get('down'), 'a node').created_at, '', ['a']],
  );
});
