/** Tests that every Engine must pass, run against the given one. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode } from '../../lib/errors.js';
import type { EngineLogLine, EngineLogQuery } from '../../engine/streams/logs.js';
import type { ContainerConfig, Engine, EngineEvent } from './engine.js';

export interface EngineUnderTest {
  engine: Engine;
  /** Labels that only this run uses. */
  labels: Record<string, string>;
  /** An image that is already on the node. */
  image: string;
  /** Options for containers of that image: one runs until it is stopped, the other exits at once with this code. */
  runs: Partial<ContainerConfig>;
  exits: (code: number) => Partial<ContainerConfig>;
  /** Creates a container that prints "out" on stdout and "err" on stderr. It has ended when this resolves. */
  prints: (create: (more: Partial<ContainerConfig>) => Promise<string>) => Promise<string>;
  /** Advances the clock if time is virtual. */
  settle: () => Promise<void>;
}

const ALL_LOGS: EngineLogQuery = { follow: false, tail: -1, since: '', stdout: true, stderr: true };

export function engineSuite(name: string, setUp: () => Promise<EngineUnderTest>): void {
  let names = 0;
  const scenario = (title: string, run: (t: EngineUnderTest & { create: Create }) => Promise<void>): void => {
    test(`${name}: ${title}`, async () => {
      const under = await setUp();
      const create: Create = async (more) => {
        const name = `suite-${Object.values(under.labels).join('-')}-${String(names++)}`;
        return (await under.engine.createContainer({ Image: under.image, name, Labels: under.labels, ...more })).id;
      };
      try {
        await run({ ...under, create });
      } finally {
        for (const { id } of await under.engine.listContainers(under.labels)) await under.engine.removeContainer(id);
      }
    });
  };

  scenario('passes on its warnings about a new container', async ({ engine, image, labels }) => {
    const HostConfig = { NetworkMode: 'host', PortBindings: { '80/tcp': [{ HostPort: '8099' }] } };
    const name = `warned-${Object.values(labels).join('-')}`;
    const { warnings } = await engine.createContainer({ Image: image, name, Labels: labels, HostConfig });
    assert.match(warnings.join(), /Published ports are discarded/);
  });

  scenario('tells the node’s facts', async ({ engine }) => {
    await engine.ping();
    await engine.pingRuntime();
    const info = await engine.info();
    assert.ok(info.cpus > 0 && info.memoryBytes > 0 && info.hostname !== '' && info.version !== '');
  });

  scenario('a container goes from created to running to ended, and is listed by its labels', async (t) => {
    const id = await t.create(t.runs);
    assert.equal((await t.engine.inspectContainer(id)).state, 'created');
    await t.engine.startContainer(id);
    await t.engine.startContainer(id);
    const running = await t.engine.inspectContainer(id);
    assert.deepEqual([running.state, running.pid > 0, running.health], ['running', true, 'none']);
    assert.deepEqual(
      (await t.engine.listContainers(t.labels)).map((container) => [container.id, container.name.slice(0, 6)]),
      [[id, 'suite-']],
    );
    assert.deepEqual(await t.engine.listContainers({ ...t.labels, other: 'x' }), []);
    assert.equal(await t.engine.stopContainer(id), true);
    assert.equal(await t.engine.stopContainer(id), false);
    const ended = await t.engine.inspectContainer(id);
    assert.deepEqual([ended.state, ended.pid], ['exited', 0]);
  });

  scenario('tells what its running containers run, and on which directories', async (t) => {
    const Mounts = [{ Type: 'bind' as const, Source: '/etc', Target: '/host', ReadOnly: true }];
    const id = await t.create({ ...t.runs, Env: ['PGDATA=/host/db'], HostConfig: { Mounts } });
    const list = () => t.engine.listRunningContainers((other) => other === id);
    assert.deepEqual(await list(), []);
    await t.engine.startContainer(id);
    const [found] = await list();
    assert.deepEqual(
      [found?.name.slice(0, 6), found?.image, found?.env.includes('PGDATA=/host/db'), found?.mounts],
      ['suite-', t.image, true, [{ type: 'bind', source: '/etc', target: '/host', read_only: true }]],
    );
    assert.deepEqual(await t.engine.listRunningContainers(() => false), []);
  });

  scenario('tells what a container has used, as long as it runs', async (t) => {
    const id = await t.create(t.runs);
    await t.engine.startContainer(id);
    const { cpu = 0, memory = 0 } = await t.engine.getContainerTotals(id);
    assert.ok(cpu > 0 && memory > 0);
    await t.engine.stopContainer(id);
    assert.equal((await t.engine.getContainerTotals(id)).cpu, undefined);
  });

  scenario('the exit code is told by the event and afterwards', async (t) => {
    const id = await t.create(t.exits(3));
    const [died, cancel] = await eventOf(t, 'die', id);
    await t.engine.startContainer(id);
    await t.settle();
    assert.equal((await died).exitCode, 3);
    const ended = await t.engine.inspectContainer(id);
    assert.deepEqual([ended.state, ended.exitCode], ['exited', 3]);
    cancel();
  });

  scenario('signals, starts and other settings are told of; a restart policy can be taken away', async (t) => {
    const id = await t.create({ ...t.runs, HostConfig: { RestartPolicy: { Name: 'no' } } });
    const heard = await Promise.all((['start', 'kill', 'update'] as const).map((kind) => eventOf(t, kind, id)));
    await t.engine.startContainer(id);
    const { pid, hasRestartPolicy: restarts } = await t.engine.inspectContainer(id);
    await t.engine.disableRestart(id);
    await t.engine.stopContainer(id);
    const [, killed] = await Promise.all(heard.map(([event]) => event));
    assert.deepEqual([restarts, killed?.signal], [false, 15]);
    await t.engine.startContainer(id);
    assert.notEqual((await t.engine.inspectContainer(id)).pid, pid);
    for (const [, cancel] of heard) cancel();
  });

  scenario('an event reports a new container before it starts', async (t) => {
    const told = new Set<string>();
    let wake = (): void => undefined;
    const listener = ({ kind, containerId }: EngineEvent): void => {
      if (kind === 'create') told.add(containerId);
      wake();
    };
    const cancel = await t.engine.watchEvents(t.labels, listener, (reason) => assert.fail(reason));
    const id = await t.create(t.runs);
    while (!told.has(id)) await new Promise<void>((resolve) => (wake = resolve));
    cancel();
  });

  scenario('removing a running container kills it; an event tells; removing again is no error', async (t) => {
    const id = await t.create(t.runs);
    const [gone, cancel] = await eventOf(t, 'destroy', id);
    await t.engine.startContainer(id);
    await t.engine.removeContainer(id);
    await gone;
    await t.engine.removeContainer(id);
    await assert.rejects(t.engine.inspectContainer(id), (error) => hasCode(error, 'CONTAINER_NOT_FOUND'));
    cancel();
  });

  scenario('a missing image is named when creating and when pulling', async (t) => {
    const image = '127.0.0.1:9/no/such:image';
    await assert.rejects(t.create({ Image: image }), (error) => hasCode(error, 'IMAGE_NOT_FOUND'));
    await assert.rejects(t.engine.pullImage(image, ''), /No such image: 127\.0\.0\.1:9\/no\/such:image: ./);
  });

  scenario('an image that its registry does not tell of is named', async ({ engine }) => {
    const asked = engine.distribution('127.0.0.1:9/no/such:image', '');
    await assert.rejects(
      asked,
      (error) => hasCode(error, 'IMAGE_NOT_FOUND') && /no\/such:image: ./.test(String(error)),
    );
  });

  scenario('one name is given once', async (t) => {
    const name = `suite-${String(names++)}-${Object.values(t.labels).join('-')}`;
    const id = await t.create({ ...t.runs, name });
    await assert.rejects(
      t.create({ ...t.runs, name }),
      (error) => hasCode(error, 'ENGINE_REFUSED') && /in use/.test(String(error)),
    );
    assert.equal((await t.engine.inspectContainer(name)).id, id);
  });

  scenario('calls about an unknown container say so', async ({ engine }) => {
    const isMissing = (error: unknown): boolean => hasCode(error, 'CONTAINER_NOT_FOUND');
    await assert.rejects(engine.startContainer('none'), isMissing);
    await assert.rejects(engine.stopContainer('none'), isMissing);
    await assert.rejects(engine.inspectContainer('none'), isMissing);
  });

  scenario(
    'networks: made, found by their labels, given to containers with their addresses, told of, removed when empty',
    async (t) => {
      const { engine, labels } = t;
      const suffix = String(names++);
      const make = (name: string, prefix: string) =>
        engine.createNetwork({
          name: `${name}-${suffix}`,
          labels,
          options: { 'com.docker.network.bridge.name': `suite-${name}` },
          internal: false,
          subnets: [{ subnet: `${prefix}.0/24`, gateway: `${prefix}.1`, range: `${prefix}.1/32` }],
        });
      const [events, cancel] = await networkEvents(engine);
      const [front, back] = await Promise.all([make('front', '10.254.1'), make('back', '10.254.2')]);
      const container = await t.create({
        ...t.runs,
        HostConfig: { NetworkMode: `front-${suffix}` },
        NetworkingConfig: { EndpointsConfig: { [`front-${suffix}`]: { IPAMConfig: { IPv4Address: '10.254.1.9' } } } },
      });
      try {
        const found = (await engine.listNetworks()).find(({ id }) => id === front);
        assert.deepEqual(found, {
          id: front,
          name: `front-${suffix}`,
          driver: 'bridge',
          labels,
          options: { 'com.docker.network.bridge.name': 'suite-front' },
          internal: false,
          subnets: [{ subnet: '10.254.1.0/24', gateway: '10.254.1.1', range: '10.254.1.1/32' }],
        });
        await assert.rejects(make('front', '10.254.3'), (error) => hasCode(error, 'ENGINE_REFUSED'));
        await assert.rejects(make('other', '10.254.1'), (error) => hasCode(error, 'ENGINE_REFUSED'));

        const endpoint = { addresses: ['10.254.2.9'], mac: '02:42:0a:fe:02:09', options: { 'suite.option': 'a' } };
        await engine.connectNetwork(`back-${suffix}`, container, endpoint);
        await engine.connectNetwork(`back-${suffix}`, container, endpoint);
        await engine.startContainer(container);
        const [inBack, ...others] = await engine.listNetworkContainers([back], () => true);
        assert.deepEqual([inBack?.id, inBack?.addresses, others], [container, ['10.254.2.9'], []]);
        const end = await engine.findNetworkEndpoint(back, container);
        assert.deepEqual([end?.name, end?.addresses, end?.mac], [inBack?.name, ['10.254.2.9'], inBack?.mac]);
        assert.equal(await engine.findNetworkEndpoint(back, 'no-such-container'), undefined);
        assert.equal(await engine.findNetworkEndpoint('no-such-network', container), undefined);
        const labelled = Object.keys(labels)[0] ?? '';
        assert.deepEqual(await engine.listNetworkContainers([back], (one) => !(labelled in one.labels)), []);
        assert.deepEqual(await engine.listNetworkContainers([], () => true), []);

        const twin = await t.create({
          ...t.runs,
          HostConfig: { NetworkMode: `back-${suffix}` },
          NetworkingConfig: { EndpointsConfig: { [`back-${suffix}`]: { IPAMConfig: { IPv4Address: '10.254.2.9' } } } },
        });
        await assert.rejects(engine.startContainer(twin), (error) => hasCode(error, 'ADDRESS_STILL_USED'));
        await assert.rejects(engine.removeNetwork(back), (error) => hasCode(error, 'ENGINE_REFUSED'));
        for (const id of [container, container, 'no-such-container']) await engine.disconnectNetwork(back, id);
        assert.deepEqual(await engine.listNetworkContainers([back], () => true), []);
        await engine.removeNetwork(back);
        await engine.disconnectNetwork(back, container);
      } finally {
        for (const { id } of await engine.listContainers(labels)) await engine.removeContainer(id);
        for (const id of [front, back]) await engine.removeNetwork(id);
      }
      await engine.removeNetwork(back);
      for (const kind of ['create', 'connect', 'disconnect', 'destroy']) await events(kind, back);
      await events('connect', '');
      cancel();
    },
  );

  scenario(
    'logs: both streams, with times; one of them; the last lines; following ends with the container',
    async (t) => {
      const id = await t.prints(t.create);
      const both = await collect(t.engine, id, ALL_LOGS);
      assert.deepEqual(both.map((line) => `${line.stream}:${line.data.toString()}`).sort(), [
        'stderr:err',
        'stdout:out',
      ]);
      for (const line of both) assert.ok(!Number.isNaN(Date.parse(line.timestamp)), line.timestamp);
      assert.equal((await collect(t.engine, id, { ...ALL_LOGS, stderr: false })).length, 1);
      assert.equal((await collect(t.engine, id, { ...ALL_LOGS, tail: 1 })).length, 1);
      assert.equal((await collect(t.engine, id, { ...ALL_LOGS, follow: true })).length, 2);
      assert.equal((await collect(t.engine, id, { ...ALL_LOGS, since: '2999-01-01T00:00:00.000000001Z' })).length, 0);
    },
  );

  scenario('logs: following ends when the reader stops it', async (t) => {
    const id = await t.create(t.runs);
    await t.engine.startContainer(id);
    const stop = new AbortController();
    const reading = collect(t.engine, id, { ...ALL_LOGS, follow: true }, stop.signal);
    stop.abort();
    assert.deepEqual(await reading, []);
  });

  scenario('logs: a driver that keeps no lines is an error', async (t) => {
    const id = await t.create({ ...t.runs, HostConfig: { LogConfig: { Type: 'none', Config: {} } } });
    await t.engine.startContainer(id);
    await assert.rejects(collect(t.engine, id, ALL_LOGS), (error) => hasCode(error, 'ENGINE_REFUSED'));
  });
}

