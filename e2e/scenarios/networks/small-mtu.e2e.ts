// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { limitMtu } from '../../lab/links.js';
import { Cluster } from '../cluster.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';
import { MarkedPages } from '../marked-pages.js';

/** As in a VPN, in a cloud's private network, and on Ethernet. h4 is a visitor. */
const MTUS = { h1: 1280, h2: 1450, h3: 1500 };

test('small MTU: downloads complete between nodes with different MTUs, while ICMP is blocked', async (t) => {
  const cluster = await Cluster.up(t, 4, 0);
  const { lab } = cluster;
  const nodes = Object.keys(MTUS);
  await giveIpv6(lab, ['h3', 'h4']);
  for (const host of ['h1', 'h2'] as const) {
    await lab.must(host, ['ip', 'link', 'set', 'eth0', 'mtu', String(MTUS[host])]);
    await limitMtu(lab, host, MTUS[host]);
  }
  await cluster.form(3, 1, ['--ipv6']);
  await cluster.waitLongForNodes();
  const pages = await MarkedPages.create(cluster);
  await pages.untilAllTalk(nodes);
  for (const host of nodes) await pages.visit('h4', lab.address(host));
  await pages.visit('h4', `[${ipv6Of('h3')}]`);
  assert.doesNotMatch(await cluster.swarm('status'), /plain VXLAN/);
});
