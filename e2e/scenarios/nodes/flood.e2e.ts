// Tier: rest
/** A task prints more than its node's disk holds. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { startAlertmanager } from '../../receivers/alertmanager.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { advisedIn, FLOOD, MIB, SmallDisk, untilPrinted } from '../small-disk.js';

const OWN_OPTIONS = { 'max-file': '2', 'max-size': '3m' };

test('flood: logs have a limit, and a full disk is named with a command that frees it', async (t) => {
  const cluster = await Cluster.up(t, 2, 1, 1, { h1: { 'log-opts': OWN_OPTIONS } });
  const chapter = chapters(t);
  const { lab } = cluster;
  const disk = await SmallDisk.on(lab, 'h2', 300);
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token());
  const receiver = await startAlertmanager(lab, 'h1');
  await cluster.swarm('alert', 'add', ...receiver.args);
  await cluster.swarm('update', '--alert-delay', '5s');
  const create = (name: string, host: string, ...rest: string[]): Promise<string> => {
    const flags = ['--no-resolve-image', '--stop-grace-period', '0s', '--constraint', `node.hostname==${host}`];
    return cluster.swarm('service', 'create', '--name', name, ...flags, ...rest);
  };
  const idOf = async (host: string, service: string): Promise<string> =>
    (await cluster.containers(host, service)).find(({ running }) => running)?.id ?? '';
  const logOptionsOf = async (host: string, service: string): Promise<unknown> => {
    const format = ['--format', '{{json .HostConfig.LogConfig.Config}}'];
    return JSON.parse(await lab.must(host, ['docker', 'inspect', ...format, await idOf(host, service)]));
  };
  const status = async (): Promise<string> => (await cluster.trySwarm('status')).stdout;

  await chapter("the engine's own options stay", async () => {
    await create('quiet', 'h1', 'busybox', 'sleep', '1d');
    assert.deepEqual(await logOptionsOf('h1', 'quiet'), OWN_OPTIONS);
    assert.equal((await lab.must('h1', ['docker', 'ps', '--all', '--quiet'])).trim().split('\n').length, 1);
  });

  await chapter('without any setting, 320 MB of lines leave most of the disk free', async () => {
    await create('noisy', 'h2', 'busybox', ...FLOOD);
    await untilPrinted(lab, 'h2', await idOf('h2', 'noisy'));
    assert.ok((await disk.free()) > 50 * MIB, 'a slow reader holds at most five removed files');
    await until('it has read them', async () => (await disk.free()) > 150 * MIB);
    assert.equal(cluster.service('noisy').spec.task_template.log_driver, null);
    assert.deepEqual(await logOptionsOf('h2', 'noisy'), { 'max-file': '5', 'max-size': '20m' });
  });

  await chapter('after that log is cleared, the engine can still read it', async () => {
    assert.match(await cluster.swarm('node', 'clear-logs', '--force', 'h2'), /reclaimed space: 7\d(\.\d+)?MiB/);
    const id = await idOf('h2', 'noisy');
    await lab.must('h2', ['docker', 'exec', id, 'sh', '-c', '(echo; echo later) >/proc/1/fd/1']);
    const lastLine = (): Promise<string> => lab.must('h2', ['sh', '-c', `docker logs ${id} | tail -1`]);
    await until('it shows the next line', async () => (await lastLine()) === 'later\n');
    await cluster.swarm('service', 'rm', 'noisy');
    await until('its container has gone', async () => (await cluster.containers('h2', 'noisy')).length === 0);
  });

  const NAMED = /the disk of node h2 is full.* The largest parts: the log of task big\.1 \(2\d\d MiB\)/;
  await chapter('a service with a larger limit fills it: status, alert and timeline name the task', async () => {
    await disk.addImage('unused:1', 10);
    await create('big', 'h2', '--log-opt', 'max-size=10g', 'busybox', ...FLOOD);
    assert.deepEqual(await logOptionsOf('h2', 'big'), { 'max-size': '10g' });
    await disk.untilFull();
    await until('the alert arrives', async () => (await receiver.messages()).some(({ text }) => NAMED.test(text)));
    const shown = await status();
    t.diagnostic(shown);
    assert.match(shown, /the disk of node h2 is full.*critical/);
    assert.match(shown.replace(/\s+/g, ' '), NAMED);
    assert.match(await cluster.swarm('timeline', '--details'), NAMED);
  });

  await chapter('a prune works with no byte free, and keeps the image of a service', async () => {
    await disk.fill();
    assert.equal(await disk.free(), 0);
    assert.match(await cluster.swarm('image', 'prune', '--all', '--force'), /h2: reclaimed 10(\.\d+)?MiB/);
    const names = await lab.must('h2', ['docker', 'images', '--format', '{{.Repository}}']);
    assert.equal(names, 'busybox\n');
  });

  await chapter('the advised command frees the disk, and the task runs on', async () => {
    const before = await idOf('h2', 'big');
    await untilPrinted(lab, 'h2', before);
    await disk.fill();
    await cluster.swarm(...advisedIn(await status()), '--force');
    assert.ok((await disk.free()) > 200 * MIB);
    assert.equal(await idOf('h2', 'big'), before);
    await until('status has no word of the disk', async () => !(await status()).includes('disk'));
    const wrong = await cluster.trySwarm('node', 'clear-logs', '--force', 'h2', 'bug');
    assert.deepEqual([wrong.code, wrong.stderr], [1, 'Error: h2 has no container of a service named bug\n']);
  });
});
