// Tier: rest
import test from 'node:test';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { ServiceUnderLoad } from '../under-load.js';

/** SWARM_GRACEFUL_ROUNDS=20 repeats everything that many times. */
const ROUNDS = Number(process.env['SWARM_GRACEFUL_ROUNDS'] ?? 1);

test('graceful: no request fails during updates in both orders and scaling', async (t) => {
  const cluster = await Cluster.up(t, 5, 4);
  await loadProbeImage(cluster.lab);
  const settings = ['--replicas', '3', '--update-parallelism', '1', '--update-monitor', '500ms'];
  // Under this load, a task may take longer to start than two checks.
  const web = await ServiceUnderLoad.create(cluster, 'h5', [...settings, '--health-start-period', '2m']);
  const chapter = chapters(t);
  const update = (...flags: string[]) => cluster.swarm('service', 'update', ...flags, 'web');
  for (let round = 1; round <= ROUNDS; round++) {
    const during = (what: string, change: () => Promise<unknown>): Promise<void> =>
      chapter(`round ${round}, ${what}`, () => web.during(what, change));
    await during('start-first update', () =>
      update('--update-order', 'start-first', '--env-add', `VERSION=v${round}a`),
    );
    await during('stop-first update', () => update('--update-order', 'stop-first', '--env-add', `VERSION=v${round}b`));
    await during('scale down and up', async () => {
      await cluster.swarm('service', 'scale', 'web=1');
      await cluster.swarm('service', 'scale', 'web=3');
    });
  }
});

test('graceful: no request fails while managers are promoted and demoted', async (t) => {
  const cluster = await Cluster.up(t, 5, 4);
  await loadProbeImage(cluster.lab);
  await cluster.waitLongForNodes();
  const web = await ServiceUnderLoad.create(cluster, 'h5', ['--replicas', '4']);
  const chapter = chapters(t);
  const during = (what: string, change: () => Promise<unknown>): Promise<void> =>
    chapter(what, () => web.during(what, change));
  const reachable = (...hosts: string[]) =>
    cluster.until(`${hosts.join()}: ready, and managers that are reachable`, () =>
      hosts.every((host) => {
        const { status, manager_status } = cluster.node(host);
        return status.state === 'ready' && manager_status?.reachability === 'reachable';
      }),
    );
  await during('two are promoted', async () => {
    await cluster.swarm('node', 'promote', 'h2', 'h3');
    await reachable('h1', 'h2', 'h3');
  });
  await during('the leader becomes a worker', async () => {
    const leader = await cluster.leader('h2');
    const other = leader === 'h2' ? 'h3' : 'h2';
    await cluster.on(other, 'node', 'demote', leader);
    await cluster.until('it is a worker that is ready', () => {
      const { certificate, status } = cluster.node(leader);
      return certificate.role === 'worker' && status.state === 'ready';
    });
    await cluster.on(other, 'node', 'promote', leader);
    await reachable('h1', 'h2', 'h3');
  });
});
