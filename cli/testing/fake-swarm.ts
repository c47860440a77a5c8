/**
 * A fake daemon for tests of commands: real gRPC over a local socket in its own folder, with objects in memory. New and
 * updated services run at once, unless a test changes that.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { must } from '../../lib/assert.js';
import { formatRfc3339, SystemClock, type Cancel, type Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { suggestWord } from '../../lib/suggestion.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import type { MissingLogs } from '../../proto/gen/swarm/v1/MissingLogs.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { ServiceLogsRequest } from '../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponseInput } from '../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { ExplainTaskResponseInput } from '../../proto/gen/swarm/v1/ExplainTaskResponse.js';
import type { PreviewResponseInput } from '../../proto/gen/swarm/v1/PreviewResponse.js';
import type { RebalanceResponseInput } from '../../proto/gen/swarm/v1/RebalanceResponse.js';
import type { ResolveImageResponseInput } from '../../proto/gen/swarm/v1/ResolveImageResponse.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import type { UpdateStatusInput } from '../../proto/gen/swarm/v1/UpdateStatus.js';
import type { TimelineRequest } from '../../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponseInput } from '../../proto/gen/swarm/v1/TimelineResponse.js';
import type { WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../../proto/gen/swarm/v1/WatchRequest.js';
import { Control, LocalNode } from '../../proto/load.js';
import { makeCluster, makeNode, makeService, makeServiceSpec, makeTask } from '../../proto/objects.js';
import { createRecoveryHandlers } from '../../proto/rpc/backup-service.js';
import { endWithError, unary } from '../../proto/rpc/handlers.js';
import { RpcServer } from '../../proto/rpc/server.js';
import type { Node, NodeSpec, Service, ServiceSpec, Task } from '../../proto/types.js';
import type { Io } from '../app.js';
import type { Terminal } from '../terminal.js';
import { run } from '../program.js';
import { FakeNetworks } from './fake-networks.js';
import { FakePayloads, hasLabels } from './fake-payloads.js';
import { withListStreams } from './list-streams.js';

export const NOW = Date.UTC(2026, 0, 1, 12);

/** A clock that always shows the same time, and fires timers at once. */
class EagerClock extends SystemClock {
  override now(): Millis {
    return NOW;
  }
  override after(_ms: Millis, fn: () => void): Cancel {
    return super.after(0, fn);
  }
}

export interface Result {
  code: number;
  out: string;
  err: string;
}

/** Simulates a machine without files, unless a test provides some. */
function noSuchFile(path: string): never {
  throw swarmError('FILE_UNREADABLE', { path, detail: 'no such file' }, { cause: { code: 'ENOENT' } });
}

const newServer = (): RpcServer => new RpcServer({ clock: new SystemClock(), log: silentLog });

type Handlers = Record<string, (request: never) => object>;
type WatchCall = ServerWritableStream<WatchRequest, WatchEventInput>;

/**
 * The fake keeps none of these records. Nothing in it would carry out a revision, so it takes no stack as one, and the
 * command applies each change itself. `liveSwarm` has the real managers.
 */
const UNKEPT_RECORDS: Handlers = {
  ListVolumes: () => ({}),
  ListBackupTargets: () => ({}),
  ListServiceRevisions: () => ({}),
  ListStackRevisions: () => ({}),
  ListStackVariables: () => ({}),
  ListStackBackups: () => ({}),
  ListStackFollows: () => ({}),
  GetStackDefinition: () => ({}),
  GetRevisionNeeds: () => ({}),
  DeployStack: ({ stack }: { stack: string }) => {
    throw swarmError('STACK_TOO_LARGE', { stack, bytes: 1, limit: 0 });
  },
};

/** Left out of results, since it is about the fake, and not about the command under test. */
const NO_REVISION_WARNING = /^Warning: this deploy has no revision.*the limit is 0\..*\n/m;

