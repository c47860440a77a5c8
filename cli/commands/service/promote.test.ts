import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { PromoteRequest } from '../../../proto/gen/swarm/v1/PromoteRequest.js';
import { makeServiceSpec, makeTask } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import { parseCanary } from '../../flags/canary.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start({ Promote: () => ({}) });
});
afterEach(() => fake.stop());

const swarm = (line: string) => fake.swarm(line.split(' '));
const specOf = (name: string) =>
  makeServiceSpec({
    name,
    labels: { [STACK_LABEL]: 'shop' },
    mode: { replicated: { replicas: 2 } },
    task_template: { container_spec: { image: 'web:2' } },
    canary: { tasks: 1 },
  });

function holding(name: string): Service {
  const service = fake.put(specOf(name), undefined, {
    state: 'updating',
    message: 'it holds',
    canary: { phase: 'holding' },
  });
  const stable = [...fake.tasks.values()].find(({ service_id }) => service_id === service.id);
  fake.tasks.set(name, makeTask({ ...stable, id: name, canary: true }));
  return service;
}
const promotions = () =>
  (fake.sent('Promote') as PromoteRequest[]).map((request) =>
    request.promotions.map(({ ref, ...meant }) => `${ref.slice(0, 3)} ${Object.entries(meant).flat().join(' ')}`),
  );

test('--canary reads the words of the stack file', () => {
  const parse = (text: string) => parseCanary('--canary', text);
  assert.deepEqual(parse('promote=5m'), { tasks: 1, promote_after: 300e9 });
  assert.deepEqual(parse('Tasks=ALL, traffic=0%,promote=manual'), { tasks: 0, traffic: 0, promote_after: 0 });
  for (const text of ['2', 'tasks=0', 'tasks=', 'promote=0s', 'promote=soon', 'share=1'])
    assert.throws(() => parse(text), /--canary/, text);
});

test('a new service says that it has no canaries yet', async () => {
  const { code, err } = await swarm('service create --name web --canary tasks=1 web:1');
  assert.equal(code, 0);
  assert.match(err, /^Warning: service web is new, so it starts without canaries/);
});

test('a promotion names the version that was read, or the revision', async () => {
  const [web, app] = [holding('web'), holding('app')];
  fake.put(specOf('db'));
  for (const line of [
    'service promote -d web',
    'service promote -d --revision 7 web',
    'stack promote -d --revision 4 shop',
  ])
    assert.equal((await swarm(line)).code, 0, line);
  assert.equal((await swarm('stack promote -d shop')).out, 'Promoting service app\nPromoting service web\n');
  assert.deepEqual(promotions(), [
    [`web version ${web.version.index}`],
    ['web revision 7'],
    ['app stack_revision 4', 'web stack_revision 4'],
    [`app version ${app.version.index}`, `web version ${web.version.index}`],
  ]);
});

test('stack promote fails if nothing waits for it', async () => {
  fake.put(specOf('db'));
  const { code, err } = await swarm('stack promote shop');
  assert.deepEqual([code, promotions()], [1, []]);
  assert.match(err, /stack shop has no canaries that wait for a promotion/);
});

test('a wait that meets a manual hold ends with 3, and says what to do even if it is quiet', async () => {
  holding('web');
  const { code, err } = await swarm('stack promote -q shop');
  assert.equal(code, 3);
  assert.match(err, /^web: .*"swarm stack promote shop" to continue, or "swarm service rollback web" to abort\n$/);
});

test('ps, ls and inspect show the canaries and the hold', async () => {
  holding('web');
  assert.match((await swarm('service ps web')).out, /web\.1 .*\n.*web\.1 \(canary\) .*\n.*web\.2 /);
  assert.equal((await swarm('service ls')).err, 'web: it holds.\n');
  assert.match((await swarm('service inspect --pretty web')).out, /Canary:\n Tasks:\s+1\n.*\n Promote:\s+manual\n/);
});
