// Tier: rest
/** Three nodes serve a site, and h4 has the visitors. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { dropUdp, limitMtu } from '../../lab/links.js';
import { until } from '../../lab/run.js';
import { answersTo, answersToTask, createWeb, untilStatus } from '../../networks/paths.js';
import { startAlertmanager } from '../../receivers/alertmanager.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { hostOf } from '../probe.js';

for (const [transport, port, settings] of [
  ['WireGuard', 4790, []],
  ['VXLAN', 4789, ['--encryption', 'off']],
] as const) {
  test(`broken paths over ${transport} are named and avoided, until they heal`, async (t) => {
    const proxy = await available(t, haproxyImage());
    if (!proxy) return;
    const cluster = await Cluster.up(t, 4, 3, 1, {}, settings);
    const { lab } = cluster;
    const [receiver] = await Promise.all([startAlertmanager(lab, 'h1'), loadImage(lab, proxy, ['h1', 'h2', 'h3'])]);
    await cluster.waitLongForNodes();
    await cluster.swarm('update', '--alert-delay', '1s');
    await cluster.swarm('alert', 'add', ...receiver.args);
    await createWeb(cluster, '--publish', '8080:80', '--route', 'site.test:80,tls=none');
    const alerted = (wanted: RegExp): Promise<void> =>
      until(
        `an alert says ${String(wanted)}`,
        async () => (await receiver.messages()).some(({ title, text }) => wanted.test(`${title} ${text}`)),
        { everyMs: 1_000 },
      );
    /** By the route, the published port and the virtual address. */
    const answersAt = (host: string): Promise<string[]> =>
      Promise.all([
        answersTo(cluster, 'h4', 'host', `--header "Host: site.test" http://${lab.address(host)}/large`),
        answersTo(cluster, 'h4', 'host', `http://${lab.address(host)}:8080/large`),
        answersToTask(cluster, host, '/large'),
      ]);
    const expectAnswers = async (host: string, from: string): Promise<void> =>
      assert.deepEqual(await answersAt(host), [from, from, from]);
    const noticed = (host: string): Promise<void> =>
      cluster.until(`${host} has noticed`, () => Boolean(cluster.node(host).description?.paths));
    const healed = async (): Promise<void> => {
      await untilStatus(cluster, /All is well/);
      await until('all tasks answer', async () => (await answersAt('h2')).every((hosts) => hosts === 'h1 h2 h3'));
    };
    const chapter = chapters(t);
    await healed();

    await chapter('a firewall drops UDP between two nodes', async () => {
      const undo = await dropUdp(lab, 'h2', 'h3');
      const named = new RegExp(
        `node h[23] cannot reach h[23] on UDP port ${port} \\(${transport}\\). Likely cause: a firewall`,
      );
      await untilStatus(cluster, named);
      await Promise.all([noticed('h2'), noticed('h3'), alerted(named)]);
      await expectAnswers('h1', 'h1 h2 h3');
      await expectAnswers('h2', 'h1 h2');
      await expectAnswers('h3', 'h1 h3');
      await undo();
      await healed();
      await alerted(/Over.*cannot reach/);
    });

    await chapter('a link drops large packets and ICMP, and the advice helps', async () => {
      const undo = await limitMtu(lab, 'h3', 1400);
      const status = await untilStatus(
        cluster,
        new RegExp(`loses large packets to .* on UDP port ${port} .* a smaller MTU`),
      );
      await noticed('h2');
      await expectAnswers('h2', 'h1 h2');
      const advised = 1500 - Number(/Lower the MTU .*? by (\d+) bytes/.exec(status)?.[1]);
      for (const host of ['h1', 'h2', 'h3'])
        await lab.must(host, ['ip', 'link', 'set', 'eth0', 'mtu', String(advised)]);
      await healed();
      await undo();
    });

    await chapter('a node whose own firewall lets nothing in gets only tasks that no other can take', async () => {
      const rule = ['INPUT', '-i', 'eth0', '-p', 'udp', '-j', 'DROP'];
      await lab.must('h3', ['iptables', '-I', ...rule]);
      await untilStatus(cluster, /node h3 cannot reach h1\S*( and)? h2/);
      await noticed('h2');
      await expectAnswers('h2', 'h1 h2');
      const hostsOf = async (name: string, ...flags: string[]): Promise<string[]> => {
        const usual = ['--name', name, '--init', '--network', 'net', '--replicas', '3'];
        await cluster.swarm('service', 'create', ...usual, ...flags, 'busybox', 'sleep', '1d');
        return [...new Set(cluster.running(name).map((task) => hostOf(cluster, task)))].sort();
      };
      assert.deepEqual(await hostsOf('free'), ['h1', 'h2']);
      assert.deepEqual(await hostsOf('apart', '--replicas-max-per-node', '1'), ['h1', 'h2', 'h3']);
      await lab.must('h3', ['iptables', '-D', ...rule]);
      await healed();
    });

    await chapter('neither a frozen swarmd nor a host that drops ICMP makes a path seem broken', async () => {
      await lab.must('h2', ['iptables', '-A', 'INPUT', '-p', 'icmp', '-j', 'DROP']);
      await lab.signal('h3', 'swarmd', 'SIGSTOP');
      const { stdout } = await cluster.trySwarm('network', 'verify');
      await expectAnswers('h2', 'h1 h2 h3');
      await lab.signal('h3', 'swarmd', 'SIGCONT');
      assert.match(stdout, /h1: ok.*\nh2: ok/);
    });
  });
}
