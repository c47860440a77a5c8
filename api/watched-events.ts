/**
 * Derives Docker events from a watch of the store. This is the fallback for a worker whose manager is too old to serve
 * the timeline (the cluster's event history).
 */
import { parseTime, type Clock, type Millis } from '../lib/clock.js';
import type { Call, ClusterReads } from '../model/cluster-api.js';
import {
  dockerEvent,
  faceOf,
  faceOfNode,
  faceOfService,
  type DockerEvent,
  type Face,
} from '../model/timeline/docker-events.js';
import type { WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { Config, Network, Node, Secret, Service } from '../proto/types.js';

/** The types of objects for which the cluster, not the engine, emits events. */
export const SWARM_TYPES: ReadonlySet<string> = new Set(['service', 'node', 'secret', 'config', 'network']);

interface Known extends Face {
  version: number;
  /** Time of the last change. */
  at: Millis;
}

export class WatchedEvents {
  readonly #clock: Clock;
  readonly #publish: (event: DockerEvent, at: Millis) => void;
  /** The cluster's objects as the last watch saw them. */
  #known: Map<string, Known> | undefined;

  constructor(clock: Clock, publish: (event: DockerEvent, at: Millis) => void) {
    this.#clock = clock;
    this.#publish = publish;
  }

  /** Publishes what has changed since the last watch, and then each further change. Resolves when the watch ends. */
  watch(cluster: ClusterReads, call: Call): Promise<void> {
    const request = { service_ids: [], nodes: false, kinds: [...SWARM_TYPES] };
    const before = this.#known;
    const present = new Map<string, Known>();
    let isPresent = true;
    const write = (message: WatchEventInput): boolean => {
      const now = knownOf(message);
      if (message.synced) {
        isPresent = false;
        this.#known = present;
        if (before) this.#catchUp(before, present);
      } else if (now && isPresent) present.set(keyOf(now), now);
      else if (now) this.#note(present, now, message.action === 'remove');
      return true;
    };
    return cluster.watch(request, call, { write, onDrain: () => undefined });
  }

  /** Drops the snapshots, so that the next watch publishes no catch-up events. */
  forget(): void {
    this.#known = undefined;
  }

  #catchUp(before: ReadonlyMap<string, Known>, present: ReadonlyMap<string, Known>): void {
    for (const [key, known] of before) if (!present.has(key)) this.#tellRemoval(known);
    const changed = [...present].filter(([key, { version }]) => before.get(key)?.version !== version);
    for (const [key, now] of changed.sort(([, a], [, b]) => a.version - b.version)) this.#tell(now, before.get(key));
  }

  #note(known: Map<string, Known>, now: Known, isRemoved: boolean): void {
    const key = keyOf(now);
    const old = known.get(key);
    if (isRemoved) known.delete(key);
    else known.set(key, now);
    if (isRemoved) this.#tellRemoval(now);
    else if (old?.version !== now.version) this.#tell(now, old);
  }

  #tell(now: Known, old: Known | undefined): void {
    this.#publish(dockerEvent(old ? 'update' : 'create', now, old), now.at);
  }
  #tellRemoval(known: Known): void {
    this.#publish(dockerEvent('remove', known), this.#clock.now());
  }
}

const keyOf = ({ type, id }: Known): string => `${type} ${id}`;

function knownOf({ service, node, secret, config, network }: WatchEventInput): Known | undefined {
  if (service) return dated(service as Service, faceOfService);
  if (node) return dated(node as Node, faceOfNode);
  const type = secret ? 'secret' : config ? 'config' : 'network';
  const object = (secret ?? config ?? network) as Secret | Config | Network | null | undefined;
  return object ? dated(object, (each) => faceOf(type, each)) : undefined;
}

function dated<Kind extends Service | Node | Secret | Config | Network>(
  object: Kind,
  face: (object: Kind) => Face,
): Known {
  return { ...face(object), version: object.version.index, at: parseTime(object.updated_at || object.created_at) };
}
