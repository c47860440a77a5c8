/** For tests: hosts in this process with daemons that can restart, over real sockets and real TLS on loopback ports. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Client } from '@grpc/grpc-js';
import { FakeEngine } from '../../agent/testing/fake-engine.js';
import { must } from '../../lib/assert.js';
import { SystemClock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, hasCode } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { freePort } from '../../lib/testing/free-port.js';
import { StretchedClock } from '../../lib/testing/stretched-clock.js';
import type { WebUiSettings } from '../../model/access/web-ui-flags.js';
import type { BackupResponse } from '../../proto/gen/swarm/v1/BackupResponse.js';
import type { JoinRequestInput } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { JoinResponse } from '../../proto/gen/swarm/v1/JoinResponse.js';
import type { RestoreResponse } from '../../proto/gen/swarm/v1/RestoreResponse.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { Control, LocalNode } from '../../proto/load.js';
import type { HostPort } from '../../proto/rpc/address.js';
import {
  connect,
  unary as call,
  type RpcRequest,
  type RpcResponse,
  type UnaryMethod,
  type UnaryOptions,
} from '../../proto/rpc/client.js';
import type { NodeRole, TaskState } from '../../proto/types.js';
import type { InterfaceAddress } from '../address/interfaces.js';
import { Daemon } from '../daemon.js';

const clock = new SystemClock();

/** The settings of a cluster that others join. These hosts have no networks, so a test of tunnels would time out. */
export const WITHOUT_TUNNELS = { network_encryption: 'off' } as const;

/** A host: a state directory and an engine in memory, on which daemons start and stop. */
export class Host {
  readonly dir: string;
  readonly engine = new FakeEngine({ clock });
  /** That of its daemons. */
  readonly clock = new StretchedClock();
  readonly #t: TestContext;
  #daemon: Daemon | undefined;
  #emptyEngine: Promise<string> | undefined;

  static async make(t: TestContext): Promise<Host> {
    return new Host(t, await mkdtemp(join(tmpdir(), 'swarmd-')));
  }
  private constructor(t: TestContext, dir: string) {
    this.#t = t;
    this.dir = dir;
    this.engine.images.set('busybox:latest', {});
    t.after(async () => {
      await this.stop();
      await rm(dir, { recursive: true });
    });
  }
  /** This host's addresses. */
  interfaces: readonly InterfaceAddress[] = [{ interface: 'lo', address: '127.0.0.1', internal: true }];
  /** host:port of its cluster port, after `init` or `joinAs`. */
  addr = '';
  /** By a part of the path. */
  engineAnswers: Record<string, unknown> = {};
  get socket(): string {
    return join(this.dir, 'swarm.sock');
  }
  get stateDir(): string {
    return join(this.dir, 'state');
  }
  get dockerSocket(): string {
    return join(this.dir, 'docker.sock');
  }
  /** `dockerApi`: also serves the Docker API, in front of an engine that has only `engineAnswers`. */
  async start({
    dockerApi = false,
    apiAt,
    page,
  }: { dockerApi?: boolean; apiAt?: HostPort; page?: WebUiSettings } = {}): Promise<this> {
    const sockets = {
      socket: this.dockerSocket,
      readOnlySocket: join(this.dir, 'read-only.sock'),
      ...(apiAt && { at: apiAt }),
    };
    this.#daemon = await Daemon.start({
      ...(dockerApi && { dockerApi: { ...sockets, engine: await (this.#emptyEngine ??= this.#serveEmptyEngine()) } }),
      page,
      stateDir: this.stateDir,
      tasksDir: join(this.stateDir, 'run'),
      allowed: [],
      commands: { run: () => Promise.resolve({ code: 0, stdout: '', stderr: '' }) },
      socketPath: this.socket,
      engine: this.engine,
      interfaces: () => this.interfaces,
      version: 'test',
      clock: this.clock,
      random: new SystemRandom(),
      log: silentLog,
      onFatal: (error) => {
        throw error;
      },
    });
    return this;
  }
  async stop(): Promise<void> {
    await this.#daemon?.stop();
    this.#daemon = undefined;
  }
  /** Clients of the local socket, which close at the end of the test. */
  get local() {
    return this.#closing(connect(LocalNode, { unix: this.socket }));
  }
  get control() {
    return this.#closing(connect(Control, { unix: this.socket }));
  }
  /** Founds a cluster. */
  async init() {
    this.addr = `127.0.0.1:${await freePort()}`;
    return unary(this.local, 'Init', { listen_addr: this.addr, advertise_addr: this.addr, spec: WITHOUT_TUNNELS });
  }
  /** Joins the cluster of `manager` with the token for `role`, on a new port. */
  async joinAs(role: NodeRole, manager: Host) {
    this.addr = `127.0.0.1:${await freePort()}`;
    const { root_ca } = await unary(manager.control, 'GetCluster', {});
    const token = must(root_ca, 'the root')[`${role}_join_token`];
    const addrs = { listen_addr: this.addr, advertise_addr: this.addr };
    return this.join(manager, { remote_addr: manager.addr, token, ...addrs });
  }
  /**
   * Joins the cluster of `manager`. On a busy machine, that can take longer than the daemon waits before it answers.
   * The daemon then continues in the background, and this method waits for the result.
   */
  async join(manager: Host, request: JoinRequestInput): Promise<Pick<JoinResponse, 'node_id' | 'role'>> {
    try {
      return await unary(this.local, 'Join', request);
    } catch (error) {
      if (!hasCode(error, 'JOIN_PENDING') && !hasCode(error, 'MANAGER_PENDING')) throw error;
    }
    const { node_id, role } = await this.status();
    await until(`the new ${role} is ready`, async () => {
      if (role === 'manager') return (await this.status()).manager?.voter === true;
      return (await unary(manager.control, 'GetNode', { ref: node_id })).status?.state === 'ready';
    });
    return { node_id, role };
  }
  status() {
    return unary(this.local, 'GetStatus', {});
  }
  /** Changes the role of node `id` through this host's manager. */
  async setRole(id: string, role: NodeRole): Promise<void> {
    const { version, spec } = await unary(this.control, 'GetNode', { ref: id });
    const request = { ref: id, version: must(version, 'version').index, spec: { ...spec, role } };
    await unary(this.control, 'UpdateNode', request);
  }
  /** Returns its address. */
  async #serveEmptyEngine(): Promise<string> {
    const path = join(this.dir, 'engine.sock');
    const server = createServer(({ url = '' }, response) => {
      const [, answer = []] = Object.entries(this.engineAnswers).find(([path]) => url.includes(path)) ?? [];
      response.end(JSON.stringify(answer));
    });
    await once(this.#closing(server).listen(path), 'listening');
    return `unix://${path}`;
  }
  #closing<C extends { close(): void }>(client: C): C {
    this.#t.after(() => client.close());
    return client;
  }
}

/** The ids of all containers on the host. */
export const containers = async (host: Host): Promise<string[]> =>
  (await host.engine.listContainers({})).map(({ id }) => id);

export async function backup(host: Pick<Host, 'local'>): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const { data } of host.local.Backup({}) as AsyncIterable<BackupResponse>) parts.push(data);
  return Buffer.concat(parts);
}

