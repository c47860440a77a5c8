// Tier: promises
/**
 * The steps of "From an older version" in docs/guides/upgrades.md, for the oldest version. h1 to h3 are managers. On h3
 * and h5, the user's own service runs swarmd.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { ownBuild, packageOf, packageWith } from '../../lab/packages.js';
import { mainFile } from '../../lab/programs.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { SSH_HOME } from '../../lab/ssh.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { differences, hostOf } from '../probe.js';
import { ServiceUnderLoad } from '../under-load.js';
import { runsOn, WRITER } from '../writers.js';

const OLDEST = '446f7d0f';
const NODES = ['h1', 'h2', 'h3', 'h4', 'h5'];
const INSTALLED_BY_NPM = ['h1', 'h2', 'h4'];
const RATE = 20;
const namesStep = (where: string): RegExp =>
  new RegExp(`swarmd on ${where} is older than [^]*the managers first, and run "swarm restart-daemon"`);

test('old swarm: 0.1.0 is upgraded host by host, with the same containers and data', async (t) => {
  const old = await available(t, releaseOf(OLDEST));
  if (old === undefined) return;
  const [oldPackage, newPackage, build] = [await packageOf(OLDEST), await packageWith(), await ownBuild()];
  const { lab } = await Cluster.up(t, NODES.length, 0);
  const asRoot = (host: string, script: string, input?: Buffer): Promise<string> =>
    lab.must(host, ['env', '-i', '-C', SSH_HOME, `HOME=${SSH_HOME}`, `PATH=${BARE_PATH}`, 'sh', '-ec', script], {
      input,
    });
  const install = (host: string, archive: Buffer): Promise<string> =>
    asRoot(host, 'cat >p.tgz; npm install --global --offline --no-audit ./p.tgz', archive);
  const runCommand = (host: string, release: string | undefined, ...args: string[]) =>
    lab.exec(host, [process.execPath, '--', mainFile('cli', release), ...args], { input: '' });
  const untilSays = (host: string, args: readonly string[], text: RegExp): Promise<void> =>
    until(`"swarm ${args.join(' ')}" on ${host} says ${text}`, async () => {
      const { stdout, stderr } = await lab.exec(host, ['swarm', ...args]);
      return text.test(`${stdout}${stderr}`.replace(/\s+/g, ' '));
    });

  for (const host of INSTALLED_BY_NPM) await makeBare(lab, host);
  await Promise.all(INSTALLED_BY_NPM.map((host) => install(host, oldPackage)));
  await asRoot('h1', `swarm init --advertise-addr ${lab.address('h1')}`);
  const cluster = await Cluster.open(t, lab.name);
  await cluster.waitLongForNodes();
  const chapter = chapters(t);

  await chapter('a new command, its upgrade and a new node refuse the old swarm, and name the step', async () => {
    for (const args of [['secret', 'create', 'key', '/etc/hostname'], ['upgrade']])
      assert.match((await runCommand('h1', undefined, ...args)).stderr, namesStep('this host'));
    assert.equal(await cluster.swarm('secret', 'ls', '--quiet'), '');
    await lab.startSwarmd('h5');
    assert.match((await cluster.tryJoin('h5', await cluster.token())).stderr, namesStep('the manager at .*'));
    assert.match(await lab.swarm('h5', ['info']), /Swarm: inactive/);
    await lab.kill('h5', 'swarmd', 'SIGTERM');
    await lab.must('h5', ['rm', '-r', '/var/lib/swarm']);
    await cluster.until('the node has left', () => cluster.node('h5').status.state === 'down');
    await cluster.swarm('node', 'rm', 'h5');
  });

  for (const host of NODES.slice(1)) {
    const token = await cluster.token(['h2', 'h3'].includes(host) ? 'manager' : 'worker');
    if (INSTALLED_BY_NPM.includes(host)) await asRoot(host, `swarm join --token ${token} ${lab.address('h1')}:2377`);
    else {
      lab.install(host, old);
      await lab.startSwarmd(host);
      await cluster.join(host, token);
    }
  }
  await cluster.agreed(['h1', 'h2', 'h3']);
  await loadProbeImage(lab, NODES);
  const web = await ServiceUnderLoad.create(cluster, 'h5', ['--mode', 'global'], RATE);
  await cluster.swarm('service', 'create', '--name', 'db', '--constraint', 'node.hostname==h5', ...WRITER);
  const listContainers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const atFirst = await listContainers();
  const during = (what: string, change: () => Promise<void>): Promise<void> =>
    chapter(what, async () => {
      await web.during(what, change);
      assert.deepEqual(await listContainers(), atFirst, 'no task was restarted');
    });
  const upgrade = async (host: string): Promise<void> => {
    if (!INSTALLED_BY_NPM.includes(host)) {
      lab.install(host);
      if (lab.isRunning(host, 'swarmd')) await lab.kill(host, 'swarmd', 'SIGTERM');
      return lab.startSwarmd(host);
    }
    await install(host, newPackage);
    assert.match(await asRoot(host, 'swarm restart-daemon 2>&1'), /cannot work with nodes that still run 0\.1\.0/);
  };
  const untilUpgraded = (...hosts: string[]): Promise<void> =>
    cluster.until(`${hosts.join()} are ready with this version`, () =>
      hosts
        .map((host) => cluster.node(host))
        .every(({ status, description }) => {
          return status.state === 'ready' && status.message === '' && description?.swarm_version === build;
        }),
    );

  await during('a worker that is upgraded too early stays ready in the old swarm, and says what to do', async () => {
    await upgrade('h4');
    await untilUpgraded('h4');
    await untilSays('h4', ['info'], namesStep('the manager at .*'));
  });

  await during('the first manager waits for a second one, and refuses an old command', async () => {
    await upgrade('h1');
    await untilSays('h1', ['node', 'ls'], namesStep('(h2, h3|h3, h2)'));
    const findRefusal = ['grep', '-q', '"raft".*swarmd on .*:2377 is older', '/var/lib/swarm/swarmd.log'];
    await until('raft sends the old managers nothing', async () => (await lab.exec('h1', findRefusal)).code === 0);
    assert.match((await runCommand('h1', old, 'node', 'ls')).stderr, /^Error[^:]*: this swarm command is older than/);
  });

  await during('the swarm works again with the second, while a manager is down and a worker is refused', async () => {
    await lab.kill('h3', 'swarmd', 'SIGTERM');
    await upgrade('h2');
    await untilSays('h1', ['info'], new RegExp(`Feature Level: ${FEATURE_LEVEL}`));
    await untilUpgraded('h1', 'h2', 'h4');
    await untilSays('h1', ['status'], /(?=.*node h3 is not upgraded)(?=.*node h5 is not upgraded)/);
  });

  await during('the last hosts follow, and the nodes begin to encrypt', async () => {
    await upgrade('h3');
    // 0.1.0 shows only the answer of the manager that it has asked last, so none may be down.
    await untilSays('h5', ['info'], namesStep('this host'));
    await upgrade('h5');
    await untilUpgraded(...NODES);
    await cluster.agreed(['h1', 'h2', 'h3']);
    await untilSays('h1', ['info'], /Encryption: on/);
    await until('the networks are as they should be', async () => (await differences(cluster)) === '');
  });

  await chapter('the database has had one writer, and its next task stays with its data', async () => {
    assert.equal((await runsOn(lab, 'h5')).size, 1);
    await until('the volume has a record', async () => (await cluster.volumes()).some(({ has_data }) => has_data));
    await cluster.swarm('service', 'update', '--constraint-rm', 'node.hostname==h5', '--force', 'db');
    assert.deepEqual(
      cluster.running('db').map((task) => hostOf(cluster, task)),
      ['h5'],
    );
    await until('it writes after the first', async () => (await runsOn(lab, 'h5')).size === 2);
    const runs = [...(await runsOn(lab, 'h5')).values()];
    assert.deepEqual(
      runs.map(({ beside }) => beside.size),
      [0, 0],
    );
  });
  t.diagnostic(`${web.answered} requests were answered`);
});
