/** Where a node's proxy and kernel send a connection, by the records that its daemon last had. */
import type { SiteAddress } from '../../../history/backend.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { selectBackends, type NetworkRecords } from '../../../model/network/facts.js';
import type { NetworkEndpoint } from '../../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Inbox } from '../host/inbox.js';
import type { Surroundings } from '../surroundings.js';
import type { Containers, RunningContainer } from './containers.js';

/** For how long the proxy tries to connect to a task. */
const CONNECT_TIME: Millis = 10_000;
const POLL: Millis = 200;

/** The proxy and the kernel outlive the daemon, but not a boot or a `leave`. */
interface NodeState {
  readonly kernel: Host['kernel'];
  inbox?: Inbox | undefined;
  records?: NetworkRecords | undefined;
  /** When each routed service last had a target, or else got its route. */
  readonly servedAt: Map<string, Millis>;
  /** When each wait for another service began, by "ID NAME". */
  waitStarts: ReadonlyMap<string, Millis>;
}

export class Routing {
  readonly #cluster: Cluster;
  readonly #containers: Containers;
  readonly #around: Surroundings;
  readonly #states = new Map<Host, NodeState>();

  constructor(cluster: Cluster, containers: Containers, around: Surroundings) {
    this.#cluster = cluster;
    this.#containers = containers;
    this.#around = around;
  }

  /** Call it often, so that a daemon's records are known before it ends. */
  refresh(): void {
    for (const host of this.#cluster.hosts) this.#getState(host);
  }

  /** Returns the task that gets a visitor's request, or else the status of the failure. 0: no connection. */
  async route(host: Host, address: SiteAddress): Promise<RunningContainer | number> {
    const { clock } = this.#around;
    if ('port' in address) return this.#findPublished(host, address.port) ?? 0;
    for (let connecting = 0; ; await sleep(clock, POLL)) {
      const { inbox, servedAt, waitStarts } = this.#getState(host);
      if (!inbox || inbox.routes.size === 0) return 0;
      const service = [...inbox.routes.values()].find(({ routes }) =>
        routes.some((it) => it.host === address.hostname),
      );
      if (!service) return 404;
      const canHold = !service.routes.some(({ hold_off }) => hold_off);
      const isRecent = (name: string): boolean =>
        clock.now() - (waitStarts.get(`${service.key} ${name}`) ?? 0) < limits.route_hold_ms;
      if (canHold && service.awaited_services.some(isRecent)) continue;
      const targets = [...inbox.targets.values()].filter(({ service_id }) => service_id === service.key);
      const tasks = targets.flatMap(({ key }) => this.#connect(host, key) ?? []);
      if (tasks.length > 0) return this.#around.dice.pick(tasks);
      const isHeld = service.expects_task && canHold;
      const hasWaited = clock.now() - (servedAt.get(service.key) ?? 0) >= limits.route_hold_ms;
      if (targets.length > 0 ? (connecting += POLL) > CONNECT_TIME : !isHeld || hasWaited) return 503;
    }
  }

  /** Returns the container that a connection from `client` to this name reaches. */
  resolve({ host, run }: RunningContainer, name: string): RunningContainer | undefined {
    const { records } = this.#getState(host);
    const [, slot = '', key = ''] = /^(\d+\.tasks\.)?(.*)$/.exec(name) ?? [];
    const stack = run.service.slice(0, run.service.indexOf('_'));
    const service = [...(records?.services.values() ?? [])].find((each) => each.name === `${stack}_${key}`);
    const endpoints = [...(records?.endpoints.values() ?? [])].filter((endpoint) =>
      service && slot === ''
        ? endpoint.service_id === service.service_id && endpoint.network_id === service.network_id
        : endpoint.stack === stack && endpoint.lasting_names.includes(name),
    );
    return this.#balance(host, endpoints);
  }

  #findPublished(host: Host, port: number): RunningContainer | undefined {
    const { records } = this.#getState(host);
    const serviceId = records?.ports.get(`tcp/${port}`)?.service_id;
    const endpoints = [...(records?.endpoints.values() ?? [])].filter(
      ({ service_id, network_id }) => service_id === serviceId && records?.networks.get(network_id)?.ingress,
    );
    return this.#balance(host, endpoints);
  }
  /** Unlike the proxy, the kernel tries no second task. */
  #balance(host: Host, endpoints: readonly NetworkEndpoint[]): RunningContainer | undefined {
    const backends = selectBackends(endpoints);
    return backends.length > 0 ? this.#connect(host, this.#around.dice.pick(backends).task_id) : undefined;
  }
  #connect(from: Host, taskId: string): RunningContainer | undefined {
    const task = this.#containers.running.find((each) => each.taskId === taskId && each.isListening);
    return task && !this.#cluster.network.isCut(from.ip, task.host.ip) ? task : undefined;
  }

  #getState(host: Host): NodeState {
    const { kernel, daemon } = host;
    const known = this.#states.get(host);
    const state: NodeState = known?.kernel === kernel ? known : { kernel, servedAt: new Map(), waitStarts: new Map() };
    this.#states.set(host, state);
    if (daemon?.inbox.session) Object.assign(state, { inbox: daemon.inbox, records: daemon.records ?? state.records });
    const served = new Set([...(state.inbox?.targets.values() ?? [])].map(({ service_id }) => service_id));
    for (const key of state.inbox?.routes.keys() ?? [])
      if (served.has(key) || !state.servedAt.has(key)) state.servedAt.set(key, this.#around.clock.now());
    const waits = [...(state.inbox?.routes.values() ?? [])].flatMap(({ key, awaited_services }) =>
      awaited_services.map((name) => `${key} ${name}`),
    );
    state.waitStarts = new Map(waits.map((wait) => [wait, state.waitStarts.get(wait) ?? this.#around.clock.now()]));
    return state;
  }
}