export function restore(host: Pick<Host, 'local' | 'addr'>, file: Buffer, unlock_key = ''): Promise<RestoreResponse> {
  return new Promise((resolve, reject) => {
    const call = host.local.Restore((error, response) =>
      error ? reject(error) : resolve(must(response, 'an answer')),
    );
    call.write({ options: { file: 'FILE', unlock_key, listen_addr: host.addr, advertise_addr: host.addr } });
    for (let at = 0; at < file.length; at += 1000) call.write({ data: file.subarray(at, at + 1000) });
    call.end();
  });
}

/** Resolves when exactly `count` tasks of all services are in this state and wanted. Returns their nodes by task. */
export function tasksIn(host: Host, state: TaskState, count: number): Promise<Map<string, string>> {
  return new Promise((resolve, reject) => {
    const found = new Map<string, string>();
    const call = host.control.Watch({ service_ids: [], nodes: false });
    call.on('data', ({ action, task }: WatchEvent) => {
      if (!task) return;
      const fits = action !== 'remove' && task.status?.state === state && task.desired_state === 'running';
      if (fits) found.set(task.id, task.node_id);
      else found.delete(task.id);
      if (found.size !== count) return;
      call.on('error', () => undefined); // our own cancellation
      call.cancel();
      resolve(found);
    });
    call.once('error', reject);
  });
}

export const web = (replicas: number) => ({
  spec: {
    name: 'web',
    mode: { replicated: { replicas } },
    task_template: { container_spec: { image: 'busybox:latest', command: ['sleep', '1000'] } },
  },
});

/** Only ends what hangs: a busy machine is slow, not wrong. */
const PATIENCE: Millis = 300_000;

/** Calls `client.method(request)` with a timeout that suits a busy machine. */
export function unary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  options: UnaryOptions = {},
): Promise<RpcResponse<C, M>> {
  return call(client, method, request, { timeoutMs: PATIENCE, ...options });
}

/** Polls until `condition` holds. If it never does, the error contains what it threw last. */
export async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadline = clock.monotonic() + PATIENCE;
  for (;;) {
    const why = await condition().then(
      (holds) => (holds ? undefined : 'not so'),
      (error: unknown) => getErrorMessage(error),
    );
    if (why === undefined) return;
    if (clock.monotonic() > deadline) throw new Error(`in vain: ${what}: ${why}`);
    await new Promise<void>((resolve) => clock.after(20, resolve));
  }
}
