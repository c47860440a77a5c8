// Tier: rest
/** 0.23.0 runs on h1 with the host's own Node.js 20, and on h2 with the Node.js 24 that it has installed. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { nodeArchiveOf, nodeOf } from '../../lab/node-release.js';
import { ownBuild, packageThat } from '../../lab/packages.js';
import { releaseOf } from '../../lab/release.js';
import { must } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { hostDir } from '../../lab/state.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

/** 0.23.0, the last release that runs on older versions of Node.js. */
const BEFORE_NODEJS_26 = '292fddee8';
const NODES = ['h1', 'h2'];
const LAPTOP = 'h3';
/** Enough for a busy machine. */
const UPGRADE = ['swarm', '-H', 'ssh://root@h1', 'upgrade', '--yes', '--timeout', '5m'];
const PRINT_DAEMON_NODEJS = `/proc/$(pgrep -f 'node/main[.]js --state-dir')/exe --version | cut -d . -f 1`;

async function writeArchive(lab: Lab, folder: string): Promise<string> {
  const program = join(folder, 'node');
  const version = (await must([program, '-p', 'process.versions.node'])).trim();
  return `/run/lab/${await nodeArchiveOf(program, version, hostDir(lab.name, LAPTOP))}`;
}

test('older Node.js: an upgrade brings a supported one to each host, whose containers run on', async (t) => {
  const software = await available(
    t,
    Promise.all([releaseOf(BEFORE_NODEJS_26), nodeOf('20'), nodeOf('24'), nodeOf('26')]),
  );
  if (!software) return;
  const [previous, node20, node24, node26] = software;
  const lab = await Lab.up({ name: `older-nodejs-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const sh = async (host: string, script: string): Promise<string> =>
    (await lab.must(host, ['env', `PATH=${BARE_PATH}`, 'sh', '-ec', script])).trim();
  const ssh = await LabSsh.of(lab);
  for (const host of NODES) {
    await makeBare(lab, host);
    await sh(host, 'rm -f /usr/bin/node /usr/local/bin/node');
    await ssh.serve(host, { path: BARE_PATH });
  }
  await sh('h1', `cp '${node20}/node' /usr/bin/node`);
  const client = await ssh.client(LAPTOP);

  const before = { env: { ...client, SWARM_NODEJS: await writeArchive(lab, node24) }, input: '' };
  const previousSwarm = [join(node24, 'node'), join(previous, 'cli/main.js'), '-H', 'ssh://root@h1'];
  await lab.must(LAPTOP, [...previousSwarm, 'init', '--yes'], before);
  const cluster = await Cluster.open(t, lab.name);
  await cluster.waitLongForNodes();
  await lab.must(LAPTOP, [...previousSwarm, 'node', 'add', '--yes', 'ssh://root@h2'], before);
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', 'busybox', 'sleep', '1d');

  const after = { env: { ...client, SWARM_NODEJS: await writeArchive(lab, node26) }, input: '' };
  const listDaemons = () => Promise.all(NODES.map((host) => sh(host, PRINT_DAEMON_NODEJS)));
  const listContainers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const containers = await listContainers();
  assert.deepEqual(await listDaemons(), ['v20', 'v24']);
  const chapter = chapters(t);

  await chapter('a package whose daemon ends is taken back, with the older Node.js', async () => {
    const input = await packageThat(await ownBuild(), `throw new Error('the daemon is broken');`);
    await lab.must(LAPTOP, ['sh', '-c', 'cat >/run/p.tgz'], { input });
    const { stderr } = await lab.exec(LAPTOP, [...UPGRADE, '/run/p.tgz'], after);
    assert.match(stderr, /the daemon is broken[^]*back on .*, and healthy/);
    assert.deepEqual(await listDaemons(), ['v20', 'v24']);
  });

  await chapter("the daemons and the command get Node.js 26, and the host's own stays", async () => {
    assert.match(await lab.must(LAPTOP, UPGRADE, after), /All nodes run/);
    assert.deepEqual(await listDaemons(), ['v26', 'v26']);
    for (const host of NODES) assert.ok((await sh(host, 'swarm --version')).includes(await ownBuild()));
    assert.match(await sh('h1', 'node --version'), /^v20\./);
    assert.deepEqual(await listContainers(), containers);
  });
});
