import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { makeTask } from '../../../proto/objects.js';
import { FakeSwarm, type Result } from '../../testing/fake-swarm.js';
import { withoutTarget } from '../../testing/results.js';

let fake: FakeSwarm;
beforeEach(async () => (fake = await FakeSwarm.start()));
afterEach(() => fake.stop());

/** Uses a real clock, so that no timeout of the command expires during the test. */
const deploy = (file: string, ...more: string[]): Promise<Result> =>
  fake
    .swarm(['stack', 'deploy', '-d', '-c', 'shop.yml', ...more, 'shop'], {
      readFile: () => file,
      clock: new SystemClock(),
    })
    .then(withoutTarget);

const INTERRUPTED = 'Stack shop is not completely deployed: run the command again.\n';

test('Ctrl-C while a pruned service waits for its dependents leaves the rest unchanged', async () => {
  await deploy('services: {db: {image: x}, app: {image: x, depends_on: [db]}, web: {image: x}}');
  fake.onWatch = (call) => {
    const [service_id = ''] = call.request.service_ids;
    const task = makeTask({ id: 't', service_id, slot: 1, status: { state: 'running' }, desired_state: 'remove' });
    call.write({ action: 'update', task });
    fake.interrupt();
  };
  const { code, err } = await deploy('services: {web: {image: x}}', '--prune');
  assert.deepEqual([code, err], [130, INTERRUPTED]);
  assert.deepEqual([...fake.services.values()].map(({ spec }) => spec.name).sort(), ['shop_db', 'shop_web']);
});

/** A stack in which one service publishes port 80. An update of `web` may roll back. */
const publishing = (publisher: 'web' | 'proxy', needs = { web: '', api: '' }): string => `
services:
  api: {image: x, depends_on: [${needs.api}]}
  proxy: {image: x, ports: [${publisher === 'proxy' ? '"80:80"' : ''}]}
  web:
    image: x
    depends_on: [${needs.web}]
    ports: [${publisher === 'web' ? '"80:80"' : ''}]
    deploy: {update_config: {failure_action: rollback}}
`;
const WAITING = 'Waiting until the update of shop_web has ended: a rollback would need its port or route\n';

test('Ctrl-C while a rollback may still need a port leaves the service unchanged that takes the port over', async () => {
  await deploy(publishing('web'));
  fake.onWatch = () => fake.interrupt();
  const { code, err } = await deploy(publishing('proxy'));
  assert.deepEqual([code, err, fake.sent('UpdateService').length], [130, WAITING + INTERRUPTED, 1]);
});

test('a service that takes over a port does not wait for an update that waits for this service', async () => {
  await deploy(publishing('web'));
  const { code, err } = await deploy(publishing('proxy', { web: 'api', api: 'proxy' }));
  assert.deepEqual([code, err, fake.sent('Watch')], [0, '', []]);
});

test('a network that is being removed is created again when its last tasks have stopped', async () => {
  const old = fake.networks.create({ name: 'shop_default', labels: { 'com.docker.stack.namespace': 'shop' } });
  fake.networks.byId.set(old.id, { ...old, pending_delete: true });
  let tries = 0;
  fake.networks.onTaken = () => {
    if (++tries === 2) fake.networks.byId.delete(old.id);
  };
  const argv = ['stack', 'deploy', '-d', '-c', 'shop.yml', 'shop'];
  const { code, err } = await fake.swarm(argv, { readFile: () => 'services: {web: {image: x}}' }).then(withoutTarget);
  assert.equal(code, 0);
  assert.match(err, /^Waiting: network with name shop_default already exists: it was removed.* \(task: web\.1\)\n$/);
  assert.equal(fake.sent('CreateNetwork').length, 3);
  assert.equal(fake.networks.byId.size, 1);
});

test('the command does not wait for a network that another user creates meanwhile', async () => {
  fake.networks.onTaken = () => undefined;
  const file = 'services: {web: {image: x, networks: [a, b]}}\nnetworks: {a: {name: x}, b: {name: x}}';
  const { code, err } = await deploy(file);
  assert.equal(code, 1);
  assert.match(err, /network x already exists/);
});

test('if something to prune is already gone, the rest is still deployed', async () => {
  await deploy('services: {db: {image: x}}\nconfigs: {c: {content: x}}');
  fake.onRequest = (method) => {
    if (method === 'RemoveService') fake.services.clear();
    if (method === 'RemoveConfig') fake.payloads.configs.byId.clear();
  };
  const { code, err } = await deploy('services: {web: {image: x}}', '--prune');
  assert.deepEqual([code, err], [0, '']);
  assert.deepEqual(
    [...fake.services.values()].map(({ spec }) => spec.name),
    ['shop_web'],
  );
});
