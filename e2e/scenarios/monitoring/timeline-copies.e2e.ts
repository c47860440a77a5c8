// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import { Control } from '../../../proto/load.js';
import { connect } from '../../../proto/rpc/client.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const FOLDER = '/var/lib/swarm/raft/timeline';

test('timeline: it is the same on all managers after restarts, damage and a replacement', async (t) => {
  // With so few entries in the log, a manager that returns needs the others for nearly all that it has missed.
  const cluster = await Cluster.up(t, 4, 4, 3, {}, ['--snapshot-interval', '5']);
  const { lab } = cluster;
  const chapter = chapters(t);
  const read = async (host: string): Promise<{ entries: TimelineEntry[]; isAlone: boolean }> => {
    const pid = lab.hosts.find(({ name }) => name === host)?.init?.pid ?? 0;
    const client = connect(Control, { unix: `/proc/${pid}/root/run/swarm/swarm.sock` });
    try {
      const messages = (await client.Timeline({}).toArray()) as TimelineResponse[];
      return { entries: messages.flatMap(({ entries }) => entries), isAlone: messages.some((one) => one.no_majority) };
    } finally {
      client.close();
    }
  };
  const same = async (hosts: readonly string[]): Promise<TimelineEntry[]> => {
    await cluster.agreed(hosts);
    let first: TimelineEntry[] = [];
    await until(`${hosts.join()} have the same timeline, without a gap`, async () => {
      const copies = await Promise.all(hosts.map(async (host) => (await read(host)).entries));
      [first = []] = copies;
      return copies.every((copy) => isDeepStrictEqual(copy, first)) && first.every(({ type }) => type !== 'gap');
    });
    return first;
  };
  const as = (author: string, host: string, ...args: string[]) =>
    lab.must(host, ['env', `SWARM_AUTHOR=${author}`, 'swarm', ...args]);
  const find = (entries: readonly TimelineEntry[], type: string) => entries.find((entry) => entry.type === type);
  let before: TimelineEntry[] = [];

  await chapter('changes have their authors, and a failed task its exit code', async () => {
    const leader = await cluster.agreed(['h1', 'h2', 'h3']);
    await as(
      'ana',
      'h1',
      'service',
      'create',
      '-d',
      '--name',
      'web',
      '--restart-condition',
      'none',
      'busybox',
      'sh',
      '-c',
      'exit 3',
    );
    await cluster.until(
      'the task has failed',
      () => cluster.services.length > 0 && cluster.tasks('web').some(({ status }) => status.state === 'failed'),
    );
    await as('bob', 'h2', 'service', 'update', '-d', '--limit-memory', '128M', 'web');
    // A manager passes a drain with a time limit on to the leader.
    await as(
      'eve',
      leader === 'h1' ? 'h2' : 'h1',
      'node',
      'update',
      '--availability',
      'drain',
      '--deadline',
      '10m',
      'h4',
    );
    before = await same(['h1', 'h2', 'h3']);
    const authors = ['service.created', 'service.updated', 'node.availability'].map(
      (type) => find(before, type)?.author,
    );
    assert.deepEqual(authors, ['ana', 'bob', 'eve']);
    assert.deepEqual(find(before, 'service.updated')?.differences, [
      { key: 'deploy.resources.limits.memory', new: '128M' },
    ]);
    assert.equal(find(before, 'task.failed')?.facts['exit_code'], '3');
    assert.equal(before.filter(({ type }) => type === 'node.joined').length, 4);
  });

  await chapter('each manager is killed and misses changes; one returns to a damaged database', async () => {
    for (const [away, other] of [
      ['h3', 'h1'],
      ['h2', 'h1'],
      ['h1', 'h2'],
    ] as const) {
      await lab.kill(away, 'swarmd');
      await until('the others have a leader', async () => (await lab.exec(other, ['swarm', 'node', 'ls'])).code === 0);
      for (const name of ['a', 'b', 'c'])
        await as('ana', other, 'network', 'create', '-d', 'overlay', `${away}-${name}`);
      if (away === 'h2') await lab.must(away, ['bash', '-c', `echo nonsense > ${FOLDER}/CURRENT`]);
      await lab.startSwarmd(away);
      await same(['h1', 'h2', 'h3']);
    }
    await lab.must('h2', ['test', '-d', `${FOLDER}.damaged`]);
  });

  await chapter('one is replaced, and keeps nothing', async () => {
    await cluster.swarm('node', 'demote', 'h3');
    await cluster.swarm('node', 'promote', 'h4');
    const entries = await same(['h1', 'h2', 'h4']);
    assert.deepEqual(entries.slice(0, 5), before.slice(0, 5));
    assert.equal(entries.filter(({ type, author }) => type === 'network.created' && author === 'ana').length, 9);
    await until('h3 has no timeline', async () => (await lab.exec('h3', ['test', '-e', FOLDER])).code !== 0);
  });

  await chapter('it outlasts a new key, the loss of the majority, and a forced new cluster', async () => {
    await cluster.swarm('update', '--autolock=true');
    await cluster.swarm('update', '--autolock=false');
    before = await same(['h1', 'h2', 'h4']);
    await Promise.all([lab.powerOff('h2'), lab.powerOff('h4')]);
    await until('h1 says that it is alone', async () => (await read('h1')).isAlone);
    await cluster.swarm('init', '--force-new-cluster');
    const { entries } = await read('h1');
    const keys = entries.map(({ key }) => key);
    assert.deepEqual(
      keys.slice(0, before.length),
      before.map(({ key }) => key),
    );
    assert.deepEqual(keys, [...keys].sort());
    assert.ok(find(entries, 'cluster.recovered'));
    assert.equal(find(entries, 'gap'), undefined);
  });
});
