import { assert } from '../../../lib/assert.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { DispatcherHandlers } from '../../../proto/gen/swarm/v1/Dispatcher.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { parseAddr, type HostPort } from '../../../proto/rpc/address.js';
import { factsOf } from '../../../proto/rpc/authorize.js';
import { startFromMetadata } from '../../../proto/rpc/daemon-start.js';
import { contextOf, endWithError } from '../../../proto/rpc/handlers.js';
import type { AgentSession, Arrival, Sessions } from './sessions.js';

type SessionCall = Parameters<DispatcherHandlers['Session']>[0];

/**
 * Binds the sessions to the RPC that agents call. `findKnownAddr` returns a node's address if it is known from a better
 * source than the connection.
 */
export function sessionHandler(
  sessions: Sessions,
  addrOf: (nodeId: string) => string | undefined = () => undefined,
): DispatcherHandlers['Session'] {
  const open = (node: Arrival & { peer: HostPort }, call: SessionCall, signal: AbortSignal): void => {
    let session: AgentSession;
    try {
      session = sessions.open(node, {
        send: (encoded) => call.write(encoded as ManagerMessageInput), // see proto/load.ts
        close: (error) => (error ? endWithError(call, error) : call.end()),
        connection: factsOf(call).connection,
      });
    } catch (error) {
      return endWithError(call, error);
    }
    call.on('data', (message: AgentMessage) => session.receive(message));
    call.on('drain', () => session.drained());
    call.on('end', () => session.closed());
    signal.addEventListener('abort', () => session.closed());
  };
  return (call) => {
    const { caller, peer: from, signal } = contextOf(call);
    const peer = parseAddr(from, 'peer');
    assert(caller.kind === 'node', 'only nodes open sessions');
    // What the agent sends meanwhile waits in the stream, which flows once it has a listener for `data`.
    void sessions.ready(signal).then(() => {
      if (signal.aborted) return;
      const start = startFromMetadata(call.metadata);
      // A cloned manager has its own address, not that of the original.
      const addr = start?.isCopy ? undefined : addrOf(caller.nodeId);
      const node = {
        id: caller.nodeId,
        addr: addr ?? hostOf(peer),
        start: start?.name,
        isCopy: start?.isCopy === true,
      };
      open({ ...node, peer }, call, signal);
    });
  };
}

/**
 * Returns the address from which a node connects, without the port. An IPv4 caller of an IPv6 socket is shown as IPv4
 * (RFC 4291, 2.5.5.2).
 */
function hostOf({ host }: HostPort): string {
  return host.replace(/^::ffff:(?=\d+\.)/i, '');
}
