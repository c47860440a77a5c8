import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { bytesOf, storeWith } from '../../testing/store.js';
import { explainTask } from './explain.js';

const NOW = Date.parse('2026-01-01T00:00:00.000Z');
const MIB = 2 ** 20;

const node = (id: string, input: NodeInput = {}): NodeInput => ({
  id,
  status: { state: 'ready' },
  description: { hostname: `host-${id}`, resources: { nano_cpus: 4e9, memory_bytes: 1024 * MIB } },
  ...input,
});
const task = (input: TaskInput): TaskInput => ({
  id: 't1',
  service_id: 'web',
  slot: 1,
  desired_state: 'running',
  ...input,
});
const asking = (mib: number): NonNullable<TaskInput['spec']> => ({
  resources: { reservations: { memory_bytes: mib * MIB } },
});

const withVolume = (...constraints: string[]): NonNullable<TaskInput['spec']> => ({
  container_spec: { mounts: [{ type: 'volume', source: 'data', target: '/data' }] },
  placement: { constraints },
});

async function explained(nodes: NodeInput[], tasks: TaskInput[]) {
  const spec = { name: 'web', task_template: tasks.find(({ id }) => id === 't1')?.spec ?? {} };
  const store = await storeWith(new SimClock(NOW), [
    { action: 'create', kind: 'service', object: makeService({ id: 'web', spec }) },
    ...nodes.map((input) => ({ action: 'create', kind: 'node', object: makeNode(input) }) as const),
    ...tasks.map((input) => ({ action: 'create', kind: 'task', object: makeTask(input) }) as const),
  ]);
  const stored = must(store.view.tasks.get('t1'), 't1');
  const before = bytesOf(store);
  const { task: answered, summary, nodes: verdicts } = runToCompletion(explainTask(store.view, stored, NOW));
  assert.equal(answered, stored);
  assert.deepEqual(bytesOf(store), before);
  return { summary, nodes: verdicts.map(({ hostname, refusals }) => [hostname, ...refusals].join(' | ')) };
}

test('explain: a task that fits nowhere gets every reason of every node, by hostname', async () => {
  const found = await explained(
    [
      node('z', { spec: { availability: 'drain' } }),
      node('a', { spec: { labels: { zone: 'b' } } }),
      node('m', { spec: { labels: { zone: 'a' } } }),
    ],
    [
      task({
        status: { state: 'pending', err: 'no suitable node (insufficient resources on 2 nodes)' },
        spec: { ...asking(512), placement: { constraints: ['node.labels.zone==a'] } },
      }),
      task({ id: 'other', node_id: 'm', status: { state: 'running' }, spec: asking(1000) }),
    ],
  );
  assert.deepEqual(found, {
    summary: 'The task waits for a node: no suitable node (insufficient resources on 2 nodes).',
    nodes: [
      'host-a | constraint node.labels.zone==a: is b',
      'host-m | memory: 512 MiB asked, 24 MiB of 1 GiB free',
      'host-z | its availability is drain | constraint node.labels.zone==a: is not set',
    ],
  });
});

test('explain: the room of a running task does not count against its own node', async () => {
  const running = task({ node_id: 'a', status: { state: 'running' }, spec: asking(800) });
  const found = await explained([node('a')], [running]);
  assert.deepEqual(found, {
    summary: 'The task has been running on node host-a since 2026-01-01T00:00:00.000Z.',
    nodes: ['host-a'],
  });
});

