// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { slowDown } from '../../lab/links.js';
import { pause, until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const OUTAGE_MS = 20_000;
const SERVER = ['--stop-signal', 'SIGKILL', '--update-monitor', '100ms', 'busybox', 'httpd', '-f', '-h', '/etc'];

test('a worker with 80 ms of delay and 1% loss', async (t) => {
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  await slowDown(lab, 'h2', { roundTripMs: 80, lossPercent: 1 });
  await cluster.form(2, 1);
  const status = () =>
    must(
      cluster.nodes.find(({ description }) => description?.hostname === 'h2'),
      'h2',
    ).status;
  const served = () =>
    until('web answers at h1', () =>
      lab.fetch('h1', 'http://h1:8080/group').then(
        (text) => text.includes('root'),
        () => false,
      ),
    );
  async function cut(): Promise<void> {
    await lab.cut('h2');
    await cluster.until('h2 is missed', () => status().reason_code === 'unreachable' || status().state === 'down');
  }

  await chapter('keeps its --down-after when the docker command updates it', async () => {
    assert.match((await cluster.trySwarm('node', 'update', '--down-after', '2h', 'h2')).stderr, /0 to 1h/);
    await cluster.swarm('node', 'update', '--down-after', '10m', 'h2');
    await lab.must('h1', [
      'docker',
      '-H',
      'unix:///run/swarm/docker.sock',
      'node',
      'update',
      '--label-add',
      'a=b',
      'h2',
    ]);
    assert.match(await cluster.swarm('node', 'inspect', '--pretty', 'h2'), /Down after:\s+10m/);
  });

  await chapter('keeps its task through an outage of 20 s, and gets no new ones meanwhile', async () => {
    await cluster.swarm('node', 'update', '--availability', 'pause', 'h1');
    await cluster.swarm('service', 'create', '--name', 'web', '--publish', '8080:80', ...SERVER);
    await cluster.swarm('node', 'update', '--availability', 'active', 'h1');
    await served();
    const before = await cluster.containers('h2');
    await cut();
    const outage = pause(OUTAGE_MS);
    assert.match(await cluster.swarm('node', 'ls'), /h2 +Ready \(unreachable\)/);
    assert.match((await cluster.trySwarm('status')).stdout, /node h2 is unreachable/);
    await cluster.swarm('service', 'create', '--name', 'other', '--replicas', '2', ...SERVER);
    await outage;
    await lab.heal('h2');
    await cluster.until('h2 is back', () => status().message === '');
    await served();
    assert.deepEqual(await cluster.containers('h2'), before);
    assert.deepEqual(await cluster.containers('h1', 'web'), []);
  });

  await chapter('loses its task once the setting is removed', async () => {
    await cut();
    await cluster.swarm('node', 'update', '--down-after', '0', 'h2');
    await served();
    assert.equal((await cluster.containers('h1', 'web')).length, 1);
  });
});
