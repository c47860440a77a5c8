import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { findDeletedMounts, SocketRemounter } from './mounted-sockets.js';

const OURS = '/var/lib/swarm-docker-api';
const folder = { Source: '/run/swarm', Destination: OURS };
const docker = (Destination: string) => ({ Source: '/var/run/docker.sock', Destination });

interface Simulated {
  pid?: number;
  error?: string;
  restart?: string;
  mounts: { Source: string; Destination: string }[];
}

/** Simulates an engine with these containers, by id. `settled` resolves when it has answered all requests. */
function simulate(t: { after: (fn: () => void) => void }, containers: Record<string, Simulated>) {
  const clock = new SimClock();
  const mounted: string[] = [];
  const started: string[] = [];
  const streams: PassThrough[] = [];
  const answer = (url: string): unknown => {
    const { pathname, searchParams } = new URL(url, 'http://engine');
    const [, id = ''] = /^\/containers\/(\w+)\/json$/.exec(pathname) ?? [];
    const one = containers[id];
    if (one)
      return {
        State: { Pid: one.pid ?? 0, Error: one.error ?? '' },
        HostConfig: { RestartPolicy: { Name: one.restart ?? 'no' } },
      };
    const wanted = JSON.parse(searchParams.get('filters') ?? '{}') as Record<string, object>;
    const isWanted = ([name, { pid = 0 }]: [string, Simulated]): boolean =>
      wanted.id ? name in wanted.id : pid > 0 === 'running' in (wanted.status ?? {});
    return Object.entries(containers)
      .filter(isWanted)
      .map(([Id, { mounts }]) => ({ Id, Mounts: mounts }));
  };
  const engine = {
    open: () => {
      const stream = new PassThrough();
      streams.push(stream);
      return Promise.resolve(stream);
    },
    find: (url: string) => Promise.resolve(answer(url)),
    fetch: (method: string, url: string) => {
      started.push(`${method} ${url}`);
      return Promise.resolve({ status: 204, bytes: Buffer.alloc(0) });
    },
  };
  const mountOver = (pid: number, file: string, over: string): Promise<void> => {
    mounted.push(`${pid}: ${file} over ${over}`);
    const refusals: Record<string, string> = {
      '/refused.sock': 'not permitted',
      '/folder.sock': 'mount: /folder.sock: mount point is not a directory.',
    };
    const refusal = refusals[over];
    return refusal === undefined ? Promise.resolve() : Promise.reject(new Error(refusal));
  };
  const sockets = new SocketRemounter({
    engine: engine as never,
    socket: '/run/swarm/docker.sock',
    mountOver,
    clock,
    log: silentLog,
  });
  t.after(() => sockets.close());
  sockets.start();
  const settled = () => clock.advance(0);
  return { clock, mounted, started, streams, settled };
}

test('mounted sockets: running containers that cannot have a link get the current socket', async (t) => {
  const { mounted, settled } = simulate(t, {
    proxy: { pid: 7, mounts: [docker('/var/run/docker.sock'), folder] },
    refuses: { pid: 8, mounts: [docker('/refused.sock'), folder] },
    monitor: {
      pid: 9,
      mounts: [
        { Source: '/run/swarm/read-only/docker.sock', Destination: '/api.sock' },
        { Source: '/run/swarm/read-only', Destination: `${OURS}-read-only` },
      ],
    },
    linked: { pid: 10, mounts: [folder] },
    plain: { pid: 11, mounts: [docker('/var/run/docker.sock')] },
    ended: { mounts: [docker('/var/run/docker.sock'), folder] },
  });
  await settled();
  assert.deepEqual(mounted, [
    `7: ${OURS}/docker.sock over /var/run/docker.sock`,
    `8: ${OURS}/docker.sock over /refused.sock`,
    `9: ${OURS}-read-only/docker.sock over /api.sock`,
  ]);
});

test('mounted sockets: containers that start later get it too, also after the engine has restarted', async (t) => {
  const containers: Record<string, Simulated> = { late: { mounts: [docker('/d.sock'), folder] } };
  const { clock, mounted, streams, settled } = simulate(t, containers);
  await settled();
  assert.deepEqual(mounted, []);
  containers.late!.pid = 7;
  streams[0]?.write(`${JSON.stringify({ Type: 'container', Actor: { ID: 'late' } })}\n`);
  await settled();
  assert.equal(mounted.length, 1);
  streams[0]?.end();
  await settled();
  await clock.advance(2_000);
  assert.deepEqual([streams.length, mounted.length], [2, 2]);
});

test('mounted sockets: a container that needed the folder at boot, before swarmd, is started', async (t) => {
  const error = 'error mounting "/run/swarm" to rootfs: stat /run/swarm: no such file or directory';
  const { started, settled } = simulate(t, {
    panel: { error, restart: 'always', mounts: [folder] },
    once: { error, restart: 'no', mounts: [folder] },
    stopped: { restart: 'always', mounts: [folder] },
    other: { error: 'no such image', restart: 'always', mounts: [folder] },
  });
  await settled();
  assert.deepEqual(started, ['POST /containers/panel/start']);
});

test('mounted sockets: containers that miss another folder, such as the former proxy, are left alone', async (t) => {
  const missing = (Source: string): Simulated => ({
    error: `invalid mount config for type "bind": bind source path does not exist: ${Source}`,
    restart: 'unless-stopped',
    mounts: [{ Source, Destination: '/mounted' }],
  });
  const { started, settled } = simulate(t, {
    proxy: missing('/run/swarm/proxy/shared'),
    namesake: missing('/run/swarm-tools'),
    monitor: missing('/run/swarm/read-only/docker.sock'),
    control: missing('/run/swarm/swarm.sock'),
  });
  await settled();
  assert.deepEqual(started, ['POST /containers/monitor/start', 'POST /containers/control/start']);
});

test('mounted sockets: a container that got a folder in place of the socket is restarted once', async (t) => {
  const mounts = [docker('/folder.sock'), folder];
  const { started, streams, settled } = simulate(t, {
    early: { pid: 7, restart: 'always', mounts },
    task: { pid: 8, mounts },
  });
  await settled();
  streams[0]?.write(`${JSON.stringify({ Type: 'container', Actor: { ID: 'early' } })}\n`);
  await settled();
  assert.deepEqual(started, ['POST /containers/early/restart?t=1'], 'only once, and no task');
});

test('mounted sockets: deleted sockets are found in the list of a container’s mounts, the uppermost first', () => {
  const list = `396 374 0:101 /docker.sock /run/docker.sock ro,relatime - tmpfs tmpfs rw,mode=755
309 396 0:101 /swarm/docker.sock//deleted /run/docker.sock ro,relatime - tmpfs tmpfs rw,mode=755
310 309 0:101 /swarm/docker.sock//deleted /run/docker.sock ro,relatime shared:7 - tmpfs tmpfs rw,mode=755
311 374 0:101 /data//deleted /data rw,relatime - tmpfs tmpfs rw,mode=755
`;
  assert.deepEqual(findDeletedMounts(list, 'docker.sock'), ['/run/docker.sock', '/run/docker.sock']);
});
