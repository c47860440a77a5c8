// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { PROGRAMS } from '../../../cli/hosts/release.js';
import { must } from '../../../lib/assert.js';
import { FEATURE_LEVEL, VERSION } from '../../../lib/version.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { Machine } from '../../lab/machine.js';
import { ownBuild, packageOf, packageThat, packageWith } from '../../lab/packages.js';
import { patiently } from '../../lab/patience.js';
import { PREVIOUS_RELEASE as OLD } from '../../lab/release.js';
import { asSoonAs, until, type Result } from '../../lab/run.js';
import { LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { ServiceUnderLoad } from '../under-load.js';

const MANAGERS = ['h1', 'h2', 'h3'];
const WORKER = 'h4';
const NODES = [...MANAGERS, WORKER];
const LAPTOP = 'h5';
const VERSIONS_DIR = '/usr/local/lib/swarm-ts';
const RATE = 50;
/** Enough for a busy machine. */
const PATIENT = ['--yes', '--timeout', '5m'];

const ENDS = `throw new Error('the daemon is broken');`;
const NEVER_WELL = `const path = '/run/swarm/swarm.sock';
  require('node:fs').rmSync(path, { force: true });
  require('node:net').createServer((socket) => socket.destroy()).listen(path);`;

test('upgrade: a cluster of the last release with autolock, under load', async (t) => {
  const old = await available(t, packageOf(OLD.commit));
  if (old === undefined) return;
  const build = await ownBuild();
  const lab = await Lab.up({ name: `upgrade-${process.pid}`, hosts: 5, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  for (const host of NODES) await makeBare(lab, host);
  for (const host of NODES) await ssh.serve(host, { path: BARE_PATH, profile: 'echo Welcome' });
  const env = await ssh.client(LAPTOP);
  const asRoot = (host: string, argv: readonly string[], input?: Buffer): Promise<string> =>
    lab.must(host, ['env', '-i', '-C', SSH_HOME, `HOME=${SSH_HOME}`, `PATH=${BARE_PATH}`, ...argv], { input });
  const byNpm = (host: string, archive: Buffer): Promise<string> =>
    asRoot(host, ['sh', '-c', 'cat >p.tgz && npm install --global --offline --no-audit ./p.tgz'], archive);

  await Promise.all(MANAGERS.map((host) => byNpm(host, old)));
  await asRoot('h1', ['swarm', 'init', '--autolock', '--advertise-addr', lab.address('h1')]);
  const cluster = await Cluster.open(t, lab.name);
  const token = await cluster.token('manager');
  for (const host of ['h2', 'h3']) await asRoot(host, ['swarm', 'join', '--token', token, `${lab.address('h1')}:2377`]);
  const leader = await cluster.agreed(MANAGERS);
  await cluster.waitLongForNodes();

  // The laptop talks to the manager that restarts first.
  const [first = '', second = ''] = MANAGERS.filter((host) => host !== leader);
  const remote = ['swarm', '-H', `ssh://root@${first}`];
  const fromLaptop = (...args: string[]): Promise<Result> => lab.exec(LAPTOP, [...remote, ...args], { env, input: '' });
  const upgradeTo = async (archive: Buffer, ...flags: string[]): Promise<string> => {
    await lab.must(LAPTOP, ['sh', '-c', 'cat >/run/p.tgz'], { input: archive });
    const { code, stderr } = await fromLaptop('upgrade', '--yes', ...flags, '/run/p.tgz');
    assert.equal(code, 1, stderr);
    return stderr;
  };
  const versions = async (): Promise<string[]> => {
    await cluster.caughtUp();
    return NODES.map((host) => cluster.node(host).description?.swarm_version ?? '');
  };
  const assertAllAreOld = async (): Promise<void> => {
    for (const version of await versions()) assert.ok(version.startsWith(OLD.version), version);
  };
  const chapter = chapters(t);

  await chapter('a new node gets the version of the managers, which the laptop does not have', async () => {
    const { code, stderr } = await fromLaptop('node', 'add', `ssh://root@${WORKER}`);
    assert.equal(code, 0, stderr);
    await assertAllAreOld();
  });
  await loadProbeImage(lab, NODES);
  const web = await ServiceUnderLoad.create(cluster, LAPTOP, ['--mode', 'global'], RATE);
  const containers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const atFirst = await containers();
  const during = (what: string, change: () => Promise<void>): Promise<void> =>
    chapter(what, async () => {
      await web.during(what, change);
      assert.deepEqual(await containers(), atFirst, 'no task was restarted');
      await cluster.agreed(MANAGERS);
      assert.equal((await cluster.swarm('node', 'ls')).match(/ Ready {2}/g)?.length, NODES.length);
    });

  await chapter('the plan changes nothing, nor do a missing answer, a host that refuses, and a full disk', async () => {
    const { stdout } = await fromLaptop('upgrade', '--dry-run');
    assert.match(stdout, /manager +\S+ +ssh.*\n.* manager .*\n.* leader .*\nh4 +worker +\S+ +ssh:\/\/root@h4\n/);
    assert.match((await fromLaptop('upgrade')).stderr, /Nothing was changed/);
    await cluster.swarm('node', 'update', '--label-add', 'swarm-ts.ssh=ssh://root@h4:23', WORKER);
    assert.match((await fromLaptop('upgrade', ...PATIENT)).stderr, /cannot begin[^]*\nh4: [^]*refused[^]*--skip/);
    await cluster.swarm('node', 'update', '--label-rm', 'swarm-ts.ssh', WORKER);
    await asRoot('h1', ['sh', '-c', `mkdir ${VERSIONS_DIR} && mount -t tmpfs -o size=1m tmpfs ${VERSIONS_DIR}`]);
    assert.match((await fromLaptop('upgrade', ...PATIENT)).stderr, /cannot begin.*\nh1: only 1MiB are free/);
    await asRoot('h1', ['umount', VERSIONS_DIR]);
    await assertAllAreOld();
  });
  await during('broken packages stop it with all nodes serving', async () => {
    assert.match(await upgradeTo(old.subarray(0, 100_000)), /does not unpack/);
    const unreadable = await packageWith({ [PROGRAMS.swarmd]: 'this is no program' });
    assert.match(await upgradeTo(unreadable), /does not start \(SyntaxError.*\nIts swarmd was not restarted/);
    assert.match(await upgradeTo(await packageThat(build, ENDS)), /the daemon is broken[^]*back on \S+, and healthy/);
    const unwell = await upgradeTo(await packageThat(build, NEVER_WELL), '--timeout', '2s');
    assert.match(unwell, /its swarmd does not answer\nIt is back on \S+, and healthy/);
    await assertAllAreOld();
    assert.ok((await asRoot(first, ['swarm', '--version'])).includes(OLD.version));
  });
  await during('a command that is killed in the second restart leaves a swarm that works', async () => {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const script = 'echo $$ >/run/upgrade.pid; exec "$@"';
    const command = lab.start(LAPTOP, [
      'env',
      ...variables,
      'sh',
      '-c',
      script,
      'sh',
      ...remote,
      'upgrade',
      ...PATIENT,
    ]);
    const said: string[] = [];
    const restarting = (): string[] => said.flatMap((line) => /^(\w+): restarting/.exec(line)?.[1] ?? []);
    createInterface({ input: must(command.stderr, 'a pipe') }).on('line', (line) => said.push(line));
    const ended = once(command, 'close');
    await asSoonAs('the second manager restarts', async () => {
      assert.equal(command.exitCode, null, said.join('\n'));
      const host = restarting()[1];
      return host !== undefined && (await lab.exec(host, ['test', '-e', '/var/lib/swarm-ts/upgrade.json'])).code === 0;
    });
    await lab.must(LAPTOP, ['sh', '-c', 'kill -9 "$(cat /run/upgrade.pid)"']);
    await patiently('the command ends', ended);
    await until('two managers are new', async () => (await versions()).filter((each) => each === build).length === 2);
  });
  await during('on the last manager itself, after "npm install -g" there, it continues', async () => {
    const last = must(
      MANAGERS.find((host) => cluster.node(host).description?.swarm_version !== build),
      'an old manager',
    );
    await ssh.client(last);
    await byNpm(last, await packageWith());
    const said = await asRoot(last, ['swarm', 'upgrade', ...PATIENT]);
    assert.match(said, new RegExp(`${OLD.version}\\S* \\(begun\\).*\n${last} .* this host\nh4 [^]*All nodes run`));
    assert.deepEqual(
      await versions(),
      NODES.map(() => build),
    );
    for (const host of NODES) assert.ok((await asRoot(host, ['swarm', '--version'])).includes(build), host);
    assert.match(await cluster.swarm('info'), new RegExp(`Feature Level: ${FEATURE_LEVEL}`));
  });
  await chapter('another run changes nothing, and asks a locked manager for the key', async () => {
    const input = await cluster.swarm('unlock-key', '--quiet');
    await byNpm(first, await packageWith());
    await asRoot(first, ['swarm', 'restart-daemon']);
    const { stdout, stderr } = await lab.exec(LAPTOP, [...remote, 'upgrade', '--yes'], { env, input });
    assert.equal(stdout, `All nodes run ${build}.\n`, stderr);
    await cluster.agreed([first, second, leader]);
  });
});

test('upgrade: an only manager with systemd upgrades itself, and boots with the new version', async (t) => {
  const old = await available(t, packageOf(OLD.commit));
  if (old === undefined) return;
  const lab = await Lab.up({ name: `upgrade-systemd-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  const machine = await Machine.boot(lab, 'h1');
  const files = { old, new: await packageWith(), broken: await packageThat(await ownBuild(), ENDS) };
  for (const [name, input] of Object.entries(files)) await machine.must(['sh', '-c', `cat >${name}.tgz`], { input });
  const npmInstall = (file: string) => machine.must(['npm', 'install', '--global', '--offline', '--no-audit', file]);
  const runs = async (): Promise<string> => (await machine.exec(['swarm', 'version'])).stdout;
  const both = (version: string): RegExp => new RegExp(`Version: +${version}[^]*Version: +${version}`);
  await npmInstall('./old.tgz');
  await machine.must(['swarm', 'init', '--advertise-addr', lab.address('h1')]);
  await until('the node is ready', async () => /Ready/.test(await machine.must(['swarm', 'node', 'ls'])));

  const upgrade = ['npx', '--offline', '--yes', '--package', './new.tgz', 'swarm', 'upgrade', ...PATIENT];
  const broken = await machine.exec([...upgrade, 'broken.tgz']);
  assert.match(broken.stdout, /With one manager, changes of the swarm pause/, broken.stderr);
  assert.match(broken.stderr, /the daemon is broken[^]*back on \S+, and healthy/);
  assert.match(await runs(), both(OLD.version));
  const show = (unit: string, property: string) => machine.must(['systemctl', 'show', '--value', '-p', property, unit]);
  const assertResources = async (): Promise<void> => {
    const low = `${256 * 2 ** 20}\n`;
    await until('the slice is protected', async () => (await show('system.slice', 'MemoryLow')) === low);
    assert.equal(await show('swarmd', 'MemoryLow'), low);
    assert.equal(await show('swarmd', 'OOMScoreAdjust'), '-500\n');
    assert.equal(await show('swarmd', 'CPUWeight'), '1000\n');
    const cgroup = 'system.slice/swarmd.service';
    const weight = `cat /sys/fs/cgroup/${cgroup}/cpu.weight 2>/dev/null || cat /sys/fs/cgroup/cpu/${cgroup}/cpu.shares`;
    assert.match(await machine.must(['sh', '-c', weight]), /^(1000|10240)$/m);
  };
  await machine.must(upgrade);
  await assertResources();
  await machine.reboot();
  await until('the new version runs', async () => both(VERSION).test(await runs()));
  await assertResources();

  await npmInstall('./new.tgz');
  // A positive score, because a lab may lack the right to set a negative one.
  await machine.must(['sed', '-i', 's/^OOMScoreAdjust=.*/OOMScoreAdjust=200/', '/etc/systemd/system/swarmd.service']);
  await machine.must(['swarm', 'restart-daemon']);
  assert.match(await machine.must(['systemctl', 'cat', 'swarmd']), /node_modules\/swarm-ts\/dist/);
  const pid = (await show('swarmd', 'MainPID')).trim();
  assert.equal(await machine.must(['cat', `/proc/${pid}/oom_score_adj`]), '200\n');
  const readScores = `for child in $(pgrep -P ${pid} -x sh); do cat /proc/$child/oom_score_adj; done | sort -u`;
  await until('its shells have no score', async () => (await machine.must(['sh', '-c', readScores])) === '0\n');
});
