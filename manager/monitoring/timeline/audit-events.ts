/**
 * Notifies the other managers when a user works in a container (a "visit", such as an exec), so that `swarm events`
 * shows it on every manager at once. Also adds it to the timeline, as a "note": an entry that is written explicitly,
 * since no stored object changes.
 *
 * Owns: a connection to each other manager, opened when needed.
 * Never: waits for a response, or retries.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { ImageLoad, TaskContainerAccess } from '../../../model/cluster-api.js';
import { parseBuiltImageStack } from '../../../model/image/built.js';
import { getNodeName } from '../../../model/node/name.js';
import type { TimelineNote } from '../../../model/timeline/types.js';
import type { TunnelsHandlers } from '../../../proto/gen/swarm/v1/Tunnels.js';
import type { Visit } from '../../../proto/gen/swarm/v1/Visit.js';
import { Tunnels } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as unaryHandler } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { listManagerAddrs } from '../../cluster/members/addresses.js';
import { findContainer } from '../../rules/objects/containers.js';
import { writeNotes } from '../../store/origin.js';
import type { Store, StoreView } from '../../store/types.js';
import { getTaskSubjectFields } from './derive/entry-draft.js';

interface Options {
  store: Store;
  dialer: ManagerDialer;
  /** host:port at which others reach this manager. */
  advertiseAddr: string;
  log: Log;
}

const RPC_TIMEOUT: Millis = 3_000;

/**
 * A gRPC client of another manager's service `Tunnels`, which gives access to containers, and also has the call
 * `NoteVisit`.
 */
type Client = InstanceType<typeof Tunnels>;

export class AuditEventBroadcaster implements Pick<
  TaskContainerAccess,
  'publishAuditEvent' | 'onAuditEvent' | 'recordImageLoad'
> {
  readonly #options: Options;
  readonly #listeners = new Set<(visit: Visit) => void>();
  readonly #clients = new Map<string, Client>();

  constructor(options: Options) {
    this.#options = options;
  }

  readonly handlers: Pick<TunnelsHandlers, 'NoteVisit'> = {
    NoteVisit: unaryHandler((visit) => {
      for (const listener of this.#listeners) listener(visit);
      return {};
    }),
  };

  publishAuditEvent(visit: Visit): void {
    const { store, advertiseAddr, log } = this.#options;
    writeNotes(store, toVisitNote(store.view, visit)).catch((error: unknown) =>
      log.warn({ reason: getErrorMessage(error) }, 'cannot add to the timeline who works in a container'),
    );
    const others = listManagerAddrs(store.view, undefined).filter((addr) => addr !== advertiseAddr);
    for (const addr of others) {
      unary(this.#ensureClient(addr), 'NoteVisit', visit, { timeoutMs: RPC_TIMEOUT }).catch((error: unknown) =>
        log.debug({ addr, reason: getErrorMessage(error) }, 'cannot tell a manager who works in a container'),
      );
    }
    for (const addr of this.#clients.keys()) if (!others.includes(addr)) this.#closeClient(addr);
  }

  recordImageLoad(load: ImageLoad): void {
    const { store, log } = this.#options;
    writeNotes(store, toImageLoadNote(store.view, load)).catch((error: unknown) =>
      log.warn({ reason: getErrorMessage(error) }, 'cannot add to the timeline who loads an image'),
    );
  }

  onAuditEvent(listener: (visit: Visit) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    for (const addr of this.#clients.keys()) this.#closeClient(addr);
  }

  #ensureClient(addr: string): Client {
    return this.#clients.getOrInsertComputed(addr, () => this.#options.dialer.connect(Tunnels, addr));
  }
  #closeClient(addr: string): void {
    this.#clients.get(addr)?.close();
    this.#clients.delete(addr);
  }
}

function toVisitNote(view: StoreView, { action, container_id: id, attributes, time }: Visit): TimelineNote {
  const { user: author = '', task: name = '', node = '', command } = attributes;
  const task = view.tasks.get(findContainer(view, id)?.taskId ?? '');
  return {
    // The CLI attaches to the one-off task of `swarm run` (`task.run`) before the task starts. That visit need not be
    // shown, since such a task has timeline entries of its own. So it gets the type `touched`, which the timeline
    // hides.
    type: task?.run && task.desired_state === 'ready' ? 'touched' : 'task.visited',
    ...(task ? getTaskSubjectFields(view, task) : { subject: { kind: 'task', name }, node }),
    time,
    author,
    facts: { action, ...(command && { command }) },
    event: { type: 'task', action, id, attributes },
  };
}

/** Returns a single entry for all images of the load, since an image archive may have any number of names. */
function toImageLoadNote(view: StoreView, { images, nodeId, author }: ImageLoad): TimelineNote {
  const [name = '', ...others] = images;
  const node = view.nodes.get(nodeId);
  return {
    type: 'image.sent',
    subject: { kind: 'image', name: truncateToBytes(name, limits.status_text_bytes_max) },
    stack: parseBuiltImageStack(name) ?? '',
    node: node ? getNodeName(node) : nodeId,
    author,
    facts: others.length > 0 ? { others: truncateToBytes(others.join(', '), limits.status_text_bytes_max) } : {},
  };
}
