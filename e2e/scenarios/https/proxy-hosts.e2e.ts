// Tier: rest
/** The proxies of a real cluster, through what happens to their hosts. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HEALTH_PATH } from '../../../model/route/settings.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { createProbe, HTTP } from '../probe.js';

const SITE = 'shop.test';
const REMAP_USERS = `echo nobody:200000:65536 >/run/ids; mount --bind /run/ids /etc/subuid; mount --bind /run/ids /etc/subgid
  sed -i 's/^{/{"userns-remap":"nobody:nogroup",/' /run/lab/engine.json`;

test('proxy: it serves through what happens to its host', async (t) => {
  const image = await available(t, haproxyImage());
  if (!image) return;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  const shell = (script: string): Promise<string> => lab.must('h2', ['sh', '-c', script]);
  await lab.kill('h2', 'engine', 'SIGTERM');
  await shell(REMAP_USERS);
  await lab.startEngine('h2');
  await Promise.all([loadImage(lab, image), loadProbeImage(lab, ['h1'])]);
  await cluster.form(2, 1);
  await cluster.waitLongForNodes();
  await lab.must('h1', ['swarm', 'network', 'rm', 'ingress'], { input: 'y\n' });
  await cluster.swarm('network', 'create', '--ingress', '--opt', 'encrypted', 'ingress');
  await createProbe(cluster, 'web', ['--constraint', 'node.hostname==h1', '--route', `${SITE}:${HTTP},tls=internal`]);

  const answers = async (path = '/'): Promise<boolean> => {
    const curl = ['curl', '-fsk', '-m', '5', '--resolve', `${SITE}:443:${cluster.address('h2')}`];
    return (await lab.exec('h1', [...curl, `https://${SITE}${path}`])).code === 0;
  };
  const serves = (): Promise<void> => until('the proxy of h2 serves', answers, { everyMs: 200 });
  const proxies = (): Promise<string> => shell('docker ps -aq --filter name=swarm-proxy');
  const keyFiles = (folder: string): Promise<string> => shell(`grep -rls 'PRIVATE KEY' ${folder} || true`);

  await chapter('with remapped users, it reaches another node through an encrypted ingress network', async () => {
    await serves();
    assert.match(await shell('ip -d link show type vxlan'), /dev wg-swarm/);
  });

  await chapter('its workers are a plain user without capabilities, and the key of a site is on no disk', async () => {
    const status = await shell('cat /proc/$(pgrep -n -x haproxy)/status');
    assert.match(status, /^Uid:\t99\t99\t99[^]*^CapPrm:\t0+$/m);
    await until('it has the certificate', async () => (await keyFiles('/run/swarm/proxy')).split('\n').length > 2);
    const line = (
      await shell("grep -h -A2 'BEGIN.*KEY' /run/swarm/proxy/shared/[0-9a-f][0-9a-f]?[0-9a-f]*.pem | tail -1")
    ).trim();
    assert.equal(line.length, 64);
    assert.equal(
      await shell(`grep -rlsF -e '${line}' /var/lib/swarm /var/lib/docker/*/containers /run/lab/*.log || true`),
      '',
    );
  });

  await chapter('it stays on a drained node, and serves without swarmd', async () => {
    const before = await proxies();
    await cluster.swarm('node', 'update', '--availability', 'drain', 'h2');
    await lab.kill('h2', 'swarmd');
    assert.ok(await answers());
    await lab.startSwarmd('h2');
    await cluster.swarm('service', 'update', '--force', 'web');
    await serves();
    assert.equal(await proxies(), before);
  });

  await chapter('it returns after a restart of the engine, and after a reboot', async () => {
    await lab.kill('h2', 'engine', 'SIGTERM');
    await lab.startEngine('h2');
    await serves();
    await shell(`sed -i 's/"userns-remap":"[^"]*",//' /run/lab/engine.json`); // its ranges of ids end with the host
    await lab.powerOff('h2');
    await lab.boot('h2');
    await loadImage(lab, image, ['h2']); // the engine no longer remaps users, so it has other images
    await lab.startSwarmd('h2');
    await serves();
    await lab.powerOff('h2');
    await lab.boot('h2');
    assert.equal(await answers(HEALTH_PATH), false, 'its files are gone');
    await lab.startSwarmd('h2');
    await serves();
  });

  await chapter('a node that leaves removes it, and its files', async () => {
    await lab.swarm('h2', ['leave']);
    assert.deepEqual([await proxies(), await keyFiles('/run/swarm')], ['', '']);
  });
});
