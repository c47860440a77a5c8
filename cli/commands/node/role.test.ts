import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { describePendingRoleStep } from './role.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  const status = { state: 'ready' } as const;
  fake.nodes.set('n1', makeNode({ ...fake.nodes.get('n1'), spec: { role: 'manager' } }));
  fake.nodes.set('n2', makeNode({ id: 'n2', status, description: { hostname: 'host-2' } }));
});
afterEach(() => fake.stop());

const updates = () => fake.sent('UpdateNode') as { ref: string; spec: { role: string }; force: boolean }[];

test("node promote and demote print Docker's messages, and wait for the change", async () => {
  assert.deepEqual(await fake.swarm(['node', 'promote', 'n2']), {
    code: 0,
    out: 'Node n2 promoted to a manager in the swarm.\n',
    err: '',
  });
  assert.equal((await fake.swarm(['node', 'promote', 'n2'])).out, 'Node n2 is already a manager.\n');
  assert.match((await fake.swarm(['node', 'ls'])).out, /^n2 +host-2 +Ready +Active +Reachable/m);
  assert.equal((await fake.swarm(['node', 'demote', '--force', 'n2'])).out, 'Manager n2 demoted in the swarm.\n');
  assert.equal((await fake.swarm(['node', 'demote', 'n2'])).out, 'Node n2 is already a worker.\n');
  assert.deepEqual(
    updates().map(({ ref, spec, force }) => [ref, spec.role, force]),
    [
      ['n2', 'manager', false],
      ['n2', 'worker', true],
    ],
  );
});

test('node promote of several: if names are not found, each is reported, and no node changes', async () => {
  fake.nodes.set('n3', makeNode({ id: 'n3', status: { state: 'ready' } }));
  assert.deepEqual(await fake.swarm(['node', 'promote', 'n2', 'typo', 'n3', 'nope']), {
    code: 1,
    out: '',
    err: 'Error: node typo not found\nError: node nope not found\nNo node was changed.\n',
  });
  assert.deepEqual(updates(), []);
  const { code, out } = await fake.swarm(['node', 'promote', 'n2', 'n3', 'n2']);
  assert.deepEqual(
    [code, out],
    [0, 'Node n2 promoted to a manager in the swarm.\nNode n3 promoted to a manager in the swarm.\n'],
  );
});

test('node demote of several: this host comes last, because a worker cannot demote others', async () => {
  await fake.swarm(['node', 'promote', 'n2']);
  assert.equal((await fake.swarm(['node', 'demote', 'n1', 'n2'])).code, 0);
  assert.deepEqual(
    updates().map(({ ref, spec }) => `${ref} ${spec.role}`),
    ['n2 manager', 'n2 worker', 'n1 worker'],
  );
});

test('node promote waits and shows each stage once, unless --detach is given', async () => {
  fake.takesRole = (node) => node;
  assert.equal((await fake.swarm(['node', 'update', '--role', 'manager', '--detach', 'n2'])).code, 0);
  fake.nodes.set('n2', makeNode({ ...fake.nodes.get('n2'), spec: { role: 'worker' } }));
  const waiting = fake.swarm(['node', 'promote', 'n2']);
  const seen = () => fake.sent('GetNode').length;
  const after = seen() + 6; // lookups for the name and the update, then several polls
  while (seen() < after) await new Promise((resolve) => setImmediate(resolve));
  fake.nodes.set('n2', makeNode({ ...fake.nodes.get('n2'), manager_status: { reachability: 'reachable' } }));
  const { code, err } = await waiting;
  assert.deepEqual([code, err], [0, 'n2: waiting for its new certificate\n']);
});

test('node promote: while no manager leads, each line still names the node', async () => {
  fake.takesRole = (node) => {
    fake.managerGone = swarmError('RAFT_NO_QUORUM', { seconds: 5 });
    return node;
  };
  const waiting = fake.swarm(['node', 'promote', 'n2']);
  const seen = () => fake.sent('GetNode').length;
  while (seen() < 4) await new Promise((resolve) => setImmediate(resolve));
  fake.interrupt();
  assert.match((await waiting).err, /^n2: waiting for the managers to agree on a leader\nOperation continuing/);
});

test('node demote: Ctrl-C ends the wait, not the change', async () => {
  fake.takesRole = (node) => node;
  const waiting = fake.swarm(['node', 'demote', 'n1']);
  while (fake.sent('GetNode').length < 4) await new Promise((resolve) => setImmediate(resolve));
  fake.interrupt();
  const { code, err } = await waiting;
  assert.equal(code, 130);
  assert.match(err, /until the other managers have removed it\nOperation continuing in background/);
});

test('node demote of this host: its manager ends while the command waits', async () => {
  fake.takesRole = (node) => {
    fake.managerGone = swarmError('MANAGER_EXPELLED', { id: 'n1' });
    return node;
  };
  const waiting = fake.swarm(['node', 'demote', 'n1']);
  while (fake.sent('GetStatus').length < 2) await new Promise((resolve) => setImmediate(resolve));
  fake.managerGone = swarmError('NOT_A_MANAGER', {});
  fake.role = 'worker';
  assert.deepEqual(await waiting, {
    code: 0,
    out: 'Manager n1 demoted in the swarm.\n',
    err: 'n1: waiting for its new certificate\n',
  });
});

