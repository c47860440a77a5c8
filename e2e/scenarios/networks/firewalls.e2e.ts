// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { Cluster } from '../cluster.js';
import { addressIn, ask, createProbe, differences, fetching, hostOf, HTTP, lookUp } from '../probe.js';

/** Accepts only what members need and what every firewall accepts. Denies everything else, like `ufw enable`. */
const BY_IPTABLES = [
  'iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT',
  'iptables -A INPUT -i lo -j ACCEPT',
  'iptables -A INPUT -p tcp --dport 2377 -j ACCEPT',
  'iptables -A INPUT -p udp --dport 4789:4790 -j ACCEPT',
  'iptables -P INPUT DROP',
].join(' && ');
const BY_NFTABLES = `nft -f - <<'END'
table inet host {
  chain input {
    type filter hook input priority 0; policy drop;
    ct state { established, related } accept
    iif lo accept
    tcp dport 2377 accept
    udp dport 4789-4790 accept
  }
}
END`;

test('firewalls: on hosts that deny incoming traffic, networks work and other rules stay unchanged', async (t) => {
  // h4 is not a node, but an external client.
  const cluster = await Cluster.up(t, 4, 3);
  await loadProbeImage(cluster.lab);
  const nodes = ['h1', 'h2', 'h3'];
  const shell = (host: string, script: string) => cluster.lab.must(host, ['bash', '-c', script]);
  await Promise.all([shell('h1', BY_IPTABLES), shell('h2', BY_NFTABLES)]);
  const ofOthers = () =>
    Promise.all([shell('h1', 'iptables -S INPUT'), shell('h2', 'nft list table inet host')]).then((all) => all.join());
  const before = await ofOthers();

  await cluster.swarm('network', 'create', '--attachable', 'front');
  await cluster.swarm('network', 'create', 'back');
  const networks = ['--network', 'front', '--network', 'back'];
  await createProbe(cluster, 'web', ['--mode', 'global', ...networks, '--publish', `8000:${HTTP}`]);
  const servers = cluster.running('web').map(({ id }) => id);
  assert.equal(servers.length, nodes.length);

  for (const task of cluster.running('web')) {
    const host = hostOf(cluster, task);
    assert.equal((await lookUp(cluster, task, 'tasks.web')).length, nodes.length, `names on ${host}`);
    for (const name of ['web.front', 'web.back'])
      assert.ok(servers.includes((await ask(cluster, task, `http://${name}:${HTTP}/`)).server), `${name} on ${host}`);
  }
  const throughAll = async (): Promise<void> => {
    for (const node of nodes) {
      const seen = new Set<string>();
      // Each request gets one of three random tasks. The probability to miss one in 60 tries is one in ten thousand
      // million.
      for (let tries = 0; tries < 60 && seen.size < nodes.length; tries++)
        seen.add((await ask(cluster, 'h4', `http://${cluster.address(node)}:8000/`)).server);
      assert.equal(seen.size, nodes.length, `every task through ${node}`);
    }
  };
  await throughAll();
  assert.equal(await differences(cluster), '');

  await t.test('a container that is run by hand finds services by name', async () => {
    for (const node of nodes) {
      const argv = ['docker', 'run', '--rm', '--network', 'front', 'probe', ...fetching(`http://web:${HTTP}/`)];
      assert.match(await cluster.lab.must(node, argv), /"server":/, node);
    }
  });

  await t.test('an external client cannot bypass the published port with a route to the ingress network', async () => {
    const task = must(cluster.running('web')[0], 'a task');
    const host = hostOf(cluster, task);
    const address = await addressIn(cluster, task, 'ingress');
    await shell('h4', `ip route add ${address} via ${cluster.address(host)}`);
    await assert.rejects(ask(cluster, 'h4', `http://${address}:${HTTP}/`));
    await shell('h4', `ip route del ${address}`);
  });

  await t.test('after a node was off, every task answers through every node again', async () => {
    await cluster.lab.powerOff('h3');
    await cluster.until('it is down', () => cluster.node('h3').status.state === 'down');
    await cluster.lab.boot('h3');
    await cluster.lab.startSwarmd('h3');
    await cluster.until('it serves again', () => {
      const running = cluster.running('web');
      return running.length === nodes.length && running.some(({ id }) => !servers.includes(id));
    });
    await throughAll();
  });

  for (const host of ['h2', 'h1']) await cluster.on(host, 'leave', '--force');
  assert.equal(await ofOthers(), before);
});
