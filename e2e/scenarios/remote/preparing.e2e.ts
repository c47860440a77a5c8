// Tier: rest
/** What goes wrong while servers are prepared, and what is on them already. h1 has ufw, h2 firewalld, h3 an engine. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { ANYWHERE, FIREWALLS } from '../../../cli/hosts/prepare/firewalls.js';
import { Customer } from '../../lab/customer.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import type { Machine } from '../../lab/machine.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { nodeOf } from '../../lab/node-release.js';
import { packageWith } from '../../lab/packages.js';
import { until } from '../../lab/run.js';
import { GUEST } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

const SWARM = `swarm -H ssh://${GUEST}@h1`;
const APT = 'apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends';
/** Holds apt's lock until the file /run/go exists. */
const SLOWLY = `-o 'DPkg::Pre-Invoke::=touch /run/locked; until [ -e /run/go ]; do sleep 0.2; done'`;
/** Ends dpkg when it has unpacked the engine, as a power failure would. */
const CRASH = `pre-invoke=[ $DPKG_HOOK_ACTION != configure ] || [ ! -e /usr/sbin/dockerd ]`;
const NO_ENGINE = 'Package: docker.io\nPin: version *\nPin-Priority: -1';
/** Every file but those that a login writes. */
const FILES = String.raw`find / /run -xdev \( -path /var/log -o -path /run/log -o -path /run/systemd -o -path /run/sudo -o -path /var/lib/sudo \) -prune -o -type f ! -name '*.lock' ! -name 'motd*' -printf '%p %T@\n'`;
const ITS_OWN = `systemctl show --property MainPID docker; docker inspect --format '{{.State.Pid}}' old
  sha256sum /etc/docker/daemon.json /usr/sbin/dockerd /usr/local/bin/node`;

const on = (server: Machine, script: string, input?: string | Buffer): Promise<string> =>
  server.must(['sh', '-ec', script], { input });

