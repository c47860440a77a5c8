// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';

test('ipv6: hosts without IPv4 form a swarm, which serves clients and survives the loss of a manager', async (t) => {
  const lab = await Lab.up({ name: `ipv6-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const hosts = lab.hosts.map(({ name }) => name);
  const addressOf = (host: string): string => `[${ipv6Of(host)}]`;
  await giveIpv6(lab, hosts);
  for (const host of hosts) {
    await lab.must(host, ['ip', '-4', 'address', 'flush', 'dev', 'eth0']);
    await lab.startSwarmd(host);
  }
  const swarm = (host: string, ...args: string[]) => lab.must(host, ['swarm', ...args]);
  await swarm('h1', 'init');
  const token = (await swarm('h1', 'join-token', '-q', 'manager')).trim();
  for (const host of ['h2', 'h3']) await swarm(host, 'join', '--token', token, `${addressOf('h1')}:2377`);
  await swarm('h1', 'network', 'create', 'back');
  const page = 'mkdir /w; hostname >/w/index.html; exec httpd -f -p 80 -h /w';
  const flags = ['--replicas', '3', '--network', 'back', '--publish', '8080:80', '--stop-grace-period', '0s'];
  await swarm('h1', 'service', 'create', '--name', 'web', ...flags, 'busybox', 'sh', '-c', page);
  for (const host of hosts)
    for (const from of hosts)
      assert.match(await lab.fetch(from, `http://${addressOf(host)}:8080/`), /^[0-9a-f]{12}\n$/);
  for (const slot of [1, 2, 3])
    assert.match(await swarm('h2', 'exec', `web.${slot}`, 'wget', '-qO-', 'http://web/'), /^[0-9a-f]/);
  assert.match(await swarm('h1', 'network', 'verify'), /h1: ok.*\nh2: ok.*\nh3: ok/);

  await lab.kill('h1', 'swarmd');
  await until('another manager leads', async () => (await lab.exec('h2', ['swarm', 'node', 'ls'])).code === 0);
  await swarm('h2', 'service', 'scale', 'web=4');
});
