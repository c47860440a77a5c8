import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock, sleep } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { makeNode } from '../../../proto/objects.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import type { NodeStatus } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { TunnelBroker } from './tunnels.js';

/** A manager that leads, with one node. */
async function leader({ state = 'ready' }: { state?: NodeStatus['state'] } = {}) {
  const clock = new SimClock(0);
  const node = makeNode({ id: 'n1', description: { hostname: 'h1' }, status: { state } });
  const store = await storeWith(clock, [{ action: 'create', kind: 'node', object: node }]);
  const sent: string[] = [];
  const agents = {
    hasSession: true,
    lastId: '',
    sendTo: (nodeId: string, { tunnel_request: request }: ManagerMessageInput) => {
      agents.lastId = request?.id ?? '';
      if (agents.hasSession) sent.push(`${nodeId} ${request?.node_id} ${request?.manager_addr}`);
      return agents.hasSession;
    },
  };
  const group = { barrier: () => Promise.resolve() };
  const tunnels = new TunnelBroker({
    ...{ store, clock, agents, random: new SeededRandom(1), leaderAddr: () => undefined },
    barrier: () => group.barrier(),
    ...{ advertiseAddr: '10.0.0.1:2377', dialer: undefined as unknown as ManagerDialer },
  });
  const stop = new AbortController();
  const outcome = { said: '' };
  const dial = () =>
    void tunnels.dial('n1', stop.signal).then(
      () => (outcome.said = 'opened'),
      (error: Error) => (outcome.said = error.message),
    );
  return { store, clock, agents, group, sent, stop, outcome, dial, tunnels };
}

test("tunnels: the agent receives the manager's address, and the manager gives up if the agent does not call", async () => {
  const { clock, sent, outcome, dial } = await leader();
  dial();
  await clock.advance(1_000);
  assert.deepEqual([sent, outcome.said], [['n1 n1 10.0.0.1:2377'], '']);
  await clock.advance(14_000);
  assert.equal(outcome.said, 'cannot reach node h1: it has not answered in time. Run "swarm status" on that host');
  assert.equal(clock.next(), undefined, 'nothing goes on');
});

test('tunnels: a request that was lost with its session is sent again, and the first call counts', async () => {
  const { clock, agents, sent, outcome, dial, tunnels } = await leader();
  dial();
  await clock.advance(3_000);
  assert.equal(sent.length, 2);
  const [first, second] = [new PassThrough(), new PassThrough()];
  tunnels.accept('n1', agents.lastId, first);
  tunnels.accept('n1', agents.lastId, second);
  await clock.advance(0);
  assert.deepEqual([outcome.said, first.destroyed, second.destroyed], ['opened', false, true]);
  assert.equal(clock.next(), undefined, 'nothing goes on');
});

test('tunnels: an agent that is between two sessions gets the request as soon as it is back', async () => {
  const { clock, agents, sent, outcome, dial } = await leader();
  agents.hasSession = false;
  dial();
  await clock.advance(3_000);
  assert.deepEqual(sent, []);
  agents.hasSession = true;
  await clock.advance(100);
  assert.deepEqual([sent.length, outcome.said], [1, '']);
});

test('tunnels: the wait for a node that stays away is limited, and for one that is down there is none', async () => {
  const away = await leader();
  away.agents.hasSession = false;
  away.dial();
  await away.clock.advance(15_000);
  assert.equal(away.outcome.said, 'cannot reach node h1: it has no connection to the managers at this moment');
  const down = await leader({ state: 'down' });
  down.dial();
  await down.clock.advance(0);
  assert.equal(down.outcome.said, 'cannot reach node h1: it is down');
});

test('tunnels: when a node is removed, its connections end, and new ones are refused', async () => {
  const { store, clock, agents, outcome, dial, tunnels } = await leader();
  dial();
  await clock.advance(0);
  const stream = new PassThrough();
  const ended = new Promise<Error>((resolve) => stream.on('error', resolve));
  tunnels.accept('n1', agents.lastId, stream);
  await store.update((view) => [{ action: 'remove', kind: 'node', object: must(view.nodes.get('n1'), 'the node') }]);
  const reason = 'cannot reach node n1: it was removed from the swarm';
  assert.equal((await ended).message, reason);
  dial();
  await clock.advance(0);
  assert.equal(outcome.said, reason);
});

test('tunnels: without a majority of managers, a call fails at once, with the reason', async () => {
  const { clock, agents, group, outcome, dial } = await leader();
  agents.hasSession = false;
  group.barrier = () => sleep(clock, 5_000).then(() => Promise.reject(new Error('no leader')));
  dial();
  await clock.advance(5_000);
  assert.deepEqual([outcome.said, clock.next()], ['no leader', undefined]);
});

test('tunnels: the wait ends when the client has left', async () => {
  const { clock, stop, outcome, dial } = await leader();
  dial();
  await clock.advance(10);
  stop.abort(new Error('it has gone'));
  await clock.advance(0);
  assert.deepEqual([outcome.said, clock.next()], ['it has gone', undefined]);
});