export class FakeSwarm {
  readonly dir: string;
  readonly requests: { method: string; request: object }[] = [];
  readonly services = new Map<string, Service>();
  readonly tasks = new Map<string, Task>();
  readonly nodes = new Map<string, Node>();
  cluster = makeCluster({
    id: 'c1',
    feature_level: FEATURE_LEVEL,
    version: { index: 7 },
    root_ca: { worker_join_token: 'SWMTKN-1-d-w', manager_join_token: 'SWMTKN-1-d-m' },
  });
  /** The root of the certificates for the Docker API. */
  apiRoot = 'a root';
  /** The state that a service's new tasks get. */
  runs: (spec: ServiceSpec) => TaskInput = () => ({ status: { state: 'running' } });
  /** The node after it was promoted or demoted. */
  takesRole: (node: Node) => Node = (node) => {
    const status = { reachability: 'reachable', addr: '10.0.0.9:2377' } as const;
    return makeNode({ ...node, manager_status: node.spec.role === 'manager' ? status : null });
  };
  readonly payloads = new FakePayloads();
  readonly networks = new FakeNetworks(() => this.services.values());
  /** The answer of a registry. By default, none answers. */
  resolves: (image: string) => ResolveImageResponseInput = (image) => ({ image });
  /** The answer to `Rebalance`. */
  rebalances: RebalanceResponseInput = {};
  /** The answer to `Preview`. */
  previews: PreviewResponseInput = {};
  refusesPreview: SwarmError | undefined;
  refusesRemoval: SwarmError | undefined;
  explains: (ref: string) => ExplainTaskResponseInput = () => ({});
  /** The state that this host's daemon reports. */
  state: 'active' | 'locked' | 'inactive' = 'active';
  /** The error that this node reports. */
  error = '';
  role: 'manager' | 'worker' = 'manager';
  /** Why this host's manager no longer answers requests about nodes. */
  managerGone: SwarmError | undefined;
  unlockKey = '';
  /** The notice that `swarm leave --force` shows. */
  leaveNotice = '';
  /** Of `leave`, `restore` and `init`. */
  dataWarnings: string[] = [];
  /** Whether this host is already in the cluster that it joins. */
  isMember = false;
  logs: ServiceLogsResponseInput[] = [];
  timeline: (request: TimelineRequest) => TimelineResponseInput = () => ({});
  search: (request: SearchLogsRequest) => SearchLogsResponseInput[] = () => [];
  /** The nodes that do not confirm a purge. */
  unpurged: MissingLogs[] = [];
  /** The error that ends a stream of logs after `logs`. */
  breaksLogs: SwarmError | undefined;
  /** What `Init` returns with --force-new-cluster. */
  formerManagers: string[] = [];
  /** The addresses where the nodes of a backup look for managers. */
  knownAddrs = ['10.0.0.1:2377'];
  isSameNode = false;
  /** The file that `Backup` sends, or undefined if this host is not a manager. */
  backup: Buffer | undefined;
  /** Called with each watch once it has received the current state. */
  onWatch: (call: WatchCall) => void = () => undefined;
  /** Returns the reason if the next watch is refused. */
  refusesWatch: () => SwarmError | undefined = () => undefined;
  /** Called with a service right before a command updates it. */
  beforeUpdate: (service: Service) => void = () => undefined;
  /** Called before a request is carried out, and before it is answered. An error that they throw becomes the answer. */
  onRequest: (method: string) => Promise<void> | void = () => undefined;
  onAnswer: (method: string) => Promise<void> | void = () => undefined;
  /** Simulates Ctrl-C for the running command. */
  interrupt: () => void = () => undefined;
  #server = newServer();
  #docker: Server | undefined;
  readonly #watches = new Set<WatchCall>();
  #index = 100;
  #own: Handlers = {};

  private constructor(dir: string) {
    this.dir = dir;
    this.nodes.set(
      'n1',
      makeNode({
        id: 'n1',
        status: { state: 'ready' },
        description: { hostname: 'host-1' },
        manager_status: { leader: true, addr: '10.0.0.1:2377' },
      }),
    );
  }

  /** `own`: a test's own handlers of Control, by method. */
  static async start(own: Handlers = {}): Promise<FakeSwarm> {
    const fake = new FakeSwarm(await mkdtemp(join(tmpdir(), 'swarm-cli-')));
    fake.#own = own;
    await fake.#listen();
    return fake;
  }
  /** Breaks all connections, and starts again with the same objects. */
  async restart(): Promise<void> {
    await this.#server.close({ graceMs: 0 });
    this.#server = newServer();
    await this.#listen();
  }
  /** Answers the Docker API until `stop`. */
  async serveDocker(answer: RequestListener): Promise<Server> {
    const server = (this.#docker = createServer(answer));
    await new Promise<void>((resolve) => server.listen(join(this.dir, 'docker.sock'), resolve));
    return server;
  }
  async stop(): Promise<void> {
    this.#docker?.closeAllConnections();
    this.#docker?.close();
    await this.#server.close({ graceMs: 0 });
    await rm(this.dir, { recursive: true });
  }
  #listen(): Promise<void> {
    this.#serve();
    return this.#server.listenUnix(join(this.dir, 'swarm.sock'));
  }
  get host(): string {
    return `unix://${join(this.dir, 'swarm.sock')}`;
  }