const database = (constraint: string) => ({
  container_spec: { image: 'db', mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }] },
  placement: { constraints: [constraint] },
});
function runDatabase(constraint: string): void {
  const spec = database(constraint);
  fake.services.set('db', makeService({ id: 'db', spec: { name: 'db', task_template: spec } }));
  const place = { service_id: 'db', service_name: 'db', slot: 1, node_id: 'n2' };
  const states = { desired_state: 'running', status: { state: 'running' } } as const;
  fake.tasks.set('t1', makeTask({ id: 't1', ...place, ...states, spec }));
}
const LEFT =
  'Warning: host-2 does not meet the constraints of these tasks any more. They move away, but their local volumes stay there: db.1 (data). "swarm volume cp" copies volumes\n';

test('node promote, demote and update warn when a task must leave its data', async () => {
  runDatabase('node.role==worker');
  assert.equal((await fake.swarm(['node', 'update', '--label-add', 'disk=ssd', 'n2'])).err, '');
  assert.equal((await fake.swarm(['node', 'promote', 'n2'])).err, LEFT);
  runDatabase('node.labels.disk==ssd');
  assert.equal((await fake.swarm(['node', 'demote', 'n2'])).err, '');
  assert.equal((await fake.swarm(['node', 'update', '--label-rm', 'disk', 'n2'])).err, LEFT);
});

test('constraints count a former manager as a manager until it is promoted or demoted', async () => {
  const makeFormer = () =>
    fake.nodes.set('n2', makeNode({ ...fake.nodes.get('n2'), spec: { former_manager: true }, manager_status: null }));
  runDatabase('node.role==manager');
  makeFormer();
  assert.equal((await fake.swarm(['node', 'promote', 'n2'])).err, '');
  makeFormer();
  assert.deepEqual(await fake.swarm(['node', 'demote', 'n2']), {
    code: 0,
    out: 'Manager n2 demoted in the swarm.\n',
    err: LEFT,
  });
  assert.equal((await fake.swarm(['node', 'demote', 'n2'])).out, 'Node n2 is already a worker.\n');
});

test('node promote of a node that is down says what it waits for', async () => {
  fake.takesRole = (node) => makeNode({ ...node, status: { state: 'down' } });
  let now = 0;
  const clock = Object.assign(fake.io().clock, { monotonic: () => (now += 1_000) });
  const { code, err } = await fake.swarm(['node', 'promote', 'n2'], { clock });
  assert.deepEqual(
    [code, err],
    [1, 'n2: waiting for the node, which is down\nError: node n2 is down: it becomes a manager when it is back\n'],
  );
  fake.takesRole = (node) => makeNode({ ...node, status: { state: 'down' }, manager_status: {} });
  const demoted = await fake.swarm(['node', 'demote', 'n2'], { clock });
  assert.match(demoted.err, /until the other managers have removed it\nError: node n2 is not a worker yet/);
});

test('the step that a change of role waits for', () => {
  const node = (more: Parameters<typeof makeNode>[0]) => makeNode({ id: 'n', status: { state: 'ready' }, ...more });
  const certified = { role: 'manager' } as const;
  assert.match(describePendingRoleStep(node({ status: { state: 'down' } }), 'manager') ?? '', /which is down/);
  assert.match(describePendingRoleStep(node({}), 'manager') ?? '', /certificate/);
  assert.match(describePendingRoleStep(node({ certificate: certified }), 'manager') ?? '', /join the others/);
  assert.match(
    describePendingRoleStep(node({ manager_status: { reachability: 'unknown' } }), 'manager') ?? '',
    /still copying the state/,
  );
  assert.equal(describePendingRoleStep(node({ manager_status: { leader: true } }), 'manager'), undefined);
  assert.match(describePendingRoleStep(node({ manager_status: { leader: true } }), 'worker') ?? '', /have removed it/);
  assert.equal(describePendingRoleStep(node({}), 'worker'), undefined);
});

test('join on a member of the cluster, leave of one of several managers, info', async () => {
  fake.isMember = true;
  assert.match(
    (await fake.swarm(['join', '--token', 't', '10.0.0.7:2377'])).out,
    /already part of this swarm, as a worker\. It now knows the manager at 10\.0\.0\.7:2377[^]*"swarm node promote n1"/,
  );
  fake.leaveNotice = 'the others still count on it';
  assert.deepEqual(await fake.swarm(['leave', '--force']), {
    code: 0,
    out: 'Node left the swarm.\n',
    err: 'Warning: the others still count on it\n',
  });
  assert.match((await fake.swarm(['info'])).out, / Managers: 1\n Is Leader: true\n Quorum: yes\n/);
});
