// Tier: rest
/** Other programs on a node: imitations of Tailscale's rules and routes, and an administrator's saved ruleset. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { answersToTask, createWeb, statusOf, untilStatus } from '../../networks/paths.js';
import { Cluster } from '../cluster.js';

/** A client in a namespace behind tailscale0, and the rules with which Tailscale masquerades what it forwards. */
const TAILNET = `ip netns add client
ip link add tailscale0 type veth peer name eth0 netns client
ip address add 100.64.0.1/24 dev tailscale0
ip address add fd7a::1/64 dev tailscale0 nodad
ip link set tailscale0 up
ip -n client address add 100.64.0.9/24 dev eth0
ip -n client address add fd7a::9/64 dev eth0 nodad
ip -n client link set eth0 up
for program in iptables ip6tables; do
  $program -N ts-forward
  $program -A ts-forward -i tailscale0 -j MARK --set-mark 0x40000/0xff0000
  $program -A ts-forward -m mark --mark 0x40000/0xff0000 -j ACCEPT
  $program -A ts-forward -o tailscale0 -j ACCEPT
  $program -t nat -I POSTROUTING -m mark --mark 0x40000/0xff0000 -j MASQUERADE
done`;
const EXIT_NODE = `ip route add default dev tailscale0 table 52
ip route add throw 10.77.0.0/24 table 52
ip rule add pref 5270 lookup 52`;

test('shared host: a VPN and a saved ruleset work beside the overlay', async (t) => {
  const cluster = await Cluster.up(t, 2, 0);
  const shell = (script: string): Promise<string> => cluster.lab.must('h2', ['bash', '-ec', script]);
  await cluster.form(2, 1, ['--ipv6']);
  await cluster.waitLongForNodes();
  await createWeb(cluster, '--publish', '8000:80');
  const untilBothAnswer = () =>
    until('both tasks answer', async () => (await answersToTask(cluster, 'h2', '/small')) === 'h1 h2');
  await untilBothAnswer();

  await t.test('a saved ruleset loads on a host without our devices, as at boot', async () => {
    await shell(`nft 'add table inet host { chain input { type filter hook input priority 0; tcp dport 81 drop; }; }'`);
    await until('the node has added rules', async () => (await shell('nft list table inet host')).includes('swarm-ts'));
    const boot = `nft list ruleset >/run/saved; unshare --net sh -ec 'nft -f /run/saved; nft list ruleset'`;
    assert.match(await shell(boot), /tcp dport 81 drop/);
  });

  await t.test('a client in the tailnet reaches all tasks, whichever chain comes first', async () => {
    await shell(TAILNET);
    for (const place of ['-A', '-I']) {
      await shell(`iptables ${place} FORWARD -j ts-forward; ip6tables ${place} FORWARD -j ts-forward`);
      for (const address of ['100.64.0.1', '[fd7a::1]']) {
        const get = `nsenter --net=/run/netns/client curl -gfsSm 20 --noproxy '*' 'http://${address}:8000/small'`;
        assert.equal(await shell(`(${get}; ${get}) | sort`), 'h1\nh2\n', `${place} ${address}`);
      }
    }
    assert.match(await statusOf(cluster), /All is well/);
  });

  await t.test('the rule of an exit node is named, and the advice helps', async () => {
    await shell(EXIT_NODE);
    const status = await untilStatus(cluster, /policy rule of node h2.*5270: lookup 52.*cannot reach/);
    assert.doesNotMatch(status, /firewall|Allow UDP/);
    const { stdout } = await cluster.trySwarm('network', 'verify');
    assert.match(stdout, /"5270: lookup 52" sends packets for tasks to tailscale0/);
    assert.doesNotMatch(stdout, /open UDP port/);
    await shell(/Run "(ip .*?)"/.exec(status)?.[1] ?? 'false');
    await untilStatus(cluster, /All is well/);
    await untilBothAnswer();
  });

  await t.test('a program that has the port of --metrics is a problem until it ends', async () => {
    await cluster.lab.startProgram('h2', 'other', ['busybox', 'httpd', '-f', '-p', '127.0.0.1:9100']);
    await cluster.lab.kill('h2', 'swarmd', 'SIGTERM');
    await cluster.lab.startSwarmd('h2', ['--metrics', '127.0.0.1:9100']);
    await untilStatus(cluster, /node h2.* cannot serve --metrics.*EADDRINUSE/);
    await shell('kill $(cat /run/lab/other.pid)');
    await untilStatus(cluster, /All is well/);
  });
});
