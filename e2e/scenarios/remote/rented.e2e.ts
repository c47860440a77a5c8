// Tier: rest
/**
 * Runs the first block of the README at a terminal, with servers of Debian 13 that have only sshd. Then comes their first
 * month. The laptop cannot lend its Node.js to them, like a Mac.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Customer } from '../../lab/customer.js';
import { Lab } from '../../lab/lab.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { serveNode } from '../../lab/node-mirror.js';
import { nodeOf } from '../../lab/node-release.js';
import { nextPackage, packageWith } from '../../lab/packages.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { printedIn } from '../printed.js';

const SERVERS = ['h1', 'h2', 'h3'];
/** Debian has no Node.js that is new enough, so this reports shared libraries as its builds do. */
const AS_DISTRIBUTION_BUILD = `Object.defineProperty(process, 'config', {
  value: { ...process.config, variables: { ...process.config.variables, node_shared_openssl: true } } })`;

const DOCKERFILE = `FROM busybox
COPY index.html /www/
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-h", "/www"]`;

const COMPOSE = `services:
  web:
    build: {context: ., network: none}
    ports: ["8080:80"]
    healthcheck: {test: "wget -qO- 127.0.0.1", interval: 1s, timeout: 1m}
    deploy: {replicas: 2}`;

test('rented: the README leads from bare servers to a site, which outlasts an upgrade and reboots', async (t) => {
  const software = await available(t, Promise.all([minimalDebian('trixie'), nodeOf('26')]));
  if (!software) return;
  const [debian, node26] = software;
  const lab = await Lab.up({ name: `rented-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const user = await Customer.of(lab, debian, await packageWith());
  await user.useNode([`${node26}/node`, `--import=data:text/javascript,${AS_DISTRIBUTION_BUILD}`]);
  const online = await serveNode(lab, user.laptop, `${node26}/node`);
  const chapter = chapters(t);
  const swarm = (words: string): Promise<string> => user.type(`swarm -H ssh://root@h1 ${words}`);
  const onServers = (script: string): Promise<string[]> =>
    Promise.all(user.servers.map((server) => server.must(['sh', '-c', script])));
  const siteAt = (host: string): string => `http://${lab.address(host)}:8080/`;
  const underRequests = async (host: string, work: () => Promise<unknown>): Promise<void> => {
    const load = await Load.start(lab, user.laptop, { url: siteAt(host), rate: 10, ...PATIENT });
    await work();
    await load.more(1);
    const summary = await load.stop();
    assert.equal(summary.failed, 0, describe(summary));
  };

  await chapter('without a download, this laptop has no Node.js for the servers, and says which it needs', async () => {
    const { code, stderr } = await user.try('npm install -g ./swarm-ts.tgz; swarm -H ssh://root@h1 init --yes');
    assert.equal(code, 1);
    assert.match(stderr, /needs one such as node-v26.*\$SWARM_NODEJS_MIRROR is "off"/);
    await user.type('npm uninstall -g swarm-ts');
  });

  await chapter('the block ends with a site that answers on every server', async () => {
    assert.deepEqual(await onServers('command -v dockerd || command -v node || command -v nft || :'), ['', '', '']);
    await user.type('cat >Dockerfile; echo shop >index.html; echo "*.tgz" >.dockerignore', DOCKERFILE);
    await user.type('cat >compose.yaml', COMPOSE);
    // An archive would bring a Node.js for the servers along, as in published.e2e.ts.
    await user.type('npm install -g ./swarm-ts.tgz');
    const block = printedIn('../../README.md', 'in your Docker Compose project:').replace(/host-(\d)/g, 'h$1');
    const terminal = user.atTerminal(`${online}\n${block}`);
    await terminal.shows(/Install with apt: docker.io/, /h3 has joined/, /http:\/\/127\.0\.0\.1:\d+\//);
    terminal.interrupt();
    await terminal.ended();
    assert.equal(terminal.screen().split('Make these changes?').length - 1, 2, terminal.screen());
    assert.match(terminal.screen(), /h2: fetching the lists.*\r\n.*h3: fetching the lists/, 'side by side');
    for (const host of SERVERS) assert.equal(await lab.fetch(user.laptop, siteAt(host)), 'shop\n');
    assert.equal(terminal.screen().match(/Downloading https:/g)?.length, 1);
    for (const version of await onServers('/proc/$(systemctl show --property MainPID --value swarmd)/exe --version'))
      assert.match(version, /^v26\./);
    for (const found of await onServers('docker buildx version')) assert.match(found, /buildx/);
    // No node must count as down only because the test's machine is busy.
    await swarm('update --dispatcher-heartbeat 10s');
  });

  await chapter('an upgrade loses no request', async () => {
    const { build, archive } = await nextPackage();
    await user.type('cat >next.tgz', archive);
    await underRequests('h2', () => swarm('upgrade --yes next.tgz'));
    for (const version of await onServers('swarmd --version')) assert.ok(version.includes(build), version);
  });

  await chapter('all servers reboot, and no request to another one is lost', async () => {
    const boots = (): Promise<string[]> => onServers('cat /proc/sys/kernel/random/boot_id');
    const reboot = (...hosts: string[]) =>
      Promise.all([
        swarm(`node reboot --yes ${hosts.join(' ')}`),
        ...user.servers.filter((_, at) => hosts.includes(SERVERS[at] ?? '')).map((server) => server.comesBack()),
      ]);
    const before = await boots();
    await underRequests('h1', () => reboot('h2', 'h3'));
    await underRequests('h2', () => reboot('h1'));
    for (const boot of await boots()) assert.ok(!before.includes(boot));
    assert.equal((await swarm('node ls')).match(/Ready +Active +(Leader|Reachable)/g)?.length, 3);
    for (const host of SERVERS) assert.equal(await lab.fetch(user.laptop, siteAt(host)), 'shop\n');
  });
});