test('preparing: servers with obstacles, firewalls and software of their own become a swarm', async (t) => {
  const debian = await available(t, minimalDebian());
  const node26 = debian && (await available(t, nodeOf('26')));
  if (!debian || !node26) return;
  const lab = await Lab.up({ name: `preparing-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const user = await Customer.of(lab, debian, await packageWith());
  await user.useNode([`${node26}/node`]); // without a download, the servers get this one, which needs libatomic
  const [h1, h2, h3] = user.servers;
  assert.ok(h1 && h2 && h3);
  const chapter = chapters(t);
  const refusal = async (words: string): Promise<string> => {
    const { code, stderr } = await user.try(`${SWARM} ${words}`);
    assert.equal(code, 1, stderr);
    return stderr;
  };
  await Promise.all([
    user.type('npm install -g ./swarm-ts.tgz'),
    on(h2, `${APT} firewalld netbase; systemctl start firewalld; firewall-cmd --state`),
    on(h3, `mkdir /etc/docker; echo '{"labels": ["own=yes"]}' >/etc/docker/daemon.json; ${APT} docker.io libatomic1`),
    on(h3, 'cat >/usr/local/bin/node; chmod 755 /usr/local/bin/node', readFileSync(process.execPath)),
  ]);

  await chapter('nothing changes without a yes, nor beside an engine from snap', async () => {
    const before = await on(h1, FILES);
    assert.match(
      await refusal('init'),
      /Install with apt: docker.io.*libatomic1[^]*Node.js 26[^]*Nothing was changed.\n.*add --yes/,
    );
    const terminal = user.atTerminal(`${SWARM} init`, 'n');
    await terminal.shows(/Make these changes\?[^]*Nothing was changed/);
    await on(h1, 'mkdir -p /snap/bin; ln -s /bin/false /snap/bin/docker');
    assert.match(await refusal('init --yes'), /Its Docker Engine is a snap/);
    await on(h1, 'rm -r /snap');
    assert.equal(await on(h1, FILES), before);
  });

  await chapter("the command waits for apt, and shows apt's own words if there is no engine", async () => {
    await on(h1, 'cat >/etc/apt/preferences.d/no-engine', NO_ENGINE);
    const other = on(h1, `${APT} ${SLOWLY} ufw`);
    await until('apt is locked', async () => (await h1.exec(['test', '-e', '/run/locked'])).code === 0);
    const terminal = user.atTerminal(`${SWARM} init`);
    await terminal.shows(/waiting until apt is free: .*held by process \d+/);
    await on(h1, 'touch /run/go');
    await other;
    await terminal.shows(/E: Package 'docker.io' has no installation candidate/);
    await on(h1, 'rm /etc/apt/preferences.d/no-engine; ufw allow 22/tcp; ufw --force enable');
  });

  await chapter('a run that has ended in the middle of dpkg is repeated, all through sudo', async () => {
    await on(h1, 'cat >/etc/dpkg/dpkg.cfg.d/crash', `${CRASH}\n`);
    assert.match(await refusal('init --yes'), /run this command again[^]*apt has not installed docker.io/);
    assert.match(await on(h1, 'rm /etc/dpkg/dpkg.cfg.d/crash; dpkg --status docker.io'), /Status: .* unpacked/);
    assert.match(await user.type(`${SWARM} init --yes --dispatcher-heartbeat 10s`), /^Swarm initialized/);
    assert.equal(await on(h1, 'dpkg --audit'), '');
  });

  await chapter('an engine, its settings and a Node.js stay as they are', async () => {
    await user.type(`${SWARM} node add --yes --role manager ssh://root@h2`);
    await h3.loadLocalImage();
    await on(h3, `docker run --detach --name old ${LOCAL_IMAGE} sleep 1d`);
    const before = await on(h3, ITS_OWN);
    const { code, stderr } = await user.try(`${SWARM} node add --yes --role manager ssh://${GUEST}@h3`);
    assert.equal(code, 0, stderr);
    assert.match(
      stderr,
      /h3, Debian.*\n {2}Install with apt: nftables, conntrack, iproute2, wireguard-tools(, wireguard-go)?, git\nOn /,
    );
    assert.match(stderr, /h2, Debian.*\n {2}Open in firewalld: 2377\/tcp, 4789-4790\/udp, only for 10.77.0.3\n/);
    assert.equal(await on(h3, ITS_OWN), before);
    assert.equal(await on(h3, 'find /usr/local/lib/swarm-ts -name node -type f'), '');
  });

  await chapter('the firewalls let the nodes in, and nobody else', async () => {
    await Promise.all([h1.loadLocalImage(), h2.loadLocalImage()]);
    const serve = `sh -c 'hostname >/tmp/index.html; exec httpd -f -h /tmp'`;
    const flags = `--mode global --network net --no-resolve-image --quiet --hostname '{{.Node.Hostname}}'`;
    await user.type(`${SWARM} network create --driver overlay net
      ${SWARM} service create --name web ${flags} ${LOCAL_IMAGE} ${serve}`);
    const inTask = (server: Machine, command: string): Promise<string> =>
      on(server, `docker exec $(docker ps --quiet --filter name=web) ${command}`);
    const addresses = await Promise.all(user.servers.map(async (each) => (await inTask(each, 'hostname -i')).trim()));
    for (const server of user.servers)
      assert.equal(
        await inTask(server, `wget -qO- ${addresses.map((at) => `http://${at}/`).join(' ')}`),
        'h1\nh2\nh3\n',
      );
    assert.doesNotMatch(await user.type(`${SWARM} status`), /plain VXLAN|cannot be encrypted/);
    for (const server of user.servers)
      assert.match(await on(server, 'wg show wg-swarm latest-handshakes'), /^(\S+\t[1-9]\d+\n){2}$/);
    const connects = async (host: string): Promise<boolean> =>
      (await user.try(`timeout 2 bash -c ': </dev/tcp/${host}/2377'`)).code === 0;
    await until('a manager without a firewall answers', () => connects('h3'));
    assert.deepEqual([await connects('h1'), await connects('h2')], [false, false]);
    assert.match(
      await on(h2, 'firewall-cmd --permanent --list-rich-rules'),
      /address="10.77.0.3" port port="4789-4790"/,
    );
  });

  await chapter('--yes has opened the ports of routes in both firewalls', async () => {
    assert.match(await on(h1, 'ufw show added'), /allow 80,443\/tcp/);
    for (const flag of ['', '--permanent'])
      assert.match(await on(h2, `firewall-cmd ${flag} --list-services`), /\bhttp https\b/);
  });

  await chapter('both firewalls take the rule for a node behind NAT, and then let any address in', async () => {
    for (const [at, firewall] of FIREWALLS.entries()) {
      const server: typeof h1 = at === 0 ? h1 : h2;
      const rule = firewall.formatRule({ protocol: 'tcp', first: 2377, last: 2377, from: ANYWHERE });
      await on(server, `set -- '${rule}'; ${firewall.addScript}`);
      assert.ok((await on(server, firewall.listScript)).includes(rule), firewall.name);
      await user.type(`timeout 20 bash -c ': </dev/tcp/h${at + 1}/2377'`);
    }
  });

  await chapter('a second run only tests the paths through the firewalls', async () => {
    const { stdout, stderr } = await user.try(`${SWARM} node add ssh://root@h2 ssh://root@h3`);
    assert.equal(stdout.match(/is already the manager/g)?.length, 2);
    assert.match(stderr, /^Testing the network paths.*\nh2 reaches h1\b.* h3, .*\nh3 reaches h1\b.* h2, .*\n$/);
  });
});
