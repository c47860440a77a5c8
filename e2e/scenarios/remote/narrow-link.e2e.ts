// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { narrow } from '../../lab/links.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2', 'h3'];
const MBIT = 10;
const MB = 20;

test('narrow link: the managers stay linked while the leader relays an image', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  const sh = (script: string): Promise<string> => lab.must('h1', ['bash', '-ec', script]);
  const queued = await narrow(lab, 'h1', { mbit: MBIT, queueMs: 5_000 });
  // CUBIC is the default of Linux. BBR, which some machines have instead, fills no queue.
  await sh(`ip route change $(ip route show dev eth0 scope link | cut -d' ' -f1) dev eth0 congctl cubic
    cd /var/lib; head -c ${MB}MB /dev/urandom >data; tar -c data | docker import - large:1`);
  await cluster.agreed(HOSTS);
  const linkings = (): string[] =>
    HOSTS.flatMap((host) => lab.log(host, 'swarmd', 10_000).match(/.*the leader.*/g) ?? []);
  const [before, began] = [linkings(), Date.now()];

  const push = { isOver: false };
  const pushed = sh('swarm image push large:1').finally(() => (push.isOver = true));
  let longest = 0;
  while (!push.isOver) longest = Math.max(longest, await queued());
  t.diagnostic(`${(Date.now() - began) / 1000} s, with a queue of up to ${Math.round(longest / (MBIT * 125))} ms`);
  assert.equal((await pushed).match(/^Copied /gm)?.length, 2);
  assert.deepEqual(linkings(), before);
  assert.ok(longest > 0 && longest < 600_000, `${longest} bytes have waited`);
});
