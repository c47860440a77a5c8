import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode, makeServiceSpec } from '../../proto/objects.js';
import { ARCHIVE_LABEL, STANDBY_LABEL } from '../labels.js';
import { listDataLeftWarnings } from './data-left.js';
import { listForgottenFolderWarnings } from './host-folders.js';
import { accessTo, bound, db, h1, h2, named, record, withFolder, type Setting } from './testing/cluster.js';
import { listBoundVolumesOnNode } from './volume-context.js';

const folder = bound('/srv/db');
/** A folder's only user would wait for it. */
const several = { mode: { replicated: { replicas: 2 } } };
const drain = async (setting: Setting, moving: string[] = []): Promise<string> =>
  (await listDataLeftWarnings(accessTo(setting), h1, { ...h1.spec, availability: 'drain' }, moving)).join('\n');

test('a drain names the folders of tasks that really go to another node', async () => {
  assert.match(
    await drain({ before: db([folder], several) }),
    /^db\.1 moves away from h1, .*"rsync -a \/srv\/db h2:\/srv\/"/,
  );
  assert.equal(await drain({ before: db([folder], { ...several, on: 'node.hostname==h1' }) }), '');
  assert.equal(await drain({ before: db([folder], { mode: { global: {} } }) }), '');
  const tied = { before: db([folder, named('data')], several), volumes: [record('data')] };
  assert.match(await drain(tied), /^these tasks cannot move[^\n]*$/);
  assert.equal(await drain(tied, ['data']), '', 'the move has the warning');
  assert.match(await drain({ ...tied, volumes: [record('data', { policy: { on_loss: 'empty' } })] }), /\ndb\.1 moves/);
});

test('a drain recommends only the moves that the managers would accept', async () => {
  const setting = { before: db([named('a'), named('b')]), volumes: [record('a'), record('b')] };
  const commands = async (...unmovable: string[]) =>
    (await drain({ ...setting, unmovable })).match(/(?<="swarm )[^"]+/g);
  const stop = 'node update --availability drain --deadline 0s h1';
  assert.deepEqual(await commands(), ['node update --availability drain --move-volumes h1']);
  assert.deepEqual(await commands('b'), ['volume move a', stop]);
  assert.deepEqual(await commands('a', 'b'), [stop]);
  assert.match(await drain({ ...setting, unmovable: ['b'] }), /Cannot move the volume b: no room/);
  assert.match(await drain({ ...setting, obstacle: 'a peer is down' }), /^[^"]*A peer is down$/);
});

test("a drain names a replica's own copy of data, but not of logs, unless the task waits for that", async () => {
  const logs = named('logs', '/var/log/app');
  assert.match(await drain({ before: db([logs, named('data')], several) }), /start with empty ones.*db\.1 \(data\)/);
  assert.equal(await drain({ before: db([logs], several) }), '');
  assert.match(await drain({ before: db([logs]), volumes: [record('logs')] }), /cannot move.*db\.1 \(logs\)/);
});

test('a drain warns of project files only once a task has written to them', async () => {
  const container_spec = { mounts: [named('conf')], project_mounts: [{ volume: 'conf', digest: 'd' }] };
  const before = makeServiceSpec({ name: 'db', task_template: { container_spec } });
  assert.equal(await drain({ before }), '');
  assert.match(await drain({ before, volumes: [record('conf')] }), /cannot move.*db\.1 \(conf\)/);
});

test('a change of labels names the folders of a task that it sends away', async () => {
  const before = db([folder], { ...several, on: 'node.labels.a!=b' });
  const change = (labels: Record<string, string>) =>
    listDataLeftWarnings(accessTo({ before }), h1, makeNode({ spec: { labels } }).spec);
  assert.match((await change({ a: 'b' })).join(), /^db\.1 moves away from h1/);
  assert.deepEqual(await change({ a: 'c' }), []);
});

test('a drain says that a task waits for its folder, unless the nodes share that', async () => {
  const nodes = (shared: boolean) => [h1, h2].map((node) => withFolder(node, { shared }));
  const drainOf = async (shared: boolean): Promise<string> => {
    const [from = h1] = nodes(shared);
    const access = accessTo({ before: db([folder]), nodes: nodes(shared) });
    return (await listDataLeftWarnings(access, from, { ...from.spec, availability: 'drain' })).join('\n');
  };
  assert.match(
    await drainOf(false),
    /^db\.1 cannot move, since its data in \/srv\/db stays on h1\.[^\n]*constraint[^\n]*$/,
  );
  assert.equal(await drainOf(true), '');
});

test('the removal of a node names the folders of present services', () => {
  assert.match(listForgottenFolderWarnings(withFolder(h1), [db([folder])]).join(), /: \/srv\/db \(db\)\. .*empty$/);
  assert.deepEqual(listForgottenFolderWarnings(withFolder(h1), []), []);
});

test('the tasks of a service that was scaled up neither wait for their first copy nor follow it', async () => {
  const before = db([named('data')], { mode: { replicated: { replicas: 2 } } });
  const spread = { services: [], spread_services: ['db'] };
  assert.match(await drain({ before, volumes: [record('data', spread)] }), /start with empty ones .*volume cp/);
  assert.equal(await drain({ before, volumes: [record('data', { ...spread, has_driver: true })] }), '');
  assert.deepEqual(listBoundVolumesOnNode(h1, [record('data', spread)]), []);
});

test('a drain says nothing about the volume of a WAL receiver', async () => {
  assert.equal(await drain({ before: db([named('spool')], { labels: { [ARCHIVE_LABEL]: 'shop_db' } }) }), '');
});

test('a drain says that it waits for a standby that is catching up, unless it has a deadline', async () => {
  const volume = record('data', {
    in_use: true,
    has_data: true,
    policy: { standby: true },
    standby: { phase: 'async' },
  });
  const setting = { before: db([named('data')]), volumes: [volume] };
  assert.match(await drain(setting), /^the database in data has no standby in sync yet\. .* then switches over$/);
  assert.equal(await drain(setting, ['data']), '');
  const spec = { ...h1.spec, availability: 'drain', drain_deadline: '2026-01-01T00:00:00Z' } as const;
  assert.match((await listDataLeftWarnings(accessTo(setting), h1, spec)).join(), /^these tasks cannot move/);
});

test('a drain warns of a database only if its standby is not in sync, and never of the standby', async () => {
  const before = db([named('data')]);
  assert.equal(await drain({ before, volumes: [record('data', { standby: { phase: 'in_sync' } })] }), '');
  assert.match(await drain({ before, volumes: [record('data', { standby: { phase: 'joining' } })] }), /cannot move/);
  assert.equal(await drain({ before: db([named('clone')], { labels: { [STANDBY_LABEL]: 'data' } }) }), '');
});