  /** Returns the environment of a command. */
  io(more: Partial<Io> = {}): Io {
    return {
      out: () => undefined,
      drained: () => Promise.resolve(),
      err: () => undefined,
      env: { SWARM_HOST: this.host, PATH: this.dir },
      cwd: this.dir,
      clock: new EagerClock(),
      random: new SeededRandom(1),
      readFile: noSuchFile,
      readBytes: noSuchFile,
      isFolder: noSuchFile,
      readStdin: () => Promise.resolve(''),
      readStdinBytes: () => Promise.resolve(new Uint8Array()),
      runHelper: (program) => Promise.resolve({ code: undefined, output: `spawn ${program} ENOENT` }),
      readSecret: () => Promise.resolve(''),
      readLine: () => Promise.resolve(''),
      onInterrupt: (listener) => {
        this.interrupt = listener;
        return () => (this.interrupt = () => undefined);
      },
      onStop: (listener) => this.io().onInterrupt(listener),
      terminal: () => Promise.resolve(must<Terminal>(undefined, 'a terminal')),
      // The notice comes by real time, so a busy machine would add it to the output.
      timeouts: { noticeMs: 3_600_000 },
      version: '1.2.3',
      swarmd: ['false'],
      trialManager: [process.execPath, fileURLToPath(new URL('../../node/trial.js', import.meta.url))],
      checkHost: () => Promise.resolve([]),
      ...more,
    };
  }

  /** Runs `swarm` with these arguments to its end. */
  async swarm(argv: string[], more: Partial<Io> = {}): Promise<Result> {
    const out: Uint8Array[] = [];
    let err = '';
    const io = this.io({
      out: (data) => out.push(Buffer.from(data)),
      err: (data) => (err += Buffer.from(data).toString()),
      ...more,
    });
    const code = await run(argv, io);
    return { code, out: Buffer.concat(out).toString(), err: err.replace(NO_REVISION_WARNING, '') };
  }

  sent(method: string): object[] {
    return this.requests.filter((each) => each.method === method).map(({ request }) => request);
  }

