/**
 * Records what users do in the containers of tasks, both in the log and as audit events. Copying to or from a volume is
 * only logged.
 */
import type { IncomingMessage } from 'node:http';
import { parseForEngine } from '../../engine/http/body.js';
import { parseUserHeader } from '../../engine/container-location.js';
import type { Log } from '../../lib/log.js';
import { maskPasswords } from '../../model/access/passwords.js';
import type { ClusterCall, ImageLoad, TaskContainerAccess } from '../../model/cluster-api.js';
import type { EventFeed } from '../events.js';
import type { ApiRequest, AccessedObject } from './destination.js';

const USER_LENGTH_MAX = 100;
const COMMAND_LENGTH_MAX = 1_000;

export class Auditor {
  readonly #events: EventFeed;
  readonly #log: Log;

  constructor(events: EventFeed, log: Log) {
    this.#events = events;
    this.#log = log;
  }

  /**
   * Records a request that acts in a task's container or copies a volume, and ignores all others. A container call
   * without an `action` is one that is not audited. `command` is what an exec instance will run.
   */
  record({ request, call }: ApiRequest, accessed: AccessedObject | undefined, command?: string): void {
    if (accessed?.kind === 'volume') {
      const action = request.method === 'GET' ? 'copy-from' : 'copy-to';
      const { name: volume, node } = accessed;
      this.#log.info({ user: getUserName(request, call), node: node.name, action, volume }, 'somebody copies a volume');
    } else if (accessed?.kind === 'container' && accessed.call.action !== undefined) {
      const { action } = accessed.call;
      const { task, node, id } = accessed.container;
      const details = { user: getUserName(request, call), task, node };
      // Arguments may be passwords, and the log is shipped elsewhere. Only an admin gets the event's command.
      const program = command && maskPasswords(command.split(' ', 1).join());
      this.#log.info(
        { ...details, ...(program && { program }), action, container: id },
        'somebody works in a container',
      );
      const attributes = { name: task, ...details, ...(command !== undefined && { command }) };
      this.#events.publishAuditEvent({ action, container_id: id, attributes });
    }
  }

  /**
   * Records that a user has loaded an image onto a node. `taskContainers` is undefined on a host that is not a manager.
   * Such a host only logs the load, since it cannot write to the cluster's event history.
   */
  recordLoad(
    { request, call }: Pick<ApiRequest, 'request' | 'call'>,
    load: Omit<ImageLoad, 'author'>,
    taskContainers: TaskContainerAccess | undefined,
  ): void {
    const author = getUserName(request, call);
    this.#log.info({ user: author, node: load.nodeId, image: load.images[0] }, 'somebody loads an image');
    taskContainers?.recordImageLoad({ ...load, author });
  }
}

/** Returns the command in the body of a request that creates an exec instance. */
export function parseExecCommand(body: Buffer): string {
  const { Cmd: argv } = (parseForEngine(body) ?? {}) as { Cmd?: unknown };
  return (Array.isArray(argv) ? argv.filter((arg) => typeof arg === 'string').join(' ') : '').slice(
    0,
    COMMAND_LENGTH_MAX,
  );
}

/**
 * Returns the authenticated user's name. A client of a local socket has no certificate, and may name its user in a
 * header.
 */
function getUserName({ headers }: IncomingMessage, { caller }: ClusterCall): string {
  return (caller.kind === 'user' ? caller.holder.name : (parseUserHeader(headers) ?? 'local')).slice(
    0,
    USER_LENGTH_MAX,
  );
}
