// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { Task } from '../../../proto/types.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { addressIn, differences, hostOf, HTTP } from '../probe.js';
import { WatchedService } from '../watchers.js';

test('never stale: a task that does not serve is removed from all names and maps, and never returns', async (t) => {
  const cluster = await Cluster.up(t, 4);
  const chapter = chapters(t);
  const web = await WatchedService.create(cluster);
  t.after(() => web.end());
  const begun = Date.now();
  /** Periods in which connections may fail. */
  const spans: { since: number; until: number }[] = [];

  /** Follows a task from the moment when it stopped serving until another one has replaced it. */
  const follow = async (victim: Task, address: string, since: number, who = web.watchers): Promise<void> => {
    await web.forgotten(address, who);
    await web.inForce(who);
    const gone = Date.now();
    spans.push({ since, until: gone });
    await Promise.all(who.map((each) => each.untilDecided(gone)));
    await web.replaced(victim);
    await web.settled(who);
    if ((await web.truth()).split(' ').includes(address)) return; // the next task has the same address
    for (const { host, lines } of who) {
      const names = lines.filter(({ told, what }) => what === 'names' && told >= since).map(({ value }) => value);
      const first = names.findIndex((value) => !value.split(' ').includes(address));
      const back = names.slice(first).filter((value) => value.split(' ').includes(address));
      assert.deepEqual(back, [], `${host}: ${address} came back`);
    }
  };

  await chapter('a task that is killed', async () => {
    for (let round = 0; round < 4; round++) {
      const victim = must(cluster.running('web')[round], 'a task');
      const address = await addressIn(cluster, victim, 'net');
      const since = Date.now();
      const { container_id: container } = must(victim.status.container_status, 'a container');
      await cluster.lab.must(hostOf(cluster, victim), ['docker', 'kill', container]);
      await follow(victim, address, since);
    }
  });

  await chapter('a task that becomes unhealthy', async () => {
    const victim = must(cluster.running('web')[0], 'a task');
    const address = await addressIn(cluster, victim, 'net');
    const since = Date.now();
    const { container_id: container } = must(victim.status.container_status, 'a container');
    const fail = ['wget', '-q', '-O', '/dev/null', `http://127.0.0.1:${HTTP}/health/fail`];
    await cluster.lab.must(hostOf(cluster, victim), ['docker', 'exec', container, ...fail]);
    await follow(victim, address, since);
  });

  await chapter('nobody else notices', async () => {
    const failures = web.watchers.flatMap((each) => each.failures(begun));
    const outside = failures.filter(({ at }) => !spans.some(({ since, until }) => at >= since && at <= until));
    assert.deepEqual(outside, [], 'connections that failed at other times');
    const hung = failures.filter(({ value }) => value === 'timeout');
    assert.deepEqual(hung, [], 'whoever came to a container that had just died was led to another');
  });

  await chapter('a node that is cut off, and one that comes back', async () => {
    const victim = must(
      cluster.running('web').find((task) => hostOf(cluster, task) !== 'h1'),
      'a task that is not beside the manager',
    );
    const host = hostOf(cluster, victim);
    const address = await addressIn(cluster, victim, 'net');
    const others = web.watchers.filter((each) => each.host !== host);
    const alone = web.watchers.filter((each) => each.host === host);
    await cluster.lab.cut(host);
    await web.forgotten(address, others);
    await cluster.until(
      'its task runs elsewhere',
      () => cluster.running('web').filter(({ node_id }) => node_id !== victim.node_id).length === 4,
    );
    // Replaces all tasks, so that the node misses more than one change.
    const old = new Set((await web.truth()).split(' '));
    await cluster.swarm('service', 'update', '--force', '--update-parallelism', '4', 'web');
    await web.settled(others);
    assertEvery((await web.truth()).split(' '), (each) => !old.has(each));
    await cluster.lab.heal(host);
    await web.settled(alone);
    await web.inForce();
  });

  await chapter('what somebody else breaks is found, and repaired', async () => {
    // The node may repair the damage before the test sees it. Then the test repeats the damage.
    await until('it is found', async () => {
      await cluster.lab.must('h2', ['nft', 'flush', 'map', 'inet', 'swarm', 'vips']);
      return /virtual address/.test(await differences(cluster));
    });
    assert.equal(await differences(cluster), '');
  });
});
