// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

/** It keeps 20 MB in a variable of the shell. */
const HUNGRY = `sh -c 'trap "exit 0" TERM; a=$$(yes | head -c 20000000); sleep 100000 & wait'`;

const shop = (memory: string): string[] => [
  'services:',
  '  web:',
  '    image: busybox',
  `    command: ${HUNGRY}`,
  `    memswap_limit: ${memory}`,
  `    deploy: {resources: {limits: {memory: ${memory}}}, restart_policy: {delay: 1s}}`,
];

test('status: tells what is wrong after a bad deploy, without a node or a majority, and after a power cut', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 2);
  const { lab } = cluster;
  const file = folder(t);
  const shows = async (host: string, code: number, pattern: RegExp): Promise<void> => {
    let out = '';
    await until(`swarm status on ${host} shows ${pattern}`, async () => {
      const result = await lab.exec(host, ['swarm', 'status']);
      out = result.stdout;
      return result.code === code && pattern.test(out);
    }).finally(() => t.diagnostic(out));
  };

  await cluster.swarm('stack', 'deploy', '-c', file('1.yml', ...shop('256M')), 'shop');
  await shows('h2', 0, /^All is well\. 3 nodes, 2 managers, 1 service with 1 task\./);
  await shows('h3', 0, /^This node is well\.\n\nNo manager runs here/);

  await cluster.trySwarm('stack', 'deploy', '-c', file('2.yml', ...shop('8M')), 'shop');
  await shows(
    'h2',
    1,
    /^1 problem\..*shop_web is out of memory.*before, \S+ lowered its memory limit from 256M to 8M/s,
  );
  await cluster.swarm('stack', 'rollback', 'shop');
  await shows('h1', 0, /^All is well/);

  const hosts = ['h1', 'h2', 'h3'];
  await Promise.all(hosts.map((host) => lab.powerOff(host)));
  const cut = Date.now();
  await until('the power has been off for longer than any election', () => Date.now() - cut > 20_000);
  const back = Date.now();
  await Promise.all(hosts.map((host) => lab.boot(host)));
  await Promise.all(hosts.map((host) => lab.startSwarmd(host)));
  await shows('h2', 0, /^All is well.*The swarm was down from .* UTC: it had no leader for \d+ (second|minute)s/s);
  const problems = (): Promise<string> => cluster.swarm('timeline', '--problems', 'shop_web');
  await until('the node has reported its task', async () => /shop_web.1 was killed on h/.test(await problems()));
  const told = await problems();
  t.diagnostic(told);
  assert.match(told, /! the swarm was down for \S+: it had no leader \(from .* to .*\)/);
  const spans = (await cluster.swarm('timeline', '--format', 'json'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { Type: string; Facts: { from: string; to: string } })
    .filter(({ Type }) => Type === 'cluster.outage')
    .map(({ Facts: { from, to } }) => Date.parse(from) <= cut && Date.parse(to) >= back);
  assert.deepEqual(spans, [true]);

  await cluster.swarm('alert', 'silence', 'h3', '--for', '2h', '--comment', 'new disk');
  await lab.powerOff('h3');
  await shows('h1', 1, /node h3 is down \(critical, for \d+ seconds?, no alerts\).*node h3, for another .*new disk/s);

  await lab.kill('h2', 'swarmd');
  await shows('h1', 1, /own copy.*this manager has no majority.*missing: h2.*node h3 is down/s);
});
