import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { makeCluster, makeNode, makeTask } from '../../../proto/objects.js';
import { FakeMoves } from '../../testing/fake-moves.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { jsonOf } from '../../testing/results.js';

const DRAIN = ['node', 'update', '--availability', 'drain'];

let fake: FakeSwarm;
let moves: FakeMoves;
/** The services "db" and "cache" run on host-2, each with a volume of its name. Only the first waits for its data. */
beforeEach(async () => {
  moves = new FakeMoves();
  fake = await FakeSwarm.start(moves.handlers());
  fake.cluster = makeCluster({ ...fake.cluster, spec: { on_loss: 'wait' } });
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' }, description: { hostname: 'host-2' } }));
  fake.tasks.clear();
  for (const id of ['db', 'cache']) {
    const spec = { container_spec: { mounts: [{ type: 'volume' as const, source: id, target: '/data' }] } };
    const place = { slot: 1, node_id: 'n2', desired_state: 'running', status: { state: 'running' } } as const;
    fake.tasks.set(id, makeTask({ id, service_id: id, service_name: id, spec, ...place }));
    const policy = { on_loss: id === 'db' ? 'inherit' : 'empty' } as const;
    moves.volumes.push({ id, name: id, services: [id], node_id: 'n2', has_data: true, in_use: true, policy });
  }
});
afterEach(() => fake.stop());

const changes = (): string[] =>
  fake.requests
    .filter(({ method }) => /^(Move|Cancel|Update)/.test(method))
    .map(({ method, request }) => `${method} ${(request as { ref: string }).ref}`);

test('volume move: a pipe gets each step, the expected pause and the result, and no amounts of a short step', async () => {
  const copying = (bytes: number) => ({ progress: { step: 'copying', bytes, total_bytes: 2048 } });
  moves.course = [
    ...[0, 100, 1024].map(copying),
    { progress: { step: 'stopping its tasks', expected_pause: 2.54e9 } },
    { state: 'succeeded', message: 'moved to host-1', paused: 1.8e9 },
  ];
  assert.deepEqual(await fake.swarm(['volume', 'move', '--max-pause', '30s', 'db', 'n1']), {
    code: 0,
    out: 'db: moved to host-1. Its tasks were stopped for 1.8 s\n',
    err: 'db: copying\ndb: stopping its tasks (expected pause: 2.5 s)\n',
  });
  assert.deepEqual(fake.sent('MoveVolume'), [{ ref: 'db', node: 'n1', max_pause: 30e9 }]);
});

test('volume move: a failure ends with 1, and a volume that is there already with 0', async () => {
  moves.course = [{ state: 'failed', message: 'the disk is full' }];
  const failed = await fake.swarm(['volume', 'move', 'db']);
  assert.deepEqual(failed, { code: 1, out: '', err: 'Error: the move of db has failed: the disk is full\n' });
  moves.refusals.set('db', swarmError('MOVE_NEEDLESS', { name: 'db', node: 'host-2' }));
  const needless = await fake.swarm(['volume', 'move', 'db', 'n2']);
  assert.deepEqual(needless, { code: 0, out: '', err: 'Nothing to do: the volume db is already on host-2.\n' });
  assert.match((await fake.swarm(['volume', 'move', '--max-pause', '0s', 'db'])).err, /must be longer than 0/);
  assert.match((await fake.swarm(['volume', 'move', 'db', ''])).err, /the name of the node is empty/);
});

test('volume move: after Ctrl-C or with --detach the move continues, and "volume cancel" ends it', async () => {
  moves.course = [{ progress: { step: 'copying' } }];
  const onInterrupt = (listener: () => void) => (listener(), () => undefined);
  const ends = [
    await fake.swarm(['volume', 'move', 'db'], { onInterrupt }),
    await fake.swarm(['volume', 'move', '-d', 'db']),
  ];
  assert.deepEqual(
    ends.map(({ code }) => code),
    [130, 0],
  );
  for (const { err } of ends) assert.match(err, /continues in the background.*`swarm volume cancel db`/s);
  assert.equal((await fake.swarm(['volume', 'cancel', 'db'])).out, 'db\n');
  assert.deepEqual(changes(), ['MoveVolume db', 'MoveVolume db', 'CancelVolumeOperation db']);
});

