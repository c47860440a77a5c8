// Tier: rest
/** Each host replays the errors of a kernel that lacks something. All else is real. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MODPROBE_WITHOUT_MODULES, replayIpWithoutVxlan, replayNftWithout } from '../../../host/testing/replays.js';
import { until } from '../../lab/run.js';
import { untilStatus } from '../../networks/paths.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const FIRST_IN_PATH = '/usr/local/sbin';
const BRIDGE_SETTINGS = '/proc/sys/net/bridge';
const SERVE = 'mkdir /www; hostname >/www/index.html; exec httpd -f -h /www';

test('unfit kernels: a node does without what is optional, and gets no networked task without the rest', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const shell = (host: string, script: string, input = '') => lab.must(host, ['bash', '-ec', script], { input });
  /** The lab may have programs of its own in that folder. */
  const replace = async (host: string, program: string, write: (real: string) => string): Promise<void> => {
    const real = await shell(
      host,
      `cp -a ${FIRST_IN_PATH} /var/lib/real; cp -a /var/lib/real /var/lib/replays
      mount --bind /var/lib/replays ${FIRST_IN_PATH}
      rm -f /var/lib/replays/${program}; PATH=/var/lib/real:/usr/sbin:/usr/bin:/sbin:/bin command -v ${program} || :`,
    );
    await shell(host, `cat >/var/lib/replays/${program}; chmod +x /var/lib/replays/${program}`, write(real.trim()));
  };
  await replace('h1', 'nft', (real) => replayNftWithout('ct timeout', real));
  await replace('h2', 'ip', replayIpWithoutVxlan);
  await replace('h3', 'modprobe', () => MODPROBE_WITHOUT_MODULES);
  await shell('h3', `mount -t tmpfs tmpfs ${BRIDGE_SETTINGS}`);
  await cluster.form(3, 1);
  const hostsOfWeb = (): string =>
    ['h1', 'h2', 'h3']
      .filter((host) => cluster.running('web').some(({ node_id }) => node_id === cluster.node(host).id))
      .join();
  const chapter = chapters(t);

  await chapter('swarm check finds what each lacks', async () => {
    const check = async (host: string): Promise<string> => (await cluster.tryOn(host, 'check')).stdout;
    assert.match(await check('h1'), /^nftables: timeouts +limited +networks work without it, but /m);
    assert.match(await check('h2'), /^vxlan +WARNING +.*Unknown device type/m);
    assert.match(await check('h3'), /^br_netfilter +WARNING +.*to fix it: reboot/m);
  });

  await chapter('packets flow without ct timeout, and the other nodes get no task', async () => {
    await cluster.swarm('network', 'create', 'front');
    const flags = '-d --name web --mode global --network front --publish 8080:80'.split(' ');
    await cluster.swarm('service', 'create', ...flags, 'busybox', 'sh', '-c', SERVE);
    await cluster.until('it runs on h1', () => hostsOfWeb() === 'h1');
    const visit = ['curl', '-fsS', '--max-time', '2', '--noproxy', '*', `http://${cluster.address('h1')}:8080/`];
    await until('the published port answers', async () => (await lab.exec('h2', visit)).code === 0);
    const [container] = await cluster.containers('h1', 'web');
    assert.match(await shell('h1', `docker exec ${container?.id} timeout 20 wget -qO- http://web/`), /\w/);
    assert.doesNotMatch(await shell('h1', 'nft list table inet swarm'), /ct timeout/);
    const states = cluster.tasks('web').map(({ status }) => status.state);
    assert.deepEqual(states.sort(), ['pending', 'pending', 'running']);
  });

  await chapter('status and task why give the reasons', async () => {
    await untilStatus(cluster, /On h1, some new connections may hang.*CONFIG_NF_CONNTRACK_TIMEOUT/);
    await untilStatus(cluster, /node h2 cannot set up its networks[^]*Unknown device type/);
    await untilStatus(cluster, /node h3 cannot set up its networks.*br_netfilter/);
    const why = await cluster.swarm('task', 'why', 'web');
    assert.match(why, /cannot create the bridge and VXLAN device/);
    assert.match(why, /kernel lacks the module br_netfilter/);
  });

  await chapter('repaired nodes get tasks, and a missing option causes no alert', async () => {
    const before = cluster.running('web').map(({ id }) => id);
    await shell('h2', `umount --lazy ${FIRST_IN_PATH}`);
    await shell('h3', `umount ${BRIDGE_SETTINGS}`);
    await cluster.until('it runs everywhere', () => hostsOfWeb() === 'h1,h2,h3');
    await untilStatus(cluster, /All is well/);
    assert.equal(cluster.running('web').filter(({ id }) => before.includes(id)).length, 1);
  });
});
