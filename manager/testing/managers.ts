/** For tests: managers of one cluster in this process, each with its own log, over real TLS on loopback ports. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { DAY, SystemClock, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog, type Log } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { freePort } from '../../lib/testing/free-port.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import { makeNode } from '../../proto/objects.js';
import { connect, unary } from '../../proto/rpc/client.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { createTlsTransport } from '../../proto/rpc/transport.js';
import type { Cluster, Node, NodeState } from '../../proto/types.js';
import { testCipher } from '../../raft/testing/cipher.js';
import { createCluster, getClusterRoot } from '../access/ca/cluster.js';
import { issueForSelf } from '../access/ca/sign.js';
import { createLevelDisk } from '../cluster/members/disk.js';
import { Manager } from '../manager.js';
import type { ManagerStart } from '../options.js';
import type { ImageRegistry } from '../services/images/digests.js';
import type { StoreChange } from '../store/types.js';
import { forge } from './ca.js';

const clock = new SystemClock();
const random = new SystemRandom();

/** A registry that does not answer. */
const noRegistry: ImageRegistry = {
  distribution: (image) => Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: 'no registry answers' })),
};

/** One host that can be a manager. The cluster's seed stores its node as a manager that has not joined yet. */
export class TestHost {
  readonly id: string;
  readonly addr: string;
  readonly identity: LiveIdentity;
  readonly control: ControlClient;
  readonly dir: string;
  /** The clock that the next start uses. */
  clock: Clock = clock;
  readonly #log: Log;
  readonly #via: () => readonly string[];
  #manager: Manager | undefined;
  /** Resolves when the manager reports that it is no longer a member. */
  expelled!: Promise<void>;

  constructor(options: { addr: string; identity: LiveIdentity; dir: string; via: () => readonly string[]; log: Log }) {
    this.id = options.identity.current.nodeId;
    this.addr = options.addr;
    this.identity = options.identity;
    this.dir = join(options.dir, this.id);
    this.#log = options.log;
    this.#via = options.via;
    this.control = connect(Control, { addr: this.addr, identity: this.identity });
  }
  get manager(): Manager {
    return must(this.#manager, `the manager of ${this.id}`);
  }
  async start(
    start: ManagerStart = { kind: 'resume', via: this.#via },
    advertiseAddr = this.addr,
    signal?: AbortSignal,
  ): Promise<void> {
    let onRemoved = (): void => undefined;
    this.expelled = new Promise((resolve) => (onRemoved = resolve));
    const cipher = testCipher();
    const surroundings = { clock: this.clock, random, log: this.#log };
    this.#manager = await Manager.open({
      ...surroundings,
      disk: createLevelDisk({ ...surroundings, dir: this.dir, filesetsFolder: join(this.dir, 'filesets'), cipher }),
      transport: createTlsTransport({ ...surroundings, identity: this.identity, listenAddr: this.addr }),
      keys: { cipher, lockWith: () => Promise.resolve(false) },
      advertiseAddr,
      onFatal: (error) => {
        throw error;
      },
      onRemoved,
      onRoots: () => undefined,
      start,
      registry: noRegistry,
      ...(signal && { signal }),
    });
  }
  async stop(): Promise<void> {
    await this.#manager?.close();
    this.#manager = undefined;
  }
  /** Removes the log, as a node does when it becomes a worker. */
  wipe(): Promise<void> {
    return rm(this.dir, { recursive: true });
  }
  close(): void {
    this.control.close();
  }

  async node(id: string): Promise<Node> {
    return (await unary(this.control, 'GetNode', { ref: id })) as Node;
  }
  /** Asks this manager to change the role of node `id`. */
  async setRole(id: string, role: 'worker' | 'manager', force = false): Promise<void> {
    const { version, spec } = await this.node(id);
    await unary(this.control, 'UpdateNode', { ref: id, version: version.index, spec: { ...spec, role }, force });
  }
}

/**
 * Starts the first host, which founds the cluster. The other hosts only have a certificate yet. No agent runs, so a
 * plan waits in vain for the answers of each node whose `state` is `ready`.
 */
export async function startCluster(
  t: TestContext,
  ids: readonly string[],
  log: Log = silentLog,
  state: NodeState = 'ready',
): Promise<TestHost[]> {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-managers-'));
  const cluster = await createCluster({ spec: {}, now: clock.now(), random });
  const hosts: TestHost[] = [];
  for (const id of ids) {
    const addr = await freeAddr();
    const identity = new LiveIdentity(
      hosts.length === 0
        ? await issueForSelf({ cluster, nodeId: id, now: clock.now(), random })
        : await issued(cluster, id),
    );
    const via = (): string[] => hosts.map((host) => host.addr).filter((other) => other !== addr);
    hosts.push(new TestHost({ addr, identity, dir, via, log }));
  }
  t.after(async () => {
    for (const host of hosts) {
      host.close();
      await host.stop();
    }
    await rm(dir, { recursive: true });
  });
  const seed: StoreChange[] = [
    { action: 'create', kind: 'cluster', object: cluster },
    ...hosts.map(({ id }): StoreChange => {
      const node = makeNode({ id, spec: { role: 'manager' }, status: { state } });
      return { action: 'create', kind: 'node', object: node };
    }),
  ];
  await hosts[0]?.start({ kind: 'found', seed });
  return hosts;
}

async function issued(cluster: Cluster, nodeId: string): ReturnType<typeof forge> {
  const subject = { nodeId, clusterId: cluster.id, role: 'manager' } as const;
  return forge(getClusterRoot(cluster), subject, { now: clock.now(), lifetime: DAY });
}

/**
 * Polls until `condition` holds, for states that no event reports. Fails with `what` after five minutes, when it must
 * be hanging: a busy machine is slow, not wrong.
 */
export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = clock.monotonic() + 300_000;
  while (!(await condition())) {
    if (clock.monotonic() > deadline) throw new Error(`in vain: ${what}`);
    await new Promise<void>((resolve) => clock.after(20, resolve));
  }
}

const freeAddr = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
