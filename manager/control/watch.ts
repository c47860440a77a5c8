/** Serves the `Watch` call, which streams the current objects and then every change of them. */
import { atEndOfTurn, sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { SLICE_ITEMS } from '../../lib/listing.js';
import type { Sink } from '../../model/cluster-api.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isVariableValue } from '../../model/variables/names.js';
import type { WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../../proto/gen/swarm/v1/WatchRequest.js';
import type { Service, Task } from '../../proto/types.js';
import { shownService, shownTask, stackRevisionSummary, withoutData } from '../rules/objects/redact.js';
import { isListed, isRemoved, type PayloadKind } from '../store/references.js';
import type { Store, StoreEvent, StoreView } from '../store/types.js';

export interface WatchSink extends Sink<WatchEventInput> {
  /** Ends the watch with `error`. */
  fail(error: Error): void;
}

/** An event with the unredacted service or task. Redaction makes a copy, so it is deferred until the event is sent. */
type Unsent = Omit<WatchEventInput, 'service' | 'task'> & { service?: Service; task?: Task };

function shown(event: Unsent): WatchEventInput {
  if (event.service) return { ...event, service: shownService(event.service) };
  return event.task ? { ...event, task: shownTask(event.task) } : event;
}

interface Source {
  store: Store;
  clock: Clock;
  /** The read barrier: resolves when this manager's store has applied everything that is committed. */
  barrier: () => Promise<void>;
}

/** Serves one watch until `signal` is aborted. Rejects if the watch fails before that. */
export async function serveWatch(
  { store, clock, barrier }: Source,
  request: WatchRequest,
  sink: Sink<WatchEventInput>,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) return;
  const over = new AbortController();
  const end = (): void => over.abort(swarmError('CANCELLED', { why: 'the watch has ended' }));
  signal.addEventListener('abort', end, { once: true });
  const stop = watchStore(store, request, {
    write: (event) => sink.write(event),
    onDrain: (listener) => sink.onDrain(listener),
    fail: (error) => over.abort(error),
  });
  over.signal.addEventListener('abort', stop, { once: true });
  try {
    await untilOutdated(barrier, clock, over.signal);
  } finally {
    stop();
    signal.removeEventListener('abort', end);
  }
}

/**
 * Sends the current state, then `synced`, then every change, in log order and without a gap. If a client falls
 * limits.watch_queue_max events behind, its watch ends with LIMIT_REACHED. The client can then start a new watch, and
 * gets the current state. Returns a function that stops the watch.
 */
export function watchStore(store: Store, request: WatchRequest, sink: WatchSink): () => void {
  const scope = scopeOf(request);
  const queue: Unsent[] = [...present(store.view, scope), { synced: { index: store.view.index } }];
  let blocked = false;
  let over = false;
  // The number of queued events that describe the initial state. They only refer to stored objects, so they do not
  // count against the queue's limit.
  let backlog = queue.length;

  const flush = (): void => {
    blocked = false;
    let sent = 0;
    const slice = Math.min(queue.length, SLICE_ITEMS);
    while (!over && !blocked && sent < slice) blocked = !sink.write(shown(queue[sent++] as Unsent));
    queue.splice(0, sent);
    backlog = Math.max(0, backlog - sent);
    if (blocked) sink.onDrain(flush);
    else if (!over && queue.length > 0) atEndOfTurn(flush);
  };
  const push = (event: Unsent): void => {
    if (over) return;
    if (!blocked && queue.length === 0) {
      blocked = !sink.write(shown(event));
      if (blocked) sink.onDrain(flush);
      return;
    }
    if (queue.length >= backlog + limits.watch_queue_max) {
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
      const message = toMessage(event, scope);
      if (message) push(message);
    }
  });
  const stop = (): void => {
    over = true;
    unwatch();
  };

  flush();
  return stop;
}

/** A watch can be stale without notice for this long, plus the time that raft waits for a leader. */
const CONFIRM_EVERY: Millis = 2_000;

