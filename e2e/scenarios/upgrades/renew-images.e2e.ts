// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { packageOf } from '../../lab/packages.js';
import { Registry } from '../../lab/registry.js';
import { PREVIOUS_RELEASE } from '../../lab/release.js';
import { LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';

const [NODE, LAPTOP] = ['h1', 'h2'];

test('upgrade: the proxy gets the image to which its tag has moved since the last release pinned it', async (t) => {
  const needed = await available(t, Promise.all([packageOf(PREVIOUS_RELEASE.commit), haproxyImage('haproxy:lab')]));
  if (!needed) return;
  const [oldPackage, haproxy] = needed;
  const lab = await Lab.up({ name: `renew-${process.pid}`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const registry = await Registry.start(lab, LAPTOP, { login: false });
  const publish = (release: string) =>
    registry.add([{ ...haproxy, config: { ...haproxy.config, Env: [`RELEASE=${release}`] } }]);
  const inspectProxy = `docker inspect -f '{{.Config.Env}}' $(docker ps -q -f name=swarm-proxy | head -1)`;
  const readRelease = async () => /RELEASE=(\w+)/.exec(await lab.must(NODE, ['bash', '-c', inspectProxy]))?.[1];

  const ssh = await LabSsh.of(lab);
  await makeBare(lab, NODE);
  await ssh.serve(NODE, { path: BARE_PATH });
  const install = `cat >p.tgz && npm install --global --offline --no-audit ./p.tgz
    swarm init --advertise-addr ${lab.address(NODE)}`;
  const asRoot = ['env', '-i', '-C', SSH_HOME, `HOME=${SSH_HOME}`, `PATH=${BARE_PATH}`];
  await lab.must(NODE, [...asRoot, 'sh', '-ec', install], { input: oldPackage });
  const cluster = await Cluster.open(t, lab.name);
  await publish('first');
  await cluster.swarm('update', '--proxy-image', `${registry.addr}/${haproxy.name}`);
  const route = ['--route', 'shop.test:80,tls=none', '--no-resolve-image'];
  await cluster.swarm('service', 'create', '--name', 'web', ...route, 'busybox', 'httpd', '-f');
  await cluster.until('the proxy serves', () => cluster.node(NODE).description?.proxy?.state === 'serving');
  await publish('second');
  assert.equal(await readRelease(), 'first');

  const upgrade = ['swarm', '-H', `ssh://root@${NODE}`, 'upgrade', '--yes', '--timeout', '5m'];
  const { code, stdout, stderr } = await lab.exec(LAPTOP, upgrade, { env: await ssh.client(LAPTOP), input: '' });
  assert.equal(code, 0, stderr);
  assert.match(stdout, /At the end, the images of HAProxy and restic are renewed/);
  assert.match(stderr, /haproxy:lab is renewed\. The proxies run HAProxy 3\./);
  assert.equal(await readRelease(), 'second');
});
