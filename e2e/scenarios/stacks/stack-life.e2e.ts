// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { stories } from '../stories.js';

const story = stories(1);
const SLEEP = 'sh -c \'trap "exit 0" TERM; sleep 100000 & wait\'';

test('stack: with depends_on, tasks start only when their dependencies are healthy or complete', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const path = folder(t)(
    'shop.yml',
    'services:',
    '  web:',
    '    image: busybox',
    `    command: sh -c 'trap "sleep 1; exit 0" TERM; sleep 100000 & wait'`,
    '    depends_on:',
    '      db: {condition: service_healthy}',
    '      migrate: {condition: service_completed_successfully}',
    '      once: {condition: service_completed_successfully}',
    '    deploy: {replicas: 2}',
    '  once:',
    '    image: busybox',
    '    command: "true"',
    '  migrate:',
    '    image: busybox',
    '    command: sh -c "sleep 1; echo migrated"',
    '    depends_on: {db: {condition: service_healthy}}',
    '    deploy: {mode: replicated-job}',
    '  db:',
    '    image: busybox',
    `    command: sh -c 'trap "exit 0" TERM; sleep 1; touch /tmp/ready; sleep 100000 & wait'`,
    '    healthcheck: {test: test -f /tmp/ready, interval: 500ms, retries: 30}',
  );
  const waits = new Set<string>();
  const order: string[] = [];
  const note = (what: string): void => void (order.includes(what) || order.push(what));
  cluster.onEvent(() => {
    const names = cluster.services.map(({ spec }) => spec.name);
    const tasks = names.flatMap((name) => cluster.tasks(name));
    for (const { status } of tasks) if (status.state === 'new') waits.add(status.message);
    for (const { service_name, status } of tasks) {
      if (service_name === 'shop_once') continue;
      if (status.state === 'running' && service_name === 'shop_db') note('db healthy');
      if (status.state === 'complete') note('migrated');
      if (status.state !== 'new' && service_name !== 'shop_db') note(`${service_name} let through`);
    }
  });
  await cluster.swarm('stack', 'deploy', '-c', path, 'shop');
  assert.deepEqual(order, ['db healthy', 'shop_migrate let through', 'migrated', 'shop_web let through']);
  assert.ok(
    [...waits].some((text) => /shop_db/.test(text)),
    [...waits].join('; '),
  );
  assert.equal(cluster.running('shop_web').length, 2);
  assert.deepEqual(
    cluster.tasks('shop_once').map(({ status }) => status.state),
    ['complete'],
  );

  // A service that has started once is not affected if a dependency fails later.
  await cluster.swarm('service', 'scale', 'shop_db=0', 'shop_web=3');
  assert.equal(cluster.running('shop_web').length, 3);

  // They stop in the opposite order, because web may need db until its end.
  await cluster.swarm('service', 'scale', 'shop_db=1');
  const runs = (service: string): boolean => cluster.tasks(service).some(({ status }) => status.state === 'running');
  let left = 0;
  cluster.onEvent(() => {
    if (runs('shop_web') && !runs('shop_db')) left++;
  });
  await cluster.swarm('stack', 'stop', 'shop');
  assert.deepEqual([runs('shop_web'), runs('shop_db')], [false, false]);
  await cluster.swarm('stack', 'start', 'shop');
  assert.deepEqual([cluster.running('shop_web').length, cluster.tasks('shop_migrate').length], [3, 1]);
  assert.match(await cluster.swarm('stack', 'logs', 'shop'), /^migrate\.1\.\w+@h\d +\| migrated\n$/);
  await cluster.swarm('service', 'scale', 'shop_db=0', 'shop_web=0');
  await cluster.until('all have stopped', () => !runs('shop_web') && !runs('shop_db'));
  assert.equal(left, 0);
});

story('stack: a plan shows what would change, restart and not fit, and changes nothing', async (cluster, t) => {
  const write = folder(t);
  const file = (...lines: string[]): string =>
    write('shop.yml', 'services:', '  web:', '    image: busybox', `    command: ${SLEEP}`, ...lines);
  const first = file('    environment: {COLOUR: red}');
  const created = await cluster.swarm('stack', 'plan', '-c', first, 'shop');
  assert.match(created, /2 to create\n\+ network shop_default\n/);
  assert.match(created, /\n\+ service shop_web\n/);
  assert.equal(cluster.services.length, 0);
  await cluster.swarm('stack', 'deploy', '-c', first, 'shop');
  await cluster.swarm('service', 'scale', 'shop_web=3');

  const second = file('    environment: {COLOUR: blue}', '    deploy: {resources: {reservations: {memory: 4096G}}}');
  const before = JSON.stringify([cluster.services, cluster.tasks('shop_web')]);
  const plan = await cluster.swarm('stack', 'deploy', '--dry-run', '-c', second, 'shop');
  assert.match(plan, /environment\.COLOUR: red -> blue/);
  assert.match(plan, /deploy\.resources\.reservations\.memory: unset -> 4T/);
  assert.match(plan, /restarts 3 tasks: shop_web\.1 on h1/);
  assert.match(plan, /3 tasks would not fit: .*insufficient resources on 1 node/);
  assert.equal(await cluster.swarm('stack', 'plan', '-c', second, 'shop'), plan);
  assert.equal(JSON.stringify([cluster.services, cluster.tasks('shop_web')]), before);

  await cluster.swarm('stack', 'deploy', '-c', file('    environment: {COLOUR: green}'), 'shop');
  const running = cluster.running('shop_web');
  assert.equal(running.length, 3, 'the file says nothing of replicas, so the live scale stays');
  assertEvery(running, ({ spec }) => spec.container_spec.env.includes('COLOUR=green'));
});

