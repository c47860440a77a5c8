// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { readRuns, runsOn, WRITER } from '../writers.js';

const alone = ['web.1 a write', 'web.1 a end', 'web.1 b write'].join('\n');
const beside = ['x a write', 'y b write', 'x a write'].join('\n');

test('writers: the lines in a volume show which runs wrote at the same time', () => {
  assert.deepEqual(
    [...readRuns(alone)].map(([run, { ended, beside }]) => [run, ended, [...beside]]),
    [
      ['a', true, []],
      ['b', false, []],
    ],
  );
  assert.deepEqual([...(readRuns(beside).get('b')?.beside ?? [])], ['a']);
});

test('by hand: only one container writes to the volume at a time, whoever restarts containers', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const docker = (...args: string[]) => cluster.lab.must('h2', ['docker', ...args]);
  const flags = ['--constraint', 'node.hostname==h2', '--restart-delay', '0s'];
  await cluster.swarm('service', 'create', '--name', 'db', ...flags, ...WRITER);
  const containerNow = (): string => cluster.running('db')[0]?.status.container_status?.container_id ?? '';
  const writes = () =>
    until("the task's container writes", async () =>
      [...(await runsOn(cluster.lab, 'h2')).values()].some(({ container }) => containerNow().startsWith(container)),
    );
  const replaced = async (id: string): Promise<void> => {
    await cluster.until('another one runs', () => containerNow() !== '' && containerNow() !== id);
    await writes();
  };

  await writes();
  const first = containerNow();
  await docker('restart', '-t', '5', first);
  await replaced(first);
  const second = containerNow();
  // Uses the engine's API, because on a busy machine the docker command alone takes longer than the second in which the
  // container may come back.
  const byHand = cluster.engine('h2').getContainer(second);
  await byHand.stop();
  await byHand.start();
  await replaced(second);
  const runs = [...(await runsOn(cluster.lab, 'h2')).values()];
  assert.ok(runs.length >= 3, `runs: ${runs.length}`);
  for (const run of runs) assert.deepEqual([...run.beside], [], `${run.container} wrote alone`);
  // Only their first runs: the agent may stop a later one before its shell has set the trap, and it misses the signal.
  for (const id of [first, second]) {
    assert.ok(runs.find(({ container }) => id.startsWith(container))?.ended, `${id} was asked to end`);
  }

  const present = containerNow();
  await docker('update', '--restart', 'always', present);
  await until('the restart policy is taken away', async () => {
    const policy = await docker('inspect', '-f', '{{.HostConfig.RestartPolicy.Name}}', present);
    return policy.trim() === 'no';
  });

  const now = (): string => new Date().toISOString();
  const since = now();
  await docker('start', first); // its task ended long ago
  // For the same reason, the engine's events tell how this run was stopped.
  await until('the surplus container has ended', async () => {
    return (await docker('inspect', '-f', '{{.State.Running}}', first)).trim() === 'false';
  });
  const kills = [
    '--filter',
    `container=${first}`,
    '--filter',
    'event=kill',
    '--format',
    '{{.Actor.Attributes.signal}}',
  ];
  assert.match(await docker('events', '--since', since, '--until', now(), ...kills), /^15\n/, 'it was asked to end');
  assert.equal(containerNow(), present, 'the task’s own container was left alone');
  const running = (await cluster.containers('h2', 'db')).filter((container) => container.running);
  assert.deepEqual(
    running.map(({ id }) => id),
    [present],
  );
});
