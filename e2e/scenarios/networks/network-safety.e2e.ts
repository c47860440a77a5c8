// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { addressIn, createProbe, fetching, hostOf, HTTP, inTask, lookUp } from '../probe.js';

test('safety: networks are separate, other hosts cannot send VXLAN packets, and other rules stay', async (t) => {
  // h4 is not a member of the cluster.
  const cluster = await Cluster.up(t, 4, 3);
  await loadProbeImage(cluster.lab);
  await cluster.lab.must('h2', ['iptables', '-I', 'DOCKER-USER', '-s', '203.0.113.9', '-j', 'DROP']);
  const rules = () => cluster.lab.must('h2', ['bash', '-c', 'iptables -S DOCKER-USER; iptables -S FORWARD | head -1']);
  const before = await rules();
  await cluster.swarm('network', 'create', 'one');
  await cluster.swarm('network', 'create', 'two');
  await createProbe(cluster, 'a', ['--mode', 'global', '--network', 'one']);
  await createProbe(cluster, 'b', ['--mode', 'global', '--network', 'two', '--publish', `8000:${HTTP}`]);
  const chapter = chapters(t);
  const a = must(
    cluster.running('a').find((task) => hostOf(cluster, task) === 'h1'),
    'a task on h1',
  );
  const reachable = async (url: string): Promise<boolean> => (await inTask(cluster, a, fetching(url))).code === 0;

  await chapter('tasks reach those of their own network, and nothing of another', async () => {
    for (const peer of cluster.running('a'))
      assert.ok(await reachable(`http://${await addressIn(cluster, peer, 'one')}:${HTTP}/`));
    const [vip] = await lookUp(cluster, must(cluster.running('b')[0], 'a task'), 'b');
    const others = await Promise.all(cluster.running('b').map((b) => addressIn(cluster, b, 'two')));
    await Promise.all(
      [...others, must(vip, 'a virtual address')].map(async (address) =>
        assert.equal(await reachable(`http://${address}:${HTTP}/`), false, address),
      ),
    );
    assert.deepEqual(await lookUp(cluster, a, 'b'), [], 'a name of the other network');
  });

  await chapter('a host that is no member sends nothing into a network', async () => {
    const inner = await addressIn(cluster, a, 'one');
    const vni = must(
      /VXLAN (\d+)/.exec(
        JSON.stringify(await cluster.swarm('network', 'inspect', 'one')).replace(
          /vxlanid_list[^0-9]*(\d+)/,
          'VXLAN $1',
        ),
      ),
      'its number',
    )[1];
    const setUp = [
      `ip link add vx0 type vxlan id ${vni} dstport 4789 remote ${cluster.address('h1')} dev eth0`,
      `ip addr add ${inner.replace(/\d+$/, '250')}/24 dev vx0`,
      'ip link set vx0 up',
    ];
    await cluster.lab.must('h4', ['bash', '-c', setUp.join(' && ')]);
    const tried = await cluster.lab.exec('h4', ['ping', '-c', '3', '-i', '0.2', '-W', '1', inner]);
    assert.notEqual(tried.code, 0);
  });

  await chapter('a subnet that a host has a route to is refused there', async () => {
    await cluster.lab.must('h3', ['ip', 'route', 'add', '10.99.1.0/24', 'via', '10.77.0.254']);
    await cluster.swarm('network', 'create', '--subnet', '10.99.1.0/24', 'clash');
    await cluster.swarm(
      'service',
      'create',
      '--detach',
      '--name',
      'lost',
      '--network',
      'clash',
      '--constraint',
      'node.hostname==h3',
      'busybox',
      'sleep',
      '1000',
    );
    await cluster.until('it says why', () =>
      cluster.tasks('lost').some(({ status }) => /overlaps with (a|the) route/.test(status.err)),
    );
  });

  await chapter('a port that the cluster needs itself is no service’s', async () => {
    for (const [published, port] of [
      ['2377:80', '2377/tcp'],
      ['127.0.0.1:2377:80', '2377/tcp'],
      ['4789:80/udp', '4789/udp'],
    ] as const) {
      const { code, stderr } = await cluster.trySwarm('service', 'update', '--publish-add', published, 'b');
      assert.equal(code, 1, published);
      assert.match(stderr, new RegExp(`port '${port}' cannot be published in ingress mode: the cluster uses it for`));
    }
  });

  await chapter('a task whose network somebody takes away is replaced, and the network is made anew', async () => {
    const onH2 = () => cluster.running('a').find((task) => hostOf(cluster, task) === 'h2');
    const lost = must(onH2(), 'a task on h2');
    const bridge = '{{index .Options "com.docker.network.bridge.name"}}';
    const name = (await cluster.lab.must('h2', ['docker', 'network', 'inspect', '-f', bridge, 'one'])).trim();
    await cluster.lab.must('h2', ['ip', 'link', 'delete', name]);
    await cluster.until('it is replaced', () => (onH2() ?? lost).id !== lost.id);
    const { status } = must(
      cluster.tasks('a').find(({ id }) => id === lost.id),
      'the task that was lost',
    );
    assert.match(status.err, /its container was disconnected from a network/);
    const next = await addressIn(cluster, must(onH2(), 'the next one'), 'one');
    assert.ok(await reachable(`http://${next}:${HTTP}/`));
  });

  await chapter('rules of others are as they were when all services have gone', async () => {
    await cluster.swarm('service', 'rm', 'a', 'b', 'lost');
    await cluster.until('all have gone', () => cluster.services.length === 0);
    await until('the rules are theirs alone', async () => (await rules()) === before);
  });
});
