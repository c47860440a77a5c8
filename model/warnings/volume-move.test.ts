import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { bound, db, h1, named, record, taskOf } from './testing/cluster.js';
import { listMoveWarnings } from './volume-move.js';

const data = record('data');
const records = [data, record('common', { services: [] }), record('nfs', { has_driver: true })];
const moveWith = (mount: MountInput): string[] =>
  listMoveWarnings({
    ...{ from: h1, to: 'h2', tasks: [taskOf(db([named('data'), mount]))], moving: [data] },
    volumes: { byName: (name) => records.filter((volume) => volume.name === name) },
  });

test('a move names the folders that its tasks write to', () => {
  assert.deepEqual(moveWith(bound('/srv/db{{.Task.Slot}}')), [
    'db.1 moves away from h1, but the data in /srv/db1 stays on that host. Unless the new node has a current copy, run ' +
      '"swarm service stop db", copy it on h1, as with "rsync -a /srv/db1 h2:/srv/", and run "swarm service start db"',
  ]);
  assert.deepEqual(moveWith({ ...bound('/srv/db'), read_only: true }), []);
});

test('a move names the local volumes with data that it does not take along', () => {
  assert.match(
    moveWith(named('common', '/c')).join(),
    /volume common stays there\. .*"swarm volume cp h1:common h2:"$/,
  );
  assert.match(moveWith(named('of-{{.Node.Hostname}}', '/c')).join(), /volume of-h1 stays/);
  for (const source of ['nfs', 'unused', 'of-{{.Task.ID}}']) assert.deepEqual(moveWith(named(source, '/c')), []);
});
