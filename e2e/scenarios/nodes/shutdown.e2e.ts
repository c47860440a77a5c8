// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import { Machine } from '../../lab/machine.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';

/** Ends at once at SIGTERM, so each request that arrives after the signal fails. */
const SERVER = 'mkdir /www; echo $NODE >/www/index.html; trap exit TERM; httpd -f -p 80 -h /www & wait';
/** The server's queue holds nine connections. With more, a busy machine would lose some by itself. */
const LOAD = { ...PATIENT, rate: 50, most: 4 };
const LIVE_RESTORE = JSON.stringify({ 'live-restore': true });

test('shutdown: no request fails when systemd stops a host, its engine or its daemon', async (t) => {
  const lab = await Lab.up({ name: `shutdown-${process.pid}`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const machine = await Machine.boot(lab, 'h1');
  await machine.install();
  await machine.must(['swarm', 'init', '--advertise-addr', lab.address('h1')]);
  // No node must count as down only because the test's machine is busy.
  await machine.must(['swarm', 'update', '--dispatcher-heartbeat', '5s']);
  const token = (await machine.must(['swarm', 'join-token', '--quiet', 'worker'])).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  const settings = ['--mode', 'global', '--publish', '8080:80', '--env', 'NODE={{.Node.Hostname}}'];
  await machine.must(['swarm', 'service', 'create', '--name', 'web', ...settings, LOCAL_IMAGE, 'sh', '-c', SERVER]);

  const urlOf = (host: string): string => `http://${lab.address(host)}:8080/`;
  const answers = (node: string, through: string): Promise<void> =>
    until(`the task on ${node} answers through ${through}`, async () => {
      const { stdout } = await lab.exec('h2', ['curl', '--silent', '--max-time', '2', urlOf(through)]);
      return stdout.trim() === node;
    });
  const container = (): Promise<string> => machine.must(['docker', 'ps', '--quiet']);
  const stateOf = async (unit: string): Promise<string> =>
    (await machine.exec(['systemctl', 'is-active', unit])).stdout.trim();
  /** Sends requests to the published port of `hosts`, until the task on h1 answers again after `change`. */
  const during = (what: string, hosts: readonly string[], change: () => Promise<unknown>): Promise<void> =>
    t.test(what, async (step) => {
      for (const host of hosts) for (const node of ['h1', 'h2']) await answers(node, host);
      const start = (host: string) => Load.start(lab, 'h2', { url: urlOf(host), ...LOAD });
      const loads = await Promise.all(hosts.map(start));
      await change();
      for (const host of hosts) await answers('h1', host);
      const summaries = await Promise.all(loads.map((load) => load.stop()));
      summaries.forEach(({ failed, sent }, at) =>
        step.diagnostic(`${what}, ${hosts[at]}: ${failed} of ${sent} failed`),
      );
      for (const summary of summaries) assert.equal(summary.failed, 0, describe(summary));
    });

  await during('the only manager reboots', ['h2'], () => machine.reboot());

  await machine.must(['swarm', 'node', 'promote', 'h2']);
  await until('h2 has taken over', async () => (await lab.exec('h2', ['swarm', 'node', 'demote', 'h1'])).code === 0);
  await until('h1 is a worker', async () => (await machine.exec(['swarm', 'node', 'ls'])).code !== 0);
  await during('a worker reboots', ['h2'], () => machine.reboot());

  await during('the engine restarts', ['h1', 'h2'], () => machine.must(['systemctl', 'restart', 'docker']));

  await during('the engine stops, and stays stopped', ['h2'], async () => {
    await machine.must(['systemctl', 'stop', 'docker']);
    assert.equal(await stateOf('docker.socket'), 'active');
    await until('h1 is down, or its engine runs again', async () => {
      const nodes = await lab.swarm('h2', ['node', 'ls', '--format', '{{.Hostname}} {{.Status}}']);
      return nodes.includes('h1 Down') || (await stateOf('docker')) !== 'inactive';
    });
    await machine.must(['swarm', 'restart-daemon']);
    assert.match(await machine.must(['swarm', 'info']), /its container engine does not answer/);
    assert.equal(await stateOf('docker'), 'inactive');
    await machine.must(['systemctl', 'start', 'docker']);
  });

  await during('the daemon stops, and its task keeps serving', ['h2'], async () => {
    const before = await container();
    await machine.must(['systemctl', 'stop', 'swarmd']);
    await answers('h1', 'h2');
    await machine.must(['systemctl', 'start', 'swarmd']);
    assert.equal(await container(), before);
  });

  await during('the engine restarts with live-restore, and its task keeps serving', ['h1', 'h2'], async () => {
    const before = await container();
    await machine.must(['sh', '-c', 'mkdir -p /etc/docker; cat >/etc/docker/daemon.json'], { input: LIVE_RESTORE });
    await machine.must(['systemctl', 'reload', 'docker']);
    await until('the engine has reloaded', async () =>
      /Live Restore Enabled: true/.test(await machine.must(['docker', 'info'])),
    );
    await machine.must(['systemctl', 'stop', 'docker']);
    await answers('h1', 'h2');
    await machine.must(['systemctl', 'reset-failed', 'docker']); // its unit allows three starts in a minute
    await machine.must(['systemctl', 'start', 'docker']);
    await until('h1 is connected', async () => !(await machine.must(['swarm', 'info'])).includes('not connected'));
    assert.equal(await container(), before);
  });

  await during('a host boots on which only the socket starts the engine', ['h2'], async () => {
    await machine.must(['systemctl', 'disable', 'docker.service']);
    await machine.must(['systemctl', 'enable', 'docker.socket']);
    await machine.reboot();
  });
});
