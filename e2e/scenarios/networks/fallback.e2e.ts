// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { dropUdp } from '../../lab/links.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { MarkedPages, MARKER } from '../marked-pages.js';
import { differences } from '../probe.js';
import { overheard } from '../wire.js';

const NODES = ['h1', 'h2', 'h3'];
const HIDE_WG = 'mount --bind /dev/null "$(command -v wg)"';

test('fallback: two nodes use plain VXLAN only by a setting, and only if they have never had a tunnel', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const shell = (host: string, script: string) => lab.must(host, ['bash', '-ec', script]);
  const untilStatus = (what: string, holds: (text: string) => boolean) =>
    until(what, async () => holds((await cluster.trySwarm('status')).stdout), { everyMs: 1_000 });
  const isReadable = async (talk: () => Promise<unknown>) => (await overheard(lab, 'h1', talk)).includes(MARKER);
  const openPort = await dropUdp(lab, 'h1', 'h2', [4790]);
  for (const host of ['h1', 'h3']) await shell(host, HIDE_WG);
  await cluster.form(1, 1);
  await cluster.waitLongForNodes();
  for (const host of ['h2', 'h3']) await lab.startSwarmd(host);
  const join = ['join', '--token', await cluster.token(), `${lab.address('h1')}:2377`];
  const assertJoinFails = async (host: string, why: RegExp): Promise<void> => {
    const { code, stderr } = await cluster.tryOn(host, ...join);
    assert.equal(code, 1, stderr);
    assert.match(stderr, why);
  };
  const pages = await MarkedPages.create(cluster);
  const chapter = chapters(t);

  await chapter('a single node needs no wg, until another wants to join', async () => {
    await pages.visit('h2', lab.address('h1'));
    await assertJoinFails('h2', /h1 cannot encrypt: .*install wireguard-tools/);
    assert.equal(cluster.nodes.length, 1);
    await shell('h1', 'umount "$(command -v wg)"');
    await cluster.until('h1 can encrypt', () => cluster.node('h1').description?.encryption?.state === 'ready');
  });

  await chapter(
    'by default, a join names the closed port or the missing package, and nothing is readable',
    async () => {
      await assertJoinFails('h2', /h2 cannot reach h1 on UDP port 4790/);
      await assertJoinFails('h3', /h3 cannot encrypt: .*install wireguard-tools/);
      await cluster.until('h2 has a task', () => cluster.running('pages').length === 2);
      const named = [/node h[12] cannot reach h[12] on UDP port 4790/, /h3 cannot encrypt[^]*wireguard-tools/];
      await untilStatus('status names both', (text) => named.every((pattern) => pattern.test(text)));
      assert.doesNotMatch((await cluster.trySwarm('status')).stdout, /All is well/);
      assert.ok(!(await isReadable(async () => assert.ok(!(await pages.reaches('h2', 'h1'))))));
      assert.match(await cluster.swarm('info'), /Encryption: required\n/);
    },
  );

  await chapter('with "on", these tasks talk in plain text', async () => {
    await cluster.swarm('update', '--encryption', 'on');
    await cluster.until('all tasks run', () => cluster.running('pages').length === 3);
    assert.ok(await isReadable(() => pages.untilAllTalk(NODES)));
    const named =
      /encrypted on h3: .*wireguard-tools[^]*plain VXLAN: h1 and h2, h1 and h3, h2 and h3. Open UDP port 4790/;
    await untilStatus('status names the pairs', (text) => named.test(text));
    assert.match(await cluster.swarm('info'), /Encryption: on, but not between h1 and h2, h1 and h3, h2 and h3\n/);
  });

  await chapter('"required" cuts them off, and keeps tasks from the node without wg', async () => {
    const { stderr } = await cluster.trySwarm('update', '--encryption', 'required');
    assert.match(stderr, /Overlay networks cannot be used on h3/);
    for (const host of ['h2', 'h3']) await until(`${host} is cut off`, async () => !(await pages.reaches('h1', host)));
    await cluster.swarm(
      ...'service create -d --name late --network pages --constraint node.hostname==h3 busybox sleep 1d'.split(' '),
    );
    await cluster.until('it says why', () => /cannot encrypt/.test(cluster.tasks('late')[0]?.status.err ?? ''));
    await cluster.swarm('update', '--encryption', 'on');
    await cluster.until('it runs', () => cluster.running('late').length === 1);
  });

  await chapter('they change to tunnels as soon as they can', async () => {
    await openPort();
    await shell('h3', 'umount "$(command -v wg)"');
    await untilStatus('status names no pair', (text) => !/plain VXLAN|encrypted/.test(text));
    assert.ok(!(await isReadable(() => pages.untilAllTalk(NODES))));
    await cluster.swarm('update', '--encryption', 'required');
    for (const host of ['h2', 'h3']) await cluster.on(host, ...join);
    await cluster.swarm('update', '--encryption', 'on');
  });

  await chapter('a node accepts no plain VXLAN from such a peer', async () => {
    await lab.kill('h2', 'swarmd');
    await shell(
      'h2',
      `bridge fdb show | awk '$3 ~ /^vw-/ && $4 == "dst" { sub("vw", "vx", $3); print $1, $3 }' | while read mac device; do
        bridge fdb replace $mac dev $device dst ${lab.address('h1')} self permanent
        bridge fdb replace $mac dev $device master static
      done`,
    );
    const heard = await overheard(lab, 'h1', () =>
      until('h1 drops it', async () => !(await pages.reaches('h2', 'h1'))),
    );
    assert.ok(heard.includes(`> ${lab.address('h1')}.4789: VXLAN, flags [I]`), 'it has arrived');
    await lab.startSwarmd('h2');
    await pages.untilAllTalk(['h1', 'h2']);
  });

  await chapter('a node that reboots without wg does not fall back', async () => {
    await lab.powerOff('h3');
    await lab.boot('h3');
    await shell('h3', HIDE_WG);
    const heard = await overheard(lab, 'h3', async () => {
      await lab.startSwarmd('h3');
      await cluster.until('it takes no tasks', () =>
        /accept only encrypted/.test(cluster.node('h3').description?.network_problem ?? ''),
      );
      await differences(cluster); // waits until its networks are set up
      await lab.exec('h3', ['curl', '--max-time', '2', '--noproxy', '*', ...NODES.map(() => 'http://127.0.0.1:8100/')]);
    });
    assert.equal(/.*VXLAN, flags \[I\].*\n.*/.exec(heard)?.[0], undefined);
  });

  await chapter('"off" returns to plain VXLAN, and removes the tunnel', async () => {
    await cluster.swarm('update', '--encryption', 'off');
    await until('the devices are gone', async () => !/wg-swarm|vw-/.test(await shell('h1', 'ip -o link')));
    await cluster.until('h3 takes tasks', () => cluster.node('h3').description?.network_problem === '');
    await cluster.until('all tasks run', () => cluster.running('pages').length === 3);
    assert.ok(await isReadable(() => pages.untilAllTalk(NODES)));
  });
});
