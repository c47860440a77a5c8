// Tier: rest
/**
 * h1 has the ufw of Debian 13, and h2 its firewalld. h3 joins last, with Debian's newest firewalld. At first, only the
 * ports between nodes are open.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FIREWALLS } from '../../../cli/hosts/prepare/firewalls.js';
import { HEALTH_PATH } from '../../../model/route/settings.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { firewallPackages, installFirewalls, startFirewalld, stopFirewalld } from '../../lab/firewalls.js';
import { until } from '../../lab/run.js';
import { NEWEST } from '../../lab/software.js';
import { answersTo, answersToTask, createWeb, untilStatus } from '../../networks/paths.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2'];
const PORTS = [
  { protocol: 'tcp', first: 2377, last: 2377 },
  { protocol: 'udp', first: 4789, last: 4790 },
] as const;

test('firewall managers: encrypted traffic and visitors pass ufw and firewalld', async (t) => {
  const packages = await available(t, firewallPackages());
  const newest = packages && (await available(t, firewallPackages(NEWEST)));
  const proxy = newest && (await available(t, haproxyImage()));
  if (!packages || !newest || !proxy) return;
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  const shell = (host: string, script: string, ...args: string[]) =>
    lab.must(host, ['sh', '-ec', script, 'sh', ...args]);
  await Promise.all(HOSTS.map((host) => installFirewalls(lab, host, packages)));
  await lab.kill('h2', 'engine', 'SIGTERM'); // it starts after firewalld, as in a boot
  await Promise.all([shell('h1', 'ufw --force enable'), startFirewalld(lab, 'h2')]);
  await lab.startEngine('h2');
  async function admitPeer(host: string, peer: string): Promise<void> {
    for (const firewall of FIREWALLS.filter(({ name }) => (name === 'ufw') === (host === 'h1')))
      await shell(
        host,
        firewall.addScript,
        ...PORTS.map((ports) => firewall.formatRule({ ...ports, from: lab.address(peer) })),
      );
  }
  await Promise.all([admitPeer('h1', 'h2'), admitPeer('h2', 'h1')]);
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

  /** Returns the schemes by which a visitor from outside gets an answer of the proxy. */
  async function visit(host: string): Promise<string> {
    const answers = ['http', 'https'].map((scheme) => {
      const url = `${scheme}://${lab.address(host)}${HEALTH_PATH}`;
      return lab.atSwitch(['curl', '-fskm', '3', '--noproxy', '*', url]).then(
        () => scheme,
        () => '',
      );
    });
    return (await Promise.all(answers)).join(' ').trim();
  }
  /** Runs the command that `swarm status` prints for the host. */
  async function followAdvice(host: string, firewall: string): Promise<void> {
    const problem = new RegExp(
      `node ${host} is closed to visitors \\(.*?\\) ${firewall} blocks TCP 80 and 443 .*?Run "(.*?)"`,
      'i',
    );
    const [, command = ''] = problem.exec(await untilStatus(cluster, problem)) ?? [];
    assert.match((await cluster.trySwarm('route', 'ls')).stderr, /the proxy is closed to visitors: .* blocks TCP/);
    assert.equal(await visit(host), '');
    await shell(host, command);
    await until(`${host} serves visitors`, async () => (await visit(host)) === 'http https');
  }

  await chapter('status names the ports that are closed to visitors, and its commands open them', async () => {
    await loadImage(lab, proxy);
    await cluster.swarm('service', 'update', '--route-add', 'shop.test:80,tls=internal', 'web');
    await followAdvice('h1', 'ufw');
    await followAdvice('h2', 'firewalld');
    await untilStatus(cluster, /All is well/);
    await shell('h2', 'firewall-cmd --permanent --query-service=http --query-service=https');
  });

  await chapter('ports that are open only at another interface are a note', async () => {
    await shell('h1', 'ufw delete allow 80,443/tcp; ufw allow in on tailscale0');
    await lab.kill('h1', 'swarmd', 'SIGTERM'); // it reads the rules at its start, and then once a minute
    await lab.startSwarmd('h1');
    await untilStatus(
      cluster,
      /All is well.*On h1, ufw blocks TCP 80 and 443, except at tailscale0.*"ufw allow 80,443/,
    );
  });

  await chapter('a node that leaves releases its devices', async () => {
    await cluster.on('h2', 'leave');
    for (const flags of [[], ['--permanent']]) assert.equal((await trusted('--list-interfaces', ...flags)).trim(), '');
  });

  await chapter('init opens the ports with --yes, and says so', async () => {
    await lab.kill('h2', 'swarmd', 'SIGTERM');
    await shell('h2', 'firewall-cmd --remove-service=http --remove-service=https');
    const { code, stderr } = await lab.exec('h2', ['swarm', 'init', '--yes', '--advertise-addr', lab.address('h2')]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /On this host, opened TCP 80 and 443 to everybody: firewall-cmd/);
    await shell('h2', 'firewall-cmd --query-service=https');
  });

  await chapter('the newest firewalld: a join without --yes only warns, and the advice names the zone', async () => {
    await installFirewalls(lab, 'h3', newest);
    await lab.kill('h3', 'engine', 'SIGTERM');
    await startFirewalld(lab, 'h3');
    const bind = 'firewall-cmd --zone=dmz --change-interface=eth0';
    await shell('h3', `${bind}; ${bind} --permanent`); // the engine reloads firewalld when it creates its zone
    await lab.startEngine('h3');
    await Promise.all([admitPeer('h1', 'h3'), admitPeer('h3', 'h1')]);
    const { code, stderr } = await cluster.tryJoin('h3', await cluster.token());
    assert.equal(code, 0, stderr);
    assert.match(stderr, /Warning: firewalld blocks TCP 80 and 443.* firewall-cmd --zone=dmz /);
    await followAdvice('h3', 'firewalld');
    await cluster.until('the problem ends', () => cluster.node('h3').description?.proxy?.obstacle === null);
  });

  await chapter('the newest firewalld: a node that leaves releases its devices', async () => {
    const list = 'firewall-cmd --zone=trusted --list-interfaces';
    assert.match(await shell('h3', list), /wg-swarm/);
    await cluster.on('h3', 'leave');
    assert.equal((await shell('h3', `${list}; ${list} --permanent`)).trim(), '');
  });
});
