/** Handles the API request for the logs of a stack, a service or a task. */
import { swarmError } from '../../../lib/errors.js';
import { findRestrictedHolder } from '../../../model/access/roles.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import type { ServiceLogsRequest } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponseInput } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import { findCallerRejection } from '../../rules/objects/callers.js';
import { findContainer } from '../../rules/objects/containers.js';
import { resolveService, resolveTask } from '../../rules/objects/resolve.js';
import type { Store, StoreView } from '../../store/types.js';
import type { LogBroker } from './merged-logs.js';
import type { LogClientClass } from './readers.js';

type LogSink = StreamSink<ServiceLogsResponseInput>;

/**
 * Streams the requested log lines to `sink`. Rejects with NOT_FOUND, and with the errors of `LogBroker.stream`, which
 * collects the lines from the nodes.
 */
export function serveLogs(
  { store, logs }: { store: Store; logs: Pick<LogBroker, 'stream'> },
  { ref, stack, options }: ServiceLogsRequest,
  sink: LogSink,
  signal: AbortSignal,
  caller: Caller,
): Promise<void> {
  if (!options) throw swarmError('MISSING_FIELD', { field: 'options', expected: 'which lines are wanted' });
  return logs.stream(
    stack ? { stack } : resolveLogSelector(store, ref),
    options,
    sink,
    signal,
    getLogClientClass(store.view, caller),
  );
}

/**
 * Returns the quota that the caller's request counts against. `readers` are read-only clients: users with a role below
 * `admin`, clients of the read-only socket, and workers.
 */
export function getLogClientClass(view: StoreView, caller: Caller): LogClientClass {
  if (caller.kind === 'user') return findRestrictedHolder(caller) ? 'readers' : 'administrators';
  const isReader =
    caller.kind === 'local' ? caller.isReader : findCallerRejection(view, caller, 'managers') !== undefined;
  return isReader ? 'readers' : 'administrators';
}

/** `ref`: the name or id of a service or, if there is none, of a task. */
function resolveLogSelector(store: Store, ref: string): { serviceId: string } | { taskId: string } {
  try {
    return { serviceId: resolveService(store.view, ref).id };
  } catch (notAService) {
    try {
      const { id, status } = resolveTask(store.view, ref);
      // The new task of an update may still wait for a node. Until it has one, the old task of the same name has the
      // lines.
      const containerTask = status.container_status ? undefined : findContainer(store.view, ref);
      return { taskId: containerTask?.taskId ?? id };
    } catch {
      throw notAService; // users usually mean a service
    }
  }
}
