import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../labels.js';
import { bound, db, h1, warnings } from './testing/cluster.js';

const labels = { [STACK_LABEL]: 'shop' };
const socket = [bound('/var/run/docker.sock')];

test("a service that gets Docker's socket is told once that it sees one node of several", async () => {
  const spec = db(socket, { labels });
  assert.match(await warnings(spec), /^db: through docker\.sock, .* only on its own node/);
  assert.equal(await warnings(spec, { before: spec }), '');
  assert.equal(await warnings(spec, { nodes: [h1] }), '');
});

test('a service with the socket that says where it runs is not told', async () => {
  assert.equal(await warnings(db(socket, { labels, on: 'node.hostname==h1' })), '');
  assert.equal(await warnings(db(socket, { labels, mode: { global: {} } })), '');
});