const rows: [string, TaskInput, string][] = [
  [
    'waits for a dependency',
    { status: { state: 'new', message: 'waiting for service db to be healthy (0 of 1 tasks)' } },
    'The task cannot be placed yet: waiting for service db to be healthy (0 of 1 tasks).',
  ],
  ['would fit', { status: { state: 'pending' } }, 'The task is about to be placed: 1 of 2 nodes can take it.'],
  [
    'is for a node that has no room',
    { node_id: 'b', status: { state: 'pending' } },
    'The task is for one node only and waits on node host-b: the node is down.',
  ],
  [
    'waits out its restart delay',
    { node_id: 'a', desired_state: 'ready', start_after: '2026-01-01T00:00:40.000Z', status: { state: 'ready' } },
    'The task is ready on node host-a. It starts at the earliest in 40 s, at 2026-01-01T00:00:40.000Z.',
  ],
  [
    'waits for the task before it',
    { node_id: 'a', desired_state: 'ready', status: { state: 'ready' } },
    'The task is ready on node host-a. It starts when the task that it replaces has stopped.',
  ],
  [
    'is being prepared',
    { node_id: 'a', status: { state: 'preparing', message: 'pulling image', err: '' } },
    'The task is preparing on node host-a: pulling image.',
  ],
  [
    'was last seen on a node that is down',
    { node_id: 'b', status: { state: 'starting', message: 'starting' } },
    'The task is starting on node host-b: starting. The node is down: this is its last report.',
  ],
  [
    'is left on a node that is down',
    { node_id: 'b', status: { state: 'running', unheard: true, err: 'its node is down, and no other may run it' } },
    'The task has been running on node host-b since 2026-01-01T00:00:00.000Z. Its node is down, and no other may run it. It continues when the node is back.',
  ],
  [
    'is asked to move',
    { node_id: 'a', status: { state: 'assigned' }, relocation: { reason: 'rebalance' } },
    'The task is assigned on node host-a. It will be replaced on another node: rebalance.',
  ],
  [
    'is being stopped',
    { node_id: 'a', desired_state: 'shutdown', status: { state: 'running', message: 'started' } },
    'The task is being stopped on node host-a: started.',
  ],
  [
    'has failed',
    { node_id: 'a', status: { state: 'failed', err: 'task: non-zero exit (1)', container_status: { exit_code: 1 } } },
    'The task has ended on node host-a (failed, exit code 1): task: non-zero exit (1).',
  ],
  [
    'is away from its volume',
    { node_id: 'a', data_node_id: 'b', status: { state: 'running' }, spec: withVolume() },
    'The task has been running on node host-a since 2026-01-01T00:00:00.000Z. The task before it ran on node host-b, and its volume stayed there. The volume here was empty, or has older data. To return, use "swarm service update --constraint-add node.hostname==host-b web".',
  ],
  [
    'is away from its volume because its node has changed',
    { node_id: 'a', data_node_id: 'b', status: { state: 'running' }, spec: withVolume('node.labels.disk==ssd') },
    'The task has been running on node host-a since 2026-01-01T00:00:00.000Z. The task before it ran on node host-b, and its volume stayed there. The volume here was empty, or has older data. To return, let that node meet node.labels.disk==ssd again, then use "swarm service update --constraint-add node.hostname==host-b web".',
  ],
  [
    'is away from its volume because somebody wants it elsewhere',
    { node_id: 'a', data_node_id: 'b', status: { state: 'running' }, spec: withVolume('node.hostname==host-a') },
    'The task has been running on node host-a since 2026-01-01T00:00:00.000Z.',
  ],
  [
    'is done, by its restart policy',
    { node_id: 'a', status: { state: 'complete' }, spec: { restart_policy: { condition: 'on_failure' } } },
    'The task has ended on node host-a (complete). Its restart condition is on-failure, and exit code 0 is no failure. Use "swarm service update --force web" to start it again.',
  ],
  [
    'is not to start again',
    { node_id: 'a', status: { state: 'complete' }, spec: { restart_policy: { condition: 'none' } } },
    'The task has ended on node host-a (complete). Its restart condition is none. Use "swarm service update --force web" to start it again.',
  ],
  [
    'has used up its restarts',
    {
      node_id: 'a',
      desired_state: 'shutdown',
      status: { state: 'failed', err: 'x' },
      spec: { restart_policy: { condition: 'any', max_attempts: 2 } },
    },
    'The task has ended on node host-a (failed): x. It may not restart more often (--restart-max-attempts 2). Use "swarm service update --force web" to start it again.',
  ],
  [
    'ended on a node that was removed',
    { node_id: 'gone', status: { state: 'orphaned', message: '' } },
    'The task has ended on node gone (orphaned).',
  ],
];
for (const [what, input, summary] of rows) {
  test(`explain: a task that ${what}`, async () => {
    const nodes = [node('a'), node('b', { status: { state: 'down' } })];
    assert.equal((await explained(nodes, [task(input)])).summary, summary);
  });
}

test('explain: a task that has left a drained node gets a note about its volume, also if it started first', async () => {
  const away = task({ node_id: 'a', status: { state: 'running' }, spec: withVolume() });
  const before = task({ id: 't0', node_id: 'b', desired_state: 'shutdown', spec: withVolume() });
  const ended = { ...before, status: { state: 'shutdown' }, running_since: '2025-12-31T00:00:00.000Z' } as const;
  const drained = node('b', { spec: { availability: 'drain' } });
  const advice =
    'The task has been running on node host-a since 2026-01-01T00:00:00.000Z. The task before it ran on node host-b, and its volume stayed there. The volume here was empty, or has older data. To return, use "swarm node update --availability active host-b", then use "swarm service update --constraint-add node.hostname==host-b web".';
  const cases = [[{ ...away, data_node_id: 'b' }], [ended, away]];
  for (const tasks of cases) assert.equal((await explained([node('a'), drained], tasks)).summary, advice);
  const { summary } = await explained([node('a'), drained], [away, { ...ended, slot: 2 }]);
  assert.doesNotMatch(summary, /volume/, 'that is the data of another slot');
});

test('explain: a node where this version has failed, or where the task does not belong, is not shown as suitable', async () => {
  const failed = { state: 'rejected', err: 'bind source path does not exist: /data' } as const;
  const { summary, nodes } = await explained(
    [node('a'), node('b'), node('c')],
    [
      task({ status: { state: 'pending' } }),
      task({ id: 'before', node_id: 'a', desired_state: 'shutdown', status: failed }),
      task({ id: 'old', node_id: 'b', desired_state: 'shutdown', status: failed, spec_version: { index: 1 } }),
    ],
  );
  assert.deepEqual(nodes, [
    'host-a | this version was rejected there: bind source path does not exist: /data',
    'host-b',
    'host-c',
  ]);
  assert.match(summary, /3 of 3 nodes can take it/, 'the scheduler would try');

  const global = await explained(
    [node('a'), node('b')],
    [task({ slot: 0, node_id: 'a', status: { state: 'running' } })],
  );
  assert.deepEqual(global.nodes, ['host-a', 'host-b | this task of a global service belongs to another node']);
});
