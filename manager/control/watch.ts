/** Serves the `Watch` call, which streams the current objects and then every change of them. */
import { formatRfc3339, runAtEndOfTurn, sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { SLICE_ITEMS } from '../../lib/listing.js';
import type { StreamSink } from '../../model/cluster-api.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isVariableSecret } from '../../model/variables/names.js';
import type { WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../../proto/gen/swarm/v1/WatchRequest.js';
import type { Service, Task } from '../../proto/types.js';
import { redactService, redactTask, summarizeStackRevision, withoutData } from '../rules/objects/redact.js';
import { isPayloadListed, isPayloadRemoved, type PayloadObjectKind } from '../store/references.js';
import type { Store, StoreEvent, StoreView } from '../store/types.js';

export interface WatchSink extends StreamSink<WatchEventInput> {
  /** Ends the watch with `error`. */
  fail(error: Error): void;
}

/** An event with the unredacted service or task. Redaction makes a copy, so it is deferred until the event is sent. */
type QueuedEvent = Omit<WatchEventInput, 'service' | 'task'> & { service?: Service; task?: Task };

function redactEvent(event: QueuedEvent): WatchEventInput {
  if (event.service) return { ...event, service: redactService(event.service) };
  return event.task ? { ...event, task: redactTask(event.task) } : event;
}

interface WatchSource {
  store: Store;
  clock: Clock;
  /** The read barrier: resolves when this manager's store has applied everything that is committed. */
  barrier: () => Promise<void>;
}

/** Serves one watch until `signal` is aborted. Rejects if the watch fails before that. */
export async function serveWatch(
  { store, clock, barrier }: WatchSource,
  request: WatchRequest,
  sink: StreamSink<WatchEventInput>,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) return;
  const ended = new AbortController();
  const end = (): void => ended.abort(swarmError('CANCELLED', { why: 'the watch has ended' }));
  signal.addEventListener('abort', end, { once: true });
  const watchSink: WatchSink = {
    write: (event) => sink.write(event),
    onDrain: (listener) => sink.onDrain(listener),
    fail: (error) => ended.abort(error),
  };
  const stop = watchStore(store, request, watchSink, formatRfc3339(clock.now()));
  ended.signal.addEventListener('abort', stop, { once: true });
  try {
    await repeatBarrier(barrier, clock, ended.signal);
  } finally {
    stop();
    signal.removeEventListener('abort', end);
  }
}

/**
 * Sends the current state, then a `synced` event that marks its end, then every change, in log order and without a gap.
 * If a client falls limits.watch_queue_max events behind, its watch ends with LIMIT_REACHED. The client can then start
 * a new watch, and gets the current state. Returns a function that stops the watch.
 */
export function watchStore(store: Store, request: WatchRequest, sink: WatchSink, time = ''): () => void {
  const scope = getWatchScope(request);
  const queue: QueuedEvent[] = [
    ...listSnapshotEvents(store.view, scope),
    { synced: { index: store.view.index, time } },
  ];
  let isBlocked = false;
  let isStopped = false;
  // The number of queued events that describe the initial state. They only refer to stored objects, so they do not
  // count against the queue's limit.
  let snapshotEventsLeft = queue.length;

  const flush = (): void => {
    isBlocked = false;
    let sent = 0;
    const slice = Math.min(queue.length, SLICE_ITEMS);
    while (!isStopped && !isBlocked && sent < slice) isBlocked = !sink.write(redactEvent(queue[sent++] as QueuedEvent));
    queue.splice(0, sent);
    snapshotEventsLeft = Math.max(0, snapshotEventsLeft - sent);
    if (isBlocked) sink.onDrain(flush);
    else if (!isStopped && queue.length > 0) runAtEndOfTurn(flush);
  };
  const push = (event: QueuedEvent): void => {
    if (isStopped) return;
    if (!isBlocked && queue.length === 0) {
      isBlocked = !sink.write(redactEvent(event));
      if (isBlocked) sink.onDrain(flush);
      return;
    }
    if (queue.length >= snapshotEventsLeft + limits.watch_queue_max) {
      stop();
      sink.fail(
        swarmError('LIMIT_REACHED', { what: 'the queue of unread watch events', limit: limits.watch_queue_max }),
      );
      return;
    }
    queue.push(event);
  };

  const unwatch = store.watch((commit) => {
    if (commit.reset) {
      stop();
      sink.fail(swarmError('WATCH_RENEWED', { why: 'this manager was far behind and got the whole state again' }));
      return;
    }
    for (const event of commit.events) {
      const message = toWatchEvent(event, scope);
      if (message) push(message);
    }
  });
  const stop = (): void => {
    isStopped = true;
    unwatch();
  };

  flush();
  return stop;
}

/** A watch can be stale without notice for this long, plus the time that raft waits for a leader. */
const BARRIER_INTERVAL: Millis = 2_000;

/**
 * Repeats the read barrier, to check that this manager still receives all changes. Otherwise a manager that has lost
 * contact with the leader would keep showing stale state as current. Resolves when `signal` is aborted with CANCELLED.
 * Rejects with the reason of any other abort, or with the barrier's error.
 */
export async function repeatBarrier(barrier: () => Promise<void>, clock: Clock, signal: AbortSignal): Promise<void> {
  try {
    for (;;) {
      await sleep(clock, BARRIER_INTERVAL, signal);
      await barrier();
    }
  } catch (error) {
    if (!hasCode(signal.reason, 'CANCELLED')) throw error;
  }
}

/** The objects that a watch includes. */
interface WatchScope {
  kinds: ReadonlySet<string>;
  /** Service ids. Empty means all services. */
  services: ReadonlySet<string>;
  /** "" means all stacks. */
  stack: string;
}

function getWatchScope({ kinds, nodes, service_ids, stack = '' }: WatchRequest): WatchScope {
  const defaultKinds = ['service', 'task', ...(nodes ? ['node'] : [])];
  return { kinds: new Set(kinds.length > 0 ? kinds : defaultKinds), services: new Set(service_ids), stack };
}

const matchesStack = (stack: string, labels: Record<string, string>): boolean =>
  stack === '' || labels[STACK_LABEL] === stack;

function* listSnapshotEvents(view: StoreView, { kinds, services, stack }: WatchScope): Iterable<QueuedEvent> {
  const action = 'create';
  if (kinds.has('node')) for (const node of view.nodes.values()) yield { action, node };
  if (kinds.has('secret'))
    for (const secret of view.secrets.values())
      if (isPayloadListed(secret)) yield { action, secret: withoutData(secret) };
  if (kinds.has('config'))
    for (const config of view.configs.values())
      if (!isPayloadRemoved(config)) yield { action, config: withoutData(config) };
  if (kinds.has('network')) for (const network of view.networks.values()) yield { action, network };
  const ids = services.size > 0 ? [...services] : [...view.services.values()].map((service) => service.id);
  for (const id of ids) {
    const service = view.services.get(id);
    if (!matchesStack(stack, service?.spec.labels ?? {})) continue;
    if (service && kinds.has('service')) yield { action, service };
    if (kinds.has('task')) for (const task of view.tasks.byService(id)) yield { action, task };
  }
  for (const revision of view.stackRevisions.byStack(stack))
    yield { action, stack_revision: summarizeStackRevision(revision) };
}

function toWatchEvent(event: StoreEvent, { kinds, services, stack }: WatchScope): QueuedEvent | undefined {
  const { action, kind, object } = event;
  if (kind === 'stack_revision') {
    return object.stack === stack ? { action, stack_revision: summarizeStackRevision(object) } : undefined;
  }
  if (!kinds.has(kind)) return undefined;
  const isWatched = (serviceId: string): boolean => services.size === 0 || services.has(serviceId);
  switch (kind) {
    case 'service':
      return isWatched(object.id) && matchesStack(stack, object.spec.labels) ? { action, service: object } : undefined;
    case 'task':
      if (object.run) return undefined; // a one-off task of `swarm run` has no service
      return isWatched(object.service_id) && matchesStack(stack, object.service_labels)
        ? { action, task: object }
        : undefined;
    case 'node':
      return { action, node: object };
    case 'secret':
    case 'config':
      return toSecretOrConfigEvent(event);
    case 'network':
      return { action, network: object };
    default:
      return undefined;
  }
}

/**
 * Converts an event of a secret or config (together called "payloads"). Its removal is reported when the user requests
 * it, although the data may be kept for a while. Secrets that only hold the values of a stack's variables are hidden.
 */
function toSecretOrConfigEvent(event: Extract<StoreEvent, { kind: PayloadObjectKind }>): QueuedEvent | undefined {
  const { action, kind, object } = event;
  if (isVariableSecret(object)) return undefined;
  const isRestored = action === 'update' && isPayloadRemoved(event.old);
  if (!isPayloadRemoved(object)) return { action: isRestored ? 'create' : action, [kind]: withoutData(object) };
  return action === 'update' ? { action: 'remove', [kind]: withoutData(event.old) } : undefined;
}
