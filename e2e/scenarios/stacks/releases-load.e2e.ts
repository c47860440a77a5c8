// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const RATE = 100;

/** A migration with a code other than 0 fails. */
const shop = (version: string, { isReady = true, migration = 0, withMailer = false } = {}): string => `
services:
  migrate:
    image: busybox
    command: [sh, -c, 'exit ${migration}']
    environment: { VERSION: '${version}' }
    deploy: { mode: replicated-job, restart_policy: { condition: none } }
  web:
    image: ${PROBE_IMAGE}
    environment: { VERSION: '${version}' }
    ports: ['8000:8080']
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-ready: { ${isReady ? 'path: /health' : 'command: "false", start_period: 5s'}, interval: 1s }
    deploy:
      replicas: 3
      update_config: { order: start-first, monitor: 2s }
      rollback_config: { order: start-first, monitor: 2s }
      x-canary: { tasks: 1, promote: manual }
${withMailer ? '  mailer: { image: busybox, init: true, command: [sleep, 1d] }' : ''}
`;

test('releases under load: canaries are promoted and aborted, a stack goes back, and no request fails', async (t) => {
  const cluster = await Cluster.up(t, 3, 2);
  const { lab } = cluster;
  await loadProbeImage(lab, ['h1', 'h2']);
  const write = folder(t);
  const deploy = async (text: string, ...flags: string[]): Promise<number> => {
    const file = write('shop.yml', text);
    return (await cluster.trySwarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, ...flags, 'shop')).code;
  };
  /** Returns the versions that have answered before, during and after the change. */
  const during = async (what: string, change: () => Promise<unknown>): Promise<string[]> => {
    const url = `http://${cluster.address('h1')}:8000/?delay=20`;
    const load = await Load.start(lab, 'h3', { url, ...PATIENT, rate: RATE });
    await load.answers(RATE);
    await change();
    await load.answers(RATE);
    const counted = await load.stop();
    assert.equal(counted.failed, 0, `${what}\n${describe(counted)}`);
    return Object.keys(counted.versions).sort();
  };
  const ids = (): string[] =>
    cluster
      .running('shop_web')
      .map(({ id }) => id)
      .sort();
  const idle = (): Promise<void> => Promise.resolve();
  assert.equal(await deploy(shop('1')), 0);

  const tried = await during('a good canary', async () =>
    assert.equal(await deploy(shop('2', { withMailer: true })), 3),
  );
  assert.deepEqual(tried, ['1', '2']);
  await during('its promotion', () => cluster.swarm('stack', 'promote', 'shop'));
  assert.deepEqual(await during('afterwards', idle), ['2']);
  const stable = ids();

  const aborted = await during('a canary that a user aborts', async () => {
    assert.equal(await deploy(shop('3', { withMailer: true })), 3);
    await cluster.swarm('stack', 'rollback', 'shop');
  });
  assert.ok(aborted.includes('2') && !aborted.includes('1'));
  const neverReady = await during('a canary that is never ready', async () =>
    assert.equal(await deploy(shop('4', { isReady: false }), '--rollback-on-failure', '--prune'), 1),
  );
  assert.deepEqual([neverReady, ids()], [['2'], stable]);
  assert.equal(cluster.running('shop_mailer').length, 1, 'the pruned service is back');

  const healed = await during('a failed migration and a drain', async () => {
    assert.equal(await deploy(shop('5', { migration: 1, withMailer: true })), 1);
    await cluster.swarm('node', 'update', '--availability', 'drain', '--wait', 'h2');
  });
  assert.deepEqual(healed, ['2']);
  assert.notDeepEqual(ids(), stable);

  await during('the return to the first release', () => cluster.swarm('stack', 'rollback', 'shop', '1'));
  assert.deepEqual(await during('afterwards', idle), ['1']);
  assert.doesNotMatch(await cluster.swarm('stack', 'services', 'shop'), /mailer/);
});
