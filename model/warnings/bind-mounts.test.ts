import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import { STACK_LABEL } from '../labels.js';
import { bound, db, h1, h2, named, record, taskOf, warnings } from './testing/cluster.js';

const folder = bound('/srv/db');
const PINNED = { on: 'node.hostname==h1' };

test('a service that can change its node is warned once of a folder that it writes to', async () => {
  assert.equal(
    await warnings(db([folder])),
    'db: its tasks can change their node, but the data in /srv/db stays on each host. Unless the nodes share it, ' +
      'use a named volume, or keep the service on one node with "swarm service update --constraint-add node.hostname==NODE db"',
  );
  assert.match(await warnings(db([folder], { labels: { [STACK_LABEL]: 's' } })), /deploy\.placement\.constraints$/);
  assert.match(await warnings(db([folder]), { before: db([]) }), /data in \/srv\/db/);
  assert.equal(await warnings(db([folder]), { before: db([folder]) }), '');
  assert.equal(await warnings(db([folder], { mode: { replicated: { replicas: 3 } } }), { before: db([folder]) }), '');
});

test('a service that loses its constraint or its volume is told which node has kept it', async () => {
  assert.match(await warnings(db([folder]), { before: db([folder], PINNED) }), /node\.hostname==h1 db"$/);
  const tied = { before: db([folder, named('data')]), volumes: [record('data', { node_id: 'h2' })] };
  assert.match(await warnings(db([folder]), tied), /node\.hostname==h2 db"$/);
});

test('there is no warning for a task that stays on its node, or for a path without data', async () => {
  for (const spec of [db([folder], PINNED), db([folder], { mode: { global: {} } }), db([folder, named('data')])])
    assert.equal(await warnings(spec), '');
  assert.equal(await warnings(db([folder]), { nodes: [h1, makeNode({ ...h2, spec: { availability: 'drain' } })] }), '');
  assert.equal(await warnings(db([{ ...folder, read_only: true }])), '');
  for (const path of ['/', '/var/run/docker.sock', '/srv/app.sock', '/dev/', '/tmp/x', '/etc/localtime', '/proc'])
    assert.equal(await warnings(db([bound(path)])), '', path);
  for (const path of ['/running', '/etc/letsencrypt', '/var/lib/mysql'])
    assert.notEqual(await warnings(db([bound(path)])), '', path);
});

test('a change that really moves the task names the node and the folder', async () => {
  const before = db([folder], PINNED);
  const counts = { created_tasks: 1, stopped_tasks: 0, unplaced_tasks: 0, stopped_first_tasks: 0, unplaced_reason: '' };
  const moving = (moved_task_ids: string[]) => ({
    previews: [{ name: 'db', ...counts, restarted_task_ids: ['db'], moved_task_ids }],
    ...{ ingressShortage: 0, restarted: [taskOf(before)], nodes: new Map([['h1', h1]]) },
  });
  assert.match(
    await warnings(db([folder], { on: 'node.hostname==h2' }), { before, forecast: moving(['db']) }),
    /^db\.1 moves away from h1, but the data in \/srv\/db stays on that host\. .*"rsync -a \/srv\/db NODE:\/srv\/"[^\n]*$/,
  );
  assert.equal(await warnings(before, { before, forecast: moving([]) }), '');
});
