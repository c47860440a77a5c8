import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import { bound, db, h1, h2, taskOf, warnings, withFolder } from './testing/cluster.js';

const folder = bound('/srv/db');
const PINNED = { on: 'node.hostname==h1' };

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
