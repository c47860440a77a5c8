// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Lab } from '../../lab/lab.js';
import { Nat } from '../../lab/nat.js';
import { until } from '../../lab/run.js';
import { answersToTask, createWeb, untilStatus } from '../../networks/paths.js';
import { Cluster } from '../cluster.js';
import { MarkedPages } from '../marked-pages.js';
import { differences } from '../probe.js';

/* The manager h1 is public. The workers h2 and h3 have a router each. */
const NODES = ['h1', 'h2', 'h3'];
const WORKERS = ['h2', 'h3'];

test('two NATs: the pair is named and avoided, and the advice helps', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const nat = await Nat.before(cluster.lab, ['h2']);
  for (const router of [nat, await Nat.before(cluster.lab, ['h3'])]) await router.randomizePorts();
  await cluster.form(2, 1);
  await cluster.lab.startSwarmd('h3');
  await assert.rejects(cluster.join('h3', await cluster.token()), /h3 cannot reach h2 .* behind different NATs/);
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

test('two NATs: one forwarded port is enough, also when that router changes its address', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const nat = await Nat.before(lab, ['h2']);
  await Nat.before(lab, ['h3']);
  await nat.forward('udp', 4790, 'h2');
  await cluster.form(3, 1);
  await cluster.waitLongForNodes();
  const pages = await MarkedPages.create(cluster);
  await pages.untilAllTalk(NODES);
  await nat.changeAddress();
  await pages.untilAllTalk(NODES);
  await cluster.until('the managers see the new address', () => cluster.node('h2').status.addr === nat.outerAddress);
});

test('two NATs: all pairs talk over a VPN with an MTU of 1280', async (t) => {
  const { lab } = await Cluster.up(t, 3, 0);
  for (const host of WORKERS) await Nat.before(lab, [host]);
  await startVpn(lab);
  await Promise.all(NODES.map((host) => lab.startSwarmd(host)));
  await lab.swarm('h1', ['init', '--advertise-addr', 'vpn0']);
  const cluster = await Cluster.open(t, lab.name);
  await cluster.waitLongForNodes();
  const join = ['join', '--advertise-addr', 'vpn0', '--token', await cluster.token(), `${vpnAddress('h1')}:2377`];
  for (const host of WORKERS) await cluster.on(host, ...join);
  await cluster.until('all are ready', () => cluster.nodes.every(({ status }) => status.state === 'ready'));
  const pages = await MarkedPages.create(cluster);
  await pages.untilAllTalk(NODES);
  await pages.visit('h2', lab.address('h1'));
  assert.equal(await differences(cluster), '');
});

const vpnAddress = (host: string): string => `100.64.0.${host.slice(1)}`;

/** A WireGuard network in which h1 relays. Like Tailscale, it drops its addresses on all other interfaces. */
async function startVpn(lab: Lab): Promise<void> {
  const shell = async (host: string, script: string) => (await lab.must(host, ['bash', '-ec', script])).trim();
  const create = (host: string): Promise<string> =>
    shell(
      host,
      `ip link add vpn0 type wireguard || wireguard-go vpn0 >/dev/null 2>&1
      wg set vpn0 listen-port 51820 private-key <(wg genkey)
      ip address add ${vpnAddress(host)}/24 dev vpn0
      ip link set vpn0 mtu 1280 up
      iptables -A INPUT -i lo -j ACCEPT
      iptables -A INPUT -s 100.64.0.0/10 ! -i vpn0 -j DROP
      iptables -I FORWARD -i vpn0 -o vpn0 -j ACCEPT
      wg show vpn0 public-key`,
    );
  const hub = `peer ${await create('h1')} endpoint ${lab.address('h1')}:51820`;
  for (const host of WORKERS) {
    await shell('h1', `wg set vpn0 peer ${await create(host)} allowed-ips ${vpnAddress(host)}`);
    await shell(host, `wg set vpn0 ${hub} allowed-ips 100.64.0.0/24 persistent-keepalive 25`);
  }
}
