import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { PassThrough, type Duplex } from 'node:stream';
import test, { afterEach, beforeEach } from 'node:test';
import type { ContainerLocation } from '../../../engine/container-location.js';
import { SystemClock, type Cancel, type Millis } from '../../../lib/clock.js';
import type { Terminal } from '../../terminal.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
let docker: Server;
/** Answers of the daemon, by "GET /path" without the query. Every other request gets 404. */
let answers: Record<string, unknown>;
const place = (task: string, nodeId: string): ContainerLocation => ({
  id: `c-${task}`,
  task,
  taskId: task,
  nodeId,
  node: nodeId,
});

/** The streams of a command whose output is not a terminal, except for `more`. */
function terminal(more: Partial<Terminal> = {}): Terminal {
  const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const nothing = () => undefined;
  return {
    input,
    output,
    errors,
    isInputTty: false,
    size: nothing,
    onResize: () => nothing,
    enterRawMode: () => nothing,
    ...more,
  };
}

/** Fires timers at once, and advances by a minute at each reading. */
class HastyClock extends SystemClock {
  #now = 0;
  override monotonic(): Millis {
    return (this.#now += 60_000);
  }
  override after(_ms: Millis, fn: () => void): Cancel {
    return super.after(0, fn);
  }
}

beforeEach(async () => {
  fake = await FakeSwarm.start();
  answers = { 'GET /containers/where': [place('web.1', 'n1'), place('web.2', 'n2')] };
  docker = await fake.serveDocker(({ method, url = '' }, response) => {
    const answer = answers[`${method} ${url.replace(/\?.*/, '')}`];
    if (answer === undefined) response.statusCode = 404;
    response.end(JSON.stringify(answer ?? { message: `${url} not found` }));
  });
});
afterEach(() => fake.stop());

test('stats: --node shows one node, which must exist', async () => {
  answers['GET /nodes/host-2'] = { ID: 'n2' };
  const stats = (...more: string[]) => fake.swarm(['stats', '--no-stream', '--format', '{{.Name}}', ...more]);
  assert.equal((await stats()).out, 'web.1\nweb.2\n');
  assert.equal((await stats('--node', 'host-2')).out, 'web.2\n');
  assert.deepEqual(await stats('--node', 'nosuch'), { code: 1, out: '', err: 'Error: /nodes/nosuch not found\n' });
});

test('stats: a container that does not answer has no figures, and does not delay the others', async () => {
  docker.prependListener('request', ({ url = '' }, response) => {
    if (url.includes('/stats')) response.end = () => response;
  });
  const { out } = await fake.swarm(['stats', '--no-stream', '--format', '{{.Name}} {{.MemUsage}}']);
  assert.equal(out, 'web.1 --\nweb.2 --\n');
});

test('stats: many tasks cause no warning of Node.js', async (t) => {
  const warned = t.mock.method(process, 'emitWarning', () => {});
  answers['GET /containers/where'] = Array.from({ length: 12 }, (_, index) => place(`web.${index + 1}`, 'n1'));
  await fake.swarm(['stats', '--no-stream']);
  assert.deepEqual(warned.mock.calls, []);
});

test('stats: a wrong format leaves no timer behind', async () => {
  const timers = new Set<object>();
  class Clock extends SystemClock {
    override after(ms: Millis, fn: () => void): Cancel {
      const timer = {};
      timers.add(timer);
      const cancel = super.after(ms, fn);
      return () => {
        timers.delete(timer);
        cancel();
      };
    }
  }
  const { err } = await fake.swarm(['stats', '--no-stream', '--format', '{{.Nope}}'], { clock: new Clock() });
  assert.match(err, /^Error: .*no \.Nope/);
  assert.equal(timers.size, 0);
});

test('stats: if the tasks can no longer be listed, the command ends without waiting for containers', async () => {
  let looks = 0;
  const ended: Promise<unknown>[] = [];
  docker.prependListener('request', ({ url = '' }, response) => {
    if (url.includes('/stats')) {
      response.end = () => response;
      ended.push(once(response, 'close'));
    } else if (looks++ > 0) delete answers['GET /containers/where'];
  });
  const { code } = await fake.swarm(['stats'], { clock: new HastyClock() });
  assert.equal(code, 1);
  await Promise.all(ended);
});

test('stats: a container whose stream ended is followed again while its task runs', async () => {
  answers['GET /containers/where'] = [place('web.1', 'n1')];
  const sample = { cpu_stats: { cpu_usage: {} }, precpu_stats: { cpu_usage: {} }, memory_stats: {}, blkio_stats: {} };
  let streams = 0;
  docker.removeAllListeners('request');
  docker.on('request', ({ url = '' }, response) => {
    if (!url.includes('/stats')) response.end(JSON.stringify(answers['GET /containers/where']));
    else if (++streams === 1) response.end();
    else response.write(`${JSON.stringify({ ...sample, pids_stats: { current: 7 } })}\n`);
  });
  let shown = '';
  const out = (text: string | Uint8Array): void => {
    shown = String(text);
    if (shown === 'web.1 7\n') fake.interrupt();
  };
  const { code } = await fake.swarm(['stats', '--format', '{{.Name}} {{.PIDs}}'], { clock: new HastyClock(), out });
  assert.deepEqual([code, shown, streams], [0, 'web.1 7\n', 2]);
});

test('stats: a program that reads the output gets whole lines', async () => {
  answers['GET /containers/where'] = [place('a-long-name.1', 'n1')];
  const outputs: string[] = [];
  const { code } = await fake.swarm(['stats', '--format', '{{.Name}}'], {
    clock: new HastyClock(),
    terminalSize: () => ({ rows: 9, columns: 9 }),
    terminal: () => Promise.resolve(terminal()),
    out: (text) => {
      outputs.push(String(text));
      fake.interrupt();
    },
  });
  assert.deepEqual([code, outputs], [0, ['a-long-name.1\n']]);
});

test('exec: after a broken connection, the error says whether the command may still run', async () => {
  answers['GET /containers/where'] = [place('web.1', 'n1')];
  answers['POST /node/n1/containers/c-web.1/exec'] = { Id: 'program' };
  docker.on('upgrade', (_, stream) => {
    stream.end('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  });
  const exec = () => fake.swarm(['exec', 'web.1', 'ls'], { terminal: () => Promise.resolve(terminal()) });
  const broke = 'Error: the connection to web.1 on n1 broke:';
  assert.deepEqual(await exec(), { code: 125, out: '', err: `${broke} it is unknown whether the command has ended\n` });
  answers['GET /node/n1/exec/program/json'] = { Running: true, ExitCode: null };
  assert.deepEqual(await exec(), { code: 125, out: '', err: `${broke} the command may still run there\n` });
});

test('exec and attach: the detach keys end the command as in Docker', async () => {
  const id = 'c-web.1';
  answers['GET /containers/where'] = [place('web.1', 'n1')];
  answers[`POST /node/n1/containers/${id}/exec`] = { Id: 'program' };
  answers[`GET /node/n1/containers/${id}/json`] = { Config: { Tty: true, OpenStdin: true }, State: { Running: true } };
  docker.on('upgrade', (_, stream) => {
    let typed = '';
    stream.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n$ ');
    stream.on('data', (bytes: Buffer) => {
      typed += bytes.toString();
      if (typed.endsWith('\x10\x11')) stream.end('exec attach failed: error on attach stdin: read escape sequence\r\n');
    });
    stream.on('error', () => undefined);
  });
  for (const command of [
    ['exec', '-it', 'web.1', 'sh'],
    ['attach', 'web.1'],
  ]) {
    const [input, output] = [new PassThrough(), new PassThrough()];
    let shown = '';
    output.on('data', (bytes: Buffer) => {
      shown += bytes.toString();
      if (shown === '$ ') input.write('ls\x10\x11');
    });
    const typed = terminal({ input, output, isInputTty: true });
    const ended = await fake.swarm(command, { terminal: () => Promise.resolve(typed) });
    assert.deepEqual([ended, shown], [{ code: 1, out: '', err: 'read escape sequence\n' }, '$ ']);
  }
});

test('port-forward: a port in use ends the command, and no other port stays open', async () => {
  const listen = async (port: number): Promise<Server> => {
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    return server;
  };
  const portOf = (server: Server): number => (server.address() as AddressInfo).port;
  const [taken, other] = [await listen(0), await listen(0)];
  const [busy, free] = [portOf(taken), portOf(other)];
  other.close();
  try {
    for (const ports of [
      [busy, free],
      [free, busy],
    ]) {
      const { code, err } = await fake.swarm(['port-forward', 'web.1', ...ports.map((port) => `${port}:80`)]);
      assert.equal(code, 1);
      assert.match(err, /^Error: .*EADDRINUSE/);
      (await listen(free)).close();
    }
  } finally {
    taken.close();
  }
});

test('port-forward: a client that leaves early leaves no connection to the container', async () => {
  const upgraded = once(docker, 'upgrade') as Promise<[IncomingMessage, Duplex]>;
  let client: Socket | undefined;
  const out = (text: string | Uint8Array): void => {
    client = connect(Number(/:(\d+) to port/.exec(String(text))?.[1]), '127.0.0.1');
  };
  const forwarding = fake.swarm(['port-forward', 'web.1', '0:80'], { out });
  const [, stream] = await upgraded;
  client?.resetAndDestroy();
  while (process.getActiveResourcesInfo().includes('TCPSocketWrap')) await new Promise(setImmediate);
  const ended = once(stream.resume(), 'end');
  stream.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  await ended;
  stream.end();
  fake.interrupt();
  assert.equal((await forwarding).code, 130);
});

test('port-forward: with exec=off, the command ends before it listens', async () => {
  answers['GET /containers/where'] = [{ ...place('web.1', 'n1'), closed: 'it is so' }];
  const { code, out, err } = await fake.swarm(['port-forward', 'web.1', '0:80']);
  assert.deepEqual([code, out], [1, '']);
  assert.match(err, /web\.1 is not allowed: it is so/);
});
