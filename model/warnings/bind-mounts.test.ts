import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import { SHARED_PATHS_LABEL, STACK_LABEL } from '../labels.js';
import { bound, db, h1, h2, named, record, risks, taskOf, warnings, withFolder } from './testing/cluster.js';

const folder = bound('/srv/db');
const PINNED = { on: 'node.hostname==h1' };
const several = { mode: { replicated: { replicas: 2 } } };

test('a service that can change its node is warned once of a folder that it writes to', async () => {
  assert.equal(
    await warnings(db([folder], several)),
    'db: its tasks can run on several nodes, and each uses the /srv/db of its own host. For a single copy of the data, ' +
      'use a named volume, or keep the service on one node with "swarm service update --constraint-add node.hostname==NODE db". ' +
      'If all nodes have the same files there, give it "x-shared-paths: [/srv/db]" or the label swarm.shared-paths=/srv/db',
  );
  assert.match(
    await warnings(db([folder], { ...several, labels: { [STACK_LABEL]: 's' } })),
    /deploy\.placement\.constraints\./,
  );
  assert.match(await warnings(db([folder], several), { before: db([]) }), /uses the \/srv\/db/);
  const before = db([folder], several);
  assert.equal(await warnings(before, { before }), '');
  assert.equal(await warnings(db([folder], { mode: { replicated: { replicas: 3 } } }), { before }), '');
});

test('a task that returns to its folder needs no warning, until its service gets more replicas', async () => {
  const setting = { before: db([folder]), nodes: [h1, withFolder(h2)] };
  assert.equal(await warnings(db([folder])), '');
  assert.match(await warnings(db([folder], several), setting), /several nodes, .*node\.hostname==h2/);
  assert.equal(await warnings(db([folder], { ...several, labels: { [SHARED_PATHS_LABEL]: '/srv' } }), setting), '');
  assert.equal(
    await warnings(db([folder], several), { ...setting, nodes: [h1, withFolder(h2, { shared: true })] }),
    '',
  );
});

test('more replicas need consent if they would split what the service has written to its folder', async () => {
  const write_records = [{ service: 'db', path: '/srv/db', start_epoch: 1, change_epoch: 1 }];
  const nodes = [h1, makeNode({ ...h2, description: { ...h2.description, write_records } })];
  const scale = (mount: typeof folder, setting = { nodes }) =>
    risks(db([mount], several), { before: db([mount]), ...setting });
  assert.match(await scale(folder), /^SPLIT_DATA db: its tasks can run on several nodes[^\n]*$/);
  assert.match(await scale({ ...folder, target: '/var/log/db' }), /^db: its tasks can run/);
  assert.match(await scale(folder, { nodes: [h1, h2] }), /^db: its tasks can run/);
});

test('a new service is told if it has written to its folder on several hosts', async () => {
  const write_records = [{ service: 'db', path: '/srv/db', start_epoch: 3, change_epoch: 3 }];
  const [used1, used2] = [h1, h2].map((node) =>
    makeNode({ ...node, description: { ...node.description, write_records } }),
  ) as [typeof h1, typeof h2];
  const both = { nodes: [used1, used2] };
  assert.match(await warnings(db([folder]), both), /^db: it has written to \/srv\/db on h1, h2, and gets only one/);
  assert.equal(await warnings(db([folder], PINNED), both), '');
  assert.equal(await warnings(db([folder]), { ...both, before: db([folder]) }), '');
  assert.equal(await warnings(db([folder]), { nodes: [used1, h2] }), '');
});

test('a service that loses its constraint or its volume is told which node has kept it', async () => {
  assert.match(
    await warnings(db([folder], several), { before: db([folder], { ...several, ...PINNED }) }),
    /node\.hostname==h1 db"\./,
  );
  const tied = { before: db([folder, named('data')]), volumes: [record('data', { node_id: 'h2' })] };
  assert.match(await warnings(db([folder], several), tied), /node\.hostname==h2 db"\./);
});

test('there is no warning for a task that stays on its node, or for a path without data', async () => {
  for (const spec of [
    db([folder], { ...several, ...PINNED }),
    db([folder], { mode: { global: {} } }),
    db([folder, named('data')]),
  ])
    assert.equal(await warnings(spec), '');
  assert.equal(
    await warnings(db([folder], several), { nodes: [h1, makeNode({ ...h2, spec: { availability: 'drain' } })] }),
    '',
  );
  assert.equal(await warnings(db([{ ...folder, read_only: true }], several)), '');
  for (const path of ['/', '/var/run/docker.sock', '/srv/app.sock', '/dev/', '/tmp/x', '/etc/localtime', '/proc'])
    assert.equal(await warnings(db([bound(path)], several)), '', path);
  for (const path of ['/running', '/etc/letsencrypt', '/var/lib/mysql'])
    assert.notEqual(await warnings(db([bound(path)], several)), '', path);
});

test('a change that really moves the task names the node and the folder', async () => {
  const before = db([folder], PINNED);
  const counts = { created_tasks: 1, stopped_tasks: 0, unplaced_tasks: 0, stopped_first_tasks: 0, unplaced_reason: '' };
  const moving = (moved_task_ids: string[]) => ({
    previews: [{ name: 'db', ...counts, restarted_task_ids: ['db'], moved_task_ids }],
    ...{
      ingressShortage: 0,
      dataProblems: [],
      questions: [],
      downtimes: [],
      restarted: [taskOf(before)],
      nodes: new Map([['h1', h1]]),
    },
  });
  assert.match(
    await warnings(db([folder], { on: 'node.hostname==h2' }), { before, forecast: moving(['db']) }),
    /^db\.1 moves away from h1, but the data in \/srv\/db stays on that host\. .*"rsync -a \/srv\/db NODE:\/srv\/"[^\n]*$/,
  );
  assert.equal(await warnings(before, { before, forecast: moving([]) }), '');
  const nodes = new Map([['h1', withFolder(h1, { services: ['db', 'worker'] })]]);
  assert.match(
    await warnings(db([folder], { on: 'node.hostname==h2' }), { before, forecast: { ...moving(['db']), nodes } }),
    /\ndb: worker also wrote to \/srv\/db on h1\./,
  );
});
