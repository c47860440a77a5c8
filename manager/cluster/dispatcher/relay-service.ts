/**
 * Server and client of the gRPC service `Relay`. An agent may hold its session with any manager, but only the leader's
 * dispatcher serves sessions. So each follower relays its agents' sessions to the leader, over one gRPC stream that is
 * called its "link".
 */
import type { ServiceError } from '@grpc/grpc-js';
import { assert } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import type { FromLeader, FromLeaderInput } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { RelayHandlers } from '../../../proto/gen/swarm/v1/Relay.js';
import type { ToLeader, ToLeaderInput } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { Relay } from '../../../proto/load.js';
import { getCodec } from '../../../proto/messages.js';
import { getAuthorizedCall } from '../../../proto/rpc/authorize.js';
import { toCallError } from '../../../proto/rpc/client.js';
import { buildCallContext, endWithError } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { StreamLink } from '../sessions/link-grpc.js';
import type { RelayLinkDialer } from '../sessions/link.js';
import type { Dispatcher } from './dispatcher.js';

const toLeaderCodec = getCodec<ToLeaderInput, ToLeader>('ToLeader');
const fromLeaderCodec = getCodec<FromLeaderInput, FromLeader>('FromLeader');

export function createRelayHandlers(dispatcher: Dispatcher): RelayHandlers {
  return {
    Connect: (call) => {
      const { caller, signal } = buildCallContext(call);
      assert(caller.kind === 'node', 'only managers relay sessions'); // checked by proto/rpc/policy.ts
      const hangUp = (error: Error): void => endWithError(call, error);
      const link = new StreamLink<FromLeader, ToLeader>({
        stream: call,
        encoder: fromLeaderCodec,
        decoder: toLeaderCodec,
        endStream: hangUp,
      });
      const { connection } = getAuthorizedCall(call);
      link.listen(dispatcher.accept({ managerId: caller.nodeId, connection }, link));
      signal.addEventListener('abort', () => link.handleStreamEnd(signal.reason as Error));
    },
  };
}

/** Each link has a connection of its own, so that raft's messages never wait behind it. */
export function dialLeader(dialer: ManagerDialer, addr: string): RelayLinkDialer {
  return (events) => {
    const client = dialer.connect(Relay, addr, { unbuffered: true });
    const call = client.Connect();
    const hangUp = (): void => {
      call.cancel();
      client.close();
    };
    const link = new StreamLink<ToLeader, FromLeader>({
      stream: call,
      encoder: toLeaderCodec,
      decoder: fromLeaderCodec,
      endStream: hangUp,
    });
    const end = (error: Error): void => {
      link.handleStreamEnd(error);
      client.close();
    };
    link.listen(events);
    call.on('error', (error: ServiceError) => end(toCallError(client, 'Connect', error)));
    call.on('end', () => end(swarmError('UNREACHABLE', { addr, detail: 'the leader ended the link' })));
    return link;
  };
}