/**
 * Repeats the read barrier, to check that this manager still receives all changes. Otherwise a manager that has lost
 * contact with the leader would keep showing stale state as current. Resolves when `signal` is aborted with CANCELLED.
 * Rejects with the reason of any other abort, or with the barrier's error.
 */
export async function untilOutdated(barrier: () => Promise<void>, clock: Clock, signal: AbortSignal): Promise<void> {
  try {
    for (;;) {
      await sleep(clock, CONFIRM_EVERY, signal);
      await barrier();
    }
  } catch (error) {
    if (!hasCode(signal.reason, 'CANCELLED')) throw error;
  }
}

/** The objects that a watch includes. */
interface Scope {
  kinds: ReadonlySet<string>;
  /** Service ids. Empty means all services. */
  services: ReadonlySet<string>;
  /** "" means all stacks. */
  stack: string;
}

function scopeOf({ kinds, nodes, service_ids, stack = '' }: WatchRequest): Scope {
  const usual = ['service', 'task', ...(nodes ? ['node'] : [])];
  return { kinds: new Set(kinds.length > 0 ? kinds : usual), services: new Set(service_ids), stack };
}

const isIn = (stack: string, labels: Record<string, string>): boolean => stack === '' || labels[STACK_LABEL] === stack;

function* present(view: StoreView, { kinds, services, stack }: Scope): Iterable<Unsent> {
  const action = 'create';
  if (kinds.has('node')) for (const node of view.nodes.values()) yield { action, node };
  if (kinds.has('secret'))
    for (const secret of view.secrets.values()) if (isListed(secret)) yield { action, secret: withoutData(secret) };
  if (kinds.has('config'))
    for (const config of view.configs.values()) if (!isRemoved(config)) yield { action, config: withoutData(config) };
  if (kinds.has('network')) for (const network of view.networks.values()) yield { action, network };
  const ids = services.size > 0 ? [...services] : [...view.services.values()].map((service) => service.id);
  for (const id of ids) {
    const service = view.services.get(id);
    if (!isIn(stack, service?.spec.labels ?? {})) continue;
    if (service && kinds.has('service')) yield { action, service };
    if (kinds.has('task')) for (const task of view.tasks.byService(id)) yield { action, task };
  }
  for (const revision of view.stackRevisions.byStack(stack))
    yield { action, stack_revision: stackRevisionSummary(revision) };
}

function toMessage(event: StoreEvent, { kinds, services, stack }: Scope): Unsent | undefined {
  const { action, kind, object } = event;
  if (kind === 'stack_revision') {
    return object.stack === stack ? { action, stack_revision: stackRevisionSummary(object) } : undefined;
  }
  if (!kinds.has(kind)) return undefined;
  const isMeant = (serviceId: string): boolean => services.size === 0 || services.has(serviceId);
  switch (kind) {
    case 'service':
      return isMeant(object.id) && isIn(stack, object.spec.labels) ? { action, service: object } : undefined;
    case 'task':
      if (object.run) return undefined; // clients expect each task to have a service
      return isMeant(object.service_id) && isIn(stack, object.service_labels) ? { action, task: object } : undefined;
    case 'node':
      return { action, node: object };
    case 'secret':
    case 'config':
      return payloadMessage(event);
    case 'network':
      return { action, network: object };
    default:
      return undefined;
  }
}

/**
 * Converts an event of a secret or config. Its removal is reported when the user requests it, although the data may be
 * kept for a while.
 */
function payloadMessage(event: Extract<StoreEvent, { kind: PayloadKind }>): Unsent | undefined {
  const { action, kind, object } = event;
  if (isVariableValue(object)) return undefined;
  const isBack = action === 'update' && isRemoved(event.old);
  if (!isRemoved(object)) return { action: isBack ? 'create' : action, [kind]: withoutData(object) };
  return action === 'update' ? { action: 'remove', [kind]: withoutData(event.old) } : undefined;
}
