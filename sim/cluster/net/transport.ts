/** The transports of managers and agents, over the simulated network. */
import type { Client } from '@grpc/grpc-js';
import { GrpcLink } from '../../../agent/transport-grpc.js';
import type { AgentTransport } from '../../../agent/transport.js';
import { swarmError } from '../../../lib/errors.js';
import { Dispatcher } from '../../../proto/load.js';
import type { ClientConstructor } from '../../../proto/rpc/client.js';
import type { DaemonIncarnation } from '../../../proto/rpc/incarnation.js';
import type { ClusterTransport, DialOptions } from '../../../proto/rpc/transport.js';
import { Channel } from './channel.js';
import { handshake, probeHost, type Party } from './connection.js';
import { Server } from './server.js';
import type { Method } from './stream.js';

const HANDSHAKE_MS = 3_000;

function connect<C extends Client>(party: Party, Service: ClientConstructor<C>, addr: string, options: DialOptions): C {
  const { service } = Service as unknown as { service: Record<string, Method> };
  return new Channel(party, addr, options).client(service) as C;
}

/** `ownAddr`: host:port of its server. */
export const managerTransport = (party: Party, ownAddr: string): ClusterTransport => ({
  identity: party.identity,
  connect: (Service, addr, options = {}) => connect(party, Service, addr, options),
  probe: async (addr, nodeId) => {
    const found = await handshake(party, addr, HANDSHAKE_MS);
    if (found?.nodeId !== nodeId) throw swarmError('UNREACHABLE', { addr, detail: `${nodeId} does not answer` });
  },
  probeHost: (addr) => probeHost(party, addr),
  fetchUnverifiedIdentity: async (addr) => {
    const found = await handshake(party, addr, HANDSHAKE_MS);
    return found && { ...found, notBefore: 0, notAfter: Infinity, serial: '' };
  },
  createServer: (standings) => new Server(party, ownAddr, standings),
});

export const agentTransport = (party: Party, start: DaemonIncarnation): AgentTransport => ({
  open: (addr) => new GrpcLink(addr, (options) => connect(party, Dispatcher, addr, options), start),
  canConnect: (addr, signal) =>
    new Promise((resolve) => {
      signal.addEventListener('abort', () => resolve(false), { once: true });
      void probeHost(party, addr).then((result) => resolve(result === 'open'));
    }),
});
