// Tier: rest
/** h1 has the ufw of Debian 13, and h2 its firewalld. Only the ports that `swarm node add` opens are open. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FIREWALLS } from '../../../cli/hosts/prepare/firewalls.js';
import { firewallPackages, installFirewalls, startFirewalld, stopFirewalld } from '../../lab/firewalls.js';
import { until } from '../../lab/run.js';
import { answersTo, answersToTask, createWeb, untilStatus } from '../../networks/paths.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2'];
const PORTS = [
  { protocol: 'tcp', first: 2377, last: 2377 },
  { protocol: 'udp', first: 4789, last: 4790 },
] as const;

test('firewall managers: encrypted traffic passes ufw and firewalld', async (t) => {
  const packages = await available(t, firewallPackages());
  if (!packages) return;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  const shell = (host: string, script: string, ...args: string[]) =>
    lab.must(host, ['sh', '-ec', script, 'sh', ...args]);
  await Promise.all(HOSTS.map((host) => installFirewalls(lab, host, packages)));
  await lab.kill('h2', 'engine', 'SIGTERM'); // it starts after firewalld, as in a boot
  await Promise.all([shell('h1', 'ufw --force enable'), startFirewalld(lab, 'h2')]);
  await lab.startEngine('h2');
  for (const firewall of FIREWALLS) {
    const [host, peer] = firewall.name === 'ufw' ? ['h1', 'h2'] : ['h2', 'h1'];
    await shell(host, firewall.add, ...PORTS.map((ports) => firewall.spelled({ ...ports, from: lab.address(peer) })));
  }
  await cluster.form(2, 1, ['--encryption', 'required']);
  await cluster.waitLongForNodes();
  await cluster.swarm('network', 'create', '--internal', 'inner');
  await createWeb(cluster, '--network', 'inner', '--publish', '8000:80');

  async function untilAllAnswer(): Promise<void> {
    for (const host of HOSTS) {
      const other = host === 'h1' ? 'h2' : 'h1';
      for (const network of ['net', 'inner'])
        await until(`${host} reaches both tasks in ${network}`, async () => {
          return (await answersToTask(cluster, host, `.${network}/large`)) === 'h1 h2';
        });
      assert.equal(await answersTo(cluster, other, 'host', `http://${lab.address(host)}:8000/large`), 'h1 h2');
    }
  }
  const trusted = (...flags: string[]) => lab.must('h2', ['firewall-cmd', '--zone=trusted', ...flags]);

  await chapter('tasks and published ports work, and other ports stay closed', async () => {
    assert.match(await shell('h2', 'nft list table inet firewalld'), /flags owner/);
    await untilAllAnswer();
    await untilStatus(cluster, /All is well/);
    for (const host of HOSTS) {
      const get = ['curl', '-fsm', '3', '--noproxy', '*', `http://${lab.address(host)}:81/hosts`];
      await shell(host, 'busybox httpd -p 81 -h /etc');
      await lab.must(host, get);
      await assert.rejects(lab.atSwitch(get));
    }
  });

  await chapter('the zone survives a reload and a restart, without the help of swarmd', async () => {
    await lab.signal('h2', 'swarmd', 'SIGSTOP');
    await stopFirewalld(lab, 'h2');
    await startFirewalld(lab, 'h2');
    await shell('h2', 'firewall-cmd --reload');
    assert.match(await trusted('--list-interfaces'), /wg-swarm/);
    await lab.signal('h2', 'swarmd', 'SIGCONT');
    await shell('h1', 'ufw reload');
    await until('the rules are back', async () => (await shell('h2', 'iptables -S')).includes('swarm-ts'));
    await untilAllAnswer();
    await untilStatus(cluster, /All is well/);
  });

  await chapter('a node that cannot set the zone says so, and sets it as soon as it can', async () => {
    await shell('h2', 'cd /usr/local/sbin; mv firewall-cmd hidden; ln -s /bin/false firewall-cmd');
    await shell('h2', 'hidden --zone=trusted --remove-interface=wg-swarm');
    const status = await untilStatus(cluster, /firewall of node h2 refuses.*cannot reach/);
    assert.match(status, /firewall-cmd --zone=trusted --change-interface=wg-swarm/);
    assert.doesNotMatch(status, /Allow UDP/);
    await shell('h2', 'cd /usr/local/sbin; mv hidden firewall-cmd');
    await cluster.trySwarm('network', 'verify'); // begins a repair
    await untilStatus(cluster, /All is well/);
    await untilAllAnswer();
  });

  await chapter('a node that leaves releases its devices', async () => {
    await cluster.on('h2', 'leave');
    for (const flags of [[], ['--permanent']]) assert.equal((await trusted('--list-interfaces', ...flags)).trim(), '');
  });
});
