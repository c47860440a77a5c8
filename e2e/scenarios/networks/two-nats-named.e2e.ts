// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Nat } from '../../lab/nat.js';
import { until } from '../../lab/run.js';
import { answersToTask, createWeb, untilStatus } from '../../networks/paths.js';
import { Cluster } from '../cluster.js';

test('two workers behind different NATs: the pair is named and avoided, and the advice helps', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const nat = await Nat.before(cluster.lab, ['h2']);
  await Nat.before(cluster.lab, ['h3']);
  await cluster.form(3, 1);
  await cluster.waitLongForNodes();
  await createWeb(cluster);

  await cluster.until('both have noticed', () => ['h2', 'h3'].every((host) => cluster.node(host).description?.paths));
  const status = await untilStatus(cluster, /node h2 cannot reach h3 on UDP port .* behind different NATs/);
  assert.match(status, /Forward UDP port 4790/);
  assert.doesNotMatch(status, /h1 cannot|reach h1|All is well/);
  const answers = await Promise.all(['h1', 'h2', 'h3'].map((host) => answersToTask(cluster, host, '/large')));
  assert.deepEqual(answers, ['h1 h2 h3', 'h1 h2', 'h1 h3']);

  await nat.forward('udp', 4790, 'h2');
  await untilStatus(cluster, /All is well/);
  await until('h2 reaches all', async () => (await answersToTask(cluster, 'h2', '/large')) === 'h1 h2 h3');
});
