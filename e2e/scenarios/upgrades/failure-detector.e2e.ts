// Tier: rest
/** Unlike the other upgrades, this one keeps the default heartbeat, so a false verdict would replace a task. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { ownBuild, packageOf } from '../../lab/packages.js';
import { LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { ServiceUnderLoad } from '../under-load.js';

/** Version 0.18.1, which declares a node down after its silence alone. */
const OLD_COMMIT = '33a02e38';
const MANAGERS = ['h1', 'h2', 'h3'];
const NODES = [...MANAGERS, 'h4'];
const LAPTOP = 'h5';
const RATE = 20;
const UPGRADE = ['swarm', '-H', 'ssh://root@h1', 'upgrade', '--yes', '--timeout', '5m'];

test('failure detector: a rolling upgrade from 0.18.1 restarts no task, and fails no request', async (t) => {
  const old = await available(t, packageOf(OLD_COMMIT));
  if (old === undefined) return;
  const build = await ownBuild();
  const lab = await Lab.up({ name: `detector-${process.pid}`, hosts: NODES.length + 1, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  for (const host of NODES) await makeBare(lab, host);
  for (const host of NODES) await ssh.serve(host, { path: BARE_PATH });
  const env = await ssh.client(LAPTOP);
  const runAsRoot = (host: string, argv: readonly string[], input?: Buffer): Promise<string> =>
    lab.must(host, ['env', '-i', '-C', SSH_HOME, `HOME=${SSH_HOME}`, `PATH=${BARE_PATH}`, ...argv], { input });
  const install = ['sh', '-c', 'cat >p.tgz && npm install --global --offline --no-audit ./p.tgz'];
  await Promise.all([...NODES.map((host) => runAsRoot(host, install, old)), loadProbeImage(lab, NODES)]);

  await runAsRoot('h1', ['swarm', 'init', '--advertise-addr', lab.address('h1')]);
  const cluster = await Cluster.open(t, lab.name);
  for (const host of NODES.slice(1)) {
    const token = await cluster.token(MANAGERS.includes(host) ? 'manager' : 'worker');
    await runAsRoot(host, ['swarm', 'join', '--token', token, `${lab.address('h1')}:2377`]);
  }
  const waitForVersion = (version: string): Promise<void> =>
    cluster.until(`all nodes are ready with ${version}`, () => {
      const ready = cluster.nodes.filter(({ status }) => status.state === 'ready');
      return ready.filter(({ description }) => description?.swarm_version.startsWith(version)).length === NODES.length;
    });
  await waitForVersion('0.18.1');
  const web = await ServiceUnderLoad.create(cluster, LAPTOP, ['--replicas', String(NODES.length)], RATE);
  for (const host of NODES) assert.equal((await cluster.containers(host, 'web')).length, 1, host);
  const listContainers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const before = await listContainers();

  await web.during('the upgrade', async () => {
    assert.match(await lab.must(LAPTOP, UPGRADE, { env, input: '' }), /All nodes run/);
    await waitForVersion(build);
  });
  assert.match(await cluster.swarm('info'), new RegExp(`Feature Level: ${FEATURE_LEVEL}`));
  assert.deepEqual(await listContainers(), before);
});
