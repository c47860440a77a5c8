/**
 * How a manager calls other managers, and serves its cluster port (2377 by default). Simulation tests have another
 * implementation.
 */
import type { Client } from '@grpc/grpc-js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { NodeCertificateInfo } from './certificate.js';
import { connect, type ClientConstructor, type ConnectOptions } from './client.js';
import { probeHost, type HostProbeResult } from './host-probe.js';
import type { LiveIdentity } from './identity.js';
import { probeManager, fetchUnverifiedIdentity } from './probe.js';
import { RpcServer, type NodeAuthState } from './server.js';

export interface DialOptions extends ConnectOptions {
  /** The expected manager. Default: any. */
  nodeId?: string;
}

/** Connects to managers by address (host:port), authenticating as one node. */
export interface ManagerDialer {
  readonly identity: LiveIdentity;
  /** Returns a client that connects with its first call, and again when needed. Callers must `close()` it. */
  connect<C extends Client>(Service: ClientConstructor<C>, addr: string, options?: DialOptions): C;
  /** Resolves if the manager `nodeId` responds at `addr`. Throws UNREACHABLE with the reason. */
  probe(addr: string, nodeId: string): Promise<void>;
  /** Checks whether any host is up, with or without a manager, by a plain TCP connection attempt. */
  probeHost(addr: string): Promise<HostProbeResult>;
  /** Returns who the manager at `addr` claims to be, or undefined if none responds. */
  fetchUnverifiedIdentity(addr: string): Promise<NodeCertificateInfo | undefined>;
}

/** The server of a cluster port. It checks for each call whether the caller may make it. */
export interface ClusterServer extends Pick<RpcServer, 'addService' | 'onTunnel' | 'close'> {
  /** Throws ADDRESS_IN_USE. */
  listen(): Promise<unknown>;
}

export interface ClusterTransport extends ManagerDialer {
  createServer(authState: NodeAuthState): ClusterServer;
}

export const createTlsDialer = (identity: LiveIdentity, clock: Clock): ManagerDialer => ({
  identity,
  connect: (Service, addr, { nodeId, ...options } = {}) =>
    connect(Service, { addr, identity, ...(nodeId !== undefined && { nodeId }) }, options),
  probe: (addr, nodeId) => probeManager({ addr, identity, nodeId, clock }),
  probeHost: (addr) => probeHost(addr, clock),
  fetchUnverifiedIdentity: (addr) => fetchUnverifiedIdentity(addr, clock),
});

/** gRPC over mutual TLS. `listenAddr`: host:port. */
export function createTlsTransport(options: {
  identity: LiveIdentity;
  listenAddr: string;
  clock: Clock;
  log: Log;
}): ClusterTransport {
  const { identity, listenAddr, clock, log } = options;
  return {
    ...createTlsDialer(identity, clock),
    createServer: (authState) => {
      const server = new RpcServer({ clock, log, ...authState });
      return Object.assign(server, { listen: () => server.listenTls(listenAddr, identity) });
    },
  };
}
