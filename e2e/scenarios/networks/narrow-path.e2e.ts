// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { CHECKOUT } from '../../lab/programs.js';
import { Talk } from '../../networks/stage.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';

/* A client on h1 and a server on h2, with a narrow path between the two. h3 is outside the swarm. */

const LARGE = [process.execPath, `${CHECKOUT}/dist/e2e/networks/large.js`];
const ipv4Of = (host: string): string => `10.77.0.${host.slice(1)}`;

for (const [family, addressOf] of [
  ['IPv4', ipv4Of],
  ['IPv6', ipv6Of],
] as const) {
  test(`narrow path between nodes with ${family}: large requests work, and verify reports it`, async (t) => {
    const lab = await Lab.up({ name: `narrow-${process.pid}`, hosts: 3, owned: true });
    t.after(() => lab.down());
    const shell = async (host: string, script: string) => (await lab.must(host, ['sh', '-ec', script])).trim();
    await giveIpv6(lab, ['h1', 'h2', 'h3']);
    await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
    await shell('h1', `swarm init --encryption off --ipv6 --advertise-addr ${addressOf('h1')}`);
    const token = await shell('h1', 'swarm join-token -q worker');
    const manager = family === 'IPv6' ? `[${ipv6Of('h1')}]` : ipv4Of('h1');
    await shell('h2', `swarm join --advertise-addr ${addressOf('h2')} --token ${token} ${manager}:2377`);
    const service = (name: string, host: string, more = ''): string =>
      `swarm service create --name ${name} --network plain --network secret --constraint node.hostname==${host} ${more} busybox sleep 1d`;
    await shell('h1', 'swarm network create plain; swarm network create --opt encrypted secret');
    await Promise.all([
      shell('h1', service('client', 'h1')),
      shell('h1', service('server', 'h2', '-p 8080:80 -p 8080:80/udp')),
    ]);
    const enter = async (host: string): Promise<string[]> => [
      ...['nsenter', '-n', '-t'],
      await shell(host, 'docker inspect -f {{.State.Pid}} $(docker ps -q)'),
    ];
    const [client, server] = await Promise.all([enter('h1'), enter('h2')]);
    await new Talk(lab.start('h2', [...server, ...LARGE, 'serve'])).next();
    const virtual = async (network: string): Promise<string> =>
      /Address: (10\.\S+)/.exec(await shell('h1', `swarm exec client nslookup server.${network}`))?.[1] ?? '';
    const ways = {
      'a virtual address': ['h1', client, await virtual('plain'), '80'],
      'an encrypted network': ['h1', client, await virtual('secret'), '80'],
      'the mesh from its node': ['h1', [], '127.0.0.1', '8080'],
      'the mesh': ['h3', [], ipv4Of('h1'), '8080'],
      'the mesh over IPv6': ['h3', [], ipv6Of('h1'), '8080'],
    } as const;
    const forget = 'ip -4 route flush cache; ip -6 route flush cache';
    /** Senders forget first what they have learnt about paths. */
    const ask = async (way: keyof typeof ways, protocol: string, bytes: number): Promise<string> => {
      const [host, place, address, port] = ways[way];
      await lab.must(host, [...place, 'sh', '-c', place.length > 0 || host === 'h3' ? forget : 'true']);
      await lab.must('h2', [...server, 'sh', '-c', forget]);
      const answer = await lab.must(host, [...place, ...LARGE, protocol, address, port, String(bytes)]);
      return `${way}, ${bytes} bytes of ${protocol}: ${answer.trim()}`;
    };
    assert.doesNotMatch(await shell('h1', 'swarm network verify'), /note/);

    await t.test('a large datagram to a published port makes the path seem narrow', async () => {
      await lab.must('h1', [...LARGE, 'udp', addressOf('h2'), '8080', '1450']);
      assert.match(await shell('h1', `ip route get ${addressOf('h2')}`), / mtu 14[35]0/);
      assert.match(await ask('a virtual address', 'tcp', 20_000), /ok$/);
      await shell('h1', forget);
    });

    await t.test('a route with a small MTU', async () => {
      await shell('h1', `ip route add ${addressOf('h2')} dev eth0 mtu 1400`);
      await shell('h2', `ip route add ${addressOf('h1')} dev eth0 mtu 1400`);
      const answers: string[] = [];
      for (const way of Object.keys(ways) as (keyof typeof ways)[]) {
        answers.push(await ask(way, 'tcp', 20_000), await ask(way, 'udp', 1380));
        // With IPv6 inside or outside, Linux may lose fragments that are too big without a usable error.
        if (family === 'IPv4' && way !== 'the mesh over IPv6') answers.push(await ask(way, 'udp', 4000));
      }
      assert.deepEqual(
        answers.filter((answer) => !answer.endsWith('ok')),
        [],
      );
      const noted = /h\d: ok.*\n {2}note: member \S+ the path to it carries packets of 1400 bytes, not 1[45]\d\d/g;
      assert.equal((await shell('h1', 'swarm network verify')).match(noted)?.length, 2);
    });

    await t.test('a path that loses large packets without an error', async () => {
      await shell('h1', `ip route del ${addressOf('h2')}; ${forget}`);
      const drop = 'type filter hook prerouting priority -500; meta l4proto udp meta length > 1430 drop';
      await shell('h2', `nft 'add table inet lossy { chain lossy { ${drop}; }; }'`);
      const { code, stdout } = await lab.exec('h1', ['swarm', 'network', 'verify']);
      assert.match(stdout, /h1: 2 differences[^]*packets of 14[23]0 bytes reach it, but those of 1500 are lost/);
      assert.equal(code, 1);
    });
  });
}
