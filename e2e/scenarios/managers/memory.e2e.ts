// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { capMemory, daemonOf } from '../cap.js';
import { Cluster } from '../cluster.js';

const CAP = '400M';
const READERS = 5;
const LINES = 3000;
const LINE_BYTES = 60_000;

test("memory: clients that stop reading logs do not exceed the manager's memory", async (t) => {
  const cluster = await Cluster.up(t, 1);
  const pid = await capMemory(cluster, 'h1', CAP);
  const talk = `line=$(head -c ${LINE_BYTES} /dev/zero | tr '\\0' x); sleep 5; i=0
    while [ $i -lt ${LINES} ]; do echo "$line"; i=$((i+1)); done; touch /done; sleep 100000`;
  const rotated = ['--log-driver', 'json-file', '--log-opt', 'max-size=50m', '--log-opt', 'max-file=2'];
  await cluster.swarm('service', 'create', '--name', 'talker', ...rotated, 'busybox', 'sh', '-c', talk);
  // Nothing reads their output.
  const readers = Array.from({ length: READERS }, () =>
    cluster.lab.start('h1', ['swarm', 'service', 'logs', '--follow', 'talker']),
  );
  t.after(() => readers.forEach((reader) => reader.kill('SIGKILL')));
  const isDone = 'docker exec $(docker ps -q --filter name=talker) test -e /done';
  await until('all lines are written', async () => (await cluster.lab.exec('h1', ['sh', '-c', isDone])).code === 0);

  assert.match(await cluster.swarm('service', 'ls'), /talker +replicated +1\/1/);
  assert.equal(await daemonOf(cluster, 'h1'), pid, 'swarmd is the same');
});

test('memory: a copy of 1 GiB is complete, even through nodes with less memory', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const command = ['busybox', 'sleep', '1000000'];
  await cluster.swarm('service', 'create', '--name', 'files', '--constraint', 'node.hostname==h4', ...command);
  const daemons = new Map<string, string>();
  for (const host of ['h2', 'h4']) daemons.set(host, await capMemory(cluster, host, CAP));
  const copyBothWays = `
    folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT; cd "$folder"
    head -c 1G /dev/urandom >sent
    capped=/sys/fs/cgroup/memory/capped; [ -d $capped ] || capped=/sys/fs/cgroup/capped
    echo $$ >$capped/cgroup.procs # the command shares what the daemon has
    swarm cp -q sent files:/there
    swarm cp -q files:/there back
    sha256sum <sent; swarm exec files sha256sum /there; sha256sum <back`;
  const digests = (await cluster.lab.must('h2', ['bash', '-ec', copyBothWays])).trim().split('\n');
  assert.equal(digests.length, 3);
  assert.equal(new Set(digests.map((line) => line.split(' ')[0])).size, 1, digests.join('\n'));
  for (const [host, pid] of daemons) assert.equal(await daemonOf(cluster, host), pid, `swarmd on ${host} is the same`);
});
