/**
 * Records what users do in the containers of tasks, both in the log and as audit events. Copying to or from a volume is
 * only logged.
 */
import type { IncomingMessage } from 'node:http';
import { parseForEngine } from '../../engine/http/body.js';
import { userIn } from '../../engine/places.js';
import type { Log } from '../../lib/log.js';
import type { Call, ImageLoad, TaskContainers } from '../../model/cluster-api.js';
import type { EventFeed } from '../events.js';
import type { Asked, Subject } from './destination.js';

const USER_MAX = 100;
const COMMAND_MAX = 1_000;

export class Auditor {
  readonly #events: EventFeed;
  readonly #log: Log;

  constructor(events: EventFeed, log: Log) {
    this.#events = events;
    this.#log = log;
  }

  /**
   * Records a request that acts in a task's container or copies a volume, and ignores all others. `command` is what an
   * exec instance will run.
   */
  record({ request, call }: Asked, subject: Subject | undefined, command?: string): void {
    if (subject?.kind === 'volume') {
      const action = request.method === 'GET' ? 'copy-from' : 'copy-to';
      const { name: volume, node } = subject;
      this.#log.info({ user: userOf(request, call), node: node.name, action, volume }, 'somebody copies a volume');
    } else if (subject?.kind === 'container' && subject.call.action !== undefined) {
      const { action } = subject.call;
      const { task, node, id } = subject.container;
      const what = { user: userOf(request, call), task, node, ...(command !== undefined && { command }) };
      this.#log.info({ ...what, action, container: id }, 'somebody works in a container');
      this.#events.audit({ action, container_id: id, attributes: { name: task, ...what } });
    }
  }

  /**
   * Records an image load. `containers` is undefined on a host that is not a manager, which cannot write the load to
   * the cluster's event history.
   */
  recordLoad(
    { request, call }: Pick<Asked, 'request' | 'call'>,
    load: Omit<ImageLoad, 'author'>,
    containers: TaskContainers | undefined,
  ): void {
    const author = userOf(request, call);
    this.#log.info({ user: author, node: load.nodeId, image: load.images[0] }, 'somebody loads an image');
    containers?.noteLoad({ ...load, author });
  }
}

/** Returns the command in the body of a request that creates an exec instance. */
export function commandIn(body: Buffer): string {
  const { Cmd: words } = (parseForEngine(body) ?? {}) as { Cmd?: unknown };
  return (Array.isArray(words) ? words.filter((word) => typeof word === 'string').join(' ') : '').slice(0, COMMAND_MAX);
}

function userOf({ headers }: IncomingMessage, { caller }: Call): string {
  return (caller.kind === 'user' ? caller.holder.name : (userIn(headers) ?? 'local')).slice(0, USER_MAX);
}
