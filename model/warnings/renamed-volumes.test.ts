import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../labels.js';
import { computeMountPurpose } from '../volume/purpose.js';
import { db, named, record, warnings } from './testing/cluster.js';

const before = db([named('old')]);
const volumes = [record('old')];

test('a new volume in the place of one with data: the warning names the data, and two ways to keep it', async () => {
  assert.equal(
    await warnings(db([named('new')]), { before, volumes }),
    'db: its new volume new at /data starts empty, unless you have filled it. The data stays in old on h1. ' +
      'To keep using it, mount old again with "swarm service update --mount-add source=old,target=/data db". ' +
      'Or copy it before this change, while the service is stopped: "swarm volume cp h1:old h1:new"',
  );
  const ofStack = db([named('new')], { labels: { [STACK_LABEL]: 's' } });
  assert.match(await warnings(ofStack, { before, volumes }), /give the volume "name: old" in the stack file/);
  assert.match(
    await warnings(db([named('new', '/data/18')]), { before, volumes }),
    /--mount-rm \/data\/18 --mount-add/,
  );
});

test('data on a removed node is left behind too, and cannot be copied', async () => {
  assert.match(
    await warnings(db([named('new')]), { before, volumes: [record('old', { node_id: 'removed' })] }),
    /starts empty, .* The data stays in old on a removed node\. To keep using it, .* db"$/,
  );
});

test('no data is left behind if the new volume has some, the old one has none, or it stays mounted', async () => {
  const next = db([named('new')]);
  assert.equal(await warnings(next, { before, volumes: [...volumes, record('new', { in_use: false })] }), '');
  for (const more of [{ has_data: false }, { has_driver: true }, { missing: 'gone' as const }, { services: ['other'] }])
    assert.equal(await warnings(next, { before, volumes: [record('old', more)] }), '');
  assert.equal(await warnings(db([named('new'), named('old', '/old')]), { before, volumes }), '');
  assert.equal(await warnings(db([named('new', '/database')]), { before, volumes }), '');
  assert.equal(await warnings(next, { before: next, volumes }), '');
});

test('the data of each replica and of each task of a global service counts', async () => {
  const [two, global] = [{ mode: { replicated: { replicas: 2 } } }, { mode: { global: {} } }];
  const ofSlots = {
    before: db([named('a{{.Task.Slot}}')], two),
    volumes: [record('a1'), record('a2', { node_id: 'h2' })],
  };
  assert.match(await warnings(db([named('b{{.Task.Slot}}')], two), ofSlots), /stays in a1 on h1, a2 on h2\. /);
  const own = ['h1', 'h2'].map((node_id) => record('old', { node_id, services: [] }));
  const ofNodes = { before: db([named('old')], global), volumes: own };
  assert.match(await warnings(db([named('new')], global), ofNodes), /stays in old on h1, old on h2\. /);
});

test('a stack under a new name is told of the unused data that the same service had in a former one', async () => {
  const next = db([named('s2_data')], { name: 's2_db', labels: { [STACK_LABEL]: 's2' } });
  const former = { services: ['s_db'], in_use: false };
  const volumes = [record('s_data', former)];
  assert.match(await warnings(next, { volumes }), /former stack s is in s_data on h1\. .*"name: s_data"/);
  assert.equal(await warnings(next, { volumes, before: next }), '');
  assert.equal(await warnings(next, { volumes: [...volumes, record('s2_data', { services: ['s2_db'] })] }), '');
  for (const more of [{ in_use: true }, { services: ['s_cache'] }, { services: ['t_db'] }])
    assert.equal(await warnings(next, { volumes: [record('s_data', { ...former, ...more })] }), '');
});

test('of several former stacks, one is named, and none if an engine has the new volume', async () => {
  const next = db([named('shop_data')], { name: 'shop_db', labels: { [STACK_LABEL]: 'shop' } });
  const of = (stack: string) => record(`${stack}_data`, { services: [`${stack}_db`], in_use: false });
  assert.equal(await warnings(next, { volumes: [of('cloud')] }), '');
  const volumes = [of('shop1'), of('shop2')];
  assert.match(await warnings(next, { volumes }), /^[^\n]*former stack shop\d[^\n]*$/);
  assert.equal(await warnings(next, { volumes, existing: ['shop_data'] }), '');
});

test('a service that is renamed with its folder is told of the data, and the advice has x-folder', async () => {
  const next = db([named('s_project.new')], { name: 's_store', labels: { [STACK_LABEL]: 's' } });
  const { mounts, project_mounts } = next.task_template.container_spec;
  project_mounts.push({
    path: './new',
    volume: 's_project.new',
    is_data: true,
    is_bound: false,
    digest: '',
    file: '',
    target: '',
  });
  const old = (more = {}) => [
    record('s_project.old', { services: ['s_db'], purposes: [computeMountPurpose(next, mounts[0]!)], ...more }),
  ];
  const advice = /starts empty.* s_project\.old on h1.*"x-folder: \.\/new" and "name: s_project\.old"/;
  assert.match(await warnings(next, { volumes: old() }), advice);
  const before = db([named('s_project.old')]);
  assert.match(await warnings(next, { before, volumes: old({ services: ['s_store'] }) }), advice);
  for (const more of [{ services: ['t_db'] }, { purposes: ['other:/data'] }, { has_data: false }])
    assert.equal(await warnings(next, { volumes: old(more) }), '');
});
