// Tier: rest
/** Three managers with systemd and sshd. A fourth node takes the requests, and is the laptop. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import type { Machine } from '../../lab/machine.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { rent } from '../../lab/rented.js';
import { until, type Result } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { serve } from '../../receivers/receiver.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

const HOSTS = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
/** Ends at once at SIGTERM, so each request that arrives after the signal fails. */
const WEB = 'mkdir /www; echo hello >/www/index.html; trap exit TERM; httpd -f -p 80 -h /www & wait';
const DATABASE = 'echo $NODE >>/data/starts; trap exit TERM; sleep 1d & wait';
const SINK = `require('http').createServer((request, reply) => {
  request.pipe(require('fs').createWriteStream('/run/alerts', { flags: 'a' })).on('close', () => reply.end());
}).listen(9000)`;

test('reboot: hosts reboot one after the other, while a site and a database stay whole', async (t) => {
  const debian = await available(t, minimalDebian());
  if (!debian) return;
  const lab = await Lab.up({ name: `reboot-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  const machines = await rent(lab, HOSTS, { debian, ssh, mirror: LAPTOP });
  const machine = (host: string): Machine => must(machines[HOSTS.indexOf(host)], host);
  const env = await ssh.client(LAPTOP, HOSTS);
  const remote = ['swarm', '-H', 'ssh://root@h1'];
  const swarm = (...args: string[]): Promise<string> => lab.must(LAPTOP, [...remote, ...args], { env });
  /** Its process id is in /run/reboot.pid. */
  const reboot = (...args: string[]): Promise<Result> => {
    const argv = ['sh', '-c', 'echo $$ >/run/reboot.pid; exec "$@"', 'sh', ...remote, 'node', 'reboot', '--yes'];
    return lab.exec(LAPTOP, [...argv, ...args], { env });
  };
  /** The hosts come back whenever the command reboots them. Returns all that it has printed. */
  const rebootAll = async (hosts: readonly string[], ...args: string[]): Promise<string> => {
    const command = reboot(...args).then(({ code, stdout, stderr }) => {
      assert.equal(code, 0, stdout + stderr);
      return stdout + stderr;
    });
    const [said] = await Promise.all([command, ...hosts.map((host) => machine(host).comesBack())]);
    t.diagnostic(said);
    return said;
  };
  const bootOf = (host: string): Promise<string> => machine(host).must(['cat', '/proc/sys/kernel/random/boot_id']);
  const nodeOf = async (service: string): Promise<string> =>
    (await swarm('service', 'ps', '--filter', 'desired-state=running', '--format', '{{.Node}}', service)).trim();
  const alerts = (): Promise<string> => lab.must(LAPTOP, ['cat', '/run/alerts']);

  await swarm('init', '--yes', '--autolock', '--advertise-addr', lab.address('h1'));
  await swarm('node', 'add', '--yes', '--role', 'manager', 'ssh://root@h2', 'ssh://root@h3');
  await Promise.all(machines.map((each) => each.loadLocalImage()));
  const token = (await swarm('join-token', '--quiet', 'worker')).trim();
  await lab.swarm(LAPTOP, ['join', '--availability', 'pause', '--token', token, `${lab.address('h1')}:2377`]);
  // No node must count as down only because the test's machine is busy.
  await swarm('update', '--dispatcher-heartbeat', '5s', '--on-loss', 'empty');
  const create = (name: string, script: string, ...flags: string[]): Promise<string> =>
    swarm('service', 'create', '--name', name, ...flags, '--no-resolve-image', LOCAL_IMAGE, 'sh', '-c', script);
  await create('web', WEB, '--publish', '8080:80');
  await create('db', DATABASE, '--mount', 'source=data,target=/data', '--env', 'NODE={{.Node.Hostname}}');
  const home = await nodeOf('db');
  await serve(lab, LAPTOP, 9000, [process.execPath, '-e', SINK]);
  await swarm('alert', 'add', `http://${lab.address(LAPTOP)}:9000/`);
  await swarm('update', '--alert-delay', '5s');
  await lab.must(LAPTOP, ['sh', '-c', ': >/run/alerts']);
  const chapter = chapters(t);

  await chapter('all of a locked swarm, through a manager that reboots: no request fails', async () => {
    // The server's queue holds nine connections.
    const load = await Load.start(lab, LAPTOP, {
      url: `http://${lab.address(LAPTOP)}:8080/`,
      ...PATIENT,
      rate: 20,
      most: 4,
    });
    const said = await rebootAll(HOSTS, '--all', '--skip', LAPTOP);
    const summary = await load.stop();
    t.diagnostic(`${summary.failed} of ${summary.sent} requests failed`);
    assert.equal(summary.failed, 0, describe(summary));
    assert.match(said, new RegExp(`db is down while ${home} reboots: its data is there`));
    assert.doesNotMatch(said, /web is down/);
    const starts = await machine(home).must(['cat', '/var/lib/docker/volumes/data/_data/starts']);
    assert.equal(starts, `${home}\n${home}\n`);
    assert.equal(await alerts(), '');
  });

  await chapter('a run is interrupted, the next stops at the host that is missing, and a third finishes', async () => {
    const before = await bootOf('h1');
    const first = reboot('h3');
    await until('h3 is down', async () =>
      /h3 reboots, and is awaited/.test((await lab.exec(LAPTOP, [...remote, 'status'], { env })).stdout),
    );
    await lab.must(LAPTOP, ['sh', '-c', 'kill -INT "$(cat /run/reboot.pid)"']);
    assert.match((await first).stderr, /stopped at h3: the command was interrupted\nIt is not drained/);

    const second = await reboot('--timeout', '1s', 'h1', 'h3');
    assert.equal(second.code, 1);
    assert.match(second.stderr, /stopped at h3: [^]*To continue, run: swarm node reboot h1\n/);
    assert.equal(await bootOf('h1'), before);

    const said = await rebootAll(['h3'], 'h3');
    assert.match(said, /h3: unlocking/);
    assert.doesNotMatch(said, /h3: rebooting/);
    assert.equal(await alerts(), '');
  });

  await chapter('one of two managers', async () => {
    await swarm('node', 'demote', 'h3');
    assert.match(await rebootAll(['h2'], 'h2'), /With two managers, changes of the swarm pause/);
  });

  await chapter('the only manager, by a command on that host: the manager finishes the reboot', async () => {
    await swarm('node', 'demote', 'h2');
    await swarm('update', '--autolock=false');
    const before = await bootOf('h1');
    const { stdout, stderr } = await machine('h1').exec(['swarm', 'node', 'reboot', '--yes', 'h1']);
    assert.match(stdout, /This command runs on h1, and ends when that reboots/, stderr);
    await machine('h1').comesBack();
    assert.notEqual(await bootOf('h1'), before);
    await until('the reboot is over', async () => {
      const { code, stdout: shown } = await machine('h1').exec(['swarm', 'node', 'inspect', '--pretty', 'h1']);
      return code === 0 && !shown.includes('Reboot:');
    });
    assert.equal(await nodeOf('db'), home);
    assert.equal(await alerts(), '');
  });
});
