/** For tests: a simulated engine, the API in front of it, and a client. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type RequestOptions, type ServerResponse } from 'node:http';
import { createServer as createNetServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { SystemClock, type Clock } from '../../lib/clock.js';
import type { EngineGuard } from '../../engine/client.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import type { LocalStatusInput } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { EngineProxy } from '../../engine/proxy/proxy.js';
import type { HostApi } from '../host.js';
import { DockerApi } from '../server.js';
import { BuiltImageCleaner } from '../../agent/disk/built-images.js';
import { NodeServer } from '../../agent/server/node-server.js';
import { readRequestBody } from '../../engine/http/body.js';
import { VolumeArchiveService } from '../../agent/volumes/volumes.js';

export interface Seen {
  method: string;
  url: string;
  rawHeaders: string[];
  body: Buffer;
}

type Handler = (request: IncomingMessage, response: ServerResponse, body: Buffer) => void;

export interface Stage {
  /** Requests that the engine has received, in order, except those for its version. */
  seen: Seen[];
  /** Paths of the two sockets. */
  socket: string;
  readOnlySocket: string;
  /** Address of the engine. */
  engine: string;
  /** Open connections at the engine. */
  atEngine: Set<Socket>;
  /** Stops serving, as the daemon does when it ends. */
  close: () => Promise<void>;
}

export interface StageOptions {
  engine?: Record<string, Handler | object>;
  /** Answers requests for an upgrade. */
  upgrade?: (request: IncomingMessage, socket: Socket, body: Buffer) => void;
  /** Undefined: the engine does not answer requests for its versions. */
  speaks?: { ApiVersion: string; MinAPIVersion: string } | undefined;
  cluster?: Partial<ClusterApi>;
  status?: LocalStatusInput;
  clock?: Clock;
  guard?: EngineGuard;
  /** Ports that services publish, such as "tcp/8080". */
  published?: string[];
  init?: HostApi['init'];
  join?: HostApi['join'];
}

/** Answers as a manager whose timeline cannot be read. */
const noTimeline: ClusterApi['timeline'] = () =>
  Promise.reject(swarmError('UNREACHABLE', { addr: 'a manager', detail: 'it has no timeline' }));

/**
 * Starts the API in front of a simulated engine. `engine`: its answers by request, such as "GET /containers/json",
 * without the version. Objects are sent as JSON. Without `cluster`, this host has no manager.
 */
export async function stage(t: Pick<TestContext, 'after'>, options: StageOptions = {}): Promise<Stage> {
  const dir = mkdtempSync(join(tmpdir(), 'api-'));
  const {
    engine = {},
    upgrade,
    cluster,
    published = [],
    status = { state: cluster ? 'active' : 'inactive' },
  } = options;
  const { clock = new SystemClock() } = options;
  const speaks = 'speaks' in options ? options.speaks : { ApiVersion: '1.41', MinAPIVersion: '1.12' };
  const seen: Seen[] = [];
  const atEngine = new Set<Socket>();
  const answer = async (asked: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', url = '', rawHeaders } = asked;
    if (url === '/version' && !speaks) return;
    if (url === '/version')
      return void response.setHeader('Content-Type', 'application/json').end(JSON.stringify(speaks));
    const body =
      asked.headers['content-length'] || asked.headers['transfer-encoding'] ? await buffer(asked) : Buffer.alloc(0);
    seen.push({ method, url, rawHeaders, body });
    const found = engine[`${method} ${url.replace(/^\/v1\.\d+/, '').replace(/\?.*/, '')}`];
    if (typeof found === 'function') return (found as Handler)(asked, response, body);
    const text = JSON.stringify(found ?? { message: 'page not found' });
    response.writeHead(found ? 200 : 404, { 'Content-Type': 'application/json' }).end(text);
  };
  const server = createServer((asked, response) => void answer(asked, response));
  server.on('connection', (socket: Socket) => atEngine.add(socket.on('close', () => atEngine.delete(socket))));
  if (upgrade)
    server.on('upgrade', (asked, connection: Socket, head) => {
      void readRequestBody(asked).then((body) => {
        if (head.length > 0) connection.unshift(head);
        upgrade(asked, connection, body);
        if (connection.listenerCount('data') > 0) connection.resume();
      });
    });
  const path = join(dir, 'engine.sock');
  await new Promise<void>((resolve) => server.listen(path, resolve));
  const host = {
    status: () => status,
    isPublished: ({ protocol, port }) => published.includes(`${protocol}/${port}`),
    init: options.init,
    join: options.join,
  } as HostApi;
  if (cluster) cluster.timeline ??= noTimeline;
  const served = (): ClusterApi => {
    if (!cluster) throw swarmError('NO_MANAGER', {});
    return cluster as ClusterApi;
  };
  const api = new DockerApi({
    cluster: served,
    reads: served,
    host,
    engine: `unix://${path}`,
    guard: options.guard,
    serveControl: (client) => client.destroy(),
    socket: join(dir, 'docker.sock'),
    version: '1.2.3',
    clock,
    log: silentLog,
  });
  const [socket, readOnlySocket] = [join(dir, 'docker.sock'), join(dir, 'docker-ro.sock')];
  await api.listenLocally(readOnlySocket);
  t.after(async () => {
    await api.close();
    server.close();
    server.closeAllConnections();
    for (const one of atEngine) one.destroy();
    rmSync(dir, { recursive: true });
  });
  return { seen, socket, readOnlySocket, engine: `unix://${path}`, atEngine, close: () => api.close() };
}

/** Serves a node's end of the tunnels in front of the stage's engine. Returns the path of its socket. */
export async function tunnelEnd(
  t: Pick<TestContext, 'after'>,
  { engine: addr, socket }: Stage,
  isTasks: (containerId: string) => boolean,
): Promise<string> {
  const clock = new SystemClock();
  const engine = new EngineProxy(addr, clock);
  const volumes = new VolumeArchiveService(engine.client, { clock, random: new SystemRandom(), log: silentLog });
  const builtImages = new BuiltImageCleaner(engine.client, { clock, log: silentLog });
  const end = new NodeServer({
    calls: undefined,
    engine,
    volumes,
    findLogRedaction: () => undefined,
    isTaskContainer: isTasks,
    builtImages,
    clock,
    log: silentLog,
  });
  const server = createNetServer({ allowHalfOpen: true }, (stream) => end.serve(stream));
  const path = `${socket}.tunnel`;
  await new Promise<void>((resolve) => server.listen(path, resolve));
  t.after(() => {
    server.close();
    end.close();
    engine.close();
  });
  return path;
}

export interface Reply {
  status: number;
  headers: IncomingMessage['headers'];
  text: string;
}

/** Sends one request on a new connection. */
export async function ask(
  socketPath: string,
  line: string,
  { body, ...options }: RequestOptions & { body?: string | Buffer } = {},
): Promise<Reply> {
  const [method, path] = line.split(' ');
  const call = request({ socketPath, method, path, agent: false, ...options });
  const answered = new Promise<IncomingMessage>((resolve, reject) => call.on('response', resolve).on('error', reject));
  call.end(body);
  const answer = await answered;
  return { status: answer.statusCode ?? 0, headers: answer.headers, text: (await buffer(answer)).toString() };
}