type Create = (more: Partial<ContainerConfig>) => Promise<string>;

async function collect(engine: Engine, id: string, query: EngineLogQuery, signal = new AbortController().signal) {
  const lines: EngineLogLine[] = [];
  for await (const batch of engine.logs(id, query, signal)) lines.push(...batch);
  return lines;
}

/** Returns the next event of that kind about one container. Engines may also send older events. */
async function eventOf({ engine, labels }: EngineUnderTest, kind: EngineEvent['kind'], id: string) {
  const { promise: event, resolve: seen } = Promise.withResolvers<EngineEvent>();
  const listener = (found: EngineEvent): void => {
    if (found.kind === kind && found.containerId === id) seen(found);
  };
  const cancel = await engine.watchEvents(labels, listener, (reason) => assert.fail(reason));
  return [event, cancel] as const;
}

/** Returns a function that resolves when an event of that kind about a network has arrived. */
async function networkEvents(engine: Engine) {
  const seen = new Set<string>();
  let wake = (): void => undefined;
  const cancel = await engine.watchNetworks(
    ({ kind, networkId }) => {
      seen.add(`${kind} ${networkId}`);
      wake();
    },
    (reason) => assert.fail(reason),
  );
  const told = async (kind: string, networkId: string): Promise<void> => {
    while (!seen.has(`${kind} ${networkId}`)) await new Promise<void>((resolve) => (wake = resolve));
  };
  return [told, cancel] as const;
}