story(
  'stack: a changed config or secret is a new version, and the previous one stays for a rollback',
  async (cluster, t) => {
    const write = folder(t);
    const path = write(
      'shop.yml',
      'services:',
      '  web:',
      '    image: busybox',
      `    command: ${SLEEP}`,
      '    deploy: {update_config: {monitor: 1s}, rollback_config: {monitor: 1s}}',
      '    configs: [page]',
      '    secrets: [{source: key, target: api-key, mode: 0400}]',
      'configs:',
      '  page: {file: ./page.html}',
      'secrets:',
      '  key: {environment: API_KEY}',
    );
    const deploy = async (page: string, key: string): Promise<void> => {
      write('page.html', page);
      await cluster.lab.must('h1', ['env', `API_KEY=${key}`, 'swarm', 'stack', 'deploy', '-c', path, 'shop']);
      await cluster.caughtUp();
    };
    const inside = async (command: string): Promise<string> => {
      const [container] = (await cluster.containers('h1', 'shop_web')).filter(({ running }) => running);
      return (
        await cluster.lab.must('h1', ['docker', 'exec', must(container, 'a container').id, 'sh', '-c', command])
      ).trim();
    };
    const names = async (kind: string): Promise<string[]> =>
      (await cluster.swarm(kind, 'ls', '--format', '{{.Name}}')).trim().split('\n').sort();

    await deploy('one', 'k1');
    assert.equal(await inside('cat /page /run/secrets/api-key'), 'one\nk1');
    const task = cluster.running('shop_web')[0]?.id;
    await deploy('one', 'k1');
    assert.equal(cluster.running('shop_web')[0]?.id, task, 'nothing has changed');

    await deploy('two', 'k1');
    assert.equal(await inside('cat /page /run/secrets/api-key'), 'two\nk1');
    assert.equal((await names('config')).length, 2, 'the last version is kept');
    assert.deepEqual(await names('secret'), ['shop_key']);
    await cluster.swarm('service', 'rollback', 'shop_web');
    assert.equal(await inside('cat /page'), 'one');

    const plan = await cluster.lab.must('h1', ['env', 'API_KEY=hush', 'swarm', 'stack', 'plan', '-c', path, 'shop']);
    assert.match(
      plan,
      /^Stack shop: 1 to create, 1 to update, 2 unchanged\n= network shop_default\n\+ secret shop_key\.v2 /,
    );
    assert.match(plan, /secrets\.api-key: shop_key -> shop_key\.v2/);
    assert.doesNotMatch(plan, /hush/);
    assert.deepEqual(await names('secret'), ['shop_key'], 'a plan creates nothing');

    await deploy('three', 'k2');
    assert.equal(await inside('cat /page /run/secrets/api-key'), 'three\nk2');
    await cluster.swarm('service', 'rollback', 'shop_web');
    assert.equal(await inside('cat /run/secrets/api-key'), 'k1');
    await deploy('four', 'k2');
    assert.equal(await inside('cat /page /run/secrets/api-key'), 'four\nk2');
    assert.deepEqual(await names('secret'), ['shop_key', 'shop_key.v2']);
    assert.equal((await names('config')).length, 4, 'kept revisions have them all');
    await cluster.swarm('stack', 'rm', 'shop');
    assert.deepEqual([await names('config'), await names('secret')], [[''], ['']]);
  },
);

story(
  'stack: a published port can move to another service, even while the first one may roll back',
  async (cluster, t) => {
    const write = folder(t);
    const file = (web: string, ...more: string[]): string =>
      write(
        'shop.yml',
        'services:',
        `  app: {image: busybox, deploy: {update_config: {monitor: 1s}}, command: ${SLEEP}${web === '' ? ', environment: {A: "1"}' : ''}}`,
        `  web: {image: busybox, command: ${SLEEP}${web}, deploy: {update_config: {failure_action: rollback, monitor: 1s}}}`,
        ...more,
      );
    await cluster.swarm('stack', 'deploy', '-c', file(', ports: ["8100:80"]'), 'shop');
    const proxy = `  a-proxy: {image: busybox, command: ${SLEEP}, ports: ["8100:80"]}`;
    await cluster.swarm('stack', 'deploy', '-c', file('', proxy), 'shop');
    const ports = (name: string) => cluster.service(name).endpoint?.ports.map((port) => port.published_port);
    assert.deepEqual([ports('shop_web'), ports('shop_a-proxy')], [[], [8100]]);
  },
);
