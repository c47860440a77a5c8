// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { Task } from '../../../proto/types.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import {
  addressIn,
  createProbe,
  differences,
  fetching,
  hostOf,
  HTTP,
  inTask,
  mustInTask,
  networkId,
} from '../probe.js';
import { overheard } from '../wire.js';

const WORD = 'a-word-that-nobody-else-says';
/** Fills packets up to the maximum size of the network. */
const LONG = `${WORD}${'x'.repeat(8000)}`;

test('encrypted networks: packets cannot be read or forged, and a node without encryption gets no task', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 1, {}, ['--encryption', 'off']);
  await loadProbeImage(cluster.lab);
  await cluster.swarm('network', 'create', 'open');
  assert.equal((await cluster.trySwarm('network', 'create', '--opt', 'encrypted', 'secret')).stderr, '');
  await createProbe(cluster, 'web', ['--mode', 'global', '--network', 'open', '--network', 'secret']);
  const on = (host: string): Task =>
    must(
      cluster.running('web').find((task) => hostOf(cluster, task) === host),
      `a task on ${host}`,
    );
  const urlOf = async (host: string, network: string): Promise<string> =>
    `http://${await addressIn(cluster, on(host), network)}:${HTTP}/${LONG}`;
  const chapter = chapters(t);
  // Like a firewall that denies incoming connections.
  for (const { name } of cluster.lab.hosts) await cluster.lab.must(name, ['ip6tables', '-P', 'INPUT', 'DROP']);

  await chapter(
    'tasks reach each other, and only in the other network can their words be read on the way',
    async () => {
      for (const [network, isReadable] of [
        ['open', true],
        ['secret', false],
      ] as const) {
        const url = await urlOf('h2', network);
        const heard = await overheard(cluster.lab, 'h1', () => mustInTask(cluster, on('h1'), fetching(url)));
        assert.equal(heard.includes(WORD), isReadable, network);
        assert.match(heard, isReadable ? /\.4789: / : /\.4790: /, network);
      }
      assert.equal(await differences(cluster), '');
    },
  );

  await chapter('an unencrypted packet does not enter, even from a node', async () => {
    const ports = { secret: 7771, open: 7772 };
    const frames = await Promise.all(
      (['secret', 'open'] as const).map(async (network) => forged(await vniOf(cluster, network), ports[network])),
    );
    const filter = `udp dst port ${ports.secret} or udp dst port ${ports.open}`;
    const first = cluster.lab.must('h1', ['timeout', '60', 'tcpdump', '-nli', 'any', '-c', '1', filter]);
    const send = `const socket = require('dgram').createSocket('udp4'); const frames = process.argv.slice(2);
      const turn = (left) => { for (const frame of frames) socket.send(Buffer.from(frame, 'hex'), 4789, process.argv[1]);
        if (left > 0) setTimeout(turn, 100, left - 1); else socket.close(); }; turn(100);`;
    const sending = cluster.lab.exec('h2', ['node', '-e', send, cluster.lab.address('h1'), ...frames]);
    assert.match(await first, new RegExp(`\\.${ports.open}: `), 'the first to arrive is the one in the open network');
    await sending;
  });

  await chapter('connections outlive swarmd, and what somebody deletes comes back', async () => {
    const before = await cluster.lab.must('h2', ['wg', 'show', 'wg-swarm', 'public-key']);
    await cluster.lab.kill('h2', 'swarmd');
    const url = await urlOf('h2', 'secret');
    await mustInTask(cluster, on('h1'), fetching(url));
    await cluster.lab.startSwarmd('h2');
    await cluster.lab.must('h2', ['ip', 'link', 'delete', 'wg-swarm']);
    await until('h2 is reached again', async () => (await inTask(cluster, on('h1'), fetching(url))).code === 0);
    assert.equal(await cluster.lab.must('h2', ['wg', 'show', 'wg-swarm', 'public-key']), before);
    await until('all is as it should be', async () => (await differences(cluster)) === '');
  });

  await chapter('a firewall that blocks the port from some day on is noticed', async () => {
    const rule = ['INPUT', '-p', 'udp', '--dport', '4790', '-j', 'DROP'];
    await cluster.lab.must('h2', ['iptables', '-I', ...rule]);
    assert.match(await differences(cluster), /does not answer encrypted packets/);
    await cluster.lab.must('h2', ['iptables', '-D', ...rule]);
    await until('the nodes use the path again', async () => (await differences(cluster)) === '');
  });

  await chapter('a node that loses the tool keeps its tasks, and gets no other until the tool is back', async () => {
    await cluster.lab.must('h3', ['bash', '-c', 'mount --bind /dev/null "$(command -v wg)"']);
    const problem = (): string => cluster.node('h3').description?.encryption_problem ?? '';
    await cluster.until('the managers know', () => problem() !== '');
    const create = ['service', 'create', '--detach', '--name', 'next', '--network', 'secret'];
    await cluster.swarm(...create, '--constraint', 'node.hostname==h3', 'busybox', 'sleep', '1000');
    await cluster.until('it says why', () => /encrypt/.test(cluster.tasks('next')[0]?.status.err ?? ''));
    await mustInTask(cluster, on('h1'), fetching(await urlOf('h3', 'secret')));
    await cluster.lab.must('h3', ['bash', '-c', 'umount "$(command -v wg)"']);
    await cluster.until('it runs', () => cluster.running('next').length === 1);
    assert.equal(cluster.tasks('next').length, 1);
    await cluster.swarm('service', 'rm', 'next');
  });

  await chapter('a node without the tools gets no task until it has them', async () => {
    await cluster.lab.kill('h3', 'swarmd');
    await cluster.lab.must('h3', ['bash', '-c', 'ip link delete wg-swarm; mount --bind /bin/false "$(command -v wg)"']);
    await cluster.lab.startSwarmd('h3');
    await cluster.until('the managers know', () => cluster.node('h3').description?.wireguard_key === '');
    const create = ['service', 'create', '--detach', '--name', 'late', '--network', 'secret'];
    await cluster.swarm(...create, '--constraint', 'node.hostname==h3', 'busybox', 'sleep', '1000');
    await cluster.until('it says why', () => /encrypt/.test(cluster.tasks('late')[0]?.status.err ?? ''));
    assert.match(await cluster.swarm('task', 'why', 'late'), /"swarm check" on it says why/);
    assert.match(
      (await cluster.tryOn('h3', 'check')).stdout,
      /wireguard +limited +tasks in encrypted networks cannot run/,
    );
    await cluster.lab.must('h3', ['bash', '-c', 'umount "$(command -v wg)"']);
    await cluster.until('it runs', () => cluster.running('late').length === 1);
  });

  await chapter('a node that leaves keeps nothing of it', async () => {
    await cluster.on('h3', 'leave');
    const left = await cluster.lab.must('h3', [
      'bash',
      '-c',
      'ip -o link show; ip6tables -S; pgrep -l wireguard || true',
    ]);
    assert.doesNotMatch(left, /wg-swarm|vx-|swarm-ts|wireguard/);
  });
});

async function vniOf(cluster: Cluster, network: string): Promise<number> {
  const id = await networkId(cluster, network);
  const label = `label=com.docker.swarm.network.id=${id}`;
  const format = '{{index .Options "com.docker.network.bridge.name"}}';
  const inspect = `docker network inspect --format '${format}' "$(docker network ls -q --filter ${label})"`;
  return parseInt((await cluster.lab.must('h1', ['bash', '-c', inspect])).trim().slice('sw-'.length), 16);
}

/** Returns a VXLAN packet (RFC 7348) in hexadecimal, with a broadcast frame that contains a datagram to this port. */
function forged(vni: number, port: number): string {
  const hex = (value: number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0');
  const vxlan = `08000000${hex(vni, 3)}00`;
  const ethernet = `${'f'.repeat(12)}0242000000010800`;
  const ipv4 = `4500001d000000004011${'0000'}0a0001fa${'ffffffff'}`;
  return `${vxlan}${ethernet}${ipv4}${hex(port, 2)}${hex(port, 2)}0009000061`;
}
