// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { Task } from '../../../proto/types.js';
import { asSoonAs, until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { asking, lookingUp, nameServer } from '../../networks/dns.js';
import { Cluster } from '../cluster.js';
import { addressIn, differences, mustInTask } from '../probe.js';

/** What the name servers of this scenario answer. */
const FROM = { overlay: '192.0.2.1', container: '192.0.2.2', port: '192.0.2.3', host: '192.0.2.4' };
const TRANSPORTS = ['udp', 'tcp'];
const IDLE = ['sleep', '1d'];

test('name servers: those of users work beside ours, and lookups outlast a restart of swarmd', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  await loadProbeImage(lab);
  await cluster.swarm('network', 'create', '--attachable', 'front');
  const create = async (name: string, host: string, flags: string[], command: string[]): Promise<Task> => {
    const placed = ['--network', 'front', '--constraint', `node.hostname==${host}`, '--restart-condition', 'none'];
    const program = ['--stop-grace-period', '0s', '--entrypoint', 'env', 'probe', ...command];
    await cluster.swarm('service', 'create', '--name', name, ...placed, ...flags, ...program);
    return must(cluster.running(name)[0], 'its task');
  };
  const remove = async (name: string, host: string): Promise<void> => {
    await cluster.swarm('service', 'rm', name);
    await until(`${name} is gone`, async () => (await cluster.containers(host, name)).every(({ running }) => !running));
  };
  const ask = (from: Task | string, ...query: Parameters<typeof asking>): Promise<string> =>
    typeof from === 'string' ? lab.must(from, asking(...query)) : mustInTask(cluster, from, asking(...query));
  /** Waits until a server has started, and expects the same answer over both transports. */
  const answers = async (from: Task | string, server: string, answer: string): Promise<void> => {
    const over = (transport: string) => ask(from, 'example.org', { server, over: transport });
    await until(`${server} answers`, async () => /^\d/.test(await over('tcp')));
    for (const transport of TRANSPORTS) assert.equal(await over(transport), answer, `${server} over ${transport}`);
  };

  const resolver = await create('resolver', 'h1', [], nameServer(FROM.overlay));
  const client = await create('client', 'h2', [], IDLE);
  const resolverAt = await addressIn(cluster, resolver, 'front');
  const virtual = await ask(client, 'resolver');
  const gateway = virtual.replace(/\d+$/, '1');
  const findsServices = async (from: Task): Promise<void> => {
    for (const over of TRANSPORTS) assert.equal(await ask(from, 'tasks.resolver', { over }), resolverAt, over);
  };
  await answers(client, virtual, FROM.overlay);

  await t.test('a task publishes port 53 in host mode', async () => {
    const ports = TRANSPORTS.flatMap((over) => ['--publish', `published=53,target=53,mode=host,protocol=${over}`]);
    const task = await create('filter', 'h2', ports, nameServer(FROM.port));
    await answers('h1', cluster.address('h2'), FROM.port);
    await answers(client, virtual, FROM.overlay);
    for (const from of [client, task]) await findsServices(from);
    await remove('filter', 'h2');
  });

  await t.test('a program of the host listens on port 53 of all addresses', async () => {
    const task = ['docker', 'run', '-d', '--name', 'program', '--network', 'host', '--entrypoint', 'env', 'probe'];
    await lab.must('h2', [...task, ...nameServer(FROM.host)]);
    try {
      await until('it has started', async () => {
        assert.equal(
          (await lab.must('h2', ['docker', 'inspect', '-f', '{{.State.Running}}', 'program'])).trim(),
          'true',
        );
        return (await ask('h1', 'example.org', { server: cluster.address('h2'), over: 'tcp' })) === FROM.host;
      });
      await findsServices(client);
      assert.equal(await differences(cluster), '');
    } finally {
      await lab.must('h2', ['docker', 'rm', '-f', 'program']);
    }
  });

  await t.test('port 53 in the mesh leaves the host its local resolver, even without a task', async () => {
    await lab.startProgram('h2', 'stub', nameServer(FROM.host, '127.0.0.53'));
    await answers('h2', '127.0.0.53', FROM.host);
    await create('meshed', 'h1', ['--publish', '53:53/udp', '--publish', '53:53/tcp'], nameServer(FROM.port));
    await answers('h1', cluster.address('h2'), FROM.port);
    await answers('h2', '127.0.0.1', FROM.port);
    await answers('h2', '127.0.0.53', FROM.host);
    await findsServices(client);
    await cluster.swarm('service', 'scale', 'meshed=0');
    const published = () => ask('h2', 'example.org', { server: '127.0.0.1', over: 'tcp' });
    await until('the port is refused', async () => (await published()) === 'ECONNREFUSED');
    for (const over of TRANSPORTS)
      assert.equal(await ask('h2', 'example.org', { server: '127.0.0.53', over }), FROM.host);
  });

  const cases: [what: string, servers: string[], answer: string][] = [
    ['a virtual address', [virtual], FROM.overlay],
    ['a task on another node', [resolverAt, '127.0.0.1'], FROM.overlay],
    ['the container itself', ['127.0.0.1', virtual], FROM.container],
    [
      'servers that would loop or do not answer, then one that does',
      ['127.0.0.11', gateway, '10.77.0.1', virtual],
      FROM.overlay,
    ],
  ];
  for (const [i, [what, servers, answer]] of cases.entries()) {
    await t.test(`--dns names ${what}`, async () => {
      const flags = servers.flatMap((server) => ['--dns', server]);
      const task = await create(`asker${i}`, 'h2', flags, nameServer(FROM.container, '127.0.0.1'));
      await answers(task, '127.0.0.1', FROM.container);
      for (const over of TRANSPORTS) assert.equal(await ask(task, 'example.org', { over }), answer, over);
      await findsServices(task);
    });
  }

  await cluster.waitLongForNodes();
  for (const [signal, over] of [
    ['SIGTERM', 'udp'],
    ['SIGKILL', 'udp'],
    ['SIGKILL', 'tcp'],
  ] as const) {
    await t.test(`a lookup over ${over} waits for the swarmd that follows a ${signal}`, async () => {
      const isAwaited = async () => (await lab.must('h2', ['nft', 'list set ip swarm_names missed'])).includes(gateway);
      await lab.kill('h2', 'swarmd', signal);
      const [found] = await Promise.all([
        mustInTask(
          cluster,
          client,
          over === 'udp' ? lookingUp('resolver') : asking('resolver', { server: gateway, over }),
        ),
        asSoonAs('the kernel has seen the query', isAwaited).then(() => lab.startSwarmd('h2')),
      ]);
      assert.equal(found.trim(), virtual);
      await until('the next restart may begin', async () => !(await isAwaited()));
    });
  }

  await t.test('when swarmd stays away, each lookup fails at once', async () => {
    await lab.kill('h2', 'swarmd');
    await until('the wait is over', async () => (await ask(client, 'resolver', { server: gateway })) === 'SERVFAIL');
    // More than the kernel would refuse by ICMP, which has a rate limit.
    for (const server of ['127.0.0.11', gateway])
      assert.equal(await ask(client, 'resolver', { server, times: 50 }), 'SERVFAIL');
    await lab.startSwarmd('h2');
    await until('names are back', async () => {
      const result = await ask(client, 'resolver');
      assert.ok([virtual, 'SERVFAIL'].includes(result), result);
      return result === virtual;
    });
  });

  await cluster.on('h2', 'leave');
  assert.doesNotMatch(await lab.must('h2', ['nft', 'list', 'tables']), /swarm/);
});
