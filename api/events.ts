/** The cluster's changes as events of the Docker API. However many clients listen, the cluster is watched once. */
import { millisToNanos, parseTime, sleep, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { messageOf, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { Visit as AuditEvent } from '../proto/gen/swarm/v1/Visit.js';
import type { WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { Config, Network, Node, Secret, Service } from '../proto/types.js';
import type { ClusterReads } from '../model/cluster-api.js';
import { dockerUpdateState } from '../model/service/canary.js';

export interface ApiEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  scope: 'swarm';
  time: number;
  timeNano: number;
}

/** An event as clients receive it. All clients share the same bytes, however many have not read them yet. */
export interface Line {
  text: string;
  bytes: Buffer;
}

export const lineOf = (text: string): Line => ({ text, bytes: Buffer.from(`${text}\n`) });

export interface ToldEvent {
  event: ApiEvent;
  line: Line;
}

/** The parts of an object that its events show. */
interface Known {
  type: string;
  id: string;
  version: number;
  name: string;
  /** Time of the last change. */
  at: Millis;
  /** Attributes that events of an update show with their old and new value. */
  changing: Readonly<Record<string, string>>;
}

export const SWARM_TYPES: ReadonlySet<string> = new Set(['service', 'node', 'secret', 'config', 'network']);

export const TASK_TYPE = 'task';

/** Number of past events that clients can request. Docker keeps as many. */
const RECENT_MAX = 256;
const RETRY: Millis = 1_000;

export class EventFeed {
  readonly #reads: () => ClusterReads;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #listeners = new Set<(told: ToldEvent) => void>();
  /**
   * The cluster's objects at the last watch. Undefined before the first watch, and when this host could not read since.
   */
  #known: Map<string, Known> | undefined;
  readonly #recent: ToldEvent[] = [];
  #isClosed = false;
  /** Ends the present watch, and the pause after it. */
  #attempt = new AbortController();

  /** Watches from the start until it is closed, since clients also request past events. */
  constructor({ reads, clock, log }: { reads: () => ClusterReads; clock: Clock; log: Log }) {
    this.#reads = reads;
    this.#clock = clock;
    this.#log = log;
    void this.#run();
  }

  /** Returns the events between two times, as far as they are still kept. */
  between(since: Millis, until: Millis): ToldEvent[] {
    const [first, last] = [since, until].map(millisToNanos) as [number, number];
    return this.#recent.filter(({ event: { timeNano } }) => timeNano >= first && timeNano <= last);
  }

  /** Returns the containers in which users recently began this action through any manager, the latest first. */
  auditedContainers(action: string): string[] {
    const audited = this.#recent.filter(({ event }) => event.Type === TASK_TYPE && event.Action === action);
    return [...new Set(audited.map(({ event }) => event.Actor.ID).reverse())];
  }

  /** Calls the listener for each new event. */
  subscribe(listener: (told: ToldEvent) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Begins a new watch at once. It publishes what has changed since the last one. */
  watchAgain(): void {
    this.#attempt.abort(swarmError('CANCELLED', { why: 'the watch has ended' }));
  }

  close(): void {
    this.#isClosed = true;
    this.#listeners.clear();
    this.watchAgain();
  }

  /** Watches again after each end: this host's manager may stop and start, and may lose contact with the others. */
  async #run(): Promise<void> {
    while (!this.#isClosed) {
      this.#attempt = new AbortController();
      const { signal } = this.#attempt;
      try {
        await this.#watch(this.#source(), signal);
      } catch (error) {
        this.#log.debug({ reason: messageOf(error) }, 'cannot get events of the cluster now');
      }
      await Promise.allSettled([sleep(this.#clock, RETRY, signal)]);
    }
  }

  #source(): ClusterReads {
    try {
      return this.#reads();
    } catch (error) {
      this.#known = undefined; // the next manager may belong to another cluster
      throw error;
    }
  }

  async #watch(cluster: ClusterReads, signal: AbortSignal): Promise<void> {
    const request = { service_ids: [], nodes: false, kinds: [...SWARM_TYPES] };
    const before = this.#known;
    const present = new Map<string, Known>();
    let isPresent = true;
    const write = (message: WatchEventInput): boolean => {
      if (message.synced) {
        isPresent = false;
        this.#known = present;
        if (before) this.#catchUp(before, present);
        return true;
      }
      if (isPresent) {
        const now = knownOf(message);
        if (now) present.set(keyOf(now), now);
        return true;
      }
      // Lets pending promise callbacks run first, including the one that answers whoever made the change.
      process.nextTick(() => this.#note(present, message));
      return true;
    };
    const call = { caller: { kind: 'local' }, signal } as const;
    const forget = cluster.containers?.onAuditEvent((event) => this.#publishAudit(event));
    try {
      await cluster.watch(request, call, { write, onDrain: () => undefined });
    } finally {
      forget?.();
    }
  }

  /** Publishes what has changed since the last watch. */
  #catchUp(before: ReadonlyMap<string, Known>, present: ReadonlyMap<string, Known>): void {
    for (const [key, known] of before) if (!present.has(key)) this.#tell('remove', known);
    const changed = [...present].filter(([key, { version }]) => before.get(key)?.version !== version);
    for (const [key, now] of changed.sort(([, a], [, b]) => a.version - b.version)) {
      const old = before.get(key);
      this.#tell(old ? 'update' : 'create', now, old);
    }
  }

  #note(known: Map<string, Known>, message: WatchEventInput): void {
    const now = knownOf(message);
    if (!now) return;
    const isRemoved = message.action === 'remove';
    const key = keyOf(now);
    const old = known.get(key);
    if (isRemoved) known.delete(key);
    else known.set(key, now);
    if (isRemoved) this.#tell('remove', now);
    else if (old?.version !== now.version) this.#tell(old ? 'update' : 'create', now, old);
  }

  /**
   * Publishes that a user works in a task's container. Only clients that request events of tasks receive it,
   * since the others do not expect any.
   */
  audit(event: AuditEvent): void {
    this.#publishAudit(event);
    this.#reads().containers?.announce(event);
  }
  #publishAudit({ action, container_id: ID, attributes }: AuditEvent): void {
    this.#publish(TASK_TYPE, action, { ID, Attributes: attributes }, this.#clock.now());
  }

  #tell(action: 'create' | 'update' | 'remove', now: Known, old?: Known): void {
    const Attributes = { name: now.name, ...(old && changesOf(old, now)) };
    this.#publish(now.type, action, { ID: now.id, Attributes }, action === 'remove' ? this.#clock.now() : now.at);
  }

  #publish(type: string, action: string, actor: ApiEvent['Actor'], at: Millis): void {
    const event: ApiEvent = {
      Type: type,
      Action: action,
      Actor: actor,
      scope: 'swarm',
      time: Math.floor(at / 1000),
      timeNano: millisToNanos(at),
    };
    const told = { event, line: lineOf(JSON.stringify(event)) };
    this.#recent.push(told);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
    for (const listener of this.#listeners) listener(told);
  }
}

const keyOf = ({ type, id }: Known): string => `${type} ${id}`;

/**
 * Returns attributes such as "replicas.old" and "replicas.new". Leaves out attributes that
 * are new, except the update state.
 */
function changesOf(old: Known, now: Known): Record<string, string> {
  const changes = Object.entries(now.changing).flatMap(([key, value]) => {
    const was = old.changing[key];
    if (was === value || (was === undefined && key !== UPDATE_STATE)) return [];
    return [...(was === undefined ? [] : [[`${key}.old`, was] as const]), [`${key}.new`, value] as const];
  });
  return Object.fromEntries(changes);
}

const UPDATE_STATE = 'updatestate';

function knownOf({ service, node, secret, config, network }: WatchEventInput): Known | undefined {
  if (service) return ofService(service as Service);
  if (node) return ofNode(node as Node);
  if (secret) return named('secret', secret as Secret);
  if (config) return named('config', config as Config);
  return network ? named('network', network as Network) : undefined;
}

function named(type: string, object: Secret | Config | Network | Service): Known {
  const { id, version, spec, updated_at, created_at } = object;
  return { type, id, version: version.index, name: spec.name, changing: {}, at: parseTime(updated_at || created_at) };
}

function ofService(service: Service): Known {
  const { mode, task_template: template } = service.spec;
  const state = dockerUpdateState(service);
  const changing = {
    image: template.container_spec.image,
    ...(mode.replicated && { replicas: String(mode.replicated.replicas) }),
    ...(state && { [UPDATE_STATE]: state }),
  };
  return { ...named('service', service), changing };
}

function ofNode(node: Node): Known {
  const { id, version, spec, description, status, certificate, manager_status: manager } = node;
  const changing = {
    availability: spec.availability,
    role: certificate.role,
    state: status.state,
    ...(manager && { leader: String(manager.leader), reachability: manager.reachability }),
  };
  const at = parseTime(node.updated_at || node.created_at);
  return { type: 'node', id, version: version.index, name: spec.name || (description?.hostname ?? ''), changing, at };
}
