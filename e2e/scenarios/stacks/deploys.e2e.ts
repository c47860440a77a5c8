// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const MANAGERS = ['h1', 'h2', 'h3'];
const SLEEP = `sh -c 'trap "exit 0" TERM; sleep 100000 & wait'`;
/** It fails only when the test says so, by which time the command and the leader are dead. */
const DOOMED = `sh -c 'trap "exit 0" TERM; until test -e /tmp/fail; do sleep 0.2; done; exit 1'`;

const shop = (version: number, web: string, other: string): string[] => [
  'services:',
  `  migrate: {image: busybox, command: echo ${version}, deploy: {mode: replicated-job}}`,
  `  ${other}: {image: busybox, command: ${SLEEP}}`,
  '  web:',
  '    image: busybox',
  `    command: ${web}`,
  '    depends_on: {migrate: {condition: service_completed_successfully}}',
  `    deploy: {update_config: {monitor: ${version === 1 ? '1s' : '10m'}}, rollback_config: {monitor: 1s}}`,
];

test('deploys: a stack goes back as a whole, although the command and the leader are killed', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  await cluster.waitLongForNodes();
  const leader = await cluster.agreed(MANAGERS);
  const survivor = must(
    MANAGERS.find((host) => host !== leader),
    'another manager',
  );
  const file = folder(t);
  const first = await cluster.trySwarm('stack', 'deploy', '-c', file('1.yml', ...shop(1, SLEEP, 'old')), 'shop');
  assert.match(first.stderr, /Stack shop is deployed as revision 1\n$/);

  const second = file('2.yml', ...shop(2, DOOMED, 'added'));
  const command = lab.start(leader, [
    'swarm',
    'stack',
    'deploy',
    '-c',
    second,
    '--prune',
    '--rollback-on-failure',
    'shop',
  ]);
  const doomed = () => cluster.running('shop_web').find(({ spec }) => JSON.stringify(spec).includes('/tmp/fail'));
  await cluster.until('the new version of web runs', () => doomed() !== undefined);
  const task = must(doomed(), 'its task');
  const host = must(
    MANAGERS.find((name) => cluster.node(name).id === task.node_id),
    'its host',
  );
  command.kill('SIGKILL');
  await lab.kill(leader, 'swarmd');
  await lab.must(host, [
    'docker',
    'exec',
    must(task.status.container_status, 'its container').container_id,
    'touch',
    '/tmp/fail',
  ]);
  await until(
    'another manager leads',
    async () => (await lab.exec(survivor, ['swarm', 'stack', 'history', 'shop'])).code === 0,
  );
  await lab.startSwarmd(leader);

  const history = async (): Promise<string> =>
    (await lab.exec(survivor, ['swarm', 'stack', 'history', '--format', '{{.Revision}} {{.State}}', 'shop'])).stdout;
  await until('the rollback has ended', async () => /^3 .*succeeded/m.test(await history()));
  assert.match(await history(), /^2 .*failed/m);
  await cluster.agreed(MANAGERS);
  await cluster.caughtUp();
  assert.deepEqual(cluster.services.map(({ spec }) => spec.name).sort(), ['shop_migrate', 'shop_old', 'shop_web']);
  assert.deepEqual(
    [cluster.running('shop_web').length, doomed(), cluster.running('shop_old').length],
    [1, undefined, 1],
  );
  assert.equal(cluster.tasks('shop_migrate').length, 2, 'the old migration has not run again');

  // The next deploy is not refused, and a command that lives shows the rollback.
  const third = file('3.yml', ...shop(3, '"false"', 'old'));
  const { code, stderr } = await cluster.trySwarm('stack', 'deploy', '-c', third, '--rollback-on-failure', 'shop');
  assert.match(stderr, /revision 4 of stack shop has failed: service shop_web: [^]*is back at revision 3/);
  assert.equal(code, 1);

  await cluster.swarm('stack', 'rm', '--purge', 'shop');
  await until('the history has ended', async () => (await history()) === '');
});