  /** Stores a service and its tasks, and sends them to the watches. */
  put(spec: ServiceSpec, before?: Service, update_status: UpdateStatusInput | null = null): Service {
    const index = ++this.#index;
    const id = before?.id ?? `${spec.name}-id`.padEnd(25, '0');
    const service = makeService({
      id,
      spec,
      version: { index },
      spec_version: { index },
      previous_spec: before?.spec ?? null,
      update_status,
      job_status: spec.mode.replicated_job ? { job_iteration: { index } } : null,
    });
    this.services.set(id, service);
    this.tell({ action: before ? 'update' : 'create', service });
    for (const task of this.tasks.values()) if (task.service_id === id) this.#drop(task);
    const { replicated, replicated_job: job } = spec.mode;
    for (let slot = 1; slot <= (replicated?.replicas ?? job?.total_completions ?? 0); slot++) {
      const made = {
        slot,
        service_id: id,
        service_name: spec.name,
        node_id: 'n1',
        spec: spec.task_template,
        spec_version: { index },
        job_iteration: job ? { index } : null,
      };
      const task = makeTask({
        id: `t${slot}${id}`,
        desired_state: 'running',
        created_at: formatRfc3339(NOW),
        ...made,
        ...this.runs(spec),
      });
      this.tasks.set(task.id, task);
      this.tell({ action: 'create', task });
    }
    return service;
  }
  tell(event: WatchEventInput): void {
    for (const call of this.#watches) call.write(event);
  }

  #drop(task: Task): void {
    this.tasks.delete(task.id);
    this.tell({ action: 'remove', task });
  }
  #find(ref: string): Service {
    const found = this.services.get(ref) ?? [...this.services.values()].find(({ spec }) => spec.name === ref);
    if (found) return found;
    const names = [...this.services.values()].map(({ spec }) => spec.name);
    throw swarmError('NOT_FOUND', { kind: 'service', ref }, { suggestion: suggestWord(ref, names) });
  }
  #node(ref: string): Node {
    const found = this.nodes.get(ref);
    if (!found) throw swarmError('NOT_FOUND', { kind: 'node', ref });
    return found;
  }

  #serve(): void {
    const noted = <Q extends object, A extends object>(method: string, handle: (request: Q) => A) =>
      unary<Q, A>(async (request) => {
        this.requests.push({ method, request });
        await this.onRequest(method);
        const answer = handle(request);
        await this.onAnswer(method);
        return answer;
      });
    const others = { ...UNKEPT_RECORDS, ...this.payloads.handlers(), ...this.networks.handlers() };
    const notedOthers = Object.entries({ ...others, ...this.#own }).map(([method, handle]) => [
      method,
      noted(method, handle),
    ]);
    this.#server.addService(
      Control.service,
      withListStreams({
        ...(Object.fromEntries(notedOthers) as Record<string, ReturnType<typeof noted>>),
        ResolveImage: noted('ResolveImage', ({ image }: { image: string }) => this.resolves(image)),
        Rebalance: noted('Rebalance', () => this.rebalances),
        Preview: noted('Preview', () => {
          if (this.refusesPreview) throw this.refusesPreview;
          return this.previews;
        }),
        ExplainTask: noted('ExplainTask', ({ ref }: { ref: string }) => this.explains(ref)),
        GetCluster: noted('GetCluster', () => this.cluster),
        UpdateCluster: noted('UpdateCluster', () => this.cluster),
        AddCertificate: noted('AddCertificate', () => ({
          grant: { id: 'g1', until: '2026-01-31T12:00:00.000Z' },
          certificate: Buffer.from('a certificate'),
          root: Buffer.from(this.apiRoot),
        })),
        IssueRecoveryKey: noted('IssueRecoveryKey', () => ({ recovery_key: 'SWMREC-1-key', cluster_id: 'c1' })),
        GetUnlockKey: noted('GetUnlockKey', () => ({ unlock_key: this.unlockKey })),
        ListNodes: noted('ListNodes', () => ({ nodes: [...this.nodes.values()] })),
        GetNode: noted('GetNode', ({ ref }: { ref: string }) => {
          if (this.managerGone) throw this.managerGone;
          return this.#node(ref);
        }),
        UpdateNode: noted('UpdateNode', ({ ref, spec }: { ref: string; spec: NodeSpec }) => {
          const before = this.#node(ref);
          const node = makeNode({ ...before, spec });
          this.nodes.set(ref, spec.role === before.spec.role ? node : this.takesRole(node));
          return node;
        }),
        RemoveNode: noted('RemoveNode', ({ ref }: { ref: string }) => (this.#node(ref), {})),
        CreateService: noted('CreateService', ({ spec }: { spec: object }) => this.put(makeServiceSpec(spec))),
        ListServices: noted('ListServices', ({ filters }: ListRequest) => ({
          services: [...this.services.values()]
            .filter(({ spec }) => hasLabels(spec.labels, filters['label']?.values))
            .map((service) => ({ service, running_tasks: 1, desired_tasks: 1 })),
        })),
        GetService: noted('GetService', ({ ref }: { ref: string }) => this.#find(ref)),
        UpdateService: noted(
          'UpdateService',
          ({ ref, version, spec, rollback }: { ref: string; version: number; spec: object; rollback: boolean }) => {
            const stored = this.#find(ref);
            this.beforeUpdate(stored);
            const { id, version: now } = this.#find(ref);
            if (now.index !== version)
              throw swarmError('OUT_OF_DATE', { kind: 'service', id, stored: now.index, expected: version });
            if (!rollback) return this.put(makeServiceSpec(spec), stored);
            if (!stored.previous_spec) throw swarmError('NO_PREVIOUS_SPEC', { name: stored.spec.name });
            return this.put(stored.previous_spec, stored, {
              state: 'rollback_completed',
              message: 'rollback completed',
            });
          },
        ),
        SetStopped: noted('SetStopped', ({ refs, stopped }: { refs: string[]; stopped: boolean }) => {
          for (const ref of refs) this.services.set(ref, { ...this.#find(ref), stopped });
          return {};
        }),
        RemoveService: noted('RemoveService', ({ ref }: { ref: string }) => {
          if (this.refusesRemoval) throw this.refusesRemoval;
          const service = this.#find(ref);
          this.services.delete(service.id);
          this.tell({ action: 'remove', service });
          for (const task of this.tasks.values()) if (task.service_id === service.id) this.#drop(task);
          return {};
        }),
        ListTasks: noted('ListTasks', () => ({ tasks: [...this.tasks.values()] })),
        GetTask: noted('GetTask', ({ ref }: { ref: string }) => {
          const task = this.tasks.get(ref);
          if (!task) throw swarmError('NOT_FOUND', { kind: 'task', ref });
          return task;
        }),
        Timeline: (call: ServerWritableStream<TimelineRequest, TimelineResponseInput>) => {
          call.write({ ...this.timeline(call.request), synced: true });
          call.end();
        },
        Watch: (call: WatchCall) => this.#watch(call),
        SearchLogs: (call: ServerWritableStream<SearchLogsRequest, SearchLogsResponseInput>) => {
          this.requests.push({ method: 'SearchLogs', request: call.request });
          for (const response of this.search(call.request)) call.write(response);
          call.end();
        },
        PurgeLogs: noted('PurgeLogs', () => ({ pending: this.unpurged })),
        ServiceLogs: (call: ServerWritableStream<ServiceLogsRequest, ServiceLogsResponseInput>) => {
          this.requests.push({ method: 'ServiceLogs', request: call.request });
          for (const response of this.logs) call.write(response);
          if (this.breaksLogs) endWithError(call, this.breaksLogs);
          else call.end();
        },
      }),
    );
    this.#server.addService(LocalNode.service, {
      GetStatus: noted('GetStatus', () => ({
        state: this.state,
        error: this.error,
        node_id: 'n1',
        role: this.role,
        version: '1.2.4',
        advertise_addr: '10.0.0.1:2377',
        managers: ['10.0.0.1:2377'],
        manager: this.role === 'manager' ? { leader: true, quorum: true, voter: true, managers: 1 } : null,
      })),
      Init: noted('Init', () => ({
        node_id: 'n1',
        worker_join_token: 'SWMTKN-1-d-w',
        manager_join_token: 'm',
        advertise_addr: '10.0.0.1:2377',
        former_managers: this.formerManagers,
        warnings: this.dataWarnings,
        unlock_key: this.unlockKey,
      })),
      Unlock: noted('Unlock', () => ({})),
      Join: noted('Join', () => ({ node_id: 'n1', role: 'worker', known_already: this.isMember })),
      ...createRecoveryHandlers({
        backup: async () => {
          if (!this.backup) throw swarmError('NOT_A_MANAGER', {});
          return Promise.resolve([this.backup]);
        },
        restore: async (options, file) => {
          this.requests.push({ method: 'Restore', request: { options, file } });
          const former = { former_managers: ['h1 (10.0.0.1:2377)'], known_addrs: this.knownAddrs };
          return Promise.resolve({
            node_id: 'n9',
            advertise_addr: '10.0.0.9:2377',
            same_node: this.isSameNode,
            ...former,
            warnings: this.dataWarnings,
          });
        },
      }),
      Leave: noted('Leave', ({ force }: { force: boolean }) => {
        if (!force) throw swarmError('LAST_MANAGER', {});
        return { notice: this.leaveNotice, warnings: this.dataWarnings };
      }),
    });
  }

  #watch(call: WatchCall): void {
    this.requests.push({ method: 'Watch', request: call.request });
    const refusal = this.refusesWatch();
    if (refusal) return endWithError(call, refusal);
    for (const node of this.nodes.values()) call.write({ action: 'create', node });
    for (const service of this.services.values()) call.write({ action: 'create', service });
    for (const task of this.tasks.values()) call.write({ action: 'create', task });
    call.write({ synced: { index: this.#index } });
    this.#watches.add(call);
    call.once('cancelled', () => this.#watches.delete(call));
    this.onWatch(call);
  }
}

/** Ends a watch like a manager that cannot continue it. */
export function breakWatch(call: WatchCall): void {
  endWithError(call, swarmError('WATCH_RENEWED', { why: 'this manager was given the whole state anew' }));
}
