// Tier: rest
/** A project whose folders are on one server, deployed there by a release that sent no files. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { containerOf, containersOf, runIn } from './containers.js';
import { upgradeAllDaemons } from '../upgrades/cold-upgrade.js';

const NODES = ['h1', 'h2', 'h3'];
const SERVER = 'h2';
const FOLDER = '/var/lib/photos';
const STACK = `services:
  app:
    image: busybox
    pull_policy: never
    command: sleep 1d
    stop_signal: SIGKILL
    environment: { VERSION: '\${VERSION}' }
    volumes: ['./data:/data', './app.conf:/app.conf:ro']
    deploy: { update_config: { monitor: 1ms } }`;

test('the folders of a server stay folders of that host', async (t) => {
  const old = await available(t, releaseOf('38317acd'));
  if (old === undefined) return;
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  const shell = (host: string, folder: string, script: string) =>
    lab.must(host, ['sh', '-ec', `mkdir -p ${folder}; cd ${folder}; ${script}`], { input: STACK });
  const deploy = (version: number, flags = '') =>
    `cat >compose.yaml; VERSION=${version} swarm stack deploy ${flags} photos 2>&1`;
  const app = () => containerOf(lab, NODES, 'photos_app');
  const seen = async () => runIn(lab, await app(), 'echo $VERSION $(cat /app.conf /data/album)');
  const setOthers = async (availability: string) => {
    for (const host of ['h1', 'h3']) await cluster.swarm('node', 'update', '--availability', availability, host);
  };

  for (const host of NODES) lab.install(host, old);
  await cluster.form(3, 3);
  await setOthers('pause');
  await shell(SERVER, FOLDER, `mkdir data; echo holiday >data/album; echo large >app.conf; ${deploy(1)}`);

  await chapter('an upgrade restarts nothing, and neither does the same deploy', async () => {
    const before = await app();
    await upgradeAllDaemons(cluster);
    await setOthers('active');
    await shell(SERVER, FOLDER, deploy(1));
    assert.deepEqual(await app(), before);
  });

  await chapter('the task returns to its data, although other hosts have an empty folder there', async () => {
    for (const host of ['h1', 'h3']) await shell(host, FOLDER, 'mkdir data; touch app.conf');
    await shell(SERVER, FOLDER, deploy(2));
    assert.equal(await seen(), '2 large holiday\n');
    await runIn(lab, await app(), 'echo wedding >>/data/album');
    assert.equal(await shell(SERVER, FOLDER, 'cat data/album'), 'holiday\nwedding\n');
  });

  await chapter('while the server is down, the task waits, also after a deploy from another checkout', async () => {
    await lab.powerOff(SERVER);
    await cluster.until('it is down', () => cluster.node(SERVER).status.state === 'down');
    const said = await shell('h1', '/var/lib/checkout', `mkdir data; echo small >app.conf; ${deploy(3, '--detach')}`);
    assert.match(said, /\.\/data is not sent/);
    await until('status names the service', async () => /photos_app/.test((await cluster.trySwarm('status')).stdout));
    assert.deepEqual(await containersOf(lab, ['h1', 'h3'], 'photos_app'), []);
    await lab.boot(SERVER);
    await lab.startSwarmd(SERVER);
    await shell('h1', '/var/lib/checkout', deploy(3));
    assert.equal(await seen(), '3 large holiday wedding\n');
  });
});
