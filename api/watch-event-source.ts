/**
 * Derives Docker events from a watch of the cluster's objects (Control.Watch). This is the fallback for a worker whose
 * manager is too old to serve the timeline.
 */
import { parseTime, type Clock, type Millis } from '../lib/clock.js';
import type { ClusterCall, ClusterReads } from '../model/cluster-api.js';
import {
  buildDockerEvent,
  toEventView,
  toNodeEventView,
  toServiceEventView,
  type DockerEvent,
  type EventObjectView,
} from '../model/timeline/docker-events.js';
import type { WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { Config, Network, Node, Secret, Service } from '../proto/types.js';

/** The types of objects for which the cluster, not the engine, emits events. */
export const SWARM_TYPES: ReadonlySet<string> = new Set(['service', 'node', 'secret', 'config', 'network']);

interface ObjectSnapshot extends EventObjectView {
  version: number;
  /** Time of the last change. */
  changedAt: Millis;
}

export class WatchEventSource {
  readonly #clock: Clock;
  readonly #publish: (event: DockerEvent, at: Millis) => void;
  /**
   * The cluster's objects as the last watch saw them, keyed by type and id. Undefined before the first watch, and after
   * `reset`.
   */
  #snapshots: Map<string, ObjectSnapshot> | undefined;

  constructor(clock: Clock, publish: (event: DockerEvent, at: Millis) => void) {
    this.#clock = clock;
    this.#publish = publish;
  }

  /**
   * Publishes what has changed since the last watch, and then each further change. A watch first sends all existing
   * objects, and then a message with `synced`. Resolves when the watch ends.
   */
  watch(cluster: ClusterReads, call: ClusterCall): Promise<void> {
    const request = { service_ids: [], nodes: false, kinds: [...SWARM_TYPES] };
    const previous = this.#snapshots;
    const current = new Map<string, ObjectSnapshot>();
    let isInitialSync = true;
    const write = (message: WatchEventInput): boolean => {
      const snapshot = toSnapshot(message);
      if (message.synced) {
        isInitialSync = false;
        this.#snapshots = current;
        if (previous) this.#catchUp(previous, current);
      } else if (snapshot && isInitialSync) current.set(getKey(snapshot), snapshot);
      else if (snapshot) this.#applyChange(current, snapshot, message.action === 'remove');
      return true;
    };
    return cluster.watch(request, call, { write, onDrain: () => undefined });
  }

  /** Drops the snapshots, so that the next watch publishes no catch-up events. */
  reset(): void {
    this.#snapshots = undefined;
  }

  #catchUp(previous: ReadonlyMap<string, ObjectSnapshot>, current: ReadonlyMap<string, ObjectSnapshot>): void {
    for (const [key, snapshot] of previous) if (!current.has(key)) this.#publishRemoval(snapshot);
    const changed = [...current].filter(([key, { version }]) => previous.get(key)?.version !== version);
    for (const [key, snapshot] of changed.sort(([, a], [, b]) => a.version - b.version))
      this.#publishChange(snapshot, previous.get(key));
  }

  #applyChange(snapshots: Map<string, ObjectSnapshot>, snapshot: ObjectSnapshot, isRemoved: boolean): void {
    const key = getKey(snapshot);
    const old = snapshots.get(key);
    if (isRemoved) snapshots.delete(key);
    else snapshots.set(key, snapshot);
    if (isRemoved) this.#publishRemoval(snapshot);
    else if (old?.version !== snapshot.version) this.#publishChange(snapshot, old);
  }

  #publishChange(snapshot: ObjectSnapshot, old: ObjectSnapshot | undefined): void {
    this.#publish(buildDockerEvent(old ? 'update' : 'create', snapshot, old), snapshot.changedAt);
  }
  #publishRemoval(snapshot: ObjectSnapshot): void {
    this.#publish(buildDockerEvent('remove', snapshot), this.#clock.now());
  }
}

const getKey = ({ type, id }: ObjectSnapshot): string => `${type} ${id}`;

function toSnapshot({ service, node, secret, config, network }: WatchEventInput): ObjectSnapshot | undefined {
  if (service) return buildSnapshot(service as Service, toServiceEventView);
  if (node) return buildSnapshot(node as Node, toNodeEventView);
  const type = secret ? 'secret' : config ? 'config' : 'network';
  const object = (secret ?? config ?? network) as Secret | Config | Network | null | undefined;
  return object ? buildSnapshot(object, (item) => toEventView(type, item)) : undefined;
}

function buildSnapshot<Kind extends Service | Node | Secret | Config | Network>(
  object: Kind,
  summarize: (object: Kind) => EventObjectView,
): ObjectSnapshot {
  return {
    ...summarize(object),
    version: object.version.index,
    changedAt: parseTime(object.updated_at || object.created_at),
  };
}
