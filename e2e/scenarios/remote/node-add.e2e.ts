// Tier: rest
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { SSH_LABEL } from '../../../cli/hosts/address.js';
import { trySystemCall } from '../../../lib/system-errors.js';
import { allowSudo, BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { packageWith } from '../../lab/packages.js';
import { dropUdp } from '../../lab/links.js';
import { until, type Result } from '../../lab/run.js';
import { GUEST, LabSsh } from '../../lab/ssh.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2', 'h3', 'h4'];
const LAPTOP = 'h5';
const LOOK_MS = 50;

/** Returns the command lines of all hosts' processes that have run during `work`. */
async function processesDuring(work: () => Promise<unknown>): Promise<string> {
  const seen = new Set<string>();
  const look = (): void => {
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
      trySystemCall(
        () => seen.add(readFileSync(`/proc/${pid}/cmdline`, 'utf8')),
        () => undefined,
      );
  };
  const timer = setInterval(look, LOOK_MS);
  await work().finally(() => clearInterval(timer));
  return [...seen].join('\n');
}

test('node add: a laptop makes a cluster of hosts that have only Docker and Node.js', async (t) => {
  const lab = await Lab.up({ name: `node-add-${process.pid}`, hosts: 5, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  for (const host of HOSTS) await makeBare(lab, host);
  await allowSudo(lab, 'h3');
  for (const host of HOSTS) await ssh.serve(host, { path: BARE_PATH, profile: 'echo Welcome; echo news >&2' });
  const env = await ssh.client(LAPTOP, HOSTS);
  const at = (host: string, ...args: string[]): Promise<Result> =>
    lab.exec(LAPTOP, ['swarm', '-H', `ssh://root@${host}`, ...args], { env });
  const succeeds = async (command: Promise<Result>): Promise<string> => {
    const { code, stdout, stderr } = await command;
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const add = (...args: string[]): Promise<Result> => at('h1', 'node', 'add', ...args);
  const isUntouched = async (host: string): Promise<boolean> =>
    (await lab.exec(host, ['test', '-e', '/usr/local/lib/swarm-ts'])).code !== 0;
  const chapter = chapters(t);

  await succeeds(at('h1', 'init'));
  const cluster = await Cluster.open(t, lab.name);

  await chapter('a host that lacks something says how to get it, and no host changes', async () => {
    await lab.kill('h4', 'engine', 'SIGTERM');
    const { stderr } = await add('ssh://root@h2', 'ssh://root@h4');
    assert.match(stderr, /h4 cannot be a node yet.*\nDocker Engine does not run/);
    await lab.startEngine('h4');
    assert.match((await add(`ssh://${GUEST}@h2`)).stderr, /needs root, or a user who may use sudo/);
    assert.match(
      (await add('ssh://root@h2', '--advertise-addr', '10.77.0.2', 'ssh://root@h4')).stderr,
      /several hosts/,
    );
    assert.ok(await isUntouched('h2'));
  });
  await chapter('two managers join, one through sudo, and no process shows the token', async () => {
    const addresses = ['ssh://root@h2', `ssh://${GUEST}@h3`];
    const flags = ['--role', 'manager', '--advertise-addr', 'eth0', '--availability', 'pause', '--no-service'];
    const processes = await processesDuring(() => succeeds(add(...flags, ...addresses)));
    assert.ok(processes.includes('/usr/local/bin/../lib/node_modules/swarm-ts/'), 'the joins were seen');
    assert.ok(!processes.includes(await cluster.token('manager')));
    await cluster.agreed(['h1', 'h2', 'h3']);
    const nodes = ['h1', 'h2', 'h3'].map((host) => cluster.node(host));
    assert.deepEqual(
      nodes.map(({ spec }) => spec.labels[SSH_LABEL]),
      ['ssh://root@h1', ...addresses],
    );
    assert.deepEqual(
      nodes.map(({ spec }) => spec.availability),
      ['active', 'pause', 'pause'],
    );
  });
  await chapter('nothing changes for a member', async () => {
    const before = cluster.node('h2').spec;
    assert.match(await succeeds(add('--role', 'worker', 'ssh://root@10.77.0.2')), /already the manager h2/);
    await cluster.caughtUp();
    assert.deepEqual(cluster.node('h2').spec, before);
  });
  await chapter('it ends with a test of the paths, although no service needs them yet', async () => {
    const undo = await dropUdp(lab, 'h2', 'h3');
    const { code, stderr } = await add('ssh://root@h3');
    await undo();
    assert.match(stderr, /requires encryption.*\n +node h3 cannot reach h2 on UDP port 4790 .* a firewall/);
    assert.equal(code, 1);
    assert.match((await add('ssh://root@h3')).stderr, /h3 reaches h1, h2, with small and large packets/);
    await until('the test has left no network', async () => !(await lab.must('h3', ['ip', 'link'])).includes('sw-'));
  });
  await chapter('a node of another swarm is refused, and joins from a file after it has left', async () => {
    await succeeds(at('h4', 'init'));
    assert.match((await add('ssh://root@h4')).stderr, /is a node of another swarm/);
    await succeeds(at('h4', 'leave', '--force'));
    await lab.must(LAPTOP, ['sh', '-c', 'cat >/run/p.tgz'], { input: await packageWith() });
    assert.match(await succeeds(add('--package', '/run/p.tgz', 'ssh://root@h4')), /the worker h4, and is ready/);
    assert.match(await succeeds(at('h1', 'upgrade')), /^All nodes run/);
  });
  await chapter('nothing has happened on the laptop', async () => {
    assert.ok(!lab.isRunning(LAPTOP, 'swarmd'));
    assert.notEqual((await lab.exec(LAPTOP, ['test', '-e', '/var/lib/swarm'])).code, 0);
  });
});