test('drain: before the node changes, it says which tasks will wait and which will start empty', async () => {
  const said: string[] = [];
  const err = (text: string | Uint8Array): void => void said.push(`${changes().length} ${String(text)}`);
  await fake.swarm([...DRAIN, 'n2'], { err });
  assert.equal(said.length, 2);
  assert.match(said[0]!, /^0 Warning: these tasks cannot move, .*: db.1 \(db\)\. .* --move-volumes host-2"/);
  assert.match(said[1]!, /^0 Warning: .* start with empty ones .*: cache.1 \(cache\)/);
});

test('drain --move-volumes: the moves are stored first, and followed', async () => {
  assert.deepEqual(await fake.swarm([...DRAIN, '--move-volumes', 'n2']), {
    code: 0,
    out: 'n2\ndb: moved\ncache: moved\n',
    err: '',
  });
  assert.deepEqual(changes(), ['MoveVolume :db', 'MoveVolume :cache', 'UpdateNode n2']);
  moves.course = [{ state: 'failed', message: 'the disk is full' }];
  const { code, err } = await fake.swarm([...DRAIN, '--move-volumes', 'n2']);
  assert.equal(code, 1);
  assert.match(err, /n2 is drained, .*"swarm node update --availability active n2"/);
});

test('drain --move-volumes: it moves what can move, and ends with 1, what stays and the way on', async () => {
  moves.refusals.set('db', swarmError('MOVE_REFUSED', { name: 'db', why: 'no node can take it' }));
  const { code, out, err } = await fake.swarm([...DRAIN, '--move-volumes', 'n2']);
  assert.deepEqual([code, out], [1, 'n2\ncache: moved\n']);
  assert.match(err, /Error: host-2 is drained, but .*: db \(.*no node can take it\).* --deadline 0s host-2"/);
  assert.doesNotMatch(err, /--move-volumes|volume move/);
  assert.deepEqual(changes(), ['MoveVolume :db', 'MoveVolume :cache', 'UpdateNode n2']);
});

test('drain --move-volumes: if a task would start empty since its volume cannot move, nothing changes', async () => {
  moves.refusals.set('cache', swarmError('MOVE_REFUSED', { name: 'cache', why: 'no node can take it' }));
  const { code, err } = await fake.swarm([...DRAIN, '--move-volumes', 'n2']);
  assert.equal(code, 1);
  assert.match(err, /cache: no node can take it. So host-2 was not changed/);
  assert.deepEqual(changes(), ['MoveVolume :db', 'MoveVolume :cache', 'CancelVolumeOperation :db']);
  const active = await fake.swarm(['node', 'update', '--availability', 'active', '--move-volumes', 'n2']);
  assert.match(active.err, /--move-volumes works only if the node's availability is drain/);
});

test('node rm: it names the volumes whose tasks wait from now on', async () => {
  assert.match(
    (await fake.swarm(['node', 'rm', 'n2'])).err,
    /db has its data on host-2\. Without that node, its tasks wait\. [^]* forgets these volumes there: cache /,
  );
});

test('node rm: a refusal says what --force would cost, and how to save the data', async () => {
  fake.onRequest = (method) => {
    if (method === 'RemoveNode') throw swarmError('NODE_NOT_DOWN', { id: 'n2' });
  };
  const { code, err } = await fake.swarm(['node', 'rm', 'n2']);
  assert.equal(code, 1);
  assert.match(err, /^Error: .*\nWarning: the volume db [^]* --move-volumes host-2"\nRun "swarm leave"/);
});

test('volume move and drain --move-volumes: what stays behind is named once, before a move is stored', async () => {
  moves.warnings = ['a folder stays'];
  for (const words of [
    ['volume', 'move', 'db'],
    [...DRAIN, '--move-volumes', 'n2'],
  ]) {
    const [said, before] = [[] as string[], changes().length];
    const err = (text: string | Uint8Array): void => void said.push(`${changes().length - before} ${String(text)}`);
    assert.equal((await fake.swarm(words, { err })).code, 0);
    assert.deepEqual(said, ['0 Warning: a folder stays\n']);
  }
});

test('volume move: a dry run begins nothing, and JSON has the result', async () => {
  const json = async (...flags: string[]) =>
    jsonOf(await fake.swarm(['volume', 'move', '--format', 'json', ...flags, 'db']));
  moves.warnings = ['a folder stays'];
  const { status, warnings } = await json('--dry-run');
  assert.deepEqual([status, warnings, changes()], ['planned', moves.warnings, []]);
  moves.course = [{ state: 'succeeded', message: 'moved', paused: 1.8e9, node_id: 'n1' }];
  const result = { volume: 'db', operation: 'o', message: 'moved', pausedMs: 1800, nodeId: 'n1', warnings };
  assert.deepEqual(await json(), { status: 'succeeded', ...result });
});
