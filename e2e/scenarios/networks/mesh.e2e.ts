// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';
import { ask, createProbe, differences, HTTP, UDP } from '../probe.js';

test('mesh: every node accepts TCP and UDP clients, with or without a task; servers see their addresses', async (t) => {
  // h5 is not a node, but an external client.
  const cluster = await Cluster.up(t, 5, 4, 1, {}, ['--ipv6']);
  const nodes = ['h1', 'h2', 'h3', 'h4'];
  await loadProbeImage(cluster.lab, nodes);
  const ports = ['--publish', `8000:${HTTP}`, '--publish', `8001:${UDP}/udp`];
  await createProbe(cluster, 'web', [
    '--replicas',
    '2',
    '--constraint',
    'node.hostname!=h1',
    '--constraint',
    'node.hostname!=h2',
    ...ports,
  ]);
  const servers = cluster.running('web').map(({ id }) => id);
  for (const node of nodes) {
    for (const url of [`http://${cluster.address(node)}:8000/`, `udp://${cluster.address(node)}:8001`]) {
      const load = await Load.start(cluster.lab, 'h5', { ...PATIENT, url, rate: 200, count: 200 });
      const counted = await load.done();
      assert.equal(counted.failed, 0, `${url}\n${describe(counted)}`);
      assert.deepEqual(Object.keys(counted.clients), [cluster.address('h5')], `${url}: the client’s own address`);
      assert.deepEqual(Object.keys(counted.servers).sort(), [...servers].sort(), `${url}: both tasks serve`);
      for (const share of Object.values(counted.servers)) assert.ok(share > 60, `evenly: ${describe(counted)}`);
    }
  }
  const chapter = chapters(t);
  await chapter('from the nodes themselves: by their own address, by another’s, and by localhost', async () => {
    for (const node of nodes) {
      assert.ok(servers.includes((await ask(cluster, node, `http://127.0.0.1:8000/`)).server), `${node}, loopback`);
      assert.ok(
        servers.includes((await ask(cluster, node, `http://${cluster.address(node)}:8000/`)).server),
        `${node}, own`,
      );
      const other = node === 'h4' ? 'h1' : 'h4';
      const told = await ask(cluster, node, `http://${cluster.address(other)}:8000/`);
      assert.equal(told.client, cluster.address(node), `${node} by ${other}`);
    }
  });
  await chapter(
    'a port that is taken is refused with its owner, and one that is left open is chosen from 30000 on',
    async () => {
      const taken = await cluster.trySwarm(
        'service',
        'create',
        '--name',
        'thief',
        '--publish',
        '8000:80',
        'busybox',
        'true',
      );
      assert.equal(taken.code, 1);
      assert.match(taken.stderr, /8000/);
      assert.match(taken.stderr, /\bweb\b/);
      await createProbe(cluster, 'open', ['--publish', String(HTTP)]);
      const port = cluster.service('open').endpoint?.ports[0]?.published_port ?? 0;
      assert.ok(port >= 30_000 && port <= 32_767, `${port}`);
      const [server] = cluster.running('open');
      for (const node of nodes)
        assert.equal((await ask(cluster, 'h5', `http://${cluster.address(node)}:${port}/`)).server, server?.id);
    },
  );
  await chapter('a program keeps its port, and so does a service', async () => {
    const startProgram = async (port: number): Promise<void> => {
      await cluster.lab.startProgram('h3', `web${port}`, ['busybox', 'httpd', '-f', '-p', String(port)]);
      await until('it listens', async () => (await cluster.lab.must('h3', ['ss', '-Hltn', `sport = :${port}`])) !== '');
    };
    await startProgram(8050);
    const create = ['service', 'create', '--name', 'new', '--publish', '8050:80', 'busybox', 'sleep', '100'];
    const docker = ['env', 'DOCKER_HOST=unix:///run/swarm/docker.sock', 'docker'];
    for (const command of [['swarm'], docker]) {
      const { code, stderr } = await cluster.lab.exec('h1', [...command, ...create]);
      assert.deepEqual([code, stderr.includes('port 8050/tcp is in use by busybox on h3')], [1, true], stderr);
    }

    await createProbe(cluster, 'git', ['--publish', `8051:${HTTP}`, '--publish', `22:${HTTP}`]);
    await cluster.swarm('network', 'verify');
    const run = [...docker, 'run', '--rm', '--publish', '8051:80', 'busybox', 'true'];
    for (const host of ['h2', 'h3']) {
      const { code, stderr } = await cluster.lab.exec(host, run);
      assert.ok(code === 125 && stderr.includes('Bind for 0.0.0.0:8051 failed: port is already allocated'), stderr);
    }
    await startProgram(8051);
    const ssh = await LabSsh.of(cluster.lab);
    await ssh.serve('h2');
    await cluster.swarm('network', 'verify');
    for (const port of [8051, 22]) {
      const { server } = await ask(cluster, 'h5', `http://${cluster.address('h3')}:${port}/`);
      assert.equal(server, cluster.running('git')[0]?.id);
    }
    const env = await ssh.client('h5');
    const login = ['ssh', '-o', 'BatchMode=yes', `root@${cluster.address('h2')}`, 'hostname'];
    const logsIn = async (): Promise<boolean> => (await cluster.lab.exec('h5', login, { env })).stdout.trim() === 'h2';
    await until('sshd has its port', logsIn);
    await cluster.swarm('service', 'rm', 'git');
  });
  await chapter('127.0.0.1 means only that, and an address of a node only that one', async () => {
    await createProbe(cluster, 'private', [
      '--publish',
      `127.0.0.1:8100:${HTTP}`,
      '--publish',
      `${cluster.address('h2')}:8101:${HTTP}`,
    ]);
    for (const node of nodes) {
      assert.ok((await ask(cluster, node, 'http://127.0.0.1:8100/')).server, node);
      await assert.rejects(ask(cluster, 'h5', `http://${cluster.address(node)}:8100/`), `${node} is closed to others`);
      await assert.rejects(ask(cluster, node, `http://${cluster.address(node)}:8100/`), `${node} by its own address`);
    }
    assert.ok((await ask(cluster, 'h5', `http://${cluster.address('h2')}:8101/`)).server);
    await assert.rejects(ask(cluster, 'h5', `http://${cluster.address('h3')}:8101/`));
  });
  await chapter('over IPv6 as well', async () => {
    await giveIpv6(cluster.lab, ['h1', 'h5']);
    const url = `http://[${ipv6Of('h1')}]:8000/`;
    const counted = await (await Load.start(cluster.lab, 'h5', { ...PATIENT, url, rate: 200, count: 100 })).done();
    assert.equal(counted.failed, 0, describe(counted));
    assert.deepEqual(Object.keys(counted.clients), [ipv6Of('h5')]);
  });
  await chapter('a client of a sticky service gets the same task by every node', async () => {
    await cluster.swarm('service', 'update', '--sticky', 'web');
    const found = new Set<string>();
    for (let i = 0; i < 4; i++)
      for (const node of nodes) found.add((await ask(cluster, 'h5', `http://${cluster.address(node)}:8000/`)).server);
    assert.equal(found.size, 1);
  });
  await chapter('host mode beside it, and the mesh goes with its service', async () => {
    await createProbe(cluster, 'here', ['--mode', 'global', '--publish', `mode=host,published=8200,target=${HTTP}`]);
    for (const node of nodes)
      assert.ok((await ask(cluster, 'h5', `http://${cluster.address(node)}:8200/`)).server, node);
    assert.equal(await differences(cluster), '');
    await cluster.swarm('service', 'rm', 'web', 'open', 'private', 'here');
    await assert.rejects(ask(cluster, 'h5', `http://${cluster.address('h1')}:8000/`));
  });
});
