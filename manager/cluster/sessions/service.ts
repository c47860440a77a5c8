/** The gRPC handler of the stream that each agent keeps open to a manager (its session). */
import { assert } from '../../../lib/assert.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { DispatcherHandlers } from '../../../proto/gen/swarm/v1/Dispatcher.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { parseAddr, type HostPort } from '../../../proto/rpc/address.js';
import { getAuthorizedCall } from '../../../proto/rpc/authorize.js';
import { incarnationFromMetadata } from '../../../proto/rpc/incarnation.js';
import { buildCallContext, endWithError } from '../../../proto/rpc/handlers.js';
import type { AgentStreamEvents, ConnectingNode, SessionServer } from './sessions.js';

type SessionCall = Parameters<DispatcherHandlers['Session']>[0];

/**
 * Binds the sessions to the RPC that agents call. `findKnownAddr` returns a node's address if it is known from a better
 * source than the connection.
 */
export function createSessionRpcHandler(
  sessions: SessionServer,
  findKnownAddr: (nodeId: string) => string | undefined = () => undefined,
): DispatcherHandlers['Session'] {
  const open = (node: ConnectingNode & { peer: HostPort }, call: SessionCall, signal: AbortSignal): void => {
    let session: AgentStreamEvents;
    try {
      session = sessions.open(node, {
        send: (encoded) => call.write(encoded as ManagerMessageInput), // already encoded (proto/load.ts)
        close: (error) => (error ? endWithError(call, error) : call.end()),
        connection: getAuthorizedCall(call).connection,
      });
    } catch (error) {
      return endWithError(call, error);
    }
    call.on('data', (message: AgentMessage) => session.receive(message));
    call.on('drain', () => session.onDrain());
    call.on('end', () => session.onClose());
    signal.addEventListener('abort', () => session.onClose());
  };
  return (call) => {
    const { caller, peer: peerAddr, signal } = buildCallContext(call);
    const peer = parseAddr(peerAddr, 'peer');
    assert(caller.kind === 'node', 'only nodes open sessions');
    // Messages that the agent sends during this wait are not lost: the stream buffers them until it has a listener for
    // `data`.
    void sessions.waitUntilReady(signal).then(() => {
      if (signal.aborted) return;
      const incarnation = incarnationFromMetadata(call.metadata);
      // The "incarnation" describes the current process of the node's daemon: its `name` changes with each start.
      // `isCopy` means that a leader has refused this machine as a clone of the node. The known address then belongs to
      // the original machine, so use the connection's address.
      const addr = incarnation.isCopy ? undefined : findKnownAddr(caller.nodeId);
      const node = {
        id: caller.nodeId,
        addr: addr ?? normalizeHost(peer),
        start: incarnation.name,
        isCopy: incarnation.isCopy,
      };
      open({ ...node, peer }, call, signal);
    });
  };
}

/**
 * Returns the address from which a node connects, without the port. An IPv4 caller of an IPv6 socket is shown as IPv4
 * (RFC 4291, 2.5.5.2).
 */
function normalizeHost({ host }: HostPort): string {
  return host.replace(/^::ffff:(?=\d+\.)/i, '');
}
