import { assert } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import type { DispatcherHandlers } from '../../../proto/gen/swarm/v1/Dispatcher.js';
import type { LogPublication } from '../../../proto/gen/swarm/v1/LogPublication.js';
import { toCallStatus } from '../../../proto/rpc/handlers.js';
import { getCaller } from '../../../proto/rpc/authorize.js';
import type { PublishedLineReader } from './published-lines.js';

/**
 * Creates the gRPC handler of PublishLogs, the call with which agents of earlier versions stream their tasks' log lines
 * to a manager. It passes the stream on to `lines`.
 */
export function createPublishLogsHandler(lines: PublishedLineReader): DispatcherHandlers['PublishLogs'] {
  return (call, callback) => {
    const caller = getCaller(call);
    assert(caller.kind === 'node', 'only nodes publish logs'); // proto/rpc/policy.ts
    const publications: AsyncIterable<LogPublication> = call;
    lines.publish(caller.nodeId, publications).then(
      () => callback(null, {}),
      (error: unknown) => {
        // If the agent cancels, the stream's own error says nothing useful.
        const reason = call.cancelled ? swarmError('CANCELLED', { why: 'the agent has gone' }) : error;
        callback(toCallStatus(call, reason));
      },
    );
  };
}
