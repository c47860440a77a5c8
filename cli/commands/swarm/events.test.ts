import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  const event = { Type: 'node', Action: 'update', Actor: { ID: 'n1', Attributes: { name: 'h1' } }, timeNano: 0 };
  await fake.serveDocker((_, response) => response.end(`${JSON.stringify(event)}\n`));
});
afterEach(() => fake.stop());

test('events: a manager sends them, even without a leader', async () => {
  fake.onRequest = (method) => {
    if (method === 'GetCluster') throw swarmError('INTERNAL', { detail: 'no leader' });
  };
  const { code, out } = await fake.swarm(['events']);
  assert.deepEqual([code, out], [0, '1970-01-01T00:00:00.000Z node update n1 (name=h1)\n']);
});

test('events: on a host without a manager, the command fails at once', async () => {
  fake.role = 'worker';
  fake.onRequest = (method) => {
    if (method === 'GetCluster') throw swarmError('NOT_A_MANAGER', {});
  };
  const { code, out, err } = await fake.swarm(['events']);
  assert.deepEqual([code, out], [1, '']);
  assert.match(err, /^Error: This node is not a swarm manager\./);
});

test('events: a filter that matches no event is refused, so that the command does not wait forever', async () => {
  const cases = {
    'type=bogus': /^Error: invalid filter 'type=bogus': use one of type=service, type=node, .*type=task\n$/,
    'event=start': /^Error: invalid filter 'event=start': use one of event=create, event=update, .*\n$/,
    'scope=local': /^Error: invalid filter 'scope=local': use one of scope=swarm\n$/,
  };
  for (const [filter, expected] of Object.entries(cases)) {
    const { code, out, err } = await fake.swarm(['events', '--filter', filter]);
    assert.deepEqual([code, out], [1, ''], filter);
    assert.match(err, expected);
  }
  for (const filter of ['type=task', 'event=exec', 'scope=swarm', 'node=h9'])
    assert.equal((await fake.swarm(['events', '--filter', filter])).code, 0, filter);
});

test('events: each event is one line, whatever its attributes contain', async (t) => {
  const other = await FakeSwarm.start();
  t.after(() => other.stop());
  const Attributes = { command: 'sh -c a\n1970 node remove n1', 'x\ry': '' };
  const line = `${JSON.stringify({ Type: 'task', Action: 'exec', Actor: { ID: 't1', Attributes }, timeNano: 0 })}\n`;
  await other.serveDocker((_, response) => response.end(line));
  assert.equal(
    (await other.swarm(['events'])).out,
    '1970-01-01T00:00:00.000Z task exec t1 (command=sh -c a\\x0a1970 node remove n1, x\\x0dy=)\n',
  );
  assert.equal((await other.swarm(['events', '--format', 'json'])).out, line);
});
