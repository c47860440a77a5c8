// Tier: rest
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { CHECKOUT } from '../../lab/programs.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { Cluster } from '../cluster.js';
import { ask, createProbe, HTTP } from '../probe.js';

const LIAR = join(CHECKOUT, 'dist/e2e/liar/liar.js');
interface Outcome {
  host: string;
  field: string;
  error: string;
}

test('lying worker: impossible reports are refused by name, and the other nodes are not affected', async (t) => {
  const cluster = await Cluster.up(t, 3, 2); // h3 has no node of its own
  await loadProbeImage(cluster.lab);
  const networkId = async (name: string, ...flags: string[]): Promise<string> =>
    (await cluster.swarm('network', 'create', ...flags, name)).trim();
  const [open, closed] = [
    await networkId('open', '--attachable', '--subnet', '10.50.0.0/20'),
    await networkId('closed'),
  ];
  await createProbe(cluster, 'web', ['--mode', 'global', '--network', 'open', '--network', 'closed']);
  const before = await Promise.all(['h1', 'h2'].map((host) => cluster.containers(host)));

  const printed = await cluster.lab.must('h3', [
    ...[process.execPath, LIAR],
    ...[`${cluster.address('h1')}:2377`, await cluster.token(), open, closed],
  ]);
  const outcomes = printed
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Outcome);
  assert.ok(outcomes.length > 10);
  for (const { field, error } of outcomes) assert.match(error, new RegExp(`^invalid \\S*${field} "`));

  const { stdout, stderr } = await cluster.trySwarm('node', 'ls', '--format', 'table');
  for (const { host, error } of outcomes) {
    assert.match(stdout, new RegExp(`${host} +Down`));
    assert.ok(stderr.includes(`${host} is refused: ${error}\n`), `${host}: ${stderr}`);
  }

  const verified = (await cluster.trySwarm('network', 'verify')).stdout;
  for (const host of ['h1', 'h2']) assert.match(verified, new RegExp(`^${host}: ok`, 'm'));
  assert.deepEqual(await Promise.all(['h1', 'h2'].map((host) => cluster.containers(host))), before);
  const asker = must(cluster.running('web')[0], 'a task');
  assert.ok((await ask(cluster, asker, `http://web:${HTTP}/`)).server);
});
